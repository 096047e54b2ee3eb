using System.Text.Json.Serialization;

namespace OrleansPim.Client.Archive;

/// <summary>The list of what an archive holds: the last file that is written, so that an archive without it is incomplete.</summary>
/// <param name="Subscriber">Whose data.</param>
/// <param name="ExportedAt">The time of the newest change in it. Before version 0.6.0, when the export began.</param>
/// <param name="Collections">All collections, also empty ones.</param>
/// <param name="Entries">All files.</param>
internal sealed record Manifest(
    string Subscriber, DateTimeOffset ExportedAt, IReadOnlyList<ManifestCollection> Collections, IReadOnlyList<ManifestEntry> Entries)
{
    public const string Path = "manifest.json";
}

/// <summary>What the archive's list says of one collection. The members are those of <see cref="CollectionInfo"/>.</summary>
internal sealed record ManifestCollection(
    string Kind, string Name, int ItemCount, long Sequence, IReadOnlyList<string> Components, IReadOnlyDictionary<string, string>? Properties = null)
{
    /// <summary>Describes a collection by its exported files, so that later changes do not alter the description.</summary>
    public static ManifestCollection Of(CollectionInfo info, IEnumerable<ExportFile> files) => new(
        (info.Id with { Name = string.Empty }).ToPath(), info.Id.Name, files.Count(), files.Max(file => (long?)file.Sequence) ?? info.CreatedSequence,
        info.Components, info.Properties);
}

/// <summary>What the archive's list says of one file.</summary>
/// <param name="Path">Where it is.</param>
/// <param name="ContentType">Its media type.</param>
/// <param name="ETag">The tag that it had: the first half of its SHA-256 in hexadecimal digits.</param>
/// <param name="Properties">What clients have said about it, by <c>{namespace}local</c>: text, or one XML element; absent if nothing.</param>
internal sealed record ManifestEntry(string Path, string ContentType, string ETag, IReadOnlyDictionary<string, string>? Properties = null)
{
    /// <summary>The time of a photo's file, or of its upload if that is its only date.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? FileModifiedAt { get; init; }

    /// <summary>When a photo was taken. Its bytes do not tell that if the date came from an import by version 0.5.0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? TakenAt { get; init; }
}
