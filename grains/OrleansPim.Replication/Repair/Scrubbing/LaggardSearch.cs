using System.Collections.Concurrent;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Rebuild;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Scrubbing;

/// <summary>Finds and repairs registers whose newest record is missing in a store.</summary>
/// <remarks>
/// A register is never copied: its chosen value is accepted again under a fresh ballot (rules B3 and B4). That fences the leader, so it is done only if a
/// replica still lags after the leader's lane has had time to deliver. The second checks are batched, so that not every stretch of keys waits for its lanes.
/// One call at a time.
/// </remarks>
internal sealed class LaggardSearch(RegionSet regions, ComparedStores compared, RepairContext context)
{
    /// <summary>The most registers that wait for their second check.</summary>
    private const int MaximumSuspects = 16_384;

    /// <summary>Damage is no write that is still on its way. This wait only spares a busy leader, whose next write replaces the damage.</summary>
    private static readonly TimeSpan DamageWait = TimeSpan.FromSeconds(1);

    private readonly Dictionary<BlobKey, AcceptedValues> _suspects = [];
    private readonly ConcurrentDictionary<Region, BlobKey> _lastCopies = [];

    /// <summary>The number of registers that had a lagging replica.</summary>
    public long Found { get; private set; }

    /// <summary>For each store, an undecidable register whose only remains are in that store.</summary>
    public IReadOnlyDictionary<Region, BlobKey> LastCopies => _lastCopies;

    /// <summary>Compares the replicas of registers for the first time.</summary>
    /// <returns>Those that have the same value in all stores that responded.</returns>
    public async Task<IReadOnlyList<BlobKey>> CompareAsync(IReadOnlyList<BlobKey> registers, CancellationToken cancellationToken)
    {
        var read = await ReadAsync(registers, cancellationToken);
        foreach (var (key, accepted) in read)
        {
            if (!accepted.HaveValue)
                NoteWithoutValue(key, accepted);
            else if (accepted.AreEqual)
                CountPresent(accepted);
            else
                _suspects.Add(key, accepted);
        }

        if (_suspects.Count >= MaximumSuspects)
            await SettleAsync(cancellationToken);
        return [.. read.Where(register => register.Value is { HaveValue: true, AreEqual: true }).Select(register => register.Key)];
    }

    /// <summary>Checks the registers that differed again, and repairs those that still lag.</summary>
    public async Task SettleAsync(CancellationToken cancellationToken)
    {
        if (_suspects.Count == 0)
            return;
        var laneTime = context.Options.LaneMaximumDelay + context.Clock.ReplicaTimeout;
        var areAllDamaged = _suspects.Values.All(suspect => suspect.Damaged.Count > 0);
        await context.Clock.DelayAsync(areAllDamaged && DamageWait < laneTime ? DamageWait : laneTime, cancellationToken);
        var now = await ReadAsync(_suspects.Keys, cancellationToken);
        var laggards = now.Where(suspect => !suspect.Value.AreEqual && suspect.Value.IsAsIn(_suspects[suspect.Key])).ToDictionary();
        foreach (var accepted in now.Values)
            CountPresent(accepted);
        await compared.ForEachAsync(laggards.Keys, key => RepairAsync(key, laggards[key], cancellationToken), cancellationToken);
        Found += laggards.Count;
        _suspects.Clear();
    }

    // A register that consists only of damage is left alone. Otherwise a writer of one region could fill all regions with blanks.
    private void NoteWithoutValue(BlobKey key, AcceptedValues accepted)
    {
        foreach (var region in accepted.Undecided)
            compared.NoteUndecided(region, key);
        foreach (var region in accepted.Undecided.Count == 0 ? accepted.Damaged : [])
            compared.NoteStray(region, key);
    }

    private static void CountPresent(AcceptedValues accepted)
    {
        foreach (var region in accepted.ByWhetherBehind[false])
            region.Figures.Scrubbed.Add(ScrubOutcome.Present);
    }

    // Twice: a hole becomes a blank first, and is filled by the next acceptance (rule B4).
    private async Task RepairAsync(BlobKey key, AcceptedValues before, CancellationToken cancellationToken)
    {
        var after = before;
        try
        {
            var refill = new BlobRefill(regions.Regions[0], regions, context, RepairReason.Scrub);
            for (var attempt = 0; attempt < 2 && !after.AreEqual; attempt++)
            {
                await refill.FillVotingAsync(key, cancellationToken);
                after = await ReadAsync(key, cancellationToken);
            }
        }
        catch (CorruptReplicasException exception)
        {
            if (BlobCatalog.IsSaidAgain(key) && await TryDecideAsync(key, cancellationToken))
                return;

            // An operator must decide this register, so it schedules no further comparison.
            RepairLog.Undecided(context.Logger, key, exception.Message);
            NoteUndecided(key, before);
            return;
        }
        catch (ReplicationException exception)
        {
            // One register that cannot be repaired now must not delay the others.
            RepairLog.NotCompleted(context.Logger, key, exception.Message);
        }

        foreach (var region in before.ByWhetherBehind[true])
        {
            // A leader may have written since, so the replica only needs the record that was newest before. A register without a value needs no repair.
            var isRepaired = before.Newest is not { Version: > 0 } newest || after.Has(region, newest);
            compared.Count(region, key, isRepaired);
            if (isRepaired)
                region.Figures.Repairs.Add(RepairReason.Scrub);
        }
    }

