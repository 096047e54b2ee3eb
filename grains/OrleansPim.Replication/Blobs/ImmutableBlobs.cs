using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Blobs;

/// <summary>Reads and writes immutable blobs. The key of each ends in the SHA-256 of its content.</summary>
/// <remarks>
/// The key verifies the content, so any one region can serve a read, and a write that finds the same bytes under the key has succeeded. Only regions with a
/// vote count towards a write's quorum. Not thread-safe: all calls and continuations run on one scheduler.
/// </remarks>
internal sealed class ImmutableBlobs(RegionSet regions, LedgerOptions options, TimeProvider time, ILogger logger)
{
    private const int MaximumRenewals = 5;

    private readonly LateCopies _late = new(time);

    /// <summary>The requests that outlast their callers: those to regions beyond the quorum, and read repairs.</summary>
    public BackgroundWork Background { get; } = new();

    /// <summary>Compresses framed blobs before they are hashed and written.</summary>
    public BlobCompressor Compressor { get; } = new(regions);

    /// <inheritdoc cref="RegionSet.VoteDigest"/>
    public int VoteDigest => regions.VoteDigest;

    /// <inheritdoc cref="RegionSet.Violations"/>
    public Tally<IntegrityViolation> Violations => regions.Violations;

    /// <summary>Whether a read also repairs the regions in which it finds the blob missing or damaged.</summary>
    public bool FillsHoles { get; init; } = true;

    /// <summary>Stores a blob on a quorum. The writes to the other regions continue in the background, each with a timeout.</summary>
    /// <param name="key">The key, which ends in the content's hash.</param>
    /// <param name="content">At most <see cref="IRegionStore.MaximumContentLength"/> bytes. The caller must not modify them afterwards.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="QuorumUnavailableException">Fewer than a quorum stored the blob.</exception>
    public async Task WriteAsync(BlobKey key, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var backlogged = await _late.WaitAsync(cancellationToken);
        if (backlogged.Count == 0 || !await TryWriteWithoutAsync(backlogged, key, content, cancellationToken))
            await ReachQuorumAsync(key, region => WriteOneAsync(region, key, content), cancellationToken);
    }

    /// <summary>
    /// Overwrites a blob on a quorum, even where it exists (rule G3 of <c>GarbageCollector</c>). The new copies have new versions, so no delete that is based
    /// on an earlier listing can remove them.
    /// </summary>
    /// <param name="key">The blob's key.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns><see langword="false"/> if no region has the blob any more.</returns>
    /// <exception cref="CorruptReplicasException">All remaining copies are damaged.</exception>
    /// <exception cref="QuorumUnavailableException">Fewer than a quorum stored the blob.</exception>
    public async Task<bool> RenewAsync(BlobKey key, CancellationToken cancellationToken)
    {
        if (await TryReadAsync(key, BlobHash.In(key), cancellationToken) is not { } content)
            return false;
        await ReachQuorumAsync(key, region => RenewOneAsync(region, key, content), cancellationToken);
        return true;
    }

    private async Task<bool> TryWriteWithoutAsync(
        IReadOnlyCollection<RegionName> backlogged, BlobKey key, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        try
        {
            await ReachQuorumAsync(
                key, region => backlogged.Contains(region.Name) ? Task.FromResult(Skip(region, key)) : WriteOneAsync(region, key, content), cancellationToken);
            return true;
        }
        catch (QuorumUnavailableException)
        {
            return false;
        }
    }

    private RegionAnswer Skip(Region region, BlobKey key)
    {
        region.MissWrite(key, time.GetTimestamp());
        return new RegionAnswer(region.Name, "The region has a backlog of other blob writes.");
    }

    private async Task ReachQuorumAsync(BlobKey key, Func<Region, Task<RegionAnswer>> writeAsync, CancellationToken cancellationToken)
    {
        var all = regions.Widest;
        var voters = all.Regions.Where(region => region.Standing.HasVote).ToArray();
        var running = voters.Select(writeAsync).ToList();
        var writes = running.ToArray();
        foreach (var write in writes)
            Background.Add(write);
        Background.Add(RecordMissesAgainAsync(key, voters, writes));

        var failures = all.Regions.Except(voters).Select(region => new RegionAnswer(region.Name, region.Standing.Reason)).ToList();
        foreach (var region in all.Regions.Except(voters))
            region.Figures.Missed.Add(key, time.GetTimestamp());
        var written = 0;
        while (written < all.Quorum.Size)
        {
            if (written + running.Count < all.Quorum.Size)
                throw new QuorumUnavailableException(
                    Describe($"Blob {key} must be written to {all.Quorum.Size} regions, but only {written} stored it", failures));
            var done = await Task.WhenAny(running).WaitAsync(cancellationToken);
            running.Remove(done);
            var answer = await done;
            if (answer.Failure is null)
                written++;
            else
                failures.Add(answer);
        }

        // A paced job waits for all regions. Running ahead of a busy one would fill its queue without a bound, or leave it without some blobs.
        if (options.IsPaced)
            await OneScheduler.WaitAsync(Task.WhenAll(running), cancellationToken);
        foreach (var write in running)
            _late.Add(voters[Array.IndexOf(writes, write)].Name, write);
    }

