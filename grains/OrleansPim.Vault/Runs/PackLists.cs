using System.Text.Json;
using OrleansPim.Replication.Blobs;
using OrleansPim.Vault.Files;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Runs;

/// <summary>Reads the <em>pack lists</em> that versions up to 0.4.0 wrote, each with the footers of up to 256 packs. They serve days without a run.</summary>
/// <remarks>
/// A list has parts, each with the pieces of some subscribers, and a table with the parts' hashes. It is a cache: the footer of a pack that no intact list
/// has is read from the pack. Ask for packs in the order of their names. Not thread-safe.
/// </remarks>
internal sealed class PackLists
{
    /// <summary>The folder of all lists.</summary>
    public const string Folder = "lists";

    /// <summary>The bytes of tables that stay in memory. Further tables are read again when their packs are reached.</summary>
    private const int KeptTableLength = 4 * 1024 * 1024;

    private const int Parts = 64;
    private const int ReadConcurrency = 8;
    private const string Suffix = ".list";

    private readonly IVaultStore _store;
    private readonly IReadOnlyList<ProvenList> _lists;
    private readonly HashSet<int>? _parts;
    private ProvenList? _open;
    private Task<Dictionary<string, Pack>> _packs = Task.FromResult<Dictionary<string, Pack>>([]);

    private PackLists(IVaultStore store, IReadOnlyList<ProvenList> lists, IReadOnlySet<string>? only) =>
        (_store, _lists, _parts) = (store, lists, only?.Select(PartOf).ToHashSet());

    /// <summary>Finds the lists of a vault.</summary>
    /// <param name="store">The vault's storage.</param>
    /// <param name="seals">Authenticates the lists.</param>
    /// <param name="only">The subscribers whose pieces are needed (others may be included); <see langword="null"/> for all.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task<PackLists> OpenAsync(IVaultStore store, VaultSeals seals, IReadOnlySet<string>? only, CancellationToken cancellationToken)
    {
        // A forged list must not hide an authentic one.
        var (lists, length) = (new List<ProvenList>(), 0L);
        foreach (var group in (await store.ListAsync(Folder, cancellationToken)).Chunk(ReadConcurrency))
        {
            foreach (var (file, table) in group.Zip(await Task.WhenAll(group.Select(file => TryReadTableAsync(store, file, cancellationToken)))))
            {
                if (table is null || !seals.Prove(file.Name, table))
                    continue;
                length += table.Length;
                lists.Add(new ProvenList(file, TimeOf(file.Name[(Folder.Length + 1)..]), length <= KeptTableLength ? table : null));
            }
        }

        return new PackLists(store, lists, only);
    }

    /// <summary>Finds the newest pack that an authentic list ends with, up to a time.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task<(string List, PackName Pack)?> FindNewestAsync(
        IVaultStore store, VaultSeals seals, DateTimeOffset until, CancellationToken cancellationToken)
    {
        foreach (var file in (await store.ListAsync(Folder, cancellationToken)).Reverse())
        {
            if (await TryReadTableAsync(store, file, cancellationToken) is { } bytes && seals.Prove(file.Name, bytes)
                && VaultJson.TryRead<ListTable>(bytes) is { Packs: [.., var last] } && PackName.TryParse(last.Name, out var name) && name.Time <= until)
            {
                return (file.Name, name);
            }
        }

        return null;
    }

    /// <summary>The number of the part that has a subscriber's pieces, in every list.</summary>
    public static int PartOf(string subscriber) => BlobHash.Of(System.Text.Encoding.UTF8.GetBytes(subscriber)).ToByteString()[0] % Parts;

    /// <summary>Creates another reader of the same lists, for other subscribers or, with <see langword="null"/>, for all.</summary>
    public PackLists For(IReadOnlySet<string>? only) => new(_store, _lists, only);

    /// <summary>Reads a pack's footer from the list that has it.</summary>
    /// <returns><see langword="null"/> if no intact list has the pack, or its file has another length now.</returns>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task<Pack?> FindAsync(VaultFile file, CancellationToken cancellationToken)
    {
        var name = file.Name[(PackName.Folder.Length + 1)..];
        var time = TimeOf(name);
        if (_lists.LastOrDefault(list => string.CompareOrdinal(list.Time, time) <= 0) is not { } found)
            return null;
        if (found != _open)
            (_open, _packs) = (found, ReadAsync(found, cancellationToken));
        return (await _packs).TryGetValue(name, out var pack) && pack.Length == file.Length ? pack : null;
    }

    private async Task<Dictionary<string, Pack>> ReadAsync(ProvenList list, CancellationToken cancellationToken)
    {
        try
        {
            // The hash in the name guarantees that a second read returns the table that was proven.
            if ((list.Table ?? await TryReadTableAsync(_store, list.File, cancellationToken)) is not { } bytes)
                return [];
            var table = JsonSerializer.Deserialize<ListTable>(bytes, VaultJson.Options)!;
            foreach (var pack in table.Packs)
                NewerFormat.Refuse(pack.Name, pack.Footer.Format, VaultJson.Format);
            var pieces = table.Packs.Select(_ => new List<PackPiece>()).ToList();
            foreach (var part in table.Parts.Where((_, index) => _parts?.Contains(index) ?? true))
            {
                foreach (var piece in await TableFile.ReadPartAsync<ListedPiece>(_store, list.File, part, cancellationToken))
                    pieces[piece.Pack].Add(piece.Piece);
            }

            return table.Packs.Zip(pieces).ToDictionary(pair => pair.First.Name, pair => ToPack(pair.First, pair.Second), StringComparer.Ordinal);
        }
        catch (Exception exception) when (exception is JsonException or InvalidDataException)
        {
            // The list is truncated, or a newer version wrote it. The packs have the same information.
            return [];
        }
    }

    /// <summary>Reads a list's table, which describes all its parts.</summary>
    /// <returns><see langword="null"/> if it is damaged.</returns>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static Task<byte[]?> TryReadTableAsync(IVaultStore store, VaultFile list, CancellationToken cancellationToken) =>
        TableFile.TryReadTableAsync(store, list, Suffix, cancellationToken);

    private static Pack ToPack(ListedPack listed, IReadOnlyList<PackPiece> pieces) => PackName.TryParse(listed.Name, out var name)
        ? new Pack(name, listed.Length, listed.Footer with { Pieces = pieces })
        : throw new InvalidDataException($"{listed.Name} is not a pack.");

    // A list has the time of the first pack in it, and no two packs have the same.
    private static string TimeOf(string name) => name.Split('-')[0];

    private sealed record ProvenList(VaultFile File, string Time, byte[]? Table);

    internal sealed record ListTable(IReadOnlyList<ListedPack> Packs, IReadOnlyList<TablePart> Parts);

    internal sealed record ListedPack(string Name, long Length, PackFooter Footer);

    internal sealed record ListedPiece(int Pack, PackPiece Piece);
}
