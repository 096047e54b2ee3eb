using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Pacing;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Listing;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Replacement;

/// <summary>Labels every record of a leaving region with an incarnation that no configuration names, so that it never votes again.</summary>
/// <param name="old">The region that leaves; its marker is retired already, so a blob that is made from now on does not count.</param>
/// <param name="newcomer">The replacement region, which has no vote yet.</param>
/// <param name="next">The regions with the newcomer in the place of the one that leaves.</param>
/// <param name="incarnation">The incarnation under which its records were votes.</param>
/// <param name="retired">The incarnation of the retired marker.</param>
/// <param name="context">The clock, ids and options.</param>
/// <remarks>
/// <para>
/// A paused process may have the token of any blob here, even of a blank or a damaged record that it is about to fill (rule B4). So every register's blob,
/// including the configuration's, is rewritten under the version that was read. The paused process's writes then fail, and its reads find foreign records.
/// </para>
/// <para>
/// A vote is relabelled only after a quorum of the other regions has the same or a later value, so that the loss of another region loses nothing. Before any
/// other blob is changed, the marker is read again. The replacement may have been canceled while this process was paused, and a blank may then belong to the
/// rebuild of the next incarnation.
/// </para>
/// </remarks>
internal sealed class RecordRelabelling(
    Region old, Region newcomer, RegionSet next, StoreIncarnation incarnation, StoreIncarnation retired, RepairContext context)
{
    /// <summary>The most attempts for a record that other processes write too. They learn within a second that the region leaves.</summary>
    private const int MaximumAttempts = 20;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(250);

    private readonly RetryingRegionStore _store = new(old, context);
    private readonly BoundedRetry _retry = new(context);
    private long _done;
    private long _total;

    /// <summary>The number of records that have been checked.</summary>
    public long Done => Interlocked.Read(ref _done);

    /// <summary>The number of records, once they are listed.</summary>
    public long Total => Interlocked.Read(ref _total);

    /// <summary>Relabels all existing records. Records that are created later do not count, and need no label.</summary>
    /// <exception cref="ReplicationException">The others do not suffice now.</exception>
    /// <exception cref="RegionUnavailableException">The region that leaves does not answer.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var keys = (await new BlobInventory(context).ListAsync(old, cancellationToken))
            .Where(key => BlobCatalog.MethodOf(key) == RepairMethod.Register || key == ConfigurationRegister.Name.Key).ToList();
        Interlocked.Exchange(ref _total, keys.Count);
        var window = RequestWindow.ForBackground();
        await window.ForEachAsync(keys, context.Time, async key =>
        {
            await RelabelAsync(new RegisterName(key), cancellationToken);
            Interlocked.Increment(ref _done);
        }, cancellationToken);
    }

    private async Task RelabelAsync(RegisterName name, CancellationToken cancellationToken)
    {
        for (var attempt = 1; attempt <= MaximumAttempts; attempt++)
        {
            if (await _store.ReadAsync(name.Key, cancellationToken) is not { } blob)
                return;
            var damage = RegisterRecordCodec.TryRead(blob.Content, name, old.Seals, out var record);
            if (damage == RecordDamage.TooNew)
                throw new CorruptReplicasException(
                    $"Register {name} was written by a newer software version. Run the region replacement on a silo of that version.");

            // A blob that is not a register has no proposer.
            if (damage != RecordDamage.None && !BlobCatalog.IsKnown(name.Key))
                return;
            if (damage == RecordDamage.None && record!.Incarnation == retired)
                return;
            if (await MayRelabelAsync(name, damage == RecordDamage.None ? record : null, cancellationToken)
                && await _store.TryWriteAsync(name.Key, Relabel(name, damage == RecordDamage.None ? record : null), blob.Version, cancellationToken) is not null)
                return;
            await context.Clock.DelayAsync(RetryDelay, cancellationToken);
        }

        throw new QuorumUnavailableException(
            $"Relabelling register {name} failed {MaximumAttempts} times: it could not be copied to a quorum of the other regions, or it kept changing.");
    }

    private byte[] Relabel(RegisterName name, RegisterRecord? record)
    {
        // A damaged record is no vote, and has nothing to keep. A blank invalidates the token of any process that is about to repair it.
        var kept = record ?? new RegisterRecord(
            name, next.ConfigurationId, retired, Ballot.Zero.Next(new ProposerId(context.Ids.NextId())), AcceptedAt.Nothing, Guid.Empty, default);
        return RegisterRecordCodec.ToBytes(kept with { Incarnation = retired }, old.Seals.Sealer);
    }

    private async Task<bool> MayRelabelAsync(RegisterName name, RegisterRecord? record, CancellationToken cancellationToken)
    {
        if (record?.Incarnation != incarnation)
        {
            await ConfirmRetiredAsync(cancellationToken);
            return true;
        }

        if (record.IsBlank || await IsHeldByOthersAsync(name, record.Accepted, cancellationToken))
            return true;
        await BringToOthersAsync(name, cancellationToken);
        return false;
    }

    private async Task<bool> IsHeldByOthersAsync(RegisterName name, AcceptedAt accepted, CancellationToken cancellationToken)
    {
        var answers = await Task.WhenAll(next.Regions.Select(
            region => ReplicaReader.ReadAsync(region, name, next.ConfigurationId, context.Clock, cancellationToken)));
        return answers.Count(answer => answer.Kind == AnswerKind.Record && answer.Record!.Accepted >= accepted) >= next.Quorum.Size;
    }

    // Only here does the leaving region still vote with its records, as it would for a paused process.
    private async Task BringToOthersAsync(RegisterName name, CancellationToken cancellationToken)
    {
        var leaving = old.NewIncarnation(new TimedRegionStore(old.Store, context.Clock));
        leaving.Judge(RegionStanding.Voting(incarnation));
        var everybody = next.With(next.Regions.Select(region => region == newcomer ? leaving : region));
        await using var register = new QuorumRegister(name, everybody, context.Ids, context.Time, context.Options, context.Logger);
        await _retry.RunAsync(() => register.HealAsync(context.Clock.ReplicaTimeout, cancellationToken), cancellationToken);
    }

    private async Task ConfirmRetiredAsync(CancellationToken cancellationToken)
    {
        if (await _store.ReadAsync(StoreMarker.Key, cancellationToken) is not { } found
            || StoreMarker.TryRead(found.Content.Span, old.Seals) is not { Role: MarkerRole.Retired } marker
            || marker.Incarnation != retired)
            throw new QuorumUnavailableException($"Region {old.Name} has started another incarnation in the meantime.");
    }
}
