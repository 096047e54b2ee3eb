using System.Collections.Concurrent;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Pacing;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Listing;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Rebuild;

/// <summary>Copies missing blobs to a store that is being rebuilt, in batches that share the store's transactions.</summary>
/// <param name="target">The region, voting under its new incarnation.</param>
/// <param name="regions">All regions, that one included.</param>
/// <param name="refill">Copies single blobs, and handles those that fail here.</param>
/// <param name="time">The clock.</param>
/// <param name="cancellationToken">Stops the work.</param>
/// <remarks>
/// <para>
/// The steps are those of <see cref="BlobRefill"/>, and each is done for the whole batch before the next. A must-not-exist write creates a blank, whose token
/// no other writer has. A read of the marker proves that the blanks belong to this incarnation (rule V2c). A quorum of the <em>other</em> regions promises a
/// fresh ballot, which supersedes the store's lost promises and shows the chosen value. The record is written under the blank's token (rule B4). A second read
/// of the marker proves that the store was not wiped meanwhile.
/// </para>
/// <para>
/// A value that a quorum of the other regions already has is not accepted again. It is chosen without this store, so a late write here chooses nothing new. If
/// their records differ, the highest is accepted again under the fresh ballot.
/// </para>
/// <para>
/// Commits queue behind requests to the other regions, so these are sent in groups with pauses. A group finishes its reads before its promises, which then
/// share one transaction of each store. Writes to the target have pauses too, because it may share a disk with the others. While a record waits for its batch,
/// the target at worst lags.
/// </para>
/// <para>The version of each write is kept, and <see cref="FindUnverified"/> compares a listing with these versions.</para>
/// </remarks>
internal sealed class RefillBatch(Region target, RegionSet regions, BlobRefill refill, TimeProvider time, CancellationToken cancellationToken)
{
    /// <summary>How many blobs go through one step together.</summary>
    public const int Size = KeyWalk.Length;

    /// <summary>The most bytes that wait for the rest of their batch. Further records are written at once.</summary>
    private const long MaximumHeldBytes = 8 * 1024 * 1024;

    // The target has no vote in this view, so its blanks are not read.
    private readonly RegionSet _others = regions.With(regions.Regions.Select(region => region == target ? region.NewView() : region));

    private readonly GroupPace _targetPace = new();
    private readonly GroupPace _othersPace = new();
    private readonly RequestWindow _window = RequestWindow.ForBackground();
    private readonly RebuildUrgency _urgency = new(time);

    private readonly HashSet<(BlobKey, BlobVersion)> _verified = [];
    private readonly ConcurrentDictionary<BlobKey, bool> _vouchedFor = [];
    private long _heldBytes;

    /// <summary>Copies one batch.</summary>
    /// <param name="keys">At most <see cref="Size"/>.</param>
    /// <returns>The keys that must be copied singly.</returns>
    /// <exception cref="ReplicationException">The store begins another incarnation.</exception>
    /// <exception cref="RegionUnavailableException">The store does not answer.</exception>
    public async Task<IReadOnlyList<BlobKey>> FillBatchAsync(IReadOnlyList<BlobKey> keys)
    {
        var left = new ConcurrentBag<BlobKey>();
        var blanks = new ConcurrentDictionary<BlobKey, BlobVersion>();
        var immutable = keys.Where(key => BlobCatalog.MethodOf(key) == RepairMethod.Immutable).ToList();
        await _window.ForEachAsync(immutable, time, key => FillBlobAsync(key, left), cancellationToken);
        await InGroupsAsync(_targetPace, [.. keys.Except(immutable)], (key, _) => MakeBlankAsync(key, blanks, left));
        await refill.ConfirmIncarnationAsync(cancellationToken);
        var held = new ConcurrentDictionary<BlobKey, byte[]>();
        Interlocked.Exchange(ref _heldBytes, 0);
        await InGroupsAsync(_othersPace, [.. blanks.Keys.Order()], (key, barrier) => FenceAsync(key, blanks[key], barrier, held, left));
        await InGroupsAsync(_targetPace, [.. held.Keys.Order()], (key, _) => WriteAsync(key, held[key], blanks[key], left));
        await refill.ConfirmIncarnationAsync(cancellationToken);
        _urgency.Learn(keys.Count);
        return [.. left.Order()];
    }

