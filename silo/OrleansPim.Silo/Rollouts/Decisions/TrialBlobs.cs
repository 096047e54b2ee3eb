using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Rollouts.Judging;

namespace OrleansPim.Silo.Rollouts.Decisions;

/// <summary>Shows the real regions' immutable blobs in the regions of a trial. It reads each once, and never writes to the real ones.</summary>
/// <remarks>Not thread-safe: all calls on the trial's scheduler.</remarks>
internal sealed class TrialBlobs(LedgerSettings real)
{
    private const long MaximumBytes = 2 * ReadComparison.MaximumLength;

    /// <summary>What a listing of one key counts as.</summary>
    private const long ListingBytes = 4 * 1024;

    private static readonly BlobVersion Version = new("real");

    private readonly ImmutableBlobs _blobs = new(real.Regions, real.Options, real.Time, real.Logger) { FillsHoles = false };
    private readonly Dictionary<BlobKey, Task<Blob?>> _reads = [];
    private readonly Dictionary<BlobKey, Task<BlobInfo?>> _listings = [];

    public long BytesRead { get; private set; }

    /// <summary>Whether a blob could not be read, so that the trial may have decided without it.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>Returns a store that reads here what <paramref name="memory"/> lacks.</summary>
    public IRegionStore Under(IRegionStore memory) => new Overlay(memory, this);

    private Task<Blob?> ReadAsync(BlobKey key)
    {
        if (!_reads.TryGetValue(key, out var read))
            _reads[key] = read = ReadOnceAsync(key);
        return read;
    }

    // A failure is no answer of a region, which the grain would retry. It voids the whole trial instead.
    private async Task<Blob?> ReadOnceAsync(BlobKey key)
    {
        HasFailed |= BytesRead > MaximumBytes;
        if (HasFailed)
            return null;
        try
        {
            var content = await _blobs.TryReadAsync(key, BlobHash.In(key), CancellationToken.None);
            BytesRead += content?.Length ?? 0;
            return content is { } found ? new Blob(found, Version) : null;
        }
        catch (ReplicationException)
        {
            HasFailed = true;
            return null;
        }
    }

    private Task<BlobInfo?> FindAsync(BlobKey key)
    {
        if (!_listings.TryGetValue(key, out var listing))
            _listings[key] = listing = FindOnceAsync(key);
        return listing;
    }

    // A change checks that its chunks exist. Without an answer here, it reads them, which is correct but uses up the budget.
    private async Task<BlobInfo?> FindOnceAsync(BlobKey key)
    {
        foreach (var region in real.Regions.Regions.Where(region => region.Standing.HasVote))
        {
            BytesRead += ListingBytes;
            try
            {
                using var timeout = new CancellationTokenSource(real.Options.BlobTimeout, real.Time);
                var page = await region.Store.ListAsync(key.Value, after: null, limit: 1, timeout.Token);
                if (page.Blobs is [var listed] && listed.Key == key)
                    return listed with { Version = Version };
            }
            catch (Exception exception) when (exception is RegionUnavailableException or OperationCanceledException)
            {
                // The next region may answer.
            }
        }

        return null;
    }

    private sealed class Overlay(IRegionStore memory, TrialBlobs real) : IRegionStore
    {
        public async ValueTask<Blob?> ReadAsync(BlobKey key, CancellationToken cancellationToken)
        {
            var written = await memory.ReadAsync(key, cancellationToken);
            if (written is not null || !LedgerKeys.IsImmutable(key))
                return written;
            return await real.ReadAsync(key).WaitAsync(cancellationToken);
        }

        public ValueTask<BlobVersion?> TryWriteAsync(BlobKey key, ReadOnlyMemory<byte> content, BlobVersion? expected, CancellationToken cancellationToken) =>
            memory.TryWriteAsync(key, content, expected == Version ? null : expected, cancellationToken);

        public ValueTask<bool> TryDeleteAsync(BlobKey key, BlobVersion expected, CancellationToken cancellationToken) =>
            memory.TryDeleteAsync(key, expected, cancellationToken);

        public async ValueTask<BlobPage> ListAsync(string prefix, BlobKey? after, int limit, CancellationToken cancellationToken)
        {
            var written = await memory.ListAsync(prefix, after, limit, cancellationToken);
            var asksForChunk = limit == 1 && BlobKey.IsValid(prefix) && prefix.StartsWith(LedgerKeys.ContentPrefix, StringComparison.Ordinal);
            if (written.Blobs.Count > 0 || !asksForChunk)
                return written;
            var listed = await real.FindAsync(new BlobKey(prefix)).WaitAsync(cancellationToken);
            return listed is { } found ? new BlobPage([found], After: null) : written;
        }

        public ValueTask CreateAsync(CancellationToken cancellationToken) => memory.CreateAsync(cancellationToken);
    }
}
