using Amazon.S3.Model;
using Azure.Storage.Blobs;
using Microsoft.Data.Sqlite;
using OrleansPim.TestKit.S3;

namespace OrleansPim.ClusterTests.Replicas;

/// <summary>Everything that one region's store holds, read from its file, container or bucket.</summary>
/// <param name="Region">Which region.</param>
/// <param name="Blobs">Content by key.</param>
/// <remarks>Reads with plain SQL and a plain client, not through the product's own store: a fault of that store must not hide itself.</remarks>
internal sealed record RegionCopy(string Region, IReadOnlyDictionary<string, byte[]> Blobs)
{
    /// <summary>Reads a region's folder.</summary>
    public static RegionCopy Read(string region, string folder)
    {
        var blobs = new Dictionary<string, byte[]>();
        using var connection = new SqliteConnection($"Data Source={Path.Combine(folder, "region.db")};Mode=ReadWrite;Pooling=False");
        connection.Open();
        using var select = connection.CreateCommand();
        select.CommandText = "SELECT key, content FROM blobs";
        using var rows = select.ExecuteReader();
        while (rows.Read())
            blobs.Add(rows.GetString(0), rows.GetFieldValue<byte[]>(1));
        return new RegionCopy(region, blobs);
    }

    /// <summary>Reads a region's bucket.</summary>
    public static async Task<RegionCopy> ReadAsync(string region, S3Process server, string bucket, CancellationToken cancellationToken)
    {
        const int randomBytes = 16;
        var blobs = new Dictionary<string, byte[]>();
        var objects = server.Admin.Paginators.ListObjectsV2(new ListObjectsV2Request { BucketName = bucket }).Responses;
        await foreach (var page in objects.WithCancellation(cancellationToken))
        {
            var names = (page.S3Objects ?? []).Select(line => line.Key);
            foreach (var name in names.Where(name => !name.StartsWith("cluster.~probe.s3-", StringComparison.Ordinal)))
            {
                using var answer = await server.Admin.GetObjectAsync(bucket, name, cancellationToken);
                using var body = new MemoryStream();
                await answer.ResponseStream.CopyToAsync(body, cancellationToken);
                blobs.Add(name.Replace(".~", "/", StringComparison.Ordinal).Replace("._", ".", StringComparison.Ordinal), body.ToArray()[randomBytes..]);
            }
        }

        return new RegionCopy(region, blobs);
    }

    /// <summary>Reads a region's container.</summary>
    public static async Task<RegionCopy> ReadAsync(string region, BlobContainerClient container, CancellationToken cancellationToken)
    {
        var blobs = new Dictionary<string, byte[]>();
        await foreach (var item in container.GetBlobsAsync(cancellationToken: cancellationToken))
        {
            // Of the store itself, and under no name that a key has.
            if (item.Name.StartsWith("cluster/pulse.", StringComparison.Ordinal))
                continue;
            var content = await container.GetBlobClient(item.Name).DownloadContentAsync(cancellationToken);
            blobs.Add(item.Name.Replace("._", ".", StringComparison.Ordinal), content.Value.Content.ToArray());
        }
        return new RegionCopy(region, blobs);
    }
}
