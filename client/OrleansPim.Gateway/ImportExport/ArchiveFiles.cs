using System.IO.Compression;
using OrleansPim.Client.Archive;
using OrleansPim.Formats.Unicode;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Lists the files of an archive under their original paths, even if it was unpacked and packed again on another system.</summary>
internal sealed class ArchiveFiles
{
    private static readonly string[] OfSystems = [".DS_Store", "Thumbs.db", "desktop.ini"];

    // The private folders of other programs. They are skipped even at a path that looks like one of our export.
    private static readonly string[] OfPrograms = [".git", ".hg", ".svn", ".Radicale", ".cache", ".Trash", ".Spotlight", ".fseventsd", ".thumbnails"];

    private readonly IReadOnlyList<ZipArchiveEntry> _entries;
    private readonly string _top;

    public ArchiveFiles(IReadOnlyList<ZipArchiveEntry> entries)
    {
        _entries = entries;

        // macOS adds a top folder when it packs an unpacked archive again, so the manifest may be one level down.
        ManifestEntry = entries.FirstOrDefault(entry => entry.FullName == Manifest.Path)
            ?? entries.FirstOrDefault(entry => entry.FullName.Split('/') is [_, Manifest.Path]);
        _top = ManifestEntry?.FullName[..^Manifest.Path.Length] ?? string.Empty;
    }

    /// <summary>The entry that may be the manifest of our own export; <see langword="null"/> if there is none.</summary>
    public ZipArchiveEntry? ManifestEntry { get; }

    /// <summary>Whether the manifest must be valid, because it is at the root. One in a folder may be another program's file.</summary>
    public bool IsManifestNeeded => _top.Length == 0;

    /// <summary>Indexes the manifest's entries by the paths that <see cref="All"/> gives their files.</summary>
    /// <remarks>A decomposed path that the archive has unchanged stays decomposed, since the account may also have the composed one.</remarks>
    public Dictionary<string, ManifestEntry> Index(Manifest? manifest)
    {
        var listed = new Dictionary<string, ManifestEntry>(StringComparer.Ordinal);
        if (manifest is null)
            return listed;
        var decomposed = _entries.Select(entry => BelowTop(entry.FullName)).Where(path => Clean(path) != path).ToHashSet(StringComparer.Ordinal);
        foreach (var entry in (manifest.Entries ?? []).OfType<ManifestEntry>())
            listed.TryAdd(decomposed.Contains(entry.Path) ? entry.Path : Clean(entry.Path), entry);
        return listed;
    }

    /// <summary>All files except the manifest and the metadata files of operating systems.</summary>
    /// <param name="listed">The result of <see cref="Index"/>.</param>
    public IEnumerable<(string Path, ZipArchiveEntry Entry)> All(Dictionary<string, ManifestEntry> listed)
    {
        foreach (var entry in _entries)
        {
            var path = Clean(entry.FullName);
            if (ReferenceEquals(entry, ManifestEntry) || path.EndsWith('/') || IsOfSystem(path))
                continue;
            var unchanged = BelowTop(entry.FullName);
            yield return (listed.ContainsKey(unchanged) ? unchanged : BelowTop(path), entry);
        }
    }

    /// <summary>Whether a file is in a folder whose name begins with a dot. A collection of our export may have such a name, and is not hidden.</summary>
    public static bool IsHidden(string path)
    {
        var hidden = path.Split('/')[..^1].Where(folder => folder.StartsWith('.') && folder is not ("." or "..")).ToList();
        return hidden.Count > 0 && (!ArchivePath.IsOfExport(path) || hidden.Exists(folder => OfPrograms.Any(known => folder.StartsWith(known, StringComparison.OrdinalIgnoreCase))));
    }

    /// <summary>Normalizes a path: some systems separate folders with backslashes, and macOS decomposes accented letters.</summary>
    public static string Clean(string path) => ComposedText.Of(path.Contains('/', StringComparison.Ordinal) ? path : path.Replace('\\', '/'));

    private string BelowTop(string path) => path.StartsWith(_top, StringComparison.Ordinal) ? path[_top.Length..] : path;

    private static bool IsOfSystem(string path)
    {
        var name = path[(path.LastIndexOf('/') + 1)..];
        return path.StartsWith("__MACOSX/", StringComparison.Ordinal) || path.Contains("/__MACOSX/", StringComparison.Ordinal) || name.StartsWith("._", StringComparison.Ordinal)
            || OfSystems.Contains(name, StringComparer.OrdinalIgnoreCase);
    }
}

/// <summary>Limits the bytes that are read of a ZIP directory. The ZIP reader loads all of it before the number of files can be checked.</summary>
/// <param name="file">The archive; it is left open.</param>
/// <param name="limit">The longest directory, in bytes.</param>
/// <param name="reserve">Gets the length of each piece of the directory before it is parsed.</param>
internal sealed class ArchiveDirectoryLimit(Stream file, long limit, Action<int>? reserve = null) : Stream
{
    private long _read;

    /// <summary>Set once the directory has been read. Later reads have no limit.</summary>
    public bool IsLifted { get; set; }

    public override bool CanRead => true;

    public override bool CanSeek => true;

    public override bool CanWrite => false;

    public override long Length => file.Length;

    public override long Position
    {
        get => file.Position;
        set => file.Position = value;
    }

    /// <inheritdoc/>
    /// <exception cref="HttpRefusal">The directory is too long.</exception>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken) =>
        Count(await file.ReadAsync(buffer, cancellationToken));

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override int Read(byte[] buffer, int offset, int count) => Count(file.Read(buffer, offset, count));

    public override long Seek(long offset, SeekOrigin origin) => file.Seek(offset, origin);

    public override void Flush()
    {
    }

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    private int Count(int read)
    {
        _read += read;
        if (!IsLifted)
            reserve?.Invoke(read);
        return IsLifted || _read <= limit ? read : throw HttpRefusal.BadRequest($"The directory of an archive is limited to {limit} bytes.");
    }
}
