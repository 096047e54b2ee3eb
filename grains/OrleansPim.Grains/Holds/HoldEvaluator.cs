using System.Collections.Immutable;
using OrleansPim.Grains.Metering;
using OrleansPim.Grains.State;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Grains.Holds;

/// <summary>Decides whether a subscriber is on hold: the ledger that was read must not be behind any earlier sighting of it.</summary>
/// <remarks>Reads nothing itself. Not thread-safe: all calls on the grain's scheduler.</remarks>
internal sealed class HoldEvaluator(SubscriberId id, LedgerSettings settings, GrainInstruments instruments, ILedgerWitness witness)
{
    private readonly LedgerId _ledgerId = new(id.Value);

    // The recovery under which the open ledger was found fit to be served.
    private Guid? _servedIn;

    /// <summary>Why the subscriber is held; <see langword="null"/> if it is not.</summary>
    public Hold? Hold { get; private set; }

    /// <summary>Whether a recovery has begun since a ledger was last let pass.</summary>
    public bool IsRecoveryNew => settings.Regions.Recovery is { } recovery && recovery.Id != _servedIn;

    /// <summary>Why a state that was just read cannot be served; <see langword="null"/> if it can.</summary>
    /// <param name="state">What a quorum has.</param>
    /// <param name="recalled">What was seen before it was read.</param>
    public HoldFinding? Examine(SubscriberState state, List<LedgerSighting> recalled)
    {
        foreach (var sighting in recalled)
        {
            if (Judge(state, sighting, HeldReason.RolledBack) is { } reason)
                return new HoldFinding(reason, sighting);
        }

        if (Hold is { } hold && Judge(state, new LedgerSighting(hold.Epoch ?? state.Epoch, hold.Witnessed), hold.BehindReason) is { } still)
            return new HoldFinding(still, null);
        if (settings.Regions.Recovery is not { } recovery)
            return null;
        if (!RecoveryRelease.IsServed(state, recovery, witness.Recall(id)))
            return new HoldFinding(HeldReason.Recovering, null);
        _servedIn = recovery.Id;
        return null;
    }

    /// <summary>Holds the subscriber if a device has seen more than a linearizable read found.</summary>
    /// <exception cref="UnavailableException">It has.</exception>
    public void Compare(SubscriberState state, LedgerSighting seen, DeviceId? device)
    {
        if (Judge(state, seen, HeldReason.TokenAhead) is { } reason)
            throw HoldOn(reason, state.Sequence, seen, device);
    }

    /// <summary>A device asks while the subscriber is held for the recovery of everybody: what it has seen tells whether anything is missing.</summary>
    public void Hear(LedgerSighting seen, DeviceId? device)
    {
        if (Hold is { Reason: HeldReason.Recovering } hold && seen.Sequence > Math.Max(hold.Sequence ?? 0, hold.Witnessed))
            HoldOn(HeldReason.Recovering, hold.Sequence, seen, device, hold.Detail);
    }

    /// <summary>Puts a subscriber without a head on hold. During a full restore, that subscriber has lost nothing, and is restored next.</summary>
    /// <param name="recalled">What was seen before the head was read.</param>
    /// <param name="recovery">The recovery that was in progress before the head was read.</param>
    public UnavailableException HoldMissing(List<LedgerSighting> recalled, ClusterRecovery? recovery)
    {
        var seen = recalled.Select(sighting => (LedgerSighting?)sighting).FirstOrDefault();
        if (recovery is not { IsFromVault: true })
            return HoldOn(HeldReason.Lost, seen: seen);
        settings.Regions.Waiting.Add(id.Value);
        return HoldOn(HeldReason.Recovering, seen: seen, detail: "Not yet restored from the vault.");
    }

