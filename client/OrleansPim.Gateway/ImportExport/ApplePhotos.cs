using System.Text.RegularExpressions;
using OrleansPim.Client.Archive;
using OrleansPim.Formats.ForeignFiles;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Reads Apple's export of iCloud Photos. Each of its ZIP files (parts) has CSV tables of details; one also has a CSV list for each album.</summary>
/// <remarks>
/// Only a part's root folder is named in the account's language. Cameras reuse file names, so a table's row describes the photo in its own folder. An
/// album's list has no folders, so the album gets all photos of a listed name. For one import; not thread-safe.
/// </remarks>
internal sealed partial class ApplePhotos : IPhotoSource
{
    private const string Service = "icloud", PartRoot = "iCloud/", Favorites = "Favorites", Hidden = "Hidden", Deleted = "Recently Deleted";
    private const int MaximumTableBytes = 16 * 1024 * 1024, RowBytes = 384;

    private readonly HashSet<string> _roots;
    private readonly List<ArchiveFile> _tables;
    private readonly ImportMemory _memory;
    private readonly CancellationToken _cancellation;
    private readonly Dictionary<string, Sidecar> _rows = new(StringComparer.OrdinalIgnoreCase);
    private readonly HashSet<string> _damaged = new(StringComparer.Ordinal);
    private readonly bool _hasFiles;
    private ILookup<string, string> _lists = Array.Empty<string>().ToLookup(name => name);

    public ApplePhotos(IReadOnlyList<ArchiveFile> files, ImportMemory memory, CancellationToken cancellationToken)
    {
        // A part that was packed without its root is known by its tables.
        _roots = [.. files.Select(file => RootlessDetails().Match(file.Path)).Where(match => match.Success).Select(match => match.Groups["root"].Value)];
        (_tables, _hasFiles) = ([.. files.Where(file => IsTable(file.Path))], files.Any(file => Contains(file.Path)));
        (_memory, _cancellation) = (memory, cancellationToken);
    }

    public bool Contains(string path) => Below(path) is not null;

    /// <summary>Whether a file is one of the export's tables, none of which has contacts.</summary>
    public bool IsTable(string path) => path.EndsWith(".csv", StringComparison.OrdinalIgnoreCase) && Contains(path);

    /// <summary>Whether a table could not be read.</summary>
    public bool IsDamaged(string path) => _damaged.Contains(path);

    /// <summary>The path of a photo without Apple's root folder and <c>Photos/</c>.</summary>
    public string PlaceOf(string path) =>
        Below(path) is not { } rest ? path : rest.StartsWith("Photos/", StringComparison.Ordinal) ? rest["Photos/".Length..] : rest;

    public string PartPathOf(string path) => PartRoot + path[TakeoutLayout.DirectoryOf(path).Length..];

    public bool IsRelated(string partPath) => _hasFiles && partPath.StartsWith(PartRoot, StringComparison.Ordinal);

    public async Task ReadAsync(IReadOnlyList<ArchiveFile> photos, ArchivePart earlier, ArchivePart later)
    {
        var (paths, lists) = (photos.Select(photo => photo.Path).ToHashSet(StringComparer.OrdinalIgnoreCase), _tables.Select(table => table.Path).ToHashSet());
        foreach (var table in _tables)
        {
            var (directory, name) = (TakeoutLayout.DirectoryOf(table.Path), Path.GetFileNameWithoutExtension(table.Path));
            if (Below(table.Path)!.StartsWith("Albums/", StringComparison.Ordinal))
            {
                // A long list continues in "Name-1.csv".
                var album = Continuation().Replace(name, string.Empty) is var first && lists.Contains($"{directory}{first}.csv") ? first : name;
                await ReadAsync(table, row => later.Albums.Add(new PartMember(PartRoot + row.Name, album)));
            }
            else if (name.StartsWith("Photo Details", StringComparison.OrdinalIgnoreCase))
            {
                await ReadAsync(table, row => AddRow(directory, row, paths.Contains(directory + row.Name), later));
            }
        }

        foreach (var row in later.Sidecars.Concat(earlier.Sidecars).Where(row => IsRelated(row.Path)))
            _rows.TryAdd(row.Path, row.Says);
        _lists = later.Albums.Concat(earlier.Albums).Distinct().ToLookup(member => member.Path, member => member.Album, StringComparer.OrdinalIgnoreCase);
    }

