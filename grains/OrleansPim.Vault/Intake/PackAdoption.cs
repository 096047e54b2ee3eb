using OrleansPim.Grains.State;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Intake;

/// <summary>Finds genuine packs without a MAC, such as an older version writes during an upgrade, by verifying their entries against the regions.</summary>
/// <remarks>Only a pack that contains nothing but entries and their content can be verified this way.</remarks>
/// <param name="regions">What all ledgers share; only read.</param>
/// <param name="store">The vault's storage.</param>
/// <param name="deployment">The vault's deployment.</param>
/// <param name="keys">The subscribers' keys.</param>
internal sealed class PackAdoption(LedgerSettings regions, IVaultStore store, Guid deployment, KeyRing keys)
{
    /// <summary>The maximum number of packs that one call reads in full.</summary>
    private const int MaximumPacks = 2_000;

    private readonly PackReader _reader = new(store, keys);

    /// <summary>Verifies the named packs.</summary>
    /// <returns>The verified packs as inventory entries: each path with the checksum of its footer.</returns>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task<IReadOnlyDictionary<string, string>> FindAsync(IReadOnlyList<string> names, CancellationToken cancellationToken)
    {
        if (names.Count == 0)
            return new Dictionary<string, string>();
        var wanted = names.Select(name => $"{PackName.Folder}/{name}").ToHashSet(StringComparer.Ordinal);
        var files = await store.ListAfterAsync(PackName.Folder, $"{PackName.Folder}/", cancellationToken).Where(file => wanted.Contains(file.Name))
            .ToDictionaryAsync(file => file.Name, StringComparer.Ordinal, cancellationToken);
        var found = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var name in names.Take(MaximumPacks).Select(name => $"{PackName.Folder}/{name}").Where(files.ContainsKey))
        {
            try
            {
                var pack = await _reader.OpenAsync(files[name], VaultSeals.None, cancellationToken);
                await _reader.VerifyAsync(pack, cancellationToken);
                if (pack.Footer is { Replaces: null } footer && footer.Deployment == deployment
                    && (footer.Previous is not { } previous || files.ContainsKey($"{PackName.Folder}/{previous}")
                        || await PackFiles.FindAsync(store, previous, cancellationToken) is not null)
                    && await IsProvenAsync(pack, cancellationToken))
                {
                    found.Add(name, footer.Check);
                }
            }
            catch (Exception exception) when (exception is DamagedPackException or VaultRefusedException or ReplicationException or Google.Protobuf.InvalidProtocolBufferException)
            {
                // The pack stays untrusted, and is reported.
            }
        }

        return found;
    }

    private async Task<bool> IsProvenAsync(Pack pack, CancellationToken cancellationToken)
    {
        var named = new HashSet<(string, BlobHash)>();
        foreach (var piece in pack.Footer.Pieces.Where(piece => piece.Kind == PieceKind.Entries))
        {
            List<Entry> entries = [.. SegmentRecord.Parser.ParseFrom(await _reader.ReadAsync(pack, piece, cancellationToken)).Entries.Select(Entry.Read)];
            if (!Says(piece, entries) || !await ContainsAsync(new LedgerId(piece.Subscriber), entries[^1].Chain, cancellationToken))
                return false;
            named.UnionWith(entries.SelectMany(SubscriberState.ContentOf).Select(chunk => (piece.Subscriber, chunk)));
        }

        foreach (var piece in pack.Footer.Pieces.Where(piece => piece.Kind != PieceKind.Entries))
        {
            if (piece.Kind != PieceKind.Content || !named.Contains((piece.Subscriber, piece.Sha256)))
                return false;

            // The footer only claims this hash. Reading the piece verifies it.
            await _reader.ReadAsync(pack, piece, cancellationToken);
        }

        return true;
    }

    // Whether the footer describes these entries. They are chained by hash, so finding the last one in the regions verifies them all.
    private static bool Says(PackPiece piece, List<Entry> entries)
    {
        if (entries.Count == 0)
            return false;
        var chain = new EntryChain(entries[0].Sequence - 1, entries[0].PreviousHash);
        foreach (var entry in entries)
            chain = chain.Next(entry);
        return (piece.First, piece.Last, piece.PreviousHash, piece.LastHash, piece.LastTime, piece.DeletedAt)
            == (entries[0].Sequence, chain.Sequence, entries[0].PreviousHash, chain.Hash, entries[^1].Time, AccountEnd.FindDeletion(entries));
    }

    private async Task<bool> ContainsAsync(LedgerId ledger, EntryChain entry, CancellationToken cancellationToken)
    {
        var blobs = regions.NewBlobs(ledger);
        await using var register = regions.NewRegister(blobs.Keys.Head);
        return await register.ReadAsync(cancellationToken) is { } value && await blobs.ContainsAsync(LedgerHead.Read(ledger, value.Payload), entry, cancellationToken);
    }
}
