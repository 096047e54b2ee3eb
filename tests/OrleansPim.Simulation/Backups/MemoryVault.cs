using System.Text.RegularExpressions;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Simulation.Backups;

/// <summary>A vault's files in memory. Every call completes before it returns.</summary>
/// <remarks>
/// The hashes in file names depend on random keys and salts, so they must not influence a run. Listings are ordered as if all hashes were equal, which is
/// the order that some other keys would give.
/// </remarks>
internal sealed partial class MemoryVault : IPrunableVault
{
    private readonly Dictionary<string, byte[]> _files = new(StringComparer.Ordinal);
    private readonly Dictionary<string, SortedList<string, string>> _folders = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _ranks = new(StringComparer.Ordinal);

    public string Place => "memory";

    /// <summary>The content of a file. It must not be changed.</summary>
    public byte[] this[string name] => _files[name];

    /// <summary>Replaces the hashes and key ids in a text, so that it is the same in every run.</summary>
    public static string Mask(string text) => Hashes().Replace(text, "#");

    public bool Has(string name) => _files.ContainsKey(name);

    /// <summary>The names of the files in some folders.</summary>
    public List<string> In(params string[] folders) => [.. folders.SelectMany(folder => _folders.GetValueOrDefault(folder)?.Values ?? [])];

    /// <summary>Creates or replaces a file.</summary>
    public void Put(string name, byte[] content)
    {
        _files[name] = content;
        if (!_ranks.TryGetValue(name, out var rank))
            _ranks[name] = rank = $"{Mask(name)} {_ranks.Count:d8}";
        if (!_folders.TryGetValue(FolderOf(name), out var folder))
            _folders[FolderOf(name)] = folder = new SortedList<string, string>(StringComparer.Ordinal);
        folder[rank] = name;
    }

    public bool Remove(string name) => _files.Remove(name) && _folders[FolderOf(name)].Remove(_ranks[name]);

    /// <summary>Copies the packs, and what opens and authenticates them. The copy has no run, base, list or checkpoint.</summary>
    public MemoryVault CopyPacks()
    {
        var copy = new MemoryVault();
        foreach (var name in In(string.Empty, SealSheet.Folder, KeySheet.Folder, PackName.Folder))
        {
            copy._ranks[name] = _ranks[name];
            copy.Put(name, _files[name]);
        }

        return copy;
    }

    public Task<IReadOnlyList<VaultFile>> ListAsync(string folder, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<VaultFile>>(In(folder).ConvertAll(name => new VaultFile(name, _files[name].Length)));

    public Task<byte[]?> ReadAsync(string name, long offset, int length, CancellationToken cancellationToken) => Task.FromResult(
        _files.TryGetValue(name, out var bytes) ? bytes[(int)Math.Min(offset, bytes.Length)..(int)Math.Min(offset + length, bytes.Length)] : null);

    public Task<bool> TryCreateAsync(string name, IReadOnlyList<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken)
    {
        if (Has(name))
            return Task.FromResult(false);
        using var bytes = new MemoryStream();
        foreach (var part in content)
            bytes.Write(part.Span);
        Put(name, bytes.ToArray());
        return Task.FromResult(true);
    }

    public Task<bool> TryDeleteAsync(string name, CancellationToken cancellationToken)
    {
        Remove(name);
        return Task.FromResult(true);
    }

    private static string FolderOf(string name) => name[..Math.Max(0, name.LastIndexOf('/'))];

    [GeneratedRegex("[0-9a-f]{16,}")]
    private static partial Regex Hashes();
}
