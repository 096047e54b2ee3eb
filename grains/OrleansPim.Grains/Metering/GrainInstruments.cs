using System.Diagnostics.Metrics;
using Microsoft.Extensions.Hosting;
using OrleansPim.Grains.Capacity;

namespace OrleansPim.Grains.Metering;

/// <summary>What this assembly measures. Tags come from small fixed sets, never from a subscriber.</summary>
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

    /// <summary>Makes the instruments.</summary>
    /// <param name="meters">Owns the meter.</param>
    public GrainInstruments(IMeterFactory meters)
    {
        var meter = meters.Create("OrleansPim.Grains");
        _commits = meter.CreateCounter<long>("pim.commits", description: "Commit attempts, by outcome.");
        _commitDuration = meter.CreateHistogram<double>("pim.commit.duration", "s", "Time from deciding a change until a quorum has stored it.");
        _heldSubscribers = meter.CreateUpDownCounter<long>(
            "pim.held_subscribers", description: "Subscribers on this silo that are on hold because their state cannot be trusted.");
        _writerFenced = meter.CreateCounter<long>("pim.writer_fenced", description: "Times an activation was fenced by a newer writer.");
        _massDeletions = meter.CreateCounter<long>("pim.mass_deletions", description: "Mass deletions: times one device deleted a large part of a collection.");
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

    /// <summary>A device deleted much of a collection.</summary>
    public void MassDeletion() => _massDeletions.Add(1);

    /// <summary>A read that needs no items has to open the ledger.</summary>
    public void SummaryMissed() => _summaryMisses.Add(1);

    /// <summary>One change was to be committed.</summary>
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

    /// <summary>An activation found itself superseded.</summary>
    public void Fenced() => _writerFenced.Add(1);

    /// <summary>A subscriber is held from now on.</summary>
    public void Held(HeldReason reason)
    {
        _heldSubscribers.Add(1);

        // That everybody is held says nothing of any one ledger.
        if (reason == HeldReason.Recovering)
            return;
        _amnesiaGuardTrips.Add(1, new KeyValuePair<string, object?>("reason", NameOf(reason)));
    }

    /// <summary>A subscriber is not held any more, or not by this silo.</summary>
    public void Released() => _heldSubscribers.Add(-1);

    // A counter that begins with its first event has not increased, as far as Prometheus can tell: the first trip of the guard, or
    // the first commit that fails, would wake nobody.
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

/// <summary>What became of a change that was to be committed.</summary>
internal enum CommitOutcome
{
    /// <summary>Durable on a quorum.</summary>
    Committed,

    /// <summary>Not done, because another activation wrote.</summary>
    Conflict,

    /// <summary>Not done, for want of a quorum.</summary>
    Unavailable,

    /// <summary>Maybe done.</summary>
    Unknown,

    /// <summary>Not done, because what is stored cannot be trusted.</summary>
    Corrupt,
}

/// <summary>Makes the instruments when the silo starts, instead of with the first grain: what was never counted is to read 0, not nothing.</summary>
internal sealed class InstrumentStart : IHostedService
{
    /// <summary>Has them made.</summary>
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
