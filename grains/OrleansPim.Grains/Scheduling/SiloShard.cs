using OrleansPim.Replication;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Grains.Scheduling;

/// <summary>The shard of the <see cref="OutboxIndex"/> that one silo adds to. An addition is one write to each region, and a removal usually none.</summary>
/// <remarks>
/// The silo picks a shard at random, and keeps its leadership. Additions that arrive during a write share the next one, which also removes the rounds that
/// have ended since. Nobody owns a shard: if another process writes it too, or it fails or grows long, the silo picks another, and leaves its entries to the
/// sweeper. Thread-safe; one for a process.
/// </remarks>
internal sealed class SiloShard(LedgerSettings settings) : IAsyncDisposable
{
    /// <summary>The most additions of one write, and the number of entries at which the silo moves on, because each write repeats them all.</summary>
    public const int LongShard = 256;

    private readonly Lock _gate = new();
    private readonly AsyncLock _writing = new();

    // The entries of the shard after its last write, and whether each has ended since.
    private Dictionary<PendingOutbox, bool> _entries = [];
    private Batch? _open;
    private OutboxShard? _shard;

    /// <inheritdoc cref="OutboxIndex.AddAsync"/>
    public Task AddAsync(PendingOutbox entry, CancellationToken cancellationToken) => JoinAsync([entry], cancellationToken);

    /// <summary>Lets the next write remove the entries of a subscriber below a committed round.</summary>
    /// <returns>Whether the shard has such an entry.</returns>
    public bool EndBelow(PendingOutbox current)
    {
        lock (_gate)
        {
            var ended = _entries.Keys.Where(entry => entry.IsBelow(current)).ToList();
            ended.ForEach(entry => _entries[entry] = true);
            return ended.Count > 0;
        }
    }

    /// <inheritdoc cref="OutboxIndex.RemoveBelowAsync"/>
    public Task RemoveBelowAsync(PendingOutbox current, CancellationToken cancellationToken) =>
        EndBelow(current) ? JoinAsync([], cancellationToken) : Task.CompletedTask;

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _shard?.DisposeAsync() ?? ValueTask.CompletedTask;

    // The first caller of a batch to get the lock closes the batch and writes it. The others find that write's result.
    private async Task JoinAsync(PendingOutbox[] added, CancellationToken cancellationToken)
    {
        Batch batch;
        lock (_gate)
        {
            batch = _open = _open is { Added.Count: < LongShard } ? _open : new Batch();
            batch.Added.AddRange(added);
        }

        await _writing.TakeAsync(cancellationToken);
        try
        {
            lock (_gate)
                _open = _open == batch ? null : _open;
            await (batch.Writing ??= WriteAsync(batch.Added));
        }
        finally
        {
            _writing.Release();
        }
    }

    private async Task WriteAsync(List<PendingOutbox> added)
    {
        RegionTraffic.AttributeTo(TrafficCause.Phone);
        HashSet<PendingOutbox> ended;
        lock (_gate)
            ended = [.. _entries.Where(entry => entry.Value).Select(entry => entry.Key)];
        if (added.Count + ended.Count == 0)
            return;
        var shard = _shard ??= new OutboxShard(settings, OutboxShard.KeyOf(settings.Ids.NextId().ToByteArray()[0]));
        List<PendingOutbox>? kept = null;
        try
        {
            var entries = await shard.ChangeAsync(added, ended.Contains, CancellationToken.None);
            if (shard.IsContested || entries.Count >= LongShard)
                await shard.FlushAsync();
            else
                kept = entries;
        }
        finally
        {
            // After a restore, a round that has ended may begin again.
            lock (_gate)
                _entries = (kept ?? []).ToDictionary(entry => entry, entry => _entries.GetValueOrDefault(entry) && !added.Contains(entry));
            if (kept is null)
            {
                _shard = null;
                await shard.DisposeAsync();
            }
        }
    }

    private sealed class Batch
    {
        public List<PendingOutbox> Added { get; } = [];

        public Task? Writing { get; set; }
    }
}
