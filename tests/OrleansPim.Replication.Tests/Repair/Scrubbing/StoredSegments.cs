using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Replication.Repair.Scrubbing;

/// <summary>Immutable blobs that all stores of a cluster hold.</summary>
internal static class StoredSegments
{
    /// <summary>Stores so many.</summary>
    public static async Task<IReadOnlyList<BlobKey>> PutAsync(SimulatedCluster cluster, int count)
    {
        var keys = new List<BlobKey>();
        for (var number = 0; number < count; number++)
        {
            keys.Add(new BlobKey($"segments/s/{Convert.ToHexStringLower(SHA256.HashData(ContentOf(number)))}"));
            foreach (var store in cluster.Stores)
                await store.TryWriteAsync(keys[number], ContentOf(number), null, CancellationToken.None);
        }

        return keys;
    }

    /// <summary>Stores so many, and as a quorum's registers the heads of so many ledgers besides; the stores have to be formed.</summary>
    public static async Task<IReadOnlyList<BlobKey>> PutAsync(SimulatedCluster cluster, int count, int heads)
    {
        var keys = new List<BlobKey>(await PutAsync(cluster, count));
        for (var number = 0; number < heads; number++)
        {
            var name = string.Create(CultureInfo.InvariantCulture, $"heads/s{number}");
            await using var register = cluster.NewRegister(name);
            await register.AcquireAsync(CancellationToken.None);
            await register.WriteAsync(Encoding.UTF8.GetBytes(name), cluster.Ids.NextId(), CancellationToken.None);
            await register.FlushAsync(TimeSpan.Zero);
            keys.Add(new BlobKey(name));
        }

        return keys;
    }

    /// <summary>What lies in one of them.</summary>
    public static byte[] ContentOf(int number) => Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"segment {number}"));
}
