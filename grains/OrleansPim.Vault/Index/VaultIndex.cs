using OrleansPim.Vault.History;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Runs;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Index;

/// <summary>The vault process's index: the names of the usable packs, and how far each subscriber's backup reaches in them (the tips).</summary>
/// <remarks>It is read one day at a time, and keeps no footer. <see cref="PackFindings"/> says which packs are usable. Not thread-safe.</remarks>
internal sealed class VaultIndex : IDisposable
{
    private readonly PackFindings _findings;
    private readonly IndexScope _scope;

    private VaultIndex(VaultIdentity identity, VaultSeals seals, IndexScope scope) =>
        (Identity, Seals, _scope, _findings, Packs) = (identity, seals, scope, new PackFindings(seals), new PackTable(scope.Scratch));

    /// <summary>The deployment to which the vault belongs.</summary>
    public VaultIdentity Identity { get; }

    /// <summary>The seals (MACs) against which the packs were authenticated.</summary>
    public VaultSeals Seals { get; }

    /// <inheritdoc cref="PackFindings.Damaged"/>
    public IReadOnlyList<DamagedPackException> Damaged => _findings.Damaged;

    /// <summary>The names of intact packs that the vault process did not write. Their contents are ignored.</summary>
    public IReadOnlyList<string> Unsealed => [.. _findings.Unsealed.Select(damage => damage.Pack)];

    /// <summary>The names of absent packs that other packs name as their predecessor.</summary>
    public IReadOnlyList<string> Missing { get; private set; } = [];

    /// <summary>The time of the newest pack that replaces others, or a later time of that day; <see langword="null"/> if none does.</summary>
    public DateTimeOffset? ReplacedAt { get; private set; }

    /// <summary>The usable packs without their footers, in the order of writing.</summary>
    public PackTable Packs { get; }

    /// <summary>The newest usable pack; <see langword="null"/> if there is none.</summary>
    public Pack? Newest => Packs.Newest;

    /// <summary>The <see cref="PackFooter.CompleteAt"/> of the newest pack; <see langword="null"/> if it has none, or its footer was not read.</summary>
    public DateTimeOffset? CompleteAt { get; private set; }

    /// <summary>The total length of the usable packs, in bytes.</summary>
    public long Length => Packs.Length;

    /// <summary>Whether the scratch space has lost a part of the index, which must then be read again.</summary>
    public bool IsBroken => Packs.IsBroken || _scope.Tips?.IsBroken == true;

    /// <summary>The tips of all subscribers.</summary>
    public VaultTips Tips => _scope.Tips ?? throw new InvalidOperationException("The index was read without tips.");

    /// <summary>Classifies all packs, and hands on the footers that a scope asks for.</summary>
    /// <param name="store">The vault's storage.</param>
    /// <param name="known">Packs that are damaged even if their footers are intact.</param>
    /// <param name="scope">What is read.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="VaultRefusedException">There is no vault, or this software version cannot read it.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    /// <exception cref="UnusableRunException">The tips must be read again, without a run.</exception>
    public static async Task<VaultIndex> ReadAsync(
        IVaultStore store, IReadOnlyCollection<DamagedPackException> known, IndexScope scope, CancellationToken cancellationToken)
    {
        VaultIndex? index = null;
        try
        {
            index = new VaultIndex(await VaultIdentity.RequireAsync(store, cancellationToken), await VaultSeals.ReadAsync(store, cancellationToken), scope);
            foreach (var damage in known)
                index._findings.Add(damage);
            await index.ReadAsync(store, [.. known.Select(damage => ParseOrDefault(damage.Pack))], cancellationToken);
            return index;
        }
        catch
        {
            ((IDisposable?)index ?? scope.Tips)?.Dispose();
            throw;
        }
    }

    /// <inheritdoc cref="PackFindings.Names"/>
    public bool Names(string pack) => _findings.Names(pack);

    /// <inheritdoc cref="PackFindings.IsPredecessor"/>
    public bool IsPredecessor(string pack) => _findings.IsPredecessor(pack);

    /// <summary>Adds a pack that was written after all others.</summary>
    public void Add(Pack pack)
    {
        if (!IsCovered(pack))
            _scope.Tips?.Add(pack.Footer);
        _scope.OnPack?.Invoke(pack);
        ReplacedAt = pack.Footer.Replaces is null ? ReplacedAt : pack.Name.Time;
        CompleteAt = pack.Footer.CompleteAt;
        Packs.Add(pack);
    }

