using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Index;

/// <summary>What a vault has, from the ends of all its packs.</summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class VaultIndex
{
    private const int ReadConcurrency = 8;

    private readonly Dictionary<string, VaultHistory> _subscribers = new(StringComparer.Ordinal);
    private readonly List<Pack> _packs = [];

    private readonly IReadOnlySet<string>? _only;

    // How many of the first packs have their ends in lists.
    private int _listed;

    private VaultIndex(VaultIdentity identity, VaultSeals seals, IReadOnlySet<string>? only) => (Identity, Seals, _only) = (identity, seals, only);

    /// <summary>Whose vault it is.</summary>
    public VaultIdentity Identity { get; }

    /// <summary>What told which packs count.</summary>
    public VaultSeals Seals { get; }

    /// <summary>Packs that cannot be used, with who is in them. What they held is in no history here.</summary>
    public IReadOnlyList<DamagedPackException> Damaged { get; private set; } = [];

    /// <summary>Packs that are whole and that the vault's own process did not write: what they say does not count.</summary>
    public IReadOnlyList<string> Unsealed { get; private set; } = [];

    /// <summary>Those among them that claim to have newer changes of somebody than all that counts: a former release may have written them.</summary>
    public IReadOnlyList<string> Newer { get; private set; } = [];

    /// <summary>The names of packs that others name and that are gone.</summary>
    public IReadOnlyList<string> Missing { get; private set; } = [];

    /// <summary>The names of packs that others hold all of that is needed: a pruner may delete them.</summary>
    public IReadOnlySet<string> Replaced { get; private set; } = new HashSet<string>(StringComparer.Ordinal);

    /// <summary>The packs that can be used, in the order of writing.</summary>
    public IReadOnlyList<Pack> Packs => _packs;

    /// <summary>The newest of them; <see langword="null"/> if there is none.</summary>
    public Pack? Newest => _packs is [.., var newest] ? newest : null;

    /// <summary>The bytes of the packs that can be used.</summary>
    public long Length { get; private set; }

    /// <summary>Everybody whom the vault knows, by id.</summary>
    public IReadOnlyDictionary<string, VaultHistory> Subscribers => _subscribers;

    /// <summary>Reads the ends of all packs.</summary>
    /// <exception cref="VaultRefusedException">There is no vault, or it cannot be read by this release.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static Task<VaultIndex> ReadAsync(IVaultStore store, CancellationToken cancellationToken) => ReadAsync(store, [], only: null, cancellationToken);

    /// <summary>The same without packs of which it is known that what is in them is damaged, whatever their ends say.</summary>
    /// <param name="store">Where the vault lies.</param>
    /// <param name="known">The damaged packs.</param>
    /// <param name="only">Whose histories are wanted; <see langword="null"/> for everybody's.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <inheritdoc cref="ReadAsync(IVaultStore, CancellationToken)"/>
    public static async Task<VaultIndex> ReadAsync(
        IVaultStore store, IReadOnlyCollection<DamagedPackException> known, IReadOnlySet<string>? only, CancellationToken cancellationToken)
    {
        var identity = await VaultIdentity.ReadAsync(store, cancellationToken)
            ?? throw new VaultRefusedException($"{store.Place} is not a backup vault: it has no vault.json.");
        var seals = await VaultSeals.ReadAsync(store, cancellationToken);
        var (index, reader, damaged) = (new VaultIndex(identity, seals, only), new PackReader(store), new List<DamagedPackException>(known));
        var files = await store.ListAsync(PackName.Folder, cancellationToken);
        var lists = await PackLists.OpenAsync(store, seals, only, cancellationToken);
        var byTime = files.ToLookup(file => SealFiles.PlaceOf(file.Name), StringComparer.Ordinal);
        var left = files.Where(file => known.All(damage => $"{PackName.Folder}/{damage.Pack}" != file.Name));
        foreach (var group in left.Chunk(ReadConcurrency))
        {
            foreach (var (pack, isListed, damage) in await Task.WhenAll(group.Select(file => TryOpenAsync(lists, reader, file, byTime[SealFiles.PlaceOf(file.Name)], index, cancellationToken))))
            {
                if (pack is not null)
                    index.Add(pack);
                else
                    damaged.Add(damage!);
                index._listed = isListed ? index._packs.Count : index._listed;
            }
        }

        // What was replaced may be gone, and nobody misses it.
        index.Replaced = index.Packs.SelectMany(pack => pack.Footer.Replaces ?? []).ToHashSet(StringComparer.Ordinal);
        index.Damaged = [.. damaged.Where(damage => damage.Claims is null && !index.Replaced.Contains(damage.Pack))];
        index.Unsealed = [.. damaged.Where(damage => damage.Claims is not null).Select(damage => damage.Pack)];
        index.Newer = [.. damaged.Where(damage => damage.Claims?.Pieces.Any(index.IsNewer) == true).Select(damage => damage.Pack)];
        var present = files.Select(file => file.Name[(PackName.Folder.Length + 1)..]).Concat(index.Replaced).ToHashSet(StringComparer.Ordinal);
        index.Missing = [.. index.Packs.Select(pack => pack.Footer.Previous).OfType<string>().Where(name => !present.Contains(name)).Distinct(StringComparer.Ordinal)];
        return index;
    }

    /// <summary>The keys of all that counts no longer, since its account was deleted for good.</summary>
    public IEnumerable<string> EndedKeys => _subscribers.Values.SelectMany(history => history.EndedKeys);

    /// <summary>Whether the vault's own process has named a pack, so that it was there: whoever may add files can make up rubbish under any other name.</summary>
    public bool Names(string pack) => !Seals.AreThere || Seals.Lists($"{PackName.Folder}/{pack}") || _packs.Exists(other => other.Footer.Previous == pack);

    /// <summary>What the vault has of somebody, possibly nothing yet.</summary>
    public VaultHistory Of(LedgerId subscriber)
    {
        if (!_subscribers.TryGetValue(subscriber.Value, out var history))
            _subscribers.Add(subscriber.Value, history = new VaultHistory(subscriber));
        return history;
    }

    /// <summary>Adds a pack that was written after all others.</summary>
    public void Add(Pack pack)
    {
        if (_only is not null)
            pack = pack with { Footer = pack.Footer with { Pieces = [.. pack.Footer.Pieces.Where(piece => _only.Contains(piece.Subscriber))] } };
        foreach (var piece in pack.Footer.Pieces)
            Of(new LedgerId(piece.Subscriber)).Add(new StoredPiece(pack, piece));
        _packs.Add(pack);
        Length += pack.Length;
    }

    /// <summary>Writes down the ends of packs together once there are enough, so that the next reader need not open each of them.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task ListAsync(IVaultStore store, CancellationToken cancellationToken)
    {
        try
        {
            while (await PackLists.ExtendAsync(store, Seals, [.. _packs.Skip(_listed)], cancellationToken) is > 0 and var listed)
                _listed += listed;
        }
        catch (DamagedPackException)
        {
            // Whoever reads all packs whole finds it, too, and has it written anew.
        }
    }

    /// <summary>Forgets where everything lies, so that it does not grow with every run; see <see cref="VaultHistory.Trim"/>.</summary>
    public void Trim()
    {
        foreach (var history in _subscribers.Values)
            history.Trim();
        for (var index = _packs.Count - 1; index >= 0 && _packs[index].Footer.Pieces.Count > 0; index--)
            _packs[index] = _packs[index] with { Footer = _packs[index].Footer with { Pieces = [] } };
    }

    private bool IsNewer(PackPiece piece) =>
        piece.Kind is PieceKind.Entries or PieceKind.State && piece.Last > (_subscribers.TryGetValue(piece.Subscriber, out var history) ? history.Tip.Sequence : 0);

    private static async Task<(Pack? Pack, bool IsListed, DamagedPackException? Damage)> TryOpenAsync(
        PackLists lists, PackReader reader, VaultFile file, IEnumerable<VaultFile> sameTime, VaultIndex index, CancellationToken cancellationToken)
    {
        try
        {
            var listed = await lists.FindAsync(file, cancellationToken);
            var pack = listed ?? await reader.OpenAsync(file, index.Seals, cancellationToken);
            if (index.Seals.AreThere && await reader.IsCopyAsync(pack, [.. sameTime.Where(other => other != file)], cancellationToken))
                throw new DamagedPackException(pack.Name.ToString(), "it has the footer of another pack", []) { Claims = pack.Footer };
            return pack.Footer.Deployment == index.Identity.Deployment
                ? (pack, listed is not null, null)
                : (null, false, new DamagedPackException(pack.Name.ToString(), "it belongs to another deployment", []));
        }
        catch (DamagedPackException exception)
        {
            return (null, false, exception);
        }
    }
}