    public Task<PhotoFacts> DescribeAsync(ArchiveFile photo)
    {
        var facts = Describe(PartPathOf(photo.Path), FindRow(photo.Path) ?? FindRow(PartPathOf(photo.Path)), isDescribed: false);
        return Task.FromResult(Below(photo.Path)!.StartsWith($"{Deleted}/", StringComparison.Ordinal) ? facts with { Hiding = SkipReason.Deleted } : facts);
    }

    public Task<PhotoFacts> DescribeAsync(PartPhoto photo) =>
        Task.FromResult(Describe(photo.Path, photo.IsDescribed ? null : FindRow(photo.Path), photo.IsDescribed));

    [GeneratedRegex(@"^(?<root>(?:[^/]+/){0,3})Photos/Photo Details(?:-[0-9]+)?\.csv$")]
    private static partial Regex RootlessDetails();

    [GeneratedRegex("-[0-9]{1,4}$")]
    private static partial Regex Continuation();

    /// <summary>A row says more exactly than a list of names which photos are favorites or hidden.</summary>
    private PhotoFacts Describe(string partPath, Sidecar? row, bool isDescribed)
    {
        var (lists, usesLists) = (_lists[partPath], row is null && !isDescribed);
        return new PhotoFacts(
            usesLists && lists.Contains(Favorites) ? new Sidecar { IsFavorite = true } : row,
            usesLists && lists.Contains(Hidden) ? SkipReason.Archived : row?.Hiding,
            [.. lists.Where(list => list is not (Favorites or Hidden or Deleted or "RecentlyDeleted")).Select(list => new SourceAlbum(Service, list, null))]);
    }

    /// <summary>The video of a Live Photo may have no row of its own.</summary>
    private Sidecar? FindRow(string path) => _rows.GetValueOrDefault(path) ?? (path.EndsWith(".mov", StringComparison.OrdinalIgnoreCase)
        ? _rows.GetValueOrDefault(Path.ChangeExtension(path, ".heic")) ?? _rows.GetValueOrDefault(Path.ChangeExtension(path, ".jpg"))
        : null);

    private void AddRow(string directory, ApplePhotoRow row, bool hasPhoto, ArchivePart later)
    {
        var hiding = row.IsDeleted ? SkipReason.Deleted : row.IsHidden ? SkipReason.Archived : (SkipReason?)null;
        var says = new Sidecar { TakenAt = row.TakenAt, IsFavorite = row.IsFavorite, Hiding = hiding };

        // Of two rows with one name, the one that hides its photo counts.
        if (hasPhoto && !_rows.TryAdd(directory + row.Name, says) && !row.IsDeleted && _rows[directory + row.Name].Hiding != SkipReason.Archived)
            _rows[directory + row.Name] = says;
        if (!hasPhoto && !row.IsDeleted)
            later.Sidecars.Add(new PartSidecar(PartRoot + row.Name, says));
    }

    private async Task ReadAsync(ArchiveFile table, Action<ApplePhotoRow> add)
    {
        try
        {
            var bytes = await table.ReadAllAsync(MaximumTableBytes, null, _cancellation);
            _memory.ReserveFile((long)ApplePhotoTable.CostPerByte * bytes.Length);
            foreach (var row in ApplePhotoTable.Read(bytes).Take(ImportLimits.ArchiveEntries))
            {
                _memory.Keep(RowBytes + (sizeof(char) * row.Name.Length));
                add(row with { Name = ArchiveFiles.Clean(row.Name) });
            }
        }
        catch (Exception exception) when (exception is HttpRefusal or InvalidDataException && !ImportMemory.IsRefusal(exception))
        {
            _damaged.Add(table.Path);
        }

        _memory.EndFile();
    }

    /// <summary>The path below the root of its part, such as "iCloud Photos Part 1 of 3" in any language; <see langword="null"/> if it is in none.</summary>
    private string? Below(string path)
    {
        const int MaximumDepth = 4;
        if (TakeoutLayout.FoldersOf(path) is not null || ArchivePath.IsOfExport(path))
            return null;
        var (folders, start, rest) = (path.Split('/', MaximumDepth + 1)[..^1], 0, (string?)null);
        foreach (var folder in folders)
        {
            if (_roots.Contains(path[..start]) && folder is "Photos" or "Albums" or "Memories" or Deleted)
                return path[start..];
            start += folder.Length + 1;
            if (folder.Contains("iCloud", StringComparison.OrdinalIgnoreCase) && TakeoutLayout.IsPhotos(folder))
                rest = path[start..];
        }

        return rest;
    }
}
