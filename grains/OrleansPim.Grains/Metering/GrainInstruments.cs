using System.Diagnostics.Metrics;
using Microsoft.Extensions.Hosting;
using OrleansPim.Grains.Capacity;

namespace OrleansPim.Grains.Metering;

/// <summary>The metrics of this assembly. Tags come from small fixed sets, never from a subscriber.</summary>
/// <remarks>Thread-safe; one for a process.</remarks>
internal sealed class GrainInstruments
{
    private readonly Counter<long> _commits;
    private readonly Histogram<double> _commitDuration;
    private readonly UpDownCounter<long> _heldSubscribers;
    private readonly Counter<long> _writerFenced;
    private readonly Counter<long> _amnesiaGuardTrips;
    private readonly Counter<long> _massDeletions;
    private readonly Counter<long> _summaryMisses;
    private readonly Counter<long> _itemsOverwritten;
    private readonly Counter<long> _itemsDeleted;

    /// <summary>Creates the instruments.</summary>
    /// <param name="meters">Owns the meter.</param>
    public GrainInstruments(IMeterFactory meters)
    {
        var meter = meters.Create("OrleansPim.Grains");
        _commits = meter.CreateCounter<long>("pim.commits", description: "Commit attempts, by outcome.");
        _commitDuration = meter.CreateHistogram<double>("pim.commit.duration", "s", "Time from deciding a change until a quorum has stored it.");
        _heldSubscribers = meter.CreateUpDownCounter<long>(
            "pim.held_subscribers", description: "Subscribers on this silo that are on hold because their state cannot be trusted.");
        _writerFenced = meter.CreateCounter<long>("pim.writer_fenced", description: "Times an activation was fenced by a newer writer.");
        _massDeletions = meter.CreateCounter<long>("pim.mass_deletions", description: "Subscribers with a mass deletion, each once in 15 minutes.");
        _amnesiaGuardTrips = meter.CreateCounter<long>(
            "pim.amnesia_guard_trips", description: "Times a subscriber was put on hold because its state was lost, corrupt or rolled back.");
        _summaryMisses = meter.CreateCounter<long>("pim.poll_misses", description: "Polls that loaded a ledger because its head had no usable summary.");
        _itemsOverwritten = meter.CreateCounter<long>("pim.items.overwritten", description: "Existing items that committed entries replaced.");
        _itemsDeleted = meter.CreateCounter<long>("pim.items.deleted", description: "Items that committed entries deleted, alone or with their collection.");
        Scheduling = new SchedulingInstruments(meter);
        BeginAtZero();
    }

    /// <summary>Counts invitations and replies.</summary>
    public SchedulingInstruments Scheduling { get; }

    /// <summary>Counts a device's deletion of a large part of a collection.</summary>
    public void MassDeletion() => _massDeletions.Add(1);

    /// <summary>Counts a read that needed no items, but had to open the ledger.</summary>
    public void SummaryMissed() => _summaryMisses.Add(1);

    /// <summary>Counts a commit attempt, and records its duration if it succeeded.</summary>
    public void Committed(CommitOutcome outcome, TimeSpan duration)
    {
        _commits.Add(1, new KeyValuePair<string, object?>("outcome", NameOf(outcome)));
        if (outcome == CommitOutcome.Committed)
            _commitDuration.Record(duration.TotalSeconds);
    }

    /// <summary>Counts the items that a committed entry replaced or deleted.</summary>
    public void Changed(ItemEffects effects)
    {
        _itemsOverwritten.Add(effects.Overwritten);
        _itemsDeleted.Add(effects.Deleted);
    }

    /// <summary>Counts an activation that a newer writer has fenced.</summary>
    public void Fenced() => _writerFenced.Add(1);

    /// <summary>Counts a subscriber that was put on hold.</summary>
    public void Held(HeldReason reason)
    {
        _heldSubscribers.Add(1);

        // A recovery puts all subscribers on hold, so it indicates no fault in this ledger.
        if (reason == HeldReason.Recovering)
            return;
        _amnesiaGuardTrips.Add(1, new KeyValuePair<string, object?>("reason", NameOf(reason)));
    }

    /// <summary>Records that a subscriber is no longer on hold on this silo.</summary>
    public void Released() => _heldSubscribers.Add(-1);

    // Prometheus sees no increase in a counter that first appears with the value 1, so the first guard trip or failed commit would fire no alert.
    private void BeginAtZero()
    {
        foreach (var outcome in Enum.GetValues<CommitOutcome>())
            _commits.Add(0, new KeyValuePair<string, object?>("outcome", NameOf(outcome)));
        foreach (var reason in Enum.GetValues<HeldReason>().Where(reason => reason != HeldReason.Recovering))
            _amnesiaGuardTrips.Add(0, new KeyValuePair<string, object?>("reason", NameOf(reason)));
        _heldSubscribers.Add(0);
        _writerFenced.Add(0);
        _massDeletions.Add(0);
        _summaryMisses.Add(0);
        Changed(default);
    }

    private static string NameOf(CommitOutcome outcome) => outcome switch
    {
        CommitOutcome.Committed => "committed",
        CommitOutcome.Conflict => "conflict",
        CommitOutcome.Unavailable => "unavailable",
        CommitOutcome.Corrupt => "corrupt",
        _ => "unknown",
    };

    private static string NameOf(HeldReason reason) => reason switch
    {
        HeldReason.Lost => "lost",
        HeldReason.Corrupt => "corrupt",
        HeldReason.RolledBack => "rolled_back",
        HeldReason.OtherEpoch => "other_epoch",
        _ => "token_ahead",
    };
}

/// <summary>The outcome of a commit attempt.</summary>
internal enum CommitOutcome
{
    /// <summary>Durable on a quorum.</summary>
    Committed,

    /// <summary>Not committed, because another activation wrote first.</summary>
    Conflict,

    /// <summary>Not committed, because no quorum was available.</summary>
    Unavailable,

    /// <summary>The change may or may not be committed.</summary>
    Unknown,

    /// <summary>Not committed, because the stored data cannot be trusted.</summary>
    Corrupt,
}

/// <summary>Creates the instruments when the silo starts, not with the first grain, so that unused counters read 0 instead of being absent.</summary>
internal sealed class InstrumentStart : IHostedService
{
    /// <summary>Takes the instruments as dependencies, so that the container creates them.</summary>
    public InstrumentStart(GrainInstruments instruments, SiloCapacity capacity)
    {
        ArgumentNullException.ThrowIfNull(instruments);
        ArgumentNullException.ThrowIfNull(capacity);
    }

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