    /// <summary>Holds the subscriber, or adds to what is known of the hold.</summary>
    /// <returns>What callers are told.</returns>
    public UnavailableException HoldOn(
        HeldReason reason, long? sequence = null, LedgerSighting? seen = null, DeviceId? device = null, string detail = "")
    {
        if (Hold is null)
        {
            instruments.Held(reason);

            // A recovery is told of once, not a million times.
            if (reason != HeldReason.Recovering)
                SubscriberLog.Held(settings.Logger, _ledgerId, reason, seen?.Sequence ?? 0);
        }

        var devices = Hold?.Devices ?? [];
        Hold = new Hold(reason, Hold?.Since ?? settings.Time.GetUtcNow(), settings.Time.GetTimestamp())
        {
            Witnessed = Math.Max(seen?.Sequence ?? 0, Hold?.Witnessed ?? 0),
            Epoch = Hold?.Epoch ?? seen?.Epoch,
            Sequence = sequence,
            Devices = device is { } who ? devices.Add(who.Value) : devices,
            Detail = detail,
        };
        return Hold.ToException(_ledgerId);
    }

    /// <summary>Ends the hold.</summary>
    /// <returns>Whether there was one.</returns>
    public bool Release()
    {
        if (Hold is null)
            return false;
        Hold = null;
        instruments.Released();
        return true;
    }

    private static HeldReason? Judge(SubscriberState state, LedgerSighting seen, HeldReason behind)
    {
        // Without an entry there is no epoch either.
        if (state.Sequence == 0)
            return seen.Sequence > 0 ? behind : null;
        if (state.Epoch != seen.Epoch)
            return FormerEpochs.IsGivenUp(state, seen.Epoch) ? null : HeldReason.OtherEpoch;
        return state.Sequence < seen.Sequence ? behind : null;
    }
}

/// <summary>Why a state is not served, and what was seen that proves it, if anything.</summary>
internal readonly record struct HoldFinding(HeldReason Reason, LedgerSighting? Seen);

/// <summary>A subscriber whose state cannot be trusted: 503, never empty.</summary>
/// <param name="Reason">Why.</param>
/// <param name="Since">Since when.</param>
/// <param name="CheckedAt">When it was last found to be so, as <see cref="TimeProvider.GetTimestamp"/> counts.</param>
internal sealed record Hold(HeldReason Reason, DateTimeOffset Since, long CheckedAt)
{
    /// <summary>How long a hold is believed before the stores are asked again.</summary>
    public static readonly TimeSpan RecheckInterval = TimeSpan.FromSeconds(5);

    /// <summary>How long after its last call an activation that holds its subscriber stays, so that what it knows can be told to an operator.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromDays(1);

    /// <summary>The sequence that somebody has seen; 0 if nobody told.</summary>
    public long Witnessed { get; init; }

    /// <summary>The epoch of the ledger that somebody has seen; <see langword="null"/> if nobody told.</summary>
    public Guid? Epoch { get; init; }

    /// <summary>The newest entry that could be read; <see langword="null"/> if none could.</summary>
    public long? Sequence { get; init; }

    /// <summary>Who brought the proof.</summary>
    public ImmutableSortedSet<string> Devices { get; init; } = [];

    /// <summary>What could not be read.</summary>
    public string Detail { get; init; } = string.Empty;

    /// <summary>Why it is held on if what was witnessed is still missing.</summary>
    public HeldReason BehindReason => Reason == HeldReason.Recovering ? HeldReason.TokenAhead : Reason;

    /// <summary>Whether something is known of this very subscriber, and not only that the whole deployment recovers.</summary>
    public bool IsProven => Reason != HeldReason.Recovering || Witnessed > 0;

    public UnavailableException ToException(
        LedgerId id) => new($"Subscriber {id} is on hold ({Reason}): its state exists but cannot be trusted at the moment.");

    /// <summary>As operators see it.</summary>
    public SubscriberHold ToContract() => new()
    {
        Reason = Reason,
        Since = Since,
        Sequence = Sequence,
        Witnessed = Witnessed == 0 ? null : Witnessed,
        IsSameEpoch = Reason != HeldReason.OtherEpoch,
        Devices = [.. Devices.Select(device => new DeviceId(device))],
        Detail = Detail,
    };
}
