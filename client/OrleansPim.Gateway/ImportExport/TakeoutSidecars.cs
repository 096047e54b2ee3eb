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

    /// <summary>The longest cut name that is tried, in characters. A name may have 65,535 bytes, and trying all its prefixes would take seconds.</summary>
    private const int MaximumCutLength = 64;

    private readonly Dictionary<string, SidecarFile> _descriptions = Index(files.Where(IsJson).Select(file => new SidecarFile(file.Path, file)), path => path);
    private readonly ILookup<string, string> _directories = files.Where(IsJson).DistinctBy(file => TakeoutLayout.DirectoryOf(file.Path))
        .ToLookup(file => TakeoutLayout.DirectoryOf(TakeoutLayout.OriginalPathOf(file.Path)), file => TakeoutLayout.DirectoryOf(file.Path));

    private Dictionary<string, SidecarFile>? _ofAnyPart;
    private Dictionary<string, SidecarFile> _earlier = [];

    /// <summary>All JSON files, whether their photos are in the archive or not, and then those of earlier parts.</summary>
    public IEnumerable<SidecarFile> Files => _descriptions.Values.Concat(_earlier.Values);

    private Dictionary<string, SidecarFile> OfAnyPart => _ofAnyPart ??= Index(_descriptions.Values, TakeoutLayout.OriginalPathOf);

    /// <summary>The path of a photo's original without its extension, if the photo is an edited version.</summary>
    public static string? FindOriginal(string path) => CopyName().Match(Path.GetFileNameWithoutExtension(path)).Groups is var parts && parts["edit"].Success
        ? TakeoutLayout.DirectoryOf(path) + parts["name"].Value + parts["counter"].Value
        : null;

    /// <summary>Adds the sidecars of parts that were imported before. Those of the archive outrank them.</summary>
    public void AddEarlier(IEnumerable<PartSidecar> sidecars) => _earlier = Index(
        sidecars.Where(one => one.Path.EndsWith(Extension, StringComparison.OrdinalIgnoreCase) && !OfAnyPart.ContainsKey(one.Path[..^Extension.Length]))
            .Select(one => new SidecarFile(one.Path, null) { Says = one.Says }),
        path => path);

    /// <summary>Whether a photo has a JSON file that is named after it with its extension, as in Google Photos.</summary>
    public bool IsDescribed(string path) =>
        Find(path) is { } file && Path.GetFileName(file.Path).StartsWith(Path.GetFileName(path), StringComparison.OrdinalIgnoreCase);

    /// <summary>Reads a photo's sidecar; <see langword="null"/> if it has none.</summary>
    public async Task<Sidecar?> FindAsync(string path, CancellationToken cancellationToken) =>
        Find(path) is { } file ? await file.ReadAsync(cancellationToken) : null;

    /// <summary>The sidecar of a photo, or of its original: beside it, or else in the same folder of another part.</summary>
    public SidecarFile? Find(string path)
    {
        var (folder, original) = (TakeoutLayout.DirectoryOf(path), TakeoutLayout.DirectoryOf(TakeoutLayout.OriginalPathOf(path)));
        return Search(_descriptions, folder) ?? (_directories[original].Any(other => other != folder) ? Search(OfAnyPart, original) : null)
            ?? (_earlier.Count > 0 ? Search(_earlier, original) : null);

        SidecarFile? Search(Dictionary<string, SidecarFile> index, string directory) =>
            NamesOf(path[folder.Length..]).Select(name => index.GetValueOrDefault(directory + name)).FirstOrDefault(found => found is not null);
    }

    private static bool IsJson(ArchiveFile file) => file.Path.EndsWith(Extension, StringComparison.OrdinalIgnoreCase);

    private static Dictionary<string, SidecarFile> Index(IEnumerable<SidecarFile> files, Func<string, string> pathOf) => files
        .DistinctBy(file => pathOf(file.Path), StringComparer.OrdinalIgnoreCase)
        .ToDictionary(file => pathOf(file.Path)[..^Extension.Length], StringComparer.OrdinalIgnoreCase);

    /// <summary>The names that the JSON file of a photo may have, without the extension, the most exact first.</summary>
    private static IEnumerable<string> NamesOf(string photo)
    {
        var (stem, extension) = (Path.GetFileNameWithoutExtension(photo), Path.GetExtension(photo));
        var parts = CopyName().Match(stem).Groups;

        // "a-edited(1).jpg" is described by "a.jpg(1).json", and the video of a live photo by the file of its picture.
        string[] pictures = extension.ToUpperInvariant() switch
        {
            ".MOV" or ".MP4" => [".heic", ".jpg", ".jpeg"],
            ".MP" or ".MV" or "" => [$"{extension}.jpg"],
            _ => [],
        };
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
        @"^(?<name>.*?)(?:-(?<edit>edited|bearbeitet|editado|editada|editat|ha editado|modifié|modificato|bewerkt|edytowane|redigerad|redigeret"
        + @"|redigert|muokattu|upraveno|измененный|編集済み|已修改)|-effects|-smile|-mix)?(?<counter>\(\d+\))?$",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.Singleline)]
    private static partial Regex CopyName();
}

/// <summary>A sidecar of the archive, or of a part that was imported before.</summary>
internal sealed class SidecarFile(string path, ArchiveFile? file)
{
    private const int MaximumLength = 256 * 1024;

    public string Path => path;

    public bool IsOfArchive => file is not null;

    /// <summary>The parsed contents; <see langword="null"/> until the file is read.</summary>
    public Sidecar? Says { get; set; }

    /// <summary>Parses the file, once. A damaged file yields an empty sidecar.</summary>
    public async Task<Sidecar> ReadAsync(CancellationToken cancellationToken)
    {
        if (Says is not null)
            return Says;
        try
        {
            Says = Sidecar.Read(await file!.ReadAllAsync(MaximumLength, null, cancellationToken));
            file.Keep(sizeof(char) * (Says.Caption?.Length ?? 0));
            return Says;
        }
        catch (Exception exception) when (exception is HttpRefusal or InvalidDataException && !ImportMemory.IsRefusal(exception))
        {
            // The photo is worth storing without its date.
            return Says = new Sidecar();
        }
    }
}
