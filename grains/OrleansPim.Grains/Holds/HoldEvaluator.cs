using System.Collections.Immutable;
using OrleansPim.Grains.Metering;
using OrleansPim.Grains.State;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Grains.Holds;

/// <summary>Checks a subscriber's state against high-water marks (rule L2), and owns the resulting hold.</summary>
/// <remarks>Reads no region; <c>StoredHolds</c> carries a hold beyond the activation. Not thread-safe: all calls on the grain's scheduler.</remarks>
internal sealed class HoldEvaluator(SubscriberId id, LedgerSettings settings, GrainInstruments instruments, ILedgerWitness witness)
{
    private readonly LedgerId _ledgerId = new(id.Value);

    // The last recovery during which a state passed Check.
    private Guid? _checkedRecovery;

    /// <summary>The hold; <see langword="null"/> if the subscriber is not on hold.</summary>
    public Hold? Hold { get; private set; }

    /// <summary>The devices of the last state that failed a check, if any. Lost entries may contain further ones.</summary>
    public IReadOnlyList<string> KnownDevices { get; private set; } = [];

    /// <summary>Whether a recovery is in progress during which no state has passed <see cref="Check"/> yet.</summary>
    public bool IsRecoveryNew => settings.Regions.Recovery is { } recovery && recovery.Id != _checkedRecovery;

    /// <summary>Returns why a state must not be served, or <see langword="null"/> if it may be. Neither places nor lifts the hold.</summary>
    /// <remarks>
    /// A state fails in three cases: (1) it fails one of <paramref name="marks"/>; (2) it fails the mark of the current hold, which may have come from a
    /// device; (3) a recovery is in progress, and <see cref="RecoveryRelease"/> does not release the subscriber.
    /// </remarks>
    /// <param name="state">The result of a quorum read.</param>
    /// <param name="marks">The marks from before that read.</param>
    public HoldCause? Check(SubscriberState state, List<LedgerSighting> marks)
    {
        var cause = FindCause(state, marks);
        if (cause is not null)
            KnownDevices = [.. state.Devices.Keys];
        return cause;
    }

    /// <summary>Places a hold if the result of a linearizable read fails a device's mark.</summary>
    /// <exception cref="UnavailableException">The subscriber is now on hold.</exception>
    public void CheckDeviceMark(SubscriberState state, LedgerSighting mark, DeviceId? device)
    {
        if (Compare(state, mark, HeldReason.TokenAhead) is not { } reason)
            return;
        KnownDevices = [.. state.Devices.Keys];
        throw Place(reason, state.Sequence, mark, device);
    }

    /// <summary>Adds a device's mark to the hold of a recovery, if the mark is above every known sequence. It shows the operator what is missing.</summary>
    public void RecordDeviceMark(LedgerSighting mark, DeviceId? device)
    {
        if (Hold is { Reason: HeldReason.Recovering } hold && mark.Sequence > Math.Max(hold.Sequence ?? 0, hold.Witnessed))
            Place(HeldReason.Recovering, hold.Sequence, mark, device, hold.Detail);
    }

    /// <summary>Places a hold on a subscriber without a head. In the first phase of a full restore the head is not lost, and is restored next.</summary>
    /// <param name="marks">The marks from before the head was read.</param>
    /// <param name="restore">The full restore that was unfinished before the head was read.</param>
    /// <returns>The exception for the caller to throw.</returns>
    public UnavailableException PlaceForMissingHead(List<LedgerSighting> marks, ClusterRecovery? restore)
    {
        var mark = marks.Select(one => (LedgerSighting?)one).FirstOrDefault();

        // A restore by 0.3.0 has no Outlook (its time estimate), and writes heads in its second phase too.
        if (restore is not ({ Cause: RecoveryCause.Restored } or { Outlook: null }))
            return Place(HeldReason.Lost, mark: mark);
        settings.Regions.Waiting.Add(id.Value);
        return Place(HeldReason.Recovering, mark: mark, detail: "Not yet restored from the vault.");
    }

    /// <summary>Places a hold, or updates the current one. An update keeps the start time, the devices, the first epoch and the highest sequence.</summary>
    /// <returns>The exception for the caller to throw.</returns>
    public UnavailableException Place(HeldReason reason, long? sequence = null, LedgerSighting? mark = null, DeviceId? device = null, string detail = "")
    {
        if (Hold is null)
        {
            instruments.Held(reason);

            // A recovery puts all subscribers on hold, and is logged once elsewhere.
            if (reason != HeldReason.Recovering)
                SubscriberLog.Held(settings.Logger, _ledgerId, reason, mark?.Sequence ?? 0);
        }

        var devices = Hold?.Devices ?? [];
        Hold = new Hold(reason, Hold?.Since ?? settings.Time.GetUtcNow(), settings.Time.GetTimestamp())
        {
            Witnessed = Math.Max(mark?.Sequence ?? 0, Hold?.Witnessed ?? 0),
            Epoch = Hold?.Epoch ?? mark?.Epoch,
            Sequence = sequence,
            Devices = device is { } reporter ? devices.Add(reporter.Value) : devices,
            Detail = detail,
            RemainingRestoreTime = reason == HeldReason.Recovering && settings.Regions.Restore is { Cause: RecoveryCause.Restored } restore
                ? restore.Outlook?.ServedAt - settings.Time.GetUtcNow()
                : null,
        };
        return Hold.ToException(_ledgerId);
    }

