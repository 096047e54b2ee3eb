using OrleansPim.Grains.State;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Restoring;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Pruning;

/// <summary>Writes new packs with all that is still needed of old ones.</summary>
/// <param name="vault">The vault.</param>
/// <param name="index">What is in it.</param>
/// <param name="old">The packs that are to go.</param>
/// <param name="keys">The subscribers' keys, which were read.</param>
internal sealed class PackReplacement(IVaultStore vault, VaultIndex index, IReadOnlyList<Pack> old, KeyRing keys)
{
    private readonly PackReader _reader = new(vault, keys);
    private readonly HashSet<PackName> _names = [.. old.Select(pack => pack.Name)];

    // For each subscriber, the piece with the newest entry in the old packs.
    private readonly Dictionary<string, PackPiece?> _newest = old.SelectMany(pack => pack.Footer.Pieces).Where(piece => piece.Kind != PieceKind.Content)
        .GroupBy(piece => piece.Subscriber, StringComparer.Ordinal)
        .ToDictionary(pieces => pieces.Key, pieces => pieces.MaxBy(piece => piece.Last), StringComparer.Ordinal);

    private PackWriter _writer = new(vault, index.Identity.Deployment, index.Newest, keys);

    /// <summary>How many bytes the new packs have.</summary>
    public long Length { get; private set; }

    /// <summary>Writes them, and reads them back.</summary>
    /// <returns>Those of the old packs that may go. One stays as long as somebody is in it whose history cannot be added up: nobody may miss what it has.</returns>
    /// <exception cref="VaultRefusedException">What was written is damaged.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task<IReadOnlyList<Pack>> RunAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        var needed = new HashSet<string>(StringComparer.Ordinal);
        foreach (var history in old.SelectMany(pack => pack.Subscribers).Distinct(StringComparer.Ordinal).Select(subscriber => index.Subscribers[subscriber]).ToList())
        {
            if (history.IsEnded)
                await KeepEndAsync(history, now, cancellationToken);
            else if (!await TryKeepAsync(history, now, cancellationToken))
                needed.Add(history.Subscriber.Value);
        }

        var replaced = old.Where(pack => !pack.Subscribers.Any(needed.Contains)).ToList();
        if (replaced.Count > 0)
        {
            _writer.Replaces = [.. replaced.Select(pack => pack.Name.ToString())];
            await WriteAsync(now, cancellationToken);
        }

        return replaced;
    }

    // Packs that stay may still hold something of the account.
    private async Task KeepEndAsync(VaultHistory history, DateTimeOffset now, CancellationToken cancellationToken)
    {
        foreach (var key in history.EndedKeys.DefaultIfEmpty())
            await AddAsync(pack => pack.End(history.Subscriber, history.Tip, key), now, cancellationToken);
    }

    private async Task<bool> TryKeepAsync(VaultHistory history, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var last = _newest.GetValueOrDefault(history.Subscriber.Value);
        try
        {
            // Of who has nothing but photos in the old packs, all else lies in others that stay.
            if (last is not { LastHash: { } hash, LastTime: { } time })
            {
                await KeepContentAsync(history, needed: null, now, cancellationToken);
                return true;
            }

            var later = new HashSet<BlobHash>();
            var replay = new HistoryReplay(_reader, history, SubscriberState.Empty, new HistoryMoment(last.Last, null));
            await foreach (var run in replay.ReadAsync(cancellationToken))
                later.UnionWith(run.Where(entry => entry.Sequence > last.Last).SelectMany(SubscriberState.ContentOf));
            if (replay.Lost.Count > 0 || replay.Past?.Sequence != last.Last)
                return false;

            // What a later state names is not looked up: its photos stay, all of them.
            var states = history.Pieces.Concat(history.Others).Where(stored => stored.Piece.Kind == PieceKind.State && Stays(stored.Pack)).ToList();
            later.UnionWith(replay.Past.Chunks());
            await KeepContentAsync(history, states.Exists(stored => stored.Piece.Last > last.Last) ? null : later, now, cancellationToken);

            // A pruning before this one may have written it already, and left the pack where it was.
            if (!states.Exists(stored => stored.Piece.LastHash == hash))
                await AddAsync(pack => pack.Add(history.Subscriber, new EntryChain(last.Last, hash), time, PackWriter.RecordsOf(replay.Past)), now, cancellationToken);
            return true;
        }
        catch (DamagedPackException)
        {
            return false;
        }
    }

    private bool Stays(Pack pack) => !_names.Contains(pack.Name) && !index.Replaced.Contains(pack.Name.ToString());

    private async Task KeepContentAsync(VaultHistory history, HashSet<BlobHash>? needed, DateTimeOffset now, CancellationToken cancellationToken)
    {
        foreach (var (chunk, stored) in history.Content.Where(content => _names.Contains(content.Value.Pack.Name) && needed?.Contains(content.Key) != false))
        {
            var content = await _reader.ReadAsync(stored.Pack, stored.Piece, cancellationToken);
            await AddAsync(pack => pack.Add(history.Subscriber, content), now, cancellationToken);
        }
    }

    private async Task AddAsync(Action<PackWriter> add, DateTimeOffset now, CancellationToken cancellationToken)
    {
        add(_writer);
        if (_writer.IsFull)
            await WriteAsync(now, cancellationToken);
    }

    private async Task WriteAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        var pack = await _writer.WriteAsync(now, cancellationToken);
        try
        {
            await _reader.VerifyAsync(pack, cancellationToken);
        }
        catch (DamagedPackException exception)
        {
            throw new VaultRefusedException(
                "Nothing was deleted: the replacements for the old packs cannot be read back. "
                + $"{exception.Message} Check the storage of the vault {vault.Place}, and prune again.");
        }

        Length += pack.Length;
        _writer = new PackWriter(vault, index.Identity.Deployment, pack, keys);
    }
}
