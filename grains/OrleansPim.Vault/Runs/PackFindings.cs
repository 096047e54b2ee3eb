using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Seals;

namespace OrleansPim.Vault.Runs;

/// <summary>Classifies packs by the footers that were read so far. Restores, prunings and the vault process all use it.</summary>
/// <remarks>
/// A pack is <em>usable</em> if its footer is intact, belongs to this deployment, and is authenticated where the vault has seals. Only usable packs
/// contribute to a history. Any other pack is <see cref="Unsealed"/> if it is intact, and <see cref="Damaged"/> if it is not. A pack is <em>missing</em>
/// if a usable one names it as its predecessor and it does not exist. A <see cref="Replaced"/> pack is neither damaged nor missing. Not thread-safe.
/// </remarks>
internal sealed class PackFindings(VaultSeals seals)
{
    /// <summary>This many pieces of an unauthenticated pack are kept, to compare its claims with what is restored.</summary>
    private const int MaximumClaims = 64;

    private readonly SortedDictionary<string, DamagedPackException> _unusable = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _named = new(StringComparer.Ordinal);
    private readonly HashSet<(ReplacingPack, string)> _resolved = [];
    private string? _previous;

    /// <summary>The newest usable pack; <see langword="null"/> if there is none.</summary>
    public PackName? Newest { get; private set; }

    /// <summary>The packs that a footer names as its predecessor, unless they were found usable just before it.</summary>
    public IReadOnlyCollection<string> Named => _named;

    /// <summary>The packs that a pruning has replaced. They may be gone.</summary>
    public ReplacedPacks Replaced { get; } = new();

    /// <summary>The names of all packs that cannot be used, for whatever reason.</summary>
    public IReadOnlyCollection<string> Unusable => _unusable.Keys;

    /// <summary>The packs that are damaged or unreadable, and that no pruning has replaced.</summary>
    public IReadOnlyList<DamagedPackException> Damaged => [.. _unusable.Values.Where(damage => damage.Claims is null && !Replaced.Names.Contains(damage.Pack))];

    /// <summary>The intact packs that the vault process did not write.</summary>
    public IReadOnlyList<DamagedPackException> Unsealed => [.. _unusable.Values.Where(damage => damage.Claims is not null)];

    /// <summary>The packs that must exist, because a footer names them as its predecessor and no pruning has replaced them.</summary>
    public IEnumerable<string> Needed => _named.Where(name => !Replaced.Names.Contains(name));

    /// <summary>Checks in the prunings' unread footers whether the named and the unusable packs were replaced. Call it after adding packs or runs.</summary>
    /// <param name="reader">Reads the footers.</param>
    /// <param name="toleratesDeletion">Whether a footer that was deleted since the listing counts as damaged. A damaged one excuses no pack.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="Storage.VaultUnavailableException">The storage failed, or the listing is out of date.</exception>
    public async Task ResolveAsync(PackReader reader, bool toleratesDeletion, CancellationToken cancellationToken)
    {
        foreach (var source in Replaced.Unread)
        {
            var wanted = _named.Concat(_unusable.Keys)
                .Where(name => source.MayName(name) && !Replaced.Names.Contains(name) && !_resolved.Contains((source, name))).ToList();
            try
            {
                if (wanted.Count > 0)
                    Replaced.Add([.. (await ReplacedPacks.ReadAsync(reader, seals, source, cancellationToken)).Intersect(wanted)], sources: null);
                _resolved.UnionWith(wanted.Select(name => (source, name)));
            }
            catch (DamagedPackException exception)
            {
                if (exception.IsGone && !toleratesDeletion)
                    throw reader.Gone(exception.Pack);
            }
        }
    }

    /// <summary>Finds the packs that a footer names, and that are gone without a pruning.</summary>
    /// <param name="listing">A listing of all days.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="Storage.VaultUnavailableException">The scratch space failed.</exception>
    public async Task<IReadOnlyList<string>> FindMissingAsync(PackListing listing, CancellationToken cancellationToken)
    {
        var needed = Needed.ToList();
        var listed = await listing.FindAtAsync(needed.Select(text => PackName.TryParse(text, out var name) ? name.Time : default), cancellationToken);
        return [.. needed.Except(listed.Select(pack => pack.Name.ToString()), StringComparer.Ordinal)];
    }

    /// <summary>Whether the vault process may have named a pack, which shows that it existed: an attacker can add garbage under any other name.</summary>
    public bool Names(string pack) => !seals.AreThere || seals.MayList($"{PackName.Folder}/{pack}") || IsPredecessor(pack);

    /// <summary>Whether a usable pack names an unusable or absent one as its predecessor.</summary>
    public bool IsPredecessor(string pack) => _named.Contains(pack);

    public void Add(Pack pack)
    {
        Add(pack.Name, pack.Footer.Previous is { } previous && previous != _previous ? [previous] : []);
        Replaced.Add(pack);
        _previous = pack.Name.ToString();
    }

    /// <summary>Adds what the footers of several packs said.</summary>
    public void Add(PackName? newest, IEnumerable<string> named)
    {
        if (newest is { } name && (Newest is not { } known || name.CompareTo(known) > 0))
            Newest = name;
        _named.UnionWith(named);
    }

    public void Add(DamagedPackException damage)
    {
        _unusable[damage.Pack] = damage.Claims is { Pieces.Count: > MaximumClaims } claims
            ? new DamagedPackException(damage.Pack, "it is not authenticated", [])
            {
                Claims = claims with { Pieces = [.. claims.Pieces.TakeLast(MaximumClaims)] },
            }
            : damage;
    }
}