    /// <inheritdoc cref="BlobRefill.TryFillContestedAsync"/>
    public Task<bool> TryFillContestedAsync(BlobKey key) => refill.TryFillContestedAsync(new RegisterName(key), _others, cancellationToken);

    /// <summary>Records that a blob was copied singly and read back, so its version in the next listing counts as verified.</summary>
    public void Vouch(BlobKey key) => _vouchedFor[key] = true;

    /// <summary>Returns the listed blobs whose versions were neither written here nor vouched for, including unfilled blanks.</summary>
    public IReadOnlySet<BlobKey> FindUnverified(IEnumerable<BlobInfo> listing)
    {
        var unverified = new HashSet<BlobKey>();
        lock (_verified)
        {
            foreach (var blob in listing)
            {
                if (_vouchedFor.TryRemove(blob.Key, out _))
                    _verified.Add((blob.Key, blob.Version));
                else if (!_verified.Contains((blob.Key, blob.Version)))
                    unverified.Add(blob.Key);
            }
        }

        return unverified;
    }

    /// <summary>Forgets what was verified, so that the memory does not grow with the store.</summary>
    public void Forget()
    {
        _vouchedFor.Clear();
        lock (_verified)
            _verified.Clear();
    }

    // A group has adjacent keys, which share pages in the stores.
    private async Task InGroupsAsync(GroupPace pace, List<BlobKey> keys, Func<BlobKey, AsyncBarrier, Task> work)
    {
        pace.Measure();
        for (var from = 0; from < keys.Count;)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var group = keys.GetRange(from, Math.Min(pace.Size, keys.Count - from));
            var began = time.GetTimestamp();
            var barrier = new AsyncBarrier(group.Count);
            await Task.WhenAll(group.Select(key => work(key, barrier)));
            from += group.Count;
            var rest = pace.Learn(time.GetElapsedTime(began), _urgency.Share);
            if (rest > TimeSpan.Zero && from < keys.Count)
                await Task.Delay(rest, time, cancellationToken);
        }
    }

    private async Task FillBlobAsync(BlobKey key, ConcurrentBag<BlobKey> left)
    {
        ReadOnlyMemory<byte>? intact;
        try
        {
            intact = await refill.ReadIntactAsync(key, cancellationToken);
        }
        catch (ReplicationException)
        {
            // The caller retries this blob singly. That attempt reports the failure, unless the target already has the blob.
            left.Add(key);
            return;
        }

        if (intact is { } content)
            await WriteAsync(key, content, null, left);
    }

    private async Task MakeBlankAsync(BlobKey key, ConcurrentDictionary<BlobKey, BlobVersion> blanks, ConcurrentBag<BlobKey> left)
    {
        var blank = RegisterRecordCodec.ToBytes(refill.NewBlank(new RegisterName(key)), target.Seals.Sealer);
        if (await refill.Store.TryWriteAsync(key, blank, null, cancellationToken) is { } version)
            blanks[key] = version;
        else
            left.Add(key);
    }

    private async Task FenceAsync(
        BlobKey key, BlobVersion blank, AsyncBarrier barrier, ConcurrentDictionary<BlobKey, byte[]> held, ConcurrentBag<BlobKey> left)
    {
        RegisterRecord? chosen = null;
        var turn = barrier.Join();
        try
        {
            chosen = await refill.FenceAsync(new RegisterName(key), _others, turn.ArriveAsync, cancellationToken);
        }
        catch (ReplicationException)
        {
            // The caller retries this register singly. That attempt may ask more regions, and reports the failure.
        }
        finally
        {
            turn.Leave();
        }

        if (chosen is null)
        {
            left.Add(key);
            return;
        }

        var bytes = RegisterRecordCodec.ToBytes(chosen, target.Seals.Sealer);
        if (Interlocked.Add(ref _heldBytes, bytes.Length) <= MaximumHeldBytes)
            held[key] = bytes;
        else
            await WriteAsync(key, bytes, blank, left);
    }

    private async Task WriteAsync(BlobKey key, ReadOnlyMemory<byte> content, BlobVersion? expected, ConcurrentBag<BlobKey> left)
    {
        if (await refill.Store.TryWriteAsync(key, content, expected, cancellationToken) is not { } version)
        {
            left.Add(key);
            return;
        }

        lock (_verified)
            _verified.Add((key, version));
        refill.CountRepair();
    }
}
