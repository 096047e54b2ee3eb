using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Runs;

/// <summary>The names of the packs that prunings have replaced (rule P3).</summary>
/// <remarks>Beyond a limit, it remembers only the replacing packs, whose footers list the names. Not thread-safe.</remarks>
internal sealed class ReplacedPacks
{
    /// <summary>This many names take 10 MB in memory, and 5 MB in the manifest of a run.</summary>
    private const int MaximumNames = 50_000;

    private readonly HashSet<string> _names = new(StringComparer.Ordinal);
    private readonly HashSet<ReplacingPack> _sources = [];
    private readonly HashSet<ReplacingPack> _unread = [];

    /// <summary>The names that are in memory.</summary>
    public IReadOnlySet<string> Names => _names;

    /// <summary>The packs that replace others.</summary>
    public IReadOnlyCollection<ReplacingPack> Sources => _sources;

    /// <summary>The sources whose lists of replaced packs are not in memory.</summary>
    public IReadOnlyCollection<ReplacingPack> Unread => _unread;

    /// <summary>Reads the names in the footer of one of the <see cref="Sources"/>.</summary>
    /// <exception cref="DamagedPackException">That pack is damaged or gone.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task<IReadOnlyList<string>> ReadAsync(PackReader reader, VaultSeals seals, ReplacingPack source, CancellationToken cancellationToken) =>
        (await reader.OpenAsync(new VaultFile($"{PackName.Folder}/{source.Name}", source.Length), seals, cancellationToken)).Footer.Replaces ?? [];

    /// <summary>Adds what a footer says.</summary>
    public void Add(Pack pack)
    {
        if (pack.Footer.Replaces is { Count: > 0 } names)
            Add(names, [new ReplacingPack($"{pack.Name}", pack.Length, names.Min(StringComparer.Ordinal)!, names.Max(StringComparer.Ordinal)!)]);
    }

    /// <summary>Adds what the manifest of a run says.</summary>
    /// <param name="names">The names of all packs that the sources replace; empty if the manifest omits them.</param>
    /// <param name="sources">The packs that replace others. With <see langword="null"/>, as from version 0.4.0, the names are kept despite the limit.</param>
    public void Add(IReadOnlyList<string> names, IReadOnlyList<ReplacingPack>? sources)
    {
        if (sources is null || (names.Count > 0 && _names.Count + names.Count <= MaximumNames))
            _names.UnionWith(names);
        else
            _unread.UnionWith(sources);
        _sources.UnionWith(sources ?? []);
    }
}

/// <summary>A pack whose footer names replaced packs.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Length">Its bytes.</param>
/// <param name="First">The lowest of the names in its footer.</param>
/// <param name="Last">The highest.</param>
internal sealed record ReplacingPack(string Name, long Length, string First, string Last)
{
    /// <summary>Whether a pack's name is in the range of the names in the footer.</summary>
    public bool MayName(string pack) => string.CompareOrdinal(First, pack) <= 0 && string.CompareOrdinal(pack, Last) <= 0;
}
