using System.Collections.Concurrent;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Encryption;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Rebuild;

/// <summary>Puts single blobs into a store that is being rebuilt.</summary>
/// <param name="target">The store, voting under its new incarnation.</param>
/// <param name="regions">All regions, that one included.</param>
/// <param name="context">The clock, ids and options.</param>
/// <param name="reason">The reason under which the repairs are counted.</param>
internal sealed class BlobRefill(Region target, RegionSet regions, RepairContext context, RepairReason reason = RepairReason.Rebuild)
{
    /// <summary>How often one blob is tried before the rebuild gives up.</summary>
    private const int MaximumAttempts = 5;

    /// <summary>The attempts to acquire a register before a rebuild leaves it to <see cref="ContestedRegisters"/> and continues with the others.</summary>
    private const int RebuildAcquireAttempts = 2;

    /// <summary>The acquisitions of a contested register between two checks whether another process has filled it.</summary>
    private const int ContestedRounds = 8;

    // A register operation fails for the quorum as a whole, so this policy tracks its own failures instead of sharing one region's Silence.
    private readonly BoundedRetry _retry = new(context) { RetriesLostRaces = reason != RepairReason.Rebuild };

    private readonly RegisterOptions _options = reason == RepairReason.Rebuild ? context.Options.LimitAcquireAttempts(RebuildAcquireAttempts) : context.Options;

    private readonly UndecidableRegisters _undecidable = new(target, regions, context);

    // Silent regions are asked last, or each blob would take another replica timeout.
    private readonly ConcurrentDictionary<Region, bool> _silent = [];

    /// <summary>The target's store, for requests outside the register protocol.</summary>
    public RetryingRegionStore Store { get; } = new(target, context) { ReturnsUnreadableAsDamaged = true };

    /// <summary>A region that leaves, and may have the last good copy of a blob; <see langword="null"/> if none does.</summary>
    public Region? Leaving { get; init; }

    /// <summary>The regions that are asked for an immutable blob, if they vote. By default all.</summary>
    public IReadOnlyList<Region> Sources { get; init; } = regions.Regions;

    /// <summary>Checks the encryption of the store's own blobs before they are rewritten; <see langword="null"/> outside a rebuild.</summary>
    public ConversionRestart? Restart { get; set; }

    /// <summary>Copies one blob from the other stores to the target, and reads it back.</summary>
    /// <exception cref="ReplicationException">The other stores do not suffice now, or another proposer won the race for the register.</exception>
    /// <exception cref="RegionUnavailableException">The store does not answer.</exception>
    public Task FillBlobAsync(BlobKey key, CancellationToken cancellationToken) => BlobCatalog.MethodOf(key) == RepairMethod.Immutable
        ? FillImmutableAsync(key, cancellationToken)
        : FillRegisterAsync(new RegisterName(key), cancellationToken);

    /// <summary>Repairs a blob in a store that already votes. A record is delivered as to any lagging replica.</summary>
    /// <exception cref="ReplicationException">The other stores do not suffice now.</exception>
    /// <returns>Whether every replica has it now.</returns>
    public async Task<bool> FillVotingAsync(BlobKey key, CancellationToken cancellationToken)
    {
        if (BlobCatalog.MethodOf(key) == RepairMethod.Immutable)
        {
            await FillImmutableAsync(key, cancellationToken);
            return true;
        }

        // A hole needs two rounds: the first makes it a blank, and the second fills it.
        await using var register = NewRegister(new RegisterName(key));
        return await _retry.RunAsync(() => register.HealAsync(context.Clock.ReplicaTimeout, cancellationToken), cancellationToken);
    }

    /// <summary>Deletes a record of a former incarnation that no other store knows of; the store has no vote.</summary>
    /// <exception cref="QuorumUnavailableException">The store begins another incarnation.</exception>
    public async Task RemoveRemnantAsync(BlobKey key, CancellationToken cancellationToken)
    {
        // An unreadable record is returned as empty. It may be of this incarnation.
        var found = await Store.ReadAsync(key, cancellationToken);
        if (found is not { Content.IsEmpty: false } remnant || ReadOfThisIncarnation(found, new RegisterName(key)) is not null || IsStray(key, remnant))
            return;
        await ConfirmIncarnationAsync(cancellationToken);
        await Store.TryDeleteAsync(key, remnant.Version, cancellationToken);
    }

