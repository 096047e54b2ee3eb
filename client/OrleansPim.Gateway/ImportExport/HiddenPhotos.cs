namespace OrleansPim.Gateway.ImportExport;

/// <summary>Finds the photos that Google Photos keeps out of its timeline: locked, archived and deleted ones, with their copies and edited versions.</summary>
/// <remarks>It decides before any photo is stored, so the order of the files does not matter. For one import; not thread-safe.</remarks>
internal sealed class HiddenPhotos(TakeoutSidecars sidecars, CancellationToken cancellationToken)
{
    private readonly Dictionary<ArchiveFile, SkipReason> _photos = [];
    private readonly Dictionary<string, ArchiveFile> _byPath = new(StringComparer.Ordinal);
    private readonly Dictionary<string, SkipReason> _directories = new(StringComparer.Ordinal);
    private readonly Dictionary<string, SkipReason> _longTitles = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Reads the sidecars (the JSON files beside the photos), and decides for all photos.</summary>
    /// <param name="photos">The photos of the archive.</param>
    /// <param name="isOfGooglePhotos">Whether a path belongs to Google Photos.</param>
    public async Task ReadAsync(IReadOnlyList<ArchiveFile> photos, Func<string, bool> isOfGooglePhotos)
    {
        foreach (var directory in sidecars.Files.Where(file => isOfGooglePhotos(file.Path)).GroupBy(file => DirectoryOf(file.Path)))
            await ReadAsync(directory.Key, directory);
        foreach (var photo in photos)
        {
            _byPath[photo.Path] = photo;
            if (await FindOwnAsync(photo.Path) is { } reason)
                _photos[photo] = reason;
        }

        await AddCopiesAsync(photos);
        AddVersions(photos);
        await AddCopiesAsync(photos);
    }

    /// <returns><see langword="null"/> for a photo that may be shown.</returns>
    public SkipReason? Find(ArchiveFile photo) => _photos.TryGetValue(photo, out var reason) ? reason : null;

    /// <summary>Why the archive hides a stored photo. It must have the photo or its sidecar: a folder's name alone may match an unrelated photo.</summary>
    /// <param name="paths">The paths that the photo would have in the archive.</param>
    /// <param name="length">Its length.</param>
    public async Task<SkipReason?> FindStoredAsync(IReadOnlyList<string> paths, long length)
    {
        if (paths.Select(path => _byPath.GetValueOrDefault(path)).OfType<ArchiveFile>().ToList() is [_, ..] files)
            return files.Where(file => file.Length == length).Min(Find);
        foreach (var path in paths.Where(path => SidecarOf(path) is not null))
        {
            if (await FindOwnAsync(path) is { } reason)
                return reason;
        }

        return null;
    }

    // Takeout cuts long sidecar names and numbers those that collide, but not their photos. So the title in such a sidecar identifies its photo.
    private static string? LongKeyOf(string directory, string? name) => name?.Length > TakeoutSidecars.CutLength
        && TakeoutLayout.SplitCounter(Path.GetFileNameWithoutExtension(name)).Name is var stem
        ? directory + stem[..Math.Min(stem.Length, TakeoutSidecars.CutLength + 1)]
        : null;

    private static string DirectoryOf(string path) => TakeoutLayout.DirectoryOf(TakeoutLayout.OriginalPathOf(path));

    private static string StemOf(string path) => TakeoutLayout.OriginalPathOf(path)[..^Path.GetExtension(path).Length];

    private SidecarFile? SidecarOf(string path) =>
        sidecars.Find(path) ?? (TakeoutLayout.WithoutEditSuffix(path) is var original && original != path ? sidecars.Find(original) : null);

    /// <summary>What the folder and the sidecars say about a path, whose photo may be in another part of the archive.</summary>
    public async Task<SkipReason?> FindOwnAsync(string path)
    {
        if (TakeoutLayout.FindHiding(path) is { } ofFolder)
            return ofFolder;
        if (SidecarOf(path) is { } file && await file.ReadAsync(cancellationToken) is { Hiding: { } ofSidecar })
            return ofSidecar;
        var directory = DirectoryOf(path);
        return _directories.TryGetValue(directory, out var reason)
            || (LongKeyOf(directory, Path.GetFileName(path)) is { } key && _longTitles.TryGetValue(key, out reason))
            ? reason
            : null;
    }

    private async Task ReadAsync(string directory, IEnumerable<SidecarFile> files)
    {
        var reasons = new HashSet<SkipReason?>();
        foreach (var file in files)
        {
            var sidecar = await file.ReadAsync(cancellationToken);
            if (sidecar is not { Hiding: null, TakenAt: null })
                reasons.Add(sidecar.Hiding);
            if (sidecar.Hiding is { } reason && LongKeyOf(directory, sidecar.Title) is { } key)
                _longTitles[key] = reason;
        }

        // Except for a year's folder, one whose sidecars are all locked, or all deleted, is the locked folder or the trash in any language.
        // This also hides the photos whose sidecars are in another part of the export.
        if (reasons.ToList() is [SkipReason.Locked or SkipReason.Deleted] && !TakeoutLayout.IsInYearFolder($"{directory}any.jpg"))
            _directories[directory] = reasons.Single()!.Value;
    }

    private async Task AddCopiesAsync(IReadOnlyList<ArchiveFile> photos)
    {
        var hidden = _photos.OrderBy(photo => photo.Value == SkipReason.Deleted).DistinctBy(photo => PhotoCopies.KeyOf(photo.Key))
            .ToDictionary(photo => PhotoCopies.KeyOf(photo.Key), photo => photo.Value);
        foreach (var photo in photos.Where(photo => !_photos.ContainsKey(photo)))
        {
            // A copy of a deleted photo stays visible if the user only deleted a duplicate: it is then in a year's folder or in Drive, or has its own sidecar.
            if (hidden.TryGetValue(PhotoCopies.KeyOf(photo), out var reason) && (reason != SkipReason.Deleted || !await IsKeptAsync(photo)))
                _photos[photo] = reason;
        }
    }

    private async Task<bool> IsKeptAsync(ArchiveFile photo) => TakeoutLayout.IsInYearFolder(photo.Path)
        || (TakeoutLayout.FoldersOf(photo.Path) is [var product, ..] && TakeoutLayout.IsDrive(product))
        || (await sidecars.FindAsync(photo.Path, cancellationToken))?.TakenAt is not null;

    /// <summary>An edited version, and the video of a live photo, are named after their original and have no sidecar of their own.</summary>
    private void AddVersions(IReadOnlyList<ArchiveFile> photos)
    {
        var originals = _photos.Keys.DistinctBy(photo => StemOf(photo.Path)).ToDictionary(photo => StemOf(photo.Path), StringComparer.Ordinal);
        foreach (var photo in photos.Where(photo => originals.Count > 0 && !_photos.ContainsKey(photo)))
        {
            var original = originals.GetValueOrDefault(StemOf(photo.Path)) ?? originals.GetValueOrDefault(StemOf(TakeoutLayout.WithoutEditSuffix(photo.Path)));
            if (original is not null && (sidecars.Find(photo.Path) is not { } own || own == sidecars.Find(original.Path)))
                _photos[photo] = _photos[original];
        }
    }
}
