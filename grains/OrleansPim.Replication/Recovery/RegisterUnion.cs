using System.Security.Cryptography;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Seals.Encryption;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Recovery;

/// <summary>In a forced recovery, copies the newest remaining record of a register to every participating store, under that store's new incarnation.</summary>
/// <param name="members">Those stores, each voting under its new incarnation.</param>
/// <param name="configurationId">The current configuration id. A record with a later id is not a vote.</param>
/// <param name="version">The configuration's version after the recovery, which sets the floor of the ballots.</param>
/// <param name="context">The clock, the ids and the logger.</param>
/// <remarks>
/// <para>
/// The highest accepted record is the one from which a leader would continue: these stores know of no acknowledged value above it. The record's
/// incarnation does not matter. Each write replaces the record that was read with the same value or a later one, so an interrupted recovery loses
/// nothing, and two concurrent recoveries write the same value.
/// </para>
/// <para>
/// A paused process may still hold the version token of any record, and count its writes under the former incarnations. So every record is rewritten,
/// conditional on the token that was read, and if one has changed, all are read again. A write to a quorum of the former incarnations reaches one of
/// these stores, where it either precedes the rewrite or fails. A write where no blob existed counts only after a check of the marker (rule V2c).
/// </para>
/// <para>
/// The lost stores' promises are lost too, so leaders may have used higher ballots than these stores know. Each record therefore promises a ballot above them
/// all (rule B6). Otherwise a lost store that reappears would outrank, in the next recovery, the changes that were acknowledged after this one.
/// </para>
/// </remarks>
internal sealed class RegisterUnion(IReadOnlyList<Region> members, long configurationId, long version, RepairContext context)
{
    private const int MaximumAttempts = 20;
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    /// <summary>The registers that have a record under an unknown key. They stay unchanged until all registers were examined.</summary>
    public UnprovenRegisters Unproven { get; } = new();

    /// <summary>Copies one register's newest record to all stores, or adds the register to <see cref="Unproven"/>.</summary>
    /// <exception cref="ReplicationException">Other processes keep writing the register, or only a newer software version can read it.</exception>
    /// <exception cref="RegionUnavailableException">A store does not answer.</exception>
    public Task UniteAsync(RegisterName name, CancellationToken cancellationToken) => UniteAsync(name, isKeyRight: false, cancellationToken);

    /// <summary>Copies one of <see cref="Unproven"/>, once the other registers prove this process's key right. Unverifiable records are set aside.</summary>
    /// <inheritdoc cref="UniteAsync(RegisterName, CancellationToken)"/>
    public Task UniteProvenAsync(RegisterName name, CancellationToken cancellationToken) => UniteAsync(name, isKeyRight: true, cancellationToken);

    private async Task UniteAsync(RegisterName name, bool isKeyRight, CancellationToken cancellationToken)
    {
        for (var attempt = 1; attempt <= MaximumAttempts; attempt++)
        {
            var replicas = ConfirmRetired(await Task.WhenAll(members.Select(member => ReadAsync(member, name, cancellationToken))));

            // A blob with an unknown name is a stray and is left alone, unless a store has a valid record under that name.
            if (!BlobCatalog.IsKnown(name.Key) && Array.TrueForAll(replicas, static replica => replica.Record is null))
                return;
            var isProven = Array.Exists(replicas, static replica => replica.Record is not null);
            if (Array.FindAll(replicas, replica => replica.OtherKey is { } other && !(isProven && other.IsOldCopy)) is [{ OtherKey: { } key }, ..] others)
            {
                // An attacker can forge such a record in one region. In several regions it is genuine, and may be the newest.
                if (others.Length > 1)
                    throw new CorruptReplicasException(
                        $"Register {name} is authenticated with integrity key {key.Id} in {others.Length} regions, and this process cannot verify it. "
                        + key.DescribeRemedy());
                if (!isKeyRight)
                {
                    Unproven.Add(name, key, others[0].Member.Name);
                    return;
                }
            }

            if (await TryUniteAsync(name, replicas, cancellationToken))
            {
                if (isProven)
                    Unproven.Prove();
                return;
            }

            await context.Clock.DelayAsync(RetryDelay, cancellationToken);
        }

        throw new QuorumUnavailableException(
            $"Other processes wrote register {name} {MaximumAttempts} times while the regions were being merged. Stop those processes.");
    }