    /// <summary>
    /// Has a quorum of the other regions promise a fresh ballot, which supersedes their earlier promises. Returns the chosen value as the record to write over
    /// a blank of this incarnation.
    /// </summary>
    /// <param name="name">The register.</param>
    /// <param name="others">All regions, of which the store that is rebuilt has no vote.</param>
    /// <param name="beforePromises">Is awaited between the read and the promises, so that many registers promise together.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns><see langword="null"/> if nothing was ever chosen.</returns>
    /// <exception cref="ReplicationException">The others alone do not suffice now.</exception>
    public async Task<RegisterRecord?> FenceAsync(
        RegisterName name, RegionSet others, Func<Task>? beforePromises, CancellationToken cancellationToken)
    {
        await using var register = NewRegister(name, others, beforePromises);
        return await register.FenceAsync(cancellationToken) is { } chosen ? chosen with { Incarnation = Incarnation } : null;
    }

    /// <summary>Fills a register whose leader is busy, with attempts that follow each other closely enough to hit one of its pauses.</summary>
    /// <remarks>
    /// The steps are those of <see cref="RefillBatch"/>: a hole is observed, then a quorum of the others promises, then the record is written under the hole's
    /// version (rule B4). Without the store's replica and a second acceptance, the leader must be silent for only one round trip instead of three.
    /// </remarks>
    /// <returns>
    /// <see langword="false"/> if every attempt lost its race. Otherwise the caller continues with <see cref="FillBlobAsync"/>, which reads the record back
    /// and handles all other cases.
    /// </returns>
    /// <exception cref="QuorumUnavailableException">The store has started another incarnation.</exception>
    /// <exception cref="RegionUnavailableException">The store does not respond.</exception>
    public async Task<bool> TryFillContestedAsync(RegisterName name, RegionSet others, CancellationToken cancellationToken)
    {
        var found = await Store.ReadAsync(name.Key, cancellationToken);
        var there = ReadOfThisIncarnation(found, name);
        if (found is not { } hole || there is { IsBlank: false } || BlobCatalog.MethodOf(name.Key) != RepairMethod.Register)
            return true;
        await ConfirmIncarnationAsync(cancellationToken);
        for (var round = 0; round < ContestedRounds; round++)
        {
            RegisterRecord? chosen;
            try
            {
                chosen = await FenceAsync(name, others, beforePromises: null, cancellationToken);
            }
            catch (ReplicationException exception)
            {
                if (exception is QuorumUnavailableException { IsLostRace: true })
                    continue;
                return true;
            }

            if (chosen is not null && await WriteOverHoleAsync(chosen, there, hole.Version, cancellationToken))
                CountRepair();
            return true;
        }

        return false;
    }

    // Another process may have admitted the store meanwhile, so this obeys rule B4 as every lane does: a hole is seen, becomes a
    // blank, then a quorum of others accepts, and only then the record goes in under the blank's token. A must-not-exist write
    // of a record could land late, after a newer one was acknowledged here and lost again.
    private async Task FillRegisterAsync(RegisterName name, CancellationToken cancellationToken)
    {
        await using var register = NewRegister(name);
        var isRetry = false;
        for (var attempt = 1; attempt <= MaximumAttempts; attempt++)
        {
            var found = await Store.ReadAsync(name.Key, cancellationToken);
            var there = ReadOfThisIncarnation(found, name);
            if (Restart is not null && found is { } old && RegisterRecordCodec.TryRead(old.Content, name, target.Seals, out _) == RecordDamage.None)
                await Restart.NoteAsync(name.Key, old, Incarnation, cancellationToken);

            // An interrupted rebuild or a lane may already have written a record of the new incarnation. That record at worst lags.
            if (there is { IsBlank: false })
            {
                if (attempt > 1)
                    target.Figures.Repairs.Add(reason);
                return;
            }

            if (found is not { } observed)
            {
                await WriteAsync(NewBlank(name), null, cancellationToken);
                continue;
            }

            RegisterRecord? decided;
            try
            {
                decided = await _retry.RunAsync(() => register.RepairAsync(cancellationToken), cancellationToken);
            }
            catch (ReplicationException exception) when (exception is not QuorumUnavailableException { IsLostRace: true })
            {
                if (there is { IsUndecided: true })
                    return;

                // A rebuild may skip only a register that is marked as undecided, so this one must be tried again.
                var undecided = await FindUndecidedAsync(name, observed, there, isRetry, cancellationToken);
                if (undecided is null && isRetry)
                    throw new QuorumUnavailableException($"The value of register {name} cannot currently be determined: {exception.Message}", exception);
                isRetry = true;
                if (undecided is null || !await WriteAsync(undecided, observed.Version, cancellationToken))
                    continue;
                RepairLog.LeftUndecided(context.Logger, target.Name, name.Key, exception.Message);
                return;
            }

            if (decided is not { } chosen)
            {
                // No value was ever chosen. A leftover record of a former incarnation would stay foreign to every proposer.
                await RemoveRemnantAsync(name.Key, cancellationToken);
                await DecideBlankAsync(name, cancellationToken);
                return;
            }

            await WriteOverHoleAsync(chosen, there, observed.Version, cancellationToken);
        }

        throw new QuorumUnavailableException($"Register {name} could not be written to region {target.Name} in {MaximumAttempts} attempts.");
    }