    // For a register that the silos rewrite by themselves: continues from the newest remaining value without an operator, which may lose the latest changes.
    private async Task<bool> TryDecideAsync(BlobKey key, CancellationToken cancellationToken)
    {
        try
        {
            await using var register = new QuorumRegister(new RegisterName(key), regions, context.Ids, context.Time, context.Options, context.Logger);
            await register.AcquireAfterLossAsync(cancellationToken);
            await register.FlushAsync(context.Clock.ReplicaTimeout);
            return true;
        }
        catch (ReplicationException)
        {
            // The register is reported like any other undecidable one.
            return false;
        }
    }

    private void NoteUndecided(BlobKey key, AcceptedValues accepted)
    {
        foreach (var region in accepted.ByWhetherBehind[true])
            compared.NoteUndecided(region, key);
        if (accepted.ByWhetherBehind[false].ToList() is [var last])
            _lastCopies.TryAdd(last, key);
    }

    private async Task<Dictionary<BlobKey, AcceptedValues>> ReadAsync(IReadOnlyCollection<BlobKey> keys, CancellationToken cancellationToken)
    {
        var read = new Dictionary<BlobKey, AcceptedValues>(keys.Count);
        await compared.ForEachAsync(keys, async key =>
        {
            var accepted = await ReadAsync(key, cancellationToken);
            if (accepted.IsUnknown)
            {
                // It cannot be compared, so only a store that shows the newest readable value counts as having it.
                foreach (var region in accepted.ByWhetherBehind[true].Union(accepted.Undecided))
                    compared.Count(region, key, isCompleted: false);
                return;
            }

            lock (read)
                read.Add(key, accepted);
        }, cancellationToken);
        return read;
    }

    private async Task<AcceptedValues> ReadAsync(BlobKey key, CancellationToken cancellationToken)
    {
        var answers = (await Task.WhenAll(compared.Answering.Select(region => TryReadAsync(region, key, cancellationToken)))).OfType<Answer>().ToList();
        return new AcceptedValues(answers.ToDictionary(answer => answer.Region, answer => answer.Accepted))
        {
            Damaged = [.. answers.Where(answer => answer.IsDamaged).Select(answer => answer.Region)],
            Undecided = [.. answers.Where(answer => answer.IsUndecided).Select(answer => answer.Region)],

            // An unreadable record is repaired like a damaged one, but only from a value. Without one, it may be the last copy, so it is no stray.
            IsUnknown = answers.Exists(answer => answer.IsSkipped || (answer.IsUnreadable && !answers.Exists(other => other.Accepted is { Version: > 0 }))),
        };
    }

    private async Task<Answer?> TryReadAsync(Region region, BlobKey key, CancellationToken cancellationToken)
    {
        try
        {
            return await new RetryingRegionStore(region, context) { ChecksTimeouts = true }.ReadAsync(key, cancellationToken) is { } found
                ? Judge(found, region, key)
                : new Answer(region, null, IsDamaged: false, IsUndecided: false);
        }
        catch (RegionUnavailableException exception) when (exception.Reason == RegionFailure.Archived)
        {
            RepairLog.SkippedArchived(context.Logger, key, region.Name);
            return new Answer(region, null, IsDamaged: false, IsUndecided: false, IsSkipped: true);
        }
        catch (RegionUnavailableException exception) when (exception.IsKeyOutsideRing)
        {
            RepairLog.NotCompleted(context.Logger, key, exception.Message);
            return new Answer(region, null, IsDamaged: false, IsUndecided: false, IsSkipped: true);
        }
        catch (RegionUnavailableException exception) when (exception.Reason == RegionFailure.Unreadable)
        {
            if (exception.DamagedVersion is null)
                RepairLog.SkippedSlow(context.Logger, key, region.Name);
            else
                RepairLog.Unreadable(context.Logger, key, region.Name, exception.Message);
            return new Answer(region, null, IsDamaged: false, IsUndecided: false, IsSkipped: exception.DamagedVersion is null, IsUnreadable: true);
        }
        catch (RegionUnavailableException exception)
        {
            compared.LeaveOut(region, exception.Message);
            return null;
        }
    }

    private static Answer Judge(Blob blob, Region region, BlobKey key)
    {
        var damage = RegisterRecordCodec.TryRead(blob.Content, new RegisterName(key), region.Seals, out var record);
        var isDamaged = damage is not (RecordDamage.None or RecordDamage.TooNew or RecordDamage.UnknownKey);
        if (isDamaged)
            region.Figures.Violations.Add(IntegrityViolation.Record);
        return new Answer(region, damage == RecordDamage.None ? record!.Accepted : null, isDamaged, record is { IsUndecided: true });
    }

    /// <summary>One store's replica of a register.</summary>
    private sealed record Answer(Region Region, AcceptedAt? Accepted, bool IsDamaged, bool IsUndecided, bool IsSkipped = false, bool IsUnreadable = false);
}