    private static async Task<Blob?> ReadRecordAsync(Region member, RegisterName name, CancellationToken cancellationToken)
    {
        try
        {
            return await member.Store.ReadAsync(name.Key, cancellationToken);
        }
        catch (RegionUnavailableException exception) when (exception.Reason == RegionFailure.Archived)
        {
            throw new ArchivedBlobException(
                $"Register {name} is archived in region {member.Name}. It may hold the newest data, so it cannot be skipped. "
                + "Rehydrate all archived blobs of that region (docs/deploy/azure.md, \"Access tiers\"), and run the command again.");
        }
    }

    private async Task<Replica> ReadAsync(Region member, RegisterName name, CancellationToken cancellationToken)
    {
        Blob? blob;
        try
        {
            blob = await ReadRecordAsync(member, name, cancellationToken);
        }
        catch (RegionUnavailableException exception) when (exception.Undecrypted is { } stored)
        {
            // A key that the ring does not name is like the unknown key of a seal. The record is outvoted only if it is alone, and is set aside first.
            var key = BlobEnvelope.KeyOf(stored.Content.Span).GetValueOrDefault();
            return UnknownKey.HasEncrypted(member.Seals, key)
                ? throw new CorruptReplicasException($"Register {name} cannot be read in region {member.Name}. {exception.Message}", exception)
                : new Replica(member, stored, null) { OtherKey = UnknownKey.Classify(member.Seals, key) };
        }

        if (blob is not { } found)
            return new Replica(member, null, null);
        return RegisterRecordCodec.TryRead(found.Content, name, member.Seals, out var record) switch
        {
            RecordDamage.None when record!.ConfigurationId <= configurationId => new Replica(member, blob, record),
            RecordDamage.TooNew => throw new CorruptReplicasException(
                $"Register {name} was written by a newer software version. Continue on a silo that runs that version."),
            RecordDamage.UnknownKey => new Replica(member, blob, null)
            {
                OtherKey = UnknownKey.Classify(member.Seals, RegisterRecordCodec.KeyOf(found.Content.Span)),
                Claim = RegisterRecordCodec.TryRead(found.Content, name, out var claim) == RecordDamage.None ? claim : null,
            },
            _ => new Replica(member, blob, null),
        };
    }

    // The holder of a retired key can forge a record in one region. The same value in two regions was accepted, and the newer regions may lack it.
    private Replica[] ConfirmRetired(Replica[] replicas) => Array.ConvertAll(replicas, replica =>
        replica is { OtherKey.IsOldCopy: true, Claim: { IsBlank: false, IsUndecided: false } claim } && claim.ConfigurationId <= configurationId
        && replicas.Count(other => other.Claim?.Accepted == claim.Accepted && other.Claim.WriteId == claim.WriteId
            && other.Claim.Payload.Span.SequenceEqual(claim.Payload.Span)) > 1
            ? replica with { Record = claim with { Promised = claim.Accepted.Ballot }, OtherKey = null }
            : replica);

    private async Task<bool> TryUniteAsync(RegisterName name, Replica[] replicas, CancellationToken cancellationToken)
    {
        var records = replicas.Where(replica => replica.Record is not null).Select(replica => replica.Record!).ToList();
        if (records.Count == 0 && Array.TrueForAll(replicas, static replica => replica.Blob is null))
            return true;
        foreach (var replica in replicas.Where(replica => replica.OtherKey is not null || records.Count == 0))
            await SetAsideAsync(name, replica, cancellationToken);
        var known = records.Select(record => record.Promised).Prepend(Ballot.FloorOf(version)).Max();
        var promised = known.NextAfterLoss(new ProposerId(context.Ids.NextId()));
        var newest = records.Count == 0 ? Begin(name, promised) : RegisterRemains.GoOnFrom(records) with { Promised = promised };
        var written = await Task.WhenAll(replicas.Select(replica => TryWriteAsync(replica, newest, cancellationToken)));
        return Array.TrueForAll(written, static isWritten => isWritten);
    }

