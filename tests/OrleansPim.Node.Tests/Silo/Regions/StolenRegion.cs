using System.IO.Compression;
using System.Text;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Sqlite;

namespace OrleansPim.Tests.Silo.Regions;

/// <summary>All that somebody can decode who has one region's folder and the product's code.</summary>
/// <param name="Files">The bytes of its files, including free pages and logs.</param>
/// <param name="Blobs">Its blobs, decrypted with any key that the region yields.</param>
/// <param name="Inflated">What they decompress to. Brotli is the product's only codec, and is tried at every offset, also within its own output.</param>
internal sealed record StolenRegion(List<byte[]> Files, List<byte[]> Blobs, List<byte[]> Inflated)
{
    private const int LongestInflated = 4 << 20;

    /// <summary>Reads a region of a stopped node.</summary>
    /// <param name="folder">The region.</param>
    /// <param name="accomplice">Another region, of which the thief has only the marker; <see langword="null"/> if there is none.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public static async Task<StolenRegion> ReadAsync(string folder, string? accomplice, CancellationToken cancellationToken)
    {
        var files = Directory.GetFiles(folder).Select(File.ReadAllBytes).ToList();
        List<StoreMarker> markers = [];
        foreach (var owned in new[] { folder, accomplice }.OfType<string>())
        {
            await using var marked = new SqliteRegionStore(owned);
            markers.Add(StoreMarker.TryRead((await marked.ReadAsync(StoreMarker.Key, cancellationToken))!.Value.Content.Span)!);
        }

        await using var store = new SqliteRegionStore(folder);
        var name = ConfigurationRegister.Name;
        RegisterRecordCodec.TryRead((await store.ReadAsync(name.Key, cancellationToken))!.Value.Content, name, out var record);
        var (configuration, seals) = (ClusterConfiguration.Read(record!.Payload), new RecordSeals([]));
        seals.DataKeys.Open(configuration.Keys, configuration.SecretsIn(markers));
        seals.DataKeys.Learn(configuration.Keys);
        var decrypting = new Region(markers[0].Region, store, seals).Store;
        List<byte[]> blobs = [];
        foreach (var blob in (await store.ListAsync(string.Empty, null, IRegionStore.MaximumPageSize, cancellationToken)).Blobs)
            blobs.Add(await ReadAsync(decrypting, blob.Key, cancellationToken));
        var once = blobs.SelectMany(Inflate).ToList();
        return new StolenRegion(files, blobs, [.. once, .. once.SelectMany(Inflate)]);
    }

    /// <summary>Returns the texts that occur in any of the bytes.</summary>
    public static List<string> Find(IEnumerable<byte[]> places, IEnumerable<string> texts) =>
        [.. texts.Where(text => places.Any(bytes => bytes.AsSpan().IndexOf(Encoding.UTF8.GetBytes(text)) >= 0))];

    private static async Task<byte[]> ReadAsync(IRegionStore store, BlobKey key, CancellationToken cancellationToken)
    {
        try
        {
            return (await store.ReadAsync(key, cancellationToken))!.Value.Content.ToArray();
        }
        catch (RegionUnavailableException exception) when (exception.Undecrypted is { } stored)
        {
            return stored.Content.ToArray();
        }
    }

    private static List<byte[]> Inflate(byte[] bytes)
    {
        var (found, buffer) = (new List<byte[]>(), new byte[LongestInflated]);
        for (var offset = 0; offset < bytes.Length; offset++)
        {
            if (BrotliDecoder.TryDecompress(bytes.AsSpan(offset), buffer, out var length) && length > 32)
                found.Add(buffer[..length]);
        }

        return found;
    }
}
