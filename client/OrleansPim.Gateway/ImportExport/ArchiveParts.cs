using System.IO.Compression;
using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansPim.Client.Checks;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Saves the photo metadata of each part (ZIP file) of a split export, so that the parts can be imported in any order.</summary>
/// <remarks>For one import; not thread-safe.</remarks>
internal sealed class ArchiveParts(ImportLogFiles files, ImportMemory memory, TimeProvider time)
{
    private const int Files = 256, MaximumBytes = 4 * 1024 * 1024, MaximumUnpackedBytes = 48 * 1024 * 1024, EntryBytes = 256;
    private const string Prefix = "part-";

    /// <summary>How long a saved part is used. An older one counts as another download, whose file names may mean other photos.</summary>
    private static readonly TimeSpan Lifetime = TimeSpan.FromDays(90);

    private static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
        RespectNullableAnnotations = true,
    };

    /// <summary>Reads what the earlier parts say about some paths, the newest part first.</summary>
    public async Task<ArchivePart> ReadAsync(Func<string, bool> isWanted, CancellationToken cancellationToken)
    {
        var (all, bytes) = (new ArchivePart(), 0L);
        var current = Enumerable.Reverse(await files.ListAsync(Prefix)).Where(IsCurrent);
        foreach (var file in current.TakeWhile(file => (bytes += file.Info.Length) <= 4 * MaximumBytes))
        {
            var part = await ParseAsync(await files.ReadAsync(file, MaximumBytes), cancellationToken);
            Take(all.Photos, part.Photos, photo => photo.Tag is { Length: ETag.Length } ? photo.Path : null, _ => 0);
            Take(all.Sidecars, part.Sidecars, sidecar => sidecar.Says is null ? null : sidecar.Path, sidecar => sidecar.Says.Caption?.Length ?? 0);
            Take(all.Albums, part.Albums, member => member.Album is null ? null : member.Path, _ => 0);
            memory.EndFile();
        }

        return all;

        void Take<T>(List<T> kept, List<T> read, Func<T, string?> pathOf, Func<T, int> lengthOf)
        {
            foreach (var entry in read.Where(entry => entry is not null && pathOf(entry) is { } path && isWanted(path)))
            {
                memory.Keep(EntryBytes + (sizeof(char) * (pathOf(entry)!.Length + lengthOf(entry))));
                kept.Add(entry);
            }
        }
    }

    /// <summary>Saves a part, unless the same one was saved before.</summary>
    public async Task SaveAsync(ArchivePart part, CancellationToken cancellationToken)
    {
        if (!files.IsKept || part.Photos.Count + part.Sidecars.Count + part.Albums.Count == 0)
            return;
        using var packed = new MemoryStream();
        await using (var json = new GZipStream(packed, CompressionLevel.Optimal, leaveOpen: true))
            await JsonSerializer.SerializeAsync(json, part, Options, cancellationToken);
        var body = packed.ToArray();
        if (body.Length <= MaximumBytes && !(await files.ListAsync(Prefix)).Exists(file => IsCurrent(file) && BodyDigest.HasTag(body, file.Info.ETag)))
            await files.WriteAsync(Prefix, Choose, _ => Task.FromResult(body));

        Item? Choose(List<Item> all) => all is [var first, ..] && (all.Count >= Files || !IsCurrent(first)) ? first : null;
    }

    private bool IsCurrent(Item file) => time.GetUtcNow() - file.Info.ModifiedAt < Lifetime;

    /// <summary>Parses a saved part. A malformed or lost file yields an empty part.</summary>
    private async Task<ArchivePart> ParseAsync(byte[] body, CancellationToken cancellationToken)
    {
        var cost = 0L;
        try
        {
            await using var unpacked = new GZipStream(new MemoryStream(body), CompressionMode.Decompress);
            await using var limited = new LimitedStream(unpacked, MaximumUnpackedBytes);
            await using var json = new LimitedJsonStream(limited, ImportLimits.ManifestValues, more => memory.ReserveFile(cost += more));
            return await JsonSerializer.DeserializeAsync<ArchivePart>(json, Options, cancellationToken) ?? new ArchivePart();
        }
        catch (Exception exception) when (exception is JsonException or InvalidDataException or HttpRefusal && !ImportMemory.IsRefusal(exception))
        {
            return new ArchivePart();
        }
    }
}

/// <summary>What parts of an archive say about photos, by paths that are the same in all parts. It is stored as JSON.</summary>
internal sealed class ArchivePart
{
    public List<PartPhoto> Photos { get; init; } = [];

    public List<PartSidecar> Sidecars { get; init; } = [];

    public List<PartMember> Albums { get; init; } = [];
}

/// <summary>A photo of a part.</summary>
/// <param name="Path">Its path.</param>
/// <param name="Tag">Its ETag, by which it is found wherever it is stored.</param>
/// <param name="IsDescribed">Whether its sidecar was found. No later one applies to it then.</param>
internal sealed record PartPhoto(string Path, string Tag, bool IsDescribed);

/// <summary>The contents of a sidecar, which is the JSON file or table row with a photo's metadata.</summary>
internal sealed record PartSidecar(string Path, Sidecar Says);

/// <summary>A line of an album's list of photos.</summary>
internal sealed record PartMember(string Path, string Album);
