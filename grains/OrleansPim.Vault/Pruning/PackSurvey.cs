using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Reporting;
using OrleansPim.Vault.Runs;
using OrleansPim.Vault.Sorted;
using OrleansPim.Vault.Sorted.Format;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Pruning;

/// <summary>Goes through all packs, one day at a time, and finds the old packs of one step of a pruning (P1).</summary>
/// <param name="reader">A reader of a vault whose days are all listed. The survey disposes it.</param>
/// <remarks>Of a later pack it keeps only the <see cref="PackScan.IsMilestone">milestones</see>, in scratch space. Not thread-safe.</remarks>
internal sealed class PackSurvey(VaultReader reader) : IAsyncDisposable
{
    /// <summary>About how many bytes a piece's metadata takes in scratch space. A short piece's content is copied there too.</summary>
    public const int PieceLength = 200;

    private readonly VaultView _view = reader.View;
    private readonly List<Pack> _old = [];
    private readonly List<DamagedPackException> _damaged = [];
    private readonly HashSet<PackName> _oldNames = [];
    private readonly HashSet<PackName> _unusable = [];
    private readonly HashSet<PackName> _named = [];
    private readonly HashSet<PackName> _replaced = [];

    public VaultReader Reader => reader;

    /// <summary>Receives the progress of the survey, and of the later passes over the subscribers.</summary>
    public WorkProgress? Progress { get; init; }

    /// <summary>Packs before this time are old. It is earlier than the pruning's horizon if the step cannot take all old packs.</summary>
    public DateTimeOffset Horizon { get; private set; }

    /// <summary>The usable old packs, in order.</summary>
    public IReadOnlyList<Pack> Old => _old;

    /// <summary>The number of packs that are left to later steps.</summary>
    public int Remaining { get; private set; }

    /// <summary>The newest usable pack, with its footer; <see langword="null"/> if there is none.</summary>
    public Pack? Newest { get; private set; }

    /// <summary>The milestones of all packs: their states, forks, accepted forks and ends of accounts.</summary>
    public ExternalSort Milestones { get; } = PackScan.NewSort(reader.Scratch);

    /// <summary>The keys that the end of an account names.</summary>
    public HashSet<string> EndedKeys { get; } = new(StringComparer.Ordinal);

    /// <summary>About how many bytes the packs without a run take in scratch space.</summary>
    public long UnsortedLength { get; private set; }

    /// <summary>The replaced packs that still exist, or that another pack names as its predecessor. Without that mark, readers would miss them.</summary>
    public IReadOnlyCollection<PackName> Replaced => _replaced;

    /// <summary>The refusal to prune beside a damaged pack.</summary>
    public static VaultRefusedException Refuse(DamagedPackException damaged) => new(
        $"The pruning stopped: {damaged.Message} Older packs may be needed in its place. Make that file readable, or restore it from a copy of the vault "
        + "or from an earlier version in its storage, and prune again. 'pim vault status' has details.");