    // The blank's promise is kept.
    private Task<bool> WriteOverHoleAsync(RegisterRecord chosen, RegisterRecord? blank, BlobVersion hole, CancellationToken cancellationToken) => WriteAsync(
        chosen with { Incarnation = Incarnation, Promised = Ballot.Max(chosen.Promised, blank?.Promised ?? Ballot.Zero) }, hole, cancellationToken);

    /// <summary>Creates a blank of the store's current incarnation, with a minimal promise.</summary>
    public RegisterRecord NewBlank(RegisterName name) =>
        new(name, regions.ConfigurationId, Incarnation, Ballot.Zero.Next(new ProposerId(context.Ids.NextId())), AcceptedAt.Nothing, Guid.Empty, default);

    // One undecidable register must not delay all others. The mark keeps anyone from reading its place as absent (rule V2e).
    private async Task<RegisterRecord?> FindUndecidedAsync(
        RegisterName name, Blob observed, RegisterRecord? there, bool isRetry, CancellationToken cancellationToken)
    {
        if (await _undecidable.ConfirmAsync(name, isRetry, cancellationToken) is not { } answers)
            return null;

        // The store may have kept an older copy of its own, which is written over now.
        RegisterRecordCodec.TryRead(observed.Content, name, target.Seals, out var former);
        return RegisterRemains.Keep(there ?? NewBlank(name), RegisterRemains.FindNewest(answers.Select(answer => answer.Record).Append(former)));
    }

    // The other regions have just shown that no value was ever chosen, so a record that is marked as undecided becomes a plain blank.
    private async Task DecideBlankAsync(RegisterName name, CancellationToken cancellationToken)
    {
        if (await Store.ReadAsync(name.Key, cancellationToken) is { } found && ReadOfThisIncarnation(found, name) is { IsUndecided: true } undecided)
            await WriteAsync(undecided with { IsUndecided = false, Payload = default }, found.Version, cancellationToken);
    }

    private async Task<bool> WriteAsync(RegisterRecord record, BlobVersion? expected, CancellationToken cancellationToken)
    {
        await ConfirmIncarnationAsync(cancellationToken);
        return await Store.TryWriteAsync(record.Name.Key, RegisterRecordCodec.ToBytes(record, target.Seals.Sealer), expected, cancellationToken) is not null;
    }

    private bool IsStray(BlobKey key, Blob blob) =>
        !BlobCatalog.IsKnown(key) && RegisterRecordCodec.TryRead(blob.Content, new RegisterName(key), target.Seals, out _) != RecordDamage.None;

    // A store that votes has no timeout of its own, and a lost response would block the caller forever.
    private Region Timed => field ??= target.NewIncarnation(new TimedRegionStore(target.Store, context.Clock));

    private StoreIncarnation Incarnation => target.Standing.Incarnation;

    /// <summary>Checks that the store still has the incarnation that is being rebuilt.</summary>
    /// <remarks>A paused rebuild may resume during a later one, and mistake a record of the next incarnation for one of a former.</remarks>
    /// <exception cref="QuorumUnavailableException">The store has started another incarnation.</exception>
    /// <exception cref="RegionUnavailableException">The store does not respond.</exception>
    public async Task ConfirmIncarnationAsync(CancellationToken cancellationToken)
    {
        var retry = new BoundedRetry(context, target.Silence);
        if (!await retry.RunAsync(() => ReplicaReader.HasMarkerAsync(Timed, target.Standing, cancellationToken), cancellationToken))
            throw new QuorumUnavailableException($"Region {target.Name} has started an incarnation other than the one being rebuilt.");
    }

    private QuorumRegister NewRegister(RegisterName name, RegionSet? asked = null, Func<Task>? beforePromises = null) =>
        new(name, asked ?? regions, context.Ids, context.Time, _options, context.Logger) { BeforePromises = beforePromises };

    private RegisterRecord? ReadOfThisIncarnation(Blob? blob, RegisterName name) =>
        blob is { } found
        && RegisterRecordCodec.TryRead(found.Content, name, target.Seals, out var record) == RecordDamage.None
        && record!.Incarnation == Incarnation
            ? record
            : null;