    // A region that fails at once records its missed write before the other regions have the blob. A scrub that starts in between finds the blob nowhere, and
    // clears that record. So each failed region records the miss again after all regions have responded.
    private async Task RecordMissesAgainAsync(BlobKey key, Region[] voters, Task<RegionAnswer>[] writes)
    {
        var answers = await Task.WhenAll(writes);
        for (var index = 0; index < answers.Length; index++)
        {
            if (answers[index].Failure is not null)
                voters[index].MissWrite(key, time.GetTimestamp());
        }
    }

    /// <summary>Reads a blob that is referenced, and so must exist.</summary>
    /// <exception cref="CorruptReplicasException">No region has an intact copy: the blob is lost.</exception>
    /// <exception cref="QuorumUnavailableException">No region that responded has an intact copy, but another region may.</exception>
    public async Task<ReadOnlyMemory<byte>> ReadAsync(BlobKey key, BlobHash hash, CancellationToken cancellationToken) =>
        await TryReadAsync(key, hash, cancellationToken) ?? throw Lost(key);

    /// <summary>Creates the error for a blob that is known to be in no region: lost, or pending during a full restore. It sends no request.</summary>
    public ReplicationException Absent(BlobKey key) => regions.Restore is null ? Lost(key) : Pending(key);

    /// <summary>Reads a blob that may never have been written.</summary>
    /// <returns>The verified content; <see langword="null"/> if all regions responded and none has a copy.</returns>
    /// <exception cref="CorruptReplicasException">All regions responded, and all copies are damaged.</exception>
    /// <exception cref="QuorumUnavailableException">
    /// No region that responded has an intact copy, but another region may, or a full restore may still write one.
    /// </exception>
    public async Task<ReadOnlyMemory<byte>?> TryReadAsync(BlobKey key, BlobHash hash, CancellationToken cancellationToken)
    {
        // Sampled before the read, because the restore may write the blob and finish while the read is in flight.
        var isRestoring = regions.Restore is not null;
        var read = new BlobRead(regions.Widest, options, time, key, hash);
        var content = await read.RunAsync(cancellationToken);
        if (content is { } good)
        {
            foreach (var (region, version) in FillsHoles ? read.Holes : [])
                Background.Add(FillAsync(region, key, good, version));
            return good;
        }

        if (read.Unavailable.Count > 0)
            throw new QuorumUnavailableException(Describe($"Blob {key} is not in the regions that answered", read.Unavailable));
        if (isRestoring && read.Holes.All(hole => hole.Version is null))
        {
            if (key.Value.Split('/') is ["content", var ledger, ..])
                regions.WaitingForContent.Add(ledger);
            throw Pending(key);
        }

        return read.Holes.Any(hole => hole.Version is not null)
            ? throw new CorruptReplicasException($"Blob {key} is lost: every copy is damaged.")
            : null;
    }

    /// <summary>Ensures that a blob which a client claims to have uploaded is on a quorum, and copies it there if necessary.</summary>
    /// <returns><see langword="false"/> if no region has the blob.</returns>
    public async Task<bool> EnsureAsync(BlobKey key, BlobHash hash, CancellationToken cancellationToken)
    {
        if (await IsOnQuorumAsync(key))
            return true;
        if (await TryReadAsync(key, hash, cancellationToken) is not { } content)
            return false;
        await WriteAsync(key, content, cancellationToken);
        return true;
    }

    // Returns as soon as the responses decide the result. Otherwise a hung region would cost a timeout for each of a photo's many blobs.
    private async Task<bool> IsOnQuorumAsync(BlobKey key)
    {
        var all = regions.Widest;
        var checks = all.Regions.Where(region => region.Standing.HasVote).Select(region => HasCopyAsync(region, key)).ToList();
        foreach (var check in checks)
            Background.Add(check);
        var holders = 0;
        while (holders < all.Quorum.Size && holders + checks.Count >= all.Quorum.Size)
        {
            var completed = await Task.WhenAny(checks);
            checks.Remove(completed);
            holders += await completed ? 1 : 0;
        }

        return holders >= all.Quorum.Size;
    }