    /// <summary>Reads each day's milestones from its run, or else from its footers.</summary>
    /// <param name="horizon">The pruning's horizon.</param>
    /// <param name="from">The horizon of the previous step. Earlier packs had to stay, and do not count towards the limit.</param>
    /// <param name="limit">The number of packs that this step takes.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="VaultRefusedException">The newest pack is damaged, or a newer version wrote a pack.</exception>
    /// <exception cref="VaultUnavailableException">The vault or the scratch space failed.</exception>
    public async Task ReadAsync(DateTimeOffset horizon, DateTimeOffset from, int limit, CancellationToken cancellationToken)
    {
        Horizon = horizon;
        Progress?.Begin("Reading the newest packs", _view.Listing.Days.Where(day => !_view.Runs.CandidatesOf(day).Any()).Sum(day => day.Count));
        foreach (var day in _view.Listing.Days)
        {
            var packs = await _view.Listing.ReadAsync(day, cancellationToken);
            var findings = await ReadDayAsync((await _view.Runs.FindAsync([day], cancellationToken))[0], packs, cancellationToken);
            foreach (var pack in packs.Where(IsUsable))
            {
                if (limit <= 0 && pack.Name.Time < Horizon && pack.Name.Time > Newest?.Name.Time)
                    Horizon = pack.Name.Time;
                if (pack.Name.Time < Horizon && _oldNames.Add(pack.Name))
                    _old.Add(pack);
                limit -= pack.Name.Time >= from && pack.Name.Time < Horizon ? 1 : 0;
                Remaining += pack.Name.Time >= Horizon && pack.Name.Time < horizon ? 1 : 0;
                Newest = pack;
            }

            AddReplaced(findings.Replaced.Names);
            foreach (var source in findings.Replaced.Unread)
                AddReplaced(await ReadReplacedAsync(source, cancellationToken));
        }

        try
        {
            Newest = Newest is null ? null : await reader.Packs.OpenAsync(new VaultFile(Newest.Name.Path, Newest.Length), _view.Seals, cancellationToken);
        }
        catch (DamagedPackException exception)
        {
            throw Refuse(exception);
        }
    }

    /// <summary>Refuses to prune beside a damaged pack (P1). A damaged file that nothing authentic names is ignored: any writer could add one.</summary>
    /// <remarks>An unreadable pack may be intact. Even if it was replaced, it may hold history that counts again once an acceptance is deleted.</remarks>
    /// <exception cref="VaultRefusedException">A pack is damaged or unreadable.</exception>
    public async Task RefuseDamageAsync(CancellationToken cancellationToken)
    {
        foreach (var damage in _damaged)
        {
            var name = Parse([damage.Pack]).Single();
            var isOwn = !_view.Seals.AreThere || _named.Contains(name) || await _view.Seals.FindAsync(name.Path, cancellationToken) is not null;
            if (damage.IsUnreadable || (isOwn && !_replaced.Contains(name)))
                throw Refuse(damage);
        }
    }

    /// <summary>Finds the packs that another pack names as its predecessor, and that are gone without a pruning.</summary>
    /// <exception cref="VaultUnavailableException">The scratch space failed.</exception>
    public async Task<IReadOnlyList<PackName>> FindMissingAsync(CancellationToken cancellationToken)
    {
        var needed = _named.Except(_replaced).ToList();
        return [.. needed.Except((await _view.Listing.FindAtAsync(needed.Select(name => name.Time), cancellationToken)).Select(pack => pack.Name)).Order()];
    }

    /// <summary>Lists the old packs again. A listing beside a second pruner may have an overruled pack, and lack the pack that overrules it.</summary>
    /// <exception cref="VaultUnavailableException">An old pack is gone, or the storage failed.</exception>
    public async Task ConfirmAsync(CancellationToken cancellationToken)
    {
        var listed = PackFiles.ListAsync(_view.Store, DateOnly.MinValue, cancellationToken).TakeWhile(pack => pack.Name.Time < Horizon);
        if (await listed.CountAsync(pack => _oldNames.Contains(pack.Name), cancellationToken) != _old.Count)
            throw Changed();
    }

    /// <summary>The failure of a pruning whose listing is out of date.</summary>
    public VaultUnavailableException Changed() =>
        new($"Another process changed the packs of the vault {_view.Store.Place} during the pruning. Prune again.") { IsOutdated = true };

    /// <summary>Whether a pack was not found to be damaged, unreadable or unauthenticated.</summary>
    public bool IsUsable(Pack pack) => !_unusable.Contains(pack.Name);

    /// <summary>Whether an earlier pruning has named an old pack as replaced.</summary>
    public bool IsReplaced(Pack pack) => _replaced.Contains(pack.Name);