    /// <inheritdoc cref="ScratchList{T}.Flush"/>
    public void Flush()
    {
        Packs.Flush();
        _scope.Tips?.Flush();
    }

    /// <summary>Deletes the scratch files.</summary>
    public void Dispose()
    {
        Packs.Dispose();
        _scope.Tips?.Dispose();
    }

    private static PackName ParseOrDefault(string text) => PackName.TryParse(text, out var name) ? name : default;

    private async Task ReadAsync(IVaultStore store, HashSet<PackName> excluded, CancellationToken cancellationToken)
    {
        var (reader, runs) = (new PackReader(store), await RunCatalog.ReadAsync(store, Seals, cancellationToken));
        var lists = await PackLists.OpenAsync(new CheckedReads(store), Seals, only: null, cancellationToken);
        foreach (var name in _scope.RejectedRuns)
            runs.Reject(name);
        var (tables, unusable) = (lists.For(new HashSet<string>()), new HashSet<PackName>());
        await foreach (var day in PackFiles.ListDaysAsync(store, DateOnly.MinValue, cancellationToken))
        {
            var (packs, first) = (day.Where(pack => !excluded.Contains(pack.Name)).ToList(), Packs.Count);
            var manifest = await TryUseRunAsync(store, runs, day, packs.Count == day.Count, cancellationToken);
            if (manifest is not null)
            {
                manifest.AddTo(_findings);
                packs.ForEach(Add);
                ReplacedAt = manifest is { Replaced.Count: 0, Replacing: null or [] } ? ReplacedAt : day[^1].Name.Time;
            }
            else
            {
                _scope.Progress?.Begin(FormattableString.Invariant($"Reading the packs of {PackFiles.DayOf(day[0].Name.Time):yyyy-MM-dd}"), packs.Count);
                await NewScan(reader, IsCovered(day[^1]) ? tables : lists).RunAsync(packs, day, static _ => Task.CompletedTask, cancellationToken);
                _scope.Progress?.End();
                unusable.UnionWith(day.Select(pack => pack.Name).Except(Packs.From(first).Select(pack => pack.Name)));
            }

            await _scope.OnDay(day);
        }

        await _findings.ResolveAsync(reader, toleratesDeletion: true, cancellationToken);
        Missing = [.. _findings.Needed.Where(text => ParseOrDefault(text) is var name && !unusable.Contains(name) && Packs.Find(name) is null)];
    }

    // Returns the manifest of the day's run if that replaces the footers. The tips then have the day's pieces.
    private async Task<RunManifest?> TryUseRunAsync(
        IVaultStore store, RunCatalog runs, IReadOnlyList<Pack> day, bool hasAllPacks, CancellationToken cancellationToken)
    {
        var needsPieces = !IsCovered(day[^1]);
        var needsFooters = needsPieces && _scope is { Tips: null } or { OnPack: not null } or { LostKeys: not null };
        if (!hasAllPacks || needsFooters)
            return null;
        var found = await runs.FindAsync([PackDay.Of(day)], cancellationToken);
        if (found is not [{ Manifest.Skipped.Count: 0 } run])
            return null;
        if (!needsPieces)
            return run.Manifest;

        // A checkpoint may have the first packs of the day.
        var isAdded = await RunTips.TryAddAsync(store, run, [.. day.Where(pack => !IsCovered(pack))], _scope.Tips!, cancellationToken);
        return isAdded ? run.Manifest : null;
    }

    // Backups must continue during a pruning, so deleted packs are tolerated. The pruning then writes a mark (PruningMarks), and the index is read again.
    private PackScan NewScan(PackReader reader, PackLists lists) => new(reader, Seals, Identity.Deployment, _findings)
    {
        Selects = static _ => false,
        WholeLength = 0,
        Lists = lists,
        ToleratesDeletion = true,
        Progress = _scope.Progress,
        OnUsable = Add,
        Refuses = pack => pack.Footer.Pieces.Any(NeedsLostKey)
            ? LostKeys.Describe(pack.Name, pack.Footer.Pieces.Where(NeedsLostKey).Select(piece => piece.Subscriber))
            : null,
    };

    private bool IsCovered(Pack pack) => _scope.CoveredThrough is { } last && string.CompareOrdinal(pack.Name.Path, last) <= 0;

    private bool NeedsLostKey(PackPiece piece) =>
        piece is { Key: { } key, Kind: not PieceKind.Ended } && _scope.LostKeys?.Contains((piece.Subscriber, key)) == true;
}