    private async Task FillImmutableAsync(BlobKey key, CancellationToken cancellationToken)
    {
        var good = default(ReadOnlyMemory<byte>?);
        for (var attempt = 1; attempt <= MaximumAttempts; attempt++)
        {
            var found = await ReadOwnCopyAsync(key, cancellationToken);
            if (found is { } there && IsIntact(key, there.Content.Span))
            {
                // The store may be a copy from before the conversion. If it refuses the write, the restarted conversion tries again.
                if (Restart is not null)
                    await Restart.NoteAsync(key, there, Incarnation, cancellationToken);
                await new BlobConversion(target, Store, context).TryConvertAsync(key, there, cancellationToken);
                return;
            }

            if (found is not null)
                target.Figures.Violations.Add(IntegrityViolation.Blob);
            good ??= await ReadIntactAsync(key, cancellationToken);
            if (good is not { } content)
                return;
            if (await Store.TryWriteAsync(key, content, found?.Version, cancellationToken) is not null)
                target.Figures.Repairs.Add(reason);
        }

        throw new QuorumUnavailableException($"Blob {key} could not be written to region {target.Name} in {MaximumAttempts} attempts.");
    }

    private async Task<Blob?> ReadOwnCopyAsync(BlobKey key, CancellationToken cancellationToken)
    {
        try
        {
            return await Store.ReadAsync(key, cancellationToken);
        }
        catch (RegionUnavailableException exception) when (exception.Reason == RegionFailure.Archived)
        {
            throw new ArchivedBlobException($"{target.Name}: {exception.Message}");
        }
        catch (RegionUnavailableException exception) when (exception.IsKeyOutsideRing)
        {
            throw new UndecryptableBlobException($"{target.Name}: {exception.Message}");
        }
    }

    /// <summary>Reads an immutable blob from any voting or leaving region whose copy matches its hash.</summary>
    /// <returns><see langword="null"/> if no region has the blob.</returns>
    /// <exception cref="CorruptReplicasException">All copies are damaged.</exception>
    /// <exception cref="QuorumUnavailableException">No region that responded has an intact copy, but another region may.</exception>
    /// <exception cref="ArchivedBlobException">No copy can be read, and a region that stays has an archived one.</exception>
    /// <exception cref="UndecryptableBlobException">All regions responded, and one that stays has a copy whose key is missing.</exception>
    public async Task<ReadOnlyMemory<byte>?> ReadIntactAsync(BlobKey key, CancellationToken cancellationToken)
    {
        var (damaged, hasUnreadable) = (0, false);
        string? failure = null;
        string? archived = null;
        string? undecryptable = null;
        var holders = Sources.Where(region => region.Standing.HasVote).OrderBy(region => (_silent.ContainsKey(region), region == target));
        foreach (var region in Leaving is null ? holders : holders.Append(Leaving))
        {
            try
            {
                if (await new RetryingRegionStore(region, context).ReadAsync(key, cancellationToken) is not { } blob)
                    continue;
                if (IsIntact(key, blob.Content.Span))
                    return blob.Content;
                region.Figures.Violations.Add(IntegrityViolation.Blob);
                damaged++;
            }
            catch (RegionUnavailableException exception) when (exception.Reason == RegionFailure.Unreadable && region != Leaving)
            {
                RepairLog.Unreadable(context.Logger, key, region.Name, exception.Message);
                (damaged, hasUnreadable) = (damaged + 1, true);
            }
            catch (RegionUnavailableException exception) when (exception.Reason == RegionFailure.Archived && region != Leaving)
            {
                archived = $"{region.Name}: {exception.Message}";
            }
            catch (RegionUnavailableException exception) when (exception.IsKeyOutsideRing && region != Leaving)
            {
                undecryptable = $"{region.Name}: {exception.Message}";
            }
            catch (RegionUnavailableException exception)
            {
                // A region that is silent keeps its vote, for days if need be. The others can complete each other without it.
                _silent[region] = true;
                failure = $"{region.Name}: {exception.Message}";
            }
        }

        if (archived is not null)
            throw new ArchivedBlobException(archived);
        if (failure is not null)
            throw new QuorumUnavailableException($"No region that responded has an intact copy of blob {key}. {failure}");

        // Checked after the failures above: a copy without its key cannot be verified, so it does not justify skipping a silent region (rule K3).
        if (undecryptable is not null)
            throw new UndecryptableBlobException(undecryptable);

        // A listed blob that is now absent everywhere was collected. A blob that is damaged everywhere was not.
        return damaged == 0
            ? null
            : throw new CorruptReplicasException($"Blob {key} is damaged in every region that has it (copies: {damaged}).") { MayBeIntact = hasUnreadable };
    }

    /// <summary>Counts one blob that was copied to the store.</summary>
    public void CountRepair() => target.Figures.Repairs.Add(reason);

    /// <summary>Whether an immutable blob matches the hash in its key.</summary>
    public static bool IsIntact(BlobKey key, ReadOnlySpan<byte> content) => key.IsHashOf(content);
}