    /// <summary>Refuses if a reader could not use a pack that was usable in the survey, because the subscribers of that pack are then unknown (P1).</summary>
    /// <exception cref="VaultRefusedException">There is such a pack.</exception>
    public void RefuseNewDamage(PackFindings findings)
    {
        if (findings.Unusable.FirstOrDefault(name => !_unusable.IsSupersetOf(Parse([name]))) is { } pack)
            throw Refuse(findings.Damaged.FirstOrDefault(damage => damage.Pack == pack) ?? new DamagedPackException(pack, "it could not be read", []));
    }

    /// <summary>Reports that a pass over all subscribers has reached one of them.</summary>
    public void ReportReached(SubscriberBackup backup) => Progress?.SetFraction((double)backup.Position / IdRange.Positions);

    /// <summary>Creates a scan of footers.</summary>
    public PackScan NewScan(PackFindings findings, WorkProgress? progress = null) =>
        new(reader.Packs, _view.Seals, _view.Identity.Deployment, findings) { MaximumCopy = 0, WholeLength = 0, Progress = progress };

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await Milestones.DisposeAsync();
        await reader.DisposeAsync();
    }

    private static IEnumerable<PackName> Parse(IEnumerable<string> names) =>
        names.Select(text => PackName.TryParse(text, out var name) ? name : (PackName?)null).OfType<PackName>();

    // Keeps only the names that were seen so far. That suffices, because a pack and its successor precede the pack that replaces it.
    private void AddReplaced(IEnumerable<string> names) =>
        _replaced.UnionWith(Parse(names).Where(name => _oldNames.Contains(name) || _unusable.Contains(name) || _named.Contains(name)));

    private async Task<IReadOnlyList<string>> ReadReplacedAsync(ReplacingPack source, CancellationToken cancellationToken)
    {
        try
        {
            return await ReplacedPacks.ReadAsync(reader.Packs, _view.Seals, source, cancellationToken);
        }
        catch (DamagedPackException exception)
        {
            throw exception.IsGone ? Changed() : Refuse(exception);
        }
    }

    private async Task<PackFindings> ReadDayAsync(DayRun run, IReadOnlyList<Pack> packs, CancellationToken cancellationToken)
    {
        if (run.Manifest is { } manifest && !await TryCopyAsync(manifest, cancellationToken))
            run = run with { Manifest = null };
        var findings = new PackFindings(_view.Seals);
        run.Manifest?.AddTo(findings);
        await NewScan(findings, Progress).RunAsync([.. run.UncoveredOf(packs)], packs, pieces => TakeAsync(pieces, cancellationToken), cancellationToken);
        _unusable.UnionWith(Parse(findings.Unusable));
        _damaged.AddRange(findings.Damaged);
        _named.UnionWith(Parse(findings.Named));
        return findings;
    }

    private async Task TakeAsync(IReadOnlyList<StoredPiece> pieces, CancellationToken cancellationToken)
    {
        UnsortedLength += pieces.Sum(stored => PieceLength + (stored.Piece is { Kind: not PieceKind.Content, Length: <= PackScan.CopyLength } copied
            ? (long)copied.Length
            : 0));
        foreach (var part in PackScan.ToParts(pieces.Where(stored => PackScan.IsMilestone(stored.Piece))))
            await AddAsync(part, cancellationToken);
    }

    private async Task<bool> TryCopyAsync(RunManifest manifest, CancellationToken cancellationToken)
    {
        var files = new SortedFiles(new CheckedReads(_view.Store, int.MaxValue), manifest.Milestones);
        try
        {
            foreach (var file in files.Files)
            {
                foreach (var part in await files.ReadAsync(file, file.Range, cancellationToken))
                    await AddAsync(part, cancellationToken);
            }

            return true;
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }

    private Task AddAsync(SortedPart milestones, CancellationToken cancellationToken)
    {
        var pieces = RunRecord.Parser.ParseFrom(milestones.Payload.Span).Pieces;
        EndedKeys.UnionWith(pieces.Where(piece => piece is { Kind: (int)PieceKind.Ended, HasKey: true }).Select(piece => piece.Key));
        return Milestones.AddAsync(milestones, cancellationToken);
    }
}
