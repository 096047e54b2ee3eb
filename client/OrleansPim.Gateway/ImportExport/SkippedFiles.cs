namespace OrleansPim.Gateway.ImportExport;

/// <summary>Why a file of an archive, or a task in it, is not imported although nothing is wrong with the import.</summary>
/// <remarks>The portal stores the numbers.</remarks>
internal enum SkipReason
{
    Unsupported,
    OtherProduct,
    UnmatchedContactPhoto,
    UnusableContactPhoto,
    UnusedContactPhoto,
    InvalidName,
    Empty,
    Deleted,
    Hidden,
    Duplicate,
    Metadata,
    Locked,
    Archived,
    DeletedHere,
}

/// <summary>The files that are skipped for one reason.</summary>
/// <param name="Reason">Why.</param>
/// <param name="Count">How many there are.</param>
/// <param name="Paths">The first of them.</param>
internal sealed record SkippedGroup(SkipReason Reason, int Count, IReadOnlyList<string> Paths);

/// <summary>Names skipped files. Each reason has its own limit, so thousands of metadata files cannot hide one document.</summary>
/// <remarks>For one import; not thread-safe.</remarks>
internal sealed class SkippedFiles
{
    private const int MaximumPathLength = 200, MaximumExtensions = 100;

    private readonly SortedDictionary<SkipReason, (int Count, List<string> Paths)> _groups = [];
    private readonly SortedDictionary<string, int> _extensions = new(StringComparer.Ordinal);

    public int Count => _groups.Values.Sum(group => group.Count);

    public IReadOnlyList<SkippedGroup> Groups => [.. _groups.Select(group => new SkippedGroup(group.Key, group.Value.Count, group.Value.Paths))];

    /// <summary>The numbers of unrelated files by extension; <see langword="null"/> if there are none.</summary>
    public string? Summary => _extensions.Count == 0 ? null : "Skipped files that are not contacts, calendars or photos: "
        + $"{string.Join(", ", _extensions.Select(kind => $"{kind.Value} {(kind.Key.Length > 0 ? kind.Key : "other")}"))}.";

    /// <summary>The reason as the JSON API words it.</summary>
    public static string TextOf(SkipReason reason) => reason switch
    {
        SkipReason.OtherProduct =>
            "The file belongs to another Google product. Contacts, events and tasks come only from their own products, and photos from Photos and Drive.",
        SkipReason.Locked => "The photo is in the locked folder of Google Photos. Photos cannot be hidden until the operator finalizes the upgrade.",
        SkipReason.Archived => "The photo is archived or hidden. Photos cannot be hidden until the operator finalizes the upgrade.",
        SkipReason.DeletedHere => "The item was imported before, and has been removed since. To import it again, use deleted=restore.",
        SkipReason.UnmatchedContactPhoto => "No contact, or more than one, has the name of this contact photo.",
        SkipReason.UnusableContactPhoto => "The contact photo is damaged, too large or in an unsupported format.",
        SkipReason.UnusedContactPhoto => "The contact of this name already has a photo, or was not imported.",
        SkipReason.InvalidName => "The name is too long, or the folders are nested too deeply.",
        SkipReason.Empty => "The file contains no contacts, events or tasks.",
        SkipReason.Deleted => "The item was deleted or in the trash.",
        SkipReason.Hidden => "The file is in a hidden folder.",
        SkipReason.Duplicate => "The same photo is in another folder of the archive. It is stored once, with all its albums.",
        SkipReason.Metadata => "The file describes photos or an album. It is applied to the photos of all parts of the archive.",
        _ => "The file does not contain contacts, events, tasks or photos in a supported format.",
    };

    public void Add(string path, SkipReason reason)
    {
        var (count, paths) = _groups.TryGetValue(reason, out var group) ? group : (0, []);
        _groups[reason] = (count + 1, paths);
        if (paths.Count < ImportLimits.NamedRefusals)
            paths.Add(path.Length <= MaximumPathLength ? path : $"…{path[^(MaximumPathLength - (char.IsLowSurrogate(path[^MaximumPathLength]) ? 1 : 0))..]}");
        var extension = Path.GetExtension(path).ToLowerInvariant();
        if (reason == SkipReason.Unsupported && (_extensions.ContainsKey(extension) || _extensions.Count < MaximumExtensions))
            _extensions[extension] = _extensions.GetValueOrDefault(extension) + 1;
    }
}