    private static CorruptReplicasException Lost(BlobKey key) => new($"Blob {key} is referenced but lost: no region has it.");

    private static QuorumUnavailableException Pending(BlobKey key) =>
        new($"Blob {key} is not restored yet: a full restore from the vault is in progress.") { IsPending = true };

    private static string Describe(string sentence, IEnumerable<RegionAnswer> failures) =>
        $"{sentence}. {string.Join(' ', failures.Select(failure => $"{failure.Region}: {failure.Failure}"))}";

    private async Task<RegionAnswer> WriteOneAsync(Region region, BlobKey key, ReadOnlyMemory<byte> content)
    {
        try
        {
            using var stop = new CancellationTokenSource(options.BlobTimeout, time);
            if (await Retry.BrieflyAsync(() => region.Store.TryWriteAsync(key, content, expected: null, stop.Token), time, stop.Token) is not null)
                return new RegionAnswer(region.Name, Failure: null);
            var existing = await Retry.BrieflyAsync(() => region.Store.ReadAsync(key, stop.Token), time, stop.Token);
            if (existing is { } blob && blob.Content.Span.SequenceEqual(content.Span))
                return new RegionAnswer(region.Name, Failure: null);

            // The key determines the content, so different bytes are damage. They are replaced, conditional on the version just read.
            if (existing is not null)
                region.Figures.Violations.Add(IntegrityViolation.Blob);
            BlobLog.ReplacingDamagedBlob(logger, region.Name, key);
            var replaced = await region.Store.TryWriteAsync(key, content, existing?.Version, stop.Token);
            if (replaced is not null)
                region.Figures.Repairs.Add(RepairReason.Write);
            return new RegionAnswer(region.Name, replaced is null ? "Another writer is repairing the blob." : null);
        }
        catch (RegionUnavailableException exception)
        {
            region.MissWrite(key, time.GetTimestamp());
            return new RegionAnswer(region.Name, $"{exception.Reason}: {exception.Message}");
        }
        catch (OperationCanceledException)
        {
            region.MissWrite(key, time.GetTimestamp());
            return new RegionAnswer(region.Name, $"No response within {options.BlobTimeout}.");
        }
    }

    private async Task<RegionAnswer> RenewOneAsync(Region region, BlobKey key, ReadOnlyMemory<byte> content)
    {
        try
        {
            // A delete or a repair may intervene between the read and the write, so the pair is retried.
            for (var attempt = 1; attempt <= MaximumRenewals; attempt++)
            {
                using var stop = new CancellationTokenSource(options.BlobTimeout, time);
                var existing = await region.Store.ReadAsync(key, stop.Token);
                if (await region.Store.TryWriteAsync(key, content, existing?.Version, stop.Token) is not null)
                    return new RegionAnswer(region.Name, Failure: null);
            }

            return new RegionAnswer(region.Name, "Other writers keep changing the blob.");
        }
        catch (RegionUnavailableException exception)
        {
            region.MissWrite(key, time.GetTimestamp());
            return new RegionAnswer(region.Name, $"{exception.Reason}: {exception.Message}");
        }
        catch (OperationCanceledException)
        {
            region.MissWrite(key, time.GetTimestamp());
            return new RegionAnswer(region.Name, $"No response within {options.BlobTimeout}.");
        }
    }

    private async Task FillAsync(Region region, BlobKey key, ReadOnlyMemory<byte> content, BlobVersion? damaged)
    {
        try
        {
            using var stop = new CancellationTokenSource(options.BlobTimeout, time);
            if (await region.Store.TryWriteAsync(key, content, damaged, stop.Token) is null)
                return;
            region.Figures.Missed.Remove(key);
            region.Figures.Repairs.Add(RepairReason.Read);
            BlobLog.FilledHole(logger, region.Name, key);
        }
        catch (Exception exception) when (exception is RegionUnavailableException or OperationCanceledException)
        {
            BlobLog.HoleNotFilled(logger, region.Name, key, exception);
        }
    }

    private async Task<bool> HasCopyAsync(Region region, BlobKey key)
    {
        try
        {
            using var stop = new CancellationTokenSource(options.BlobTimeout, time);
            var page = await region.Store.ListAsync(key.Value, after: null, limit: 1, stop.Token);
            return page.Blobs.Count > 0 && page.Blobs[0].Key == key;
        }
        catch (Exception exception) when (exception is RegionUnavailableException or OperationCanceledException)
        {
            return false;
        }
    }
}
