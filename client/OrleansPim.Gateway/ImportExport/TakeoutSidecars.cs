using System.Text.RegularExpressions;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Finds and reads the JSON file (the sidecar) that Google Takeout puts beside a photo.</summary>
/// <remarks>For one import; not thread-safe.</remarks>
internal sealed partial class TakeoutSidecars(IReadOnlyList<ArchiveFile> files)
{
    /// <summary>Takeout cuts the name of a JSON file to this many characters, before the counter and the extension.</summary>
    public const int CutLength = 46;

    private const string Extension = ".json", Suffix = ".supplemental-metadata";
    private const int MaximumLength = 256 * 1024;

    /// <summary>The latest cut that is tried. A name in an archive may have 65,535 bytes, and trying all its prefixes would take seconds.</summary>
    private const int MaximumCutLength = 64;

    private readonly Dictionary<ArchiveFile, Sidecar> _read = [];
    private readonly Dictionary<string, ArchiveFile> _descriptions = Index(files, file => file.Path);
    private readonly Dictionary<string, ArchiveFile> _ofAnyPart = Index(files, file => TakeoutLayout.OriginalPathOf(file.Path));
    private readonly ILookup<string, string> _directories = files.Where(IsJson).DistinctBy(file => TakeoutLayout.DirectoryOf(file.Path))
        .ToLookup(file => TakeoutLayout.DirectoryOf(TakeoutLayout.OriginalPathOf(file.Path)), file => TakeoutLayout.DirectoryOf(file.Path));

    /// <summary>All JSON files, whether their photos are in the archive or not.</summary>
    public IEnumerable<ArchiveFile> Files => _descriptions.Values;

    /// <summary>Whether a photo has a JSON file that is named after it with its extension, as in Google Photos.</summary>
    public bool IsDescribed(string path) =>
        Find(path) is { } file && Path.GetFileName(file.Path).StartsWith(Path.GetFileName(path), StringComparison.OrdinalIgnoreCase);

    /// <summary>Reads a photo's sidecar; <see langword="null"/> if it has none.</summary>
    public async Task<Sidecar?> FindAsync(string path, CancellationToken cancellationToken) =>
        Find(path) is { } file ? await ReadAsync(file, cancellationToken) : null;

    /// <summary>Reads a sidecar, once. A damaged one says nothing.</summary>
    public async Task<Sidecar> ReadAsync(ArchiveFile file, CancellationToken cancellationToken)
    {
        if (_read.TryGetValue(file, out var sidecar))
            return sidecar;
        try
        {
            return _read[file] = Sidecar.Read(await file.ReadAllAsync(MaximumLength, null, cancellationToken));
        }
        catch (Exception exception) when (exception is HttpRefusal or InvalidDataException)
        {
            // The photo is worth storing without its date.
            return _read[file] = new Sidecar();
        }
    }

    /// <summary>The sidecar of a photo, or of its original: beside it, or else in the same folder of another part in the archive.</summary>
    public ArchiveFile? Find(string path)
    {
        var (folder, original) = (TakeoutLayout.DirectoryOf(path), TakeoutLayout.DirectoryOf(TakeoutLayout.OriginalPathOf(path)));
        return Search(_descriptions, folder) ?? (_directories[original].Any(other => other != folder) ? Search(_ofAnyPart, original) : null);

        ArchiveFile? Search(Dictionary<string, ArchiveFile> index, string directory) =>
            NamesOf(path[folder.Length..]).Select(name => index.GetValueOrDefault(directory + name)).FirstOrDefault(found => found is not null);
    }

    private static bool IsJson(ArchiveFile file) => file.Path.EndsWith(Extension, StringComparison.OrdinalIgnoreCase);

    private static Dictionary<string, ArchiveFile> Index(IEnumerable<ArchiveFile> files, Func<ArchiveFile, string> pathOf) => files.Where(IsJson)
        .DistinctBy(pathOf, StringComparer.OrdinalIgnoreCase).ToDictionary(file => pathOf(file)[..^Extension.Length], StringComparer.OrdinalIgnoreCase);

    /// <summary>The names that the JSON file of a photo may have, without the extension, the most exact first.</summary>
    private static IEnumerable<string> NamesOf(string photo)
    {
        var (stem, extension) = (Path.GetFileNameWithoutExtension(photo), Path.GetExtension(photo));
        var parts = CopyName().Match(stem).Groups;

        // "a-edited(1).jpg" is described by "a.jpg(1).json", and the video of a live photo by the file of its picture.
        string[] pictures = extension.ToUpperInvariant() is ".MOV" or ".MP4" ? [".heic", ".jpg", ".jpeg"] : [];
        foreach (var type in (string[])[extension, string.Empty, .. pictures])
        {
            foreach (var (name, counter) in ((string, string)[])[(stem + type, string.Empty), (parts["name"].Value + type, parts["counter"].Value)])
            {
                var whole = name + Suffix;
                for (var length = whole.Length; length >= name.Length; length--)
                    yield return whole[..length] + counter;
                for (var length = Math.Min(name.Length - 1, MaximumCutLength); length >= CutLength; length--)
                    yield return whole[..length] + counter;
            }
        }
    }

    [GeneratedRegex(
        @"^(?<name>.*?)(?:-(?:edited|bearbeitet|editado|editada|ha editado|modifié|modificato|bewerkt|edytowane|redigerad|redigeret|redigert|muokattu"
        + @"|upraveno|編集済み))?(?<counter>\(\d+\))?$",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.Singleline)]
    private static partial Regex CopyName();
}