    /// <summary>Continues the hold of another activation. The next request checks the ledger against its mark.</summary>
    /// <returns><see langword="false"/> if the present hold has a mark of another epoch, which must be checked first.</returns>
    public bool TryResume(HeldReason reason, DateTimeOffset since, LedgerSighting mark, DeviceId? device)
    {
        if (Hold is { Epoch: { } epoch } && epoch != mark.Epoch)
            return false;
        if (Hold is null)
            instruments.Held(reason);
        var hold = Hold ?? new Hold(reason, since, settings.Time.GetTimestamp());
        Hold = hold with
        {
            Epoch = mark.Epoch,
            Witnessed = Math.Max(mark.Sequence, hold.Witnessed),
            Devices = device is { } reporter ? hold.Devices.Add(reporter.Value) : hold.Devices,
        };
        CheckAgainNow();
        return true;
    }

    /// <summary>Makes the next request read the regions, without waiting for <see cref="Hold.RecheckInterval"/>.</summary>
    public void CheckAgainNow()
    {
        var interval = (long)Math.Ceiling(Hold.RecheckInterval.TotalSeconds * settings.Time.TimestampFrequency);
        if (Hold is { } hold)
            Hold = hold with { CheckedAt = settings.Time.GetTimestamp() - interval };
    }

    /// <summary>Lifts the hold.</summary>
    /// <returns>Whether there was one.</returns>
    public bool Lift()
    {
        if (Hold is null)
            return false;
        (Hold, KnownDevices) = (null, []);
        instruments.Released();
        return true;
    }

    private HoldCause? FindCause(SubscriberState state, List<LedgerSighting> marks)
    {
        foreach (var mark in marks)
        {
            if (Compare(state, mark, HeldReason.RolledBack) is { } reason)
                return new HoldCause(reason, mark);
        }

        if (Hold is { } hold && Compare(state, new LedgerSighting(hold.Epoch ?? state.Epoch, hold.Witnessed), hold.BehindReason) is { } remaining)
            return new HoldCause(remaining, null);
        if (settings.Regions.Recovery is not { } recovery)
            return null;
        if (!RecoveryRelease.IsReleased(state, recovery, witness.Recall(id)))
            return new HoldCause(HeldReason.Recovering, null);
        _checkedRecovery = recovery.Id;
        return null;
    }

    // Returns why the state fails the mark, or null if it passes:
    // 1. The ledger has no entry, and so no epoch. It fails any mark above 0.
    // 2. The epochs differ, so the sequences are not comparable. The state passes only if it lists the mark's epoch as abandoned.
    // 3. The epochs are equal. The state fails if it is behind the mark.
    private static HeldReason? Compare(SubscriberState state, LedgerSighting mark, HeldReason ifBehind)
    {
        if (state.Sequence == 0)
            return mark.Sequence > 0 ? ifBehind : null;
        if (state.Epoch != mark.Epoch)
            return FormerEpochs.IsAbandoned(state, mark.Epoch) ? null : HeldReason.OtherEpoch;
        return state.Sequence < mark.Sequence ? ifBehind : null;
    }
}

/// <summary>Why a state must not be served.</summary>
/// <param name="Reason">The reason for the hold.</param>
/// <param name="Mark">The mark that the state failed; <see langword="null"/> if there is no new one.</param>
internal readonly record struct HoldCause(HeldReason Reason, LedgerSighting? Mark);

/// <summary>The condition of a subscriber whose state cannot be trusted. Requests get 503, never an empty result.</summary>
/// <param name="Reason">The most recent reason.</param>
/// <param name="Since">When the hold was placed.</param>
/// <param name="CheckedAt">The timestamp at which the hold was placed or last updated.</param>
internal sealed record Hold(HeldReason Reason, DateTimeOffset Since, long CheckedAt)
{
    /// <summary>How long a hold refuses requests before the next request reads the regions again.</summary>
    public static readonly TimeSpan RecheckInterval = TimeSpan.FromSeconds(5);

    /// <summary>How long an activation with a proven hold stays after its last call, so that an operator can still get the evidence.</summary>
    public static readonly TimeSpan KeepAlive = TimeSpan.FromDays(1);

    /// <summary>The highest sequence of the marks that were added to the hold; 0 if there is none.</summary>
    public long Witnessed { get; init; }

    /// <summary>The epoch of the first such mark; <see langword="null"/> if there is none.</summary>
    public Guid? Epoch { get; init; }

    /// <summary>The newest entry that could be read; <see langword="null"/> if none could.</summary>
    public long? Sequence { get; init; }

    /// <summary>The devices whose marks were added to the hold.</summary>
    public ImmutableSortedSet<string> Devices { get; init; } = [];

    /// <summary>A description of the data that could not be read.</summary>
    public string Detail { get; init; } = string.Empty;

    /// <inheritdoc cref="UnavailableException.RemainingRestoreTime"/>
    public TimeSpan? RemainingRestoreTime { get; init; }

    /// <summary>The reason with which the hold continues if the ledger is still behind <see cref="Witnessed"/>.</summary>
    public HeldReason BehindReason => Reason == HeldReason.Recovering ? HeldReason.TokenAhead : Reason;

    /// <summary>Whether there is evidence about this subscriber, beyond a recovery of the whole deployment.</summary>
    public bool IsProven => Reason != HeldReason.Recovering || Witnessed > 0;

    /// <summary>Creates the error with which requests are refused.</summary>
    public UnavailableException ToException(LedgerId id) =>
        new($"Subscriber {id} is on hold ({Reason}): its state exists but cannot be trusted at the moment.")
        {
            IsOnHold = true,
            RemainingRestoreTime = RemainingRestoreTime,
        };

    /// <summary>Converts the hold to the form that operators see.</summary>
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