    private static async Task<bool> TryWriteAsync(Replica replica, RegisterRecord newest, CancellationToken cancellationToken)
    {
        var incarnation = replica.Member.Standing.Incarnation;
        if (replica.Record is { } there && there.Incarnation == incarnation && there.Accepted == newest.Accepted)
            return true;
        if (newest.IsBlank && replica.Blob is null)
            return true;

        // A must-not-exist write of a whole record could land late, in the place of one that was lost (rule B4); a blank does no harm.
        var bytes = RegisterRecordCodec.ToBytes(newest with { Incarnation = incarnation }, replica.Member.Seals.Sealer);
        var expected = replica.Blob?.Version ?? await replica.Member.Store.TryWriteAsync(newest.Name.Key, BlankOf(newest, incarnation, replica.Member.Seals.Sealer), null, cancellationToken);
        return expected is not null && await replica.Member.Store.TryWriteAsync(newest.Name.Key, bytes, expected, cancellationToken) is not null;
    }

    private static byte[] BlankOf(RegisterRecord newest, StoreIncarnation incarnation, RecordSealer? sealer) =>
        RegisterRecordCodec.ToBytes(newest with { Incarnation = incarnation, Accepted = AcceptedAt.Nothing, WriteId = Guid.Empty, Payload = default }, sealer);

    // Keeps an unreadable record under its hash, because only its integrity key may be missing. It is written to every store, because the scrub does not
    // copy blobs that belong to no subscriber.
    private async Task SetAsideAsync(RegisterName name, Replica replica, CancellationToken cancellationToken)
    {
        if (replica.Blob is not { } unreadable)
            return;
        var aside = new BlobKey($"{LedgerKeys.UnreadablePrefix}{Convert.ToHexStringLower(SHA256.HashData(unreadable.Content.Span))}");
        await Task.WhenAll(members.Select(member => member.Store.TryWriteAsync(aside, unreadable.Content, null, cancellationToken).AsTask()));
        if (replica.OtherKey is { } key)
            RecoveryLog.SetAsideForKey(context.Logger, name, replica.Member.Name, key.Id, aside);
        else
            RecoveryLog.SetAside(context.Logger, name, replica.Member.Name, aside);
    }

    // Replaces a register without any readable record, which would block the rebuild of the other stores. A head becomes a blank: the separate existence
    // record still shows that its subscriber is lost, not new. An unreadable existence record shows that the subscriber existed, so it is written again.
    private RegisterRecord Begin(RegisterName name, Ballot promised)
    {
        var blank = new RegisterRecord(name, configurationId, default, promised, AcceptedAt.Nothing, Guid.Empty, default);
        return BlobCatalog.LedgerOf(name.Key, LedgerKeys.ExistencePrefix) is { } ledger
            ? blank with
            {
                Accepted = new AcceptedAt(promised, 1),
                WriteId = context.Ids.NextId(),
                Payload = LedgerExistence.Write(ledger, ExistenceStage.Active, context.Time.GetUtcNow(), string.Empty),
            }
            : blank;
    }

    /// <summary>One store's replica. Blob is null if it is absent; Record is also null if the blob is no usable record.</summary>
    private sealed record Replica(Region Member, Blob? Blob, RegisterRecord? Record)
    {
        /// <summary>The record key that sealed it, where this process cannot verify with it.</summary>
        public UnknownKey? OtherKey { get; init; }

        /// <summary>With <see cref="OtherKey"/>, the unverified record.</summary>
        public RegisterRecord? Claim { get; init; }
    }
}
