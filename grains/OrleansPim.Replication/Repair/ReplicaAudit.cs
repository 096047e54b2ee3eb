using System.Security.Cryptography;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Listing;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair;

/// <summary>Compares the data in all regions, including blob contents, without changing anything.</summary>
/// <param name="regions">All regions. Regions without a vote are also compared.</param>
/// <param name="time">The clock.</param>
/// <param name="options">The options that specify the replica timeout.</param>
/// <remarks>
/// For a register, the accepted value must be equal; promises and incarnations are specific to each replica. For any other blob, every byte must be equal.
/// Writes in flight also appear as differences. The audit reads all data, so use it for drills and investigations, not for routine monitoring.
/// </remarks>
public sealed class ReplicaAudit(RegionSet regions, TimeProvider time, RegisterOptions options)
{
    /// <summary>The maximum number of differences that are reported individually.</summary>
    public const int MaximumShown = 100;

    /// <summary>The number of keys that are read concurrently, each in all regions.</summary>
    public const int ReadConcurrency = 16;

    private readonly RepairContext _context = new(new RandomIdSource(), time, options, new ReplicaClock(time, options.ReplicaTimeout), NullLogger.Instance);

    /// <summary>Runs the comparison.</summary>
    /// <param name="cancellationToken">Cancels the comparison.</param>
    /// <exception cref="RegionUnavailableException">A region did not respond, so it is unknown whether it matches the others.</exception>
    public async Task<ReplicaAuditResult> RunAsync(CancellationToken cancellationToken)
    {
        var stores = regions.Regions.Select(region => (IRegionStore)new RetryingRegionStore(region, _context) { ReturnsUnreadableAsDamaged = true }).ToList();
        var inventory = new BlobInventory(_context);
        var keys = new SortedSet<BlobKey>();
        foreach (var region in regions.Regions)
            keys.UnionWith((await inventory.ListAsync(region, cancellationToken)).Where(key => BlobCatalog.MethodOf(key) != RepairMethod.OfTheStore));

        var different = 0L;
        var shown = new List<ReplicaDifference>();
        foreach (var batch in keys.Chunk(ReadConcurrency))
        {
            foreach (var difference in await Task.WhenAll(batch.Select(key => CompareAsync(stores, key, cancellationToken))))
            {
                if (difference is null)
                    continue;
                different++;
                if (shown.Count < MaximumShown)
                    shown.Add(difference);
            }
        }

        return new ReplicaAuditResult(keys.Count, different, shown);
    }

    private async Task<ReplicaDifference?> CompareAsync(List<IRegionStore> stores, BlobKey key, CancellationToken cancellationToken)
    {
        var contents = await Task.WhenAll(stores.Select(store => DescribeAsync(store, key, cancellationToken)));
        return contents.Distinct().Count() == 1
            ? null
            : new ReplicaDifference(key.ToString(), string.Join("; ", regions.Regions.Select((region, index) => $"{region.Name}: {contents[index]}")));
    }

    private static async Task<string> DescribeAsync(IRegionStore store, BlobKey key, CancellationToken cancellationToken)
    {
        if (await store.ReadAsync(key, cancellationToken) is not { } blob)
            return "missing";
        if (BlobCatalog.MethodOf(key) == RepairMethod.Immutable)
            return $"content {Hash(blob.Content.Span)}";
        var damage = RegisterRecordCodec.TryRead(blob.Content, new RegisterName(key), out var record);
        return damage == RecordDamage.None
            ? $"version {record!.Accepted.Version}, write {record.WriteId.ToString("N")[..8]}, payload {Hash(record.Payload.Span)}"
            : $"damaged: {damage}";
    }

    private static string Hash(ReadOnlySpan<byte> content) => Convert.ToHexStringLower(SHA256.HashData(content))[..16];
}
