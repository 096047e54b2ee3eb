using System.Runtime.CompilerServices;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Reporting;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Sorted;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Runs;

/// <summary>Reads packs in parallel, and passes their pieces to a sort or a callback.</summary>
/// <param name="reader">Reads the packs.</param>
/// <param name="seals">The vault's seals.</param>
/// <param name="deployment">The vault's deployment.</param>
/// <param name="findings">Receives what the footers say about the packs.</param>
/// <remarks>A <em>copy</em> is the bytes of a short piece, kept with its record so that a reader need not fetch the pack. Not thread-safe.</remarks>
internal sealed class PackScan(PackReader reader, VaultSeals seals, Guid deployment, PackFindings findings)
{
    /// <summary>The most bytes of copies that scratch files keep together for one subscriber.</summary>
    public const int MaximumSorted = 8 * 1024 * 1024;

    /// <summary>The default of <see cref="MaximumCopy"/>.</summary>
    public const int CopyLength = 64 * 1024;

    /// <summary>The default of <see cref="WholeLength"/>.</summary>
    public const int ShortLength = 2 * 1024 * 1024;

    /// <summary>The bytes of packs that are opened together. Half of a pack may be its footer, which is in memory several times.</summary>
    private const int ReadLength = 24 * 1024 * 1024;

    /// <summary>The most packs that are opened together.</summary>
    private const int Concurrency = 32;

    /// <summary>The most bytes of copies for each byte of a footer: a piece takes over 256 bytes there.</summary>
    private const int CopiesPerFooterByte = CopyLength / 256;

    /// <summary>Days are read together until they have this many packs, so that days with few are read in parallel too.</summary>
    private const int BatchPacks = 1_000;

    /// <summary>The longest piece that is copied, in bytes. For a longer one, a separate request adds little. Content is never copied.</summary>
    public int MaximumCopy { get; init; } = CopyLength;

    /// <summary>A pack of at most this many bytes is read whole, with one request. A longer one may consist of photos.</summary>
    public int WholeLength { get; init; } = ShortLength;

    /// <summary>Selects the pieces that are handed on.</summary>
    public Func<PackPiece, bool> Selects { get; init; } = static _ => true;

    /// <summary>Has the footers of some packs, which are then not read. Only for a scan that copies nothing.</summary>
    public PackLists? Lists { get; init; }

    /// <summary>An extra check of each pack. It returns why the pack is unusable, or <see langword="null"/>.</summary>
    public Func<Pack, DamagedPackException?>? Refuses { get; init; }

    /// <summary>Receives each usable pack, in order.</summary>
    public Action<Pack>? OnUsable { get; init; }

    /// <summary>Whether a pack that was deleted since the listing counts as damaged. Otherwise the scan fails.</summary>
    public bool ToleratesDeletion { get; init; }

    /// <summary>Counts each pack that is read.</summary>
    public WorkProgress? Progress { get; init; }

    /// <summary>The number of packs that were read so far. Any thread may read this.</summary>
    public int Count { get; private set; }

    /// <summary>Whether a piece changes the meaning of earlier pieces, so that a pruning of those must read it too.</summary>
    public static bool IsMilestone(PackPiece piece) => piece.Kind is not (PieceKind.Entries or PieceKind.Content);

    /// <summary>Creates a sort for what <see cref="ToParts"/> returns.</summary>
    public static ExternalSort NewSort(ScratchSpace scratch) => new(scratch, static payloads => PieceCodec.Join(payloads, MaximumSorted));

    /// <summary>Groups the pieces of a pack by subscriber.</summary>
    public static IEnumerable<SortedPart> ToParts(IEnumerable<StoredPiece> pieces) => pieces.GroupBy(stored => stored.Piece.Subscriber, StringComparer.Ordinal)
        .Select(group => new SortedPart(IdRange.PositionOf(group.Key), group.Key, PieceCodec.Write(group)));

    /// <summary>The packs that the runs of some days do not contain, in batches of whole days, each with all packs of those days.</summary>
    /// <exception cref="VaultUnavailableException">The scratch space failed.</exception>
    public static async IAsyncEnumerable<(List<Pack> Packs, List<Pack> Days)> FindUncoveredAsync(
        PackListing listing, IEnumerable<DayRun> runs, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var (packs, days) = (new List<Pack>(), new List<Pack>());
        foreach (var run in runs.Where(run => run.Uncovered > 0))
        {
            var day = await listing.ReadAsync(run.Day, cancellationToken);
            packs.AddRange(run.UncoveredOf(day));
            days.AddRange(day);
            if (days.Count < BatchPacks)
                continue;
            yield return (packs, days);
            (packs, days) = ([], []);
        }

        yield return (packs, days);
    }

    /// <summary>Reads packs into a sort.</summary>
    /// <inheritdoc cref="RunAsync(IReadOnlyList{Pack}, IReadOnlyList{Pack}, Func{IReadOnlyList{StoredPiece}, Task}, CancellationToken)"/>
    public Task RunAsync(IReadOnlyList<Pack> packs, IReadOnlyList<Pack> day, ExternalSort sort, CancellationToken cancellationToken) => RunAsync(
        packs,
        day,
        async pieces =>
        {
            foreach (var part in ToParts(pieces))
                await sort.AddAsync(part, cancellationToken);
        },
        cancellationToken);

    /// <summary>Reads packs, and calls back once for each usable one, in order.</summary>
    /// <param name="packs">The packs to read, in the order of their names.</param>
    /// <param name="day">All packs of the same days. Packs with the same time in their names are twins, of which one may be forged.</param>
    /// <param name="takeAsync">Receives the selected pieces of one pack, in the order of its footer.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="Storage.VaultRefusedException">A newer version wrote a pack.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed, or a pack was deleted since it was listed.</exception>
    public async Task RunAsync(
        IReadOnlyList<Pack> packs, IReadOnlyList<Pack> day, Func<IReadOnlyList<StoredPiece>, Task> takeAsync, CancellationToken cancellationToken)
    {
        var twins = day.GroupBy(pack => pack.Name.Time).Where(same => same.Count() > 1).SelectMany(same => same)
            .ToLookup(pack => SealFiles.PlaceOf(pack.Name.Path), FileOf, StringComparer.Ordinal);
        await foreach (var group in PeekAsync(packs, cancellationToken))
        {
            var reads = group.Select(
                peek => TryReadAsync(peek, [.. twins[SealFiles.PlaceOf(peek.File.Name)].Where(other => other != peek.File)], cancellationToken));
            foreach (var (pack, pieces, damage) in await Task.WhenAll(reads))
            {
                Count++;
                Progress?.Add(1);
                if (pack is null)
                {
                    findings.Add(damage!);
                    continue;
                }

                findings.Add(pack);
                OnUsable?.Invoke(pack);
                await takeAsync(pieces);
            }
        }
    }

    private static VaultFile FileOf(Pack pack) => new(pack.Name.Path, pack.Length);

    // Groups the packs by the memory that they take. A long pack's footer tells that: of one with photos, little else is read.
    private async IAsyncEnumerable<List<Peek>> PeekAsync(IReadOnlyList<Pack> packs, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var window in packs.Select(FileOf).Chunk(Concurrency))
        {
            var (group, weight) = (new List<Peek>(), 0L);
            foreach (var peek in await Task.WhenAll(window.Select(file => PeekAsync(file, cancellationToken))))
            {
                if (group.Count > 0 && weight + peek.Weight > ReadLength)
                {
                    yield return group;
                    (group, weight) = ([], 0);
                }

                group.Add(peek);
                weight += peek.Weight;
            }

            yield return group;
        }
    }

    private async Task<Peek> PeekAsync(VaultFile file, CancellationToken cancellationToken)
    {
        var listed = await (Lists?.FindAsync(file, cancellationToken) ?? Task.FromResult<Pack?>(null));
        if (listed is not null || file.Length <= WholeLength)
            return new Peek(file, file.Length) { Listed = listed };

        // A failure is reported when the pack is opened.
        var end = reader.PeekAsync(file, cancellationToken);
        await ((Task)end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        if (!end.IsCompletedSuccessfully)
            return new Peek(file, Weight: 0) { End = end };
        var footerLength = Math.Clamp(PackReader.FooterLengthOf(await end), 0, file.Length);
        return new Peek(file, Math.Min(file.Length, footerLength * CopiesPerFooterByte)) { End = end };
    }

    private async Task<(Pack Pack, byte[] End)> OpenAsync(Peek peek, CancellationToken cancellationToken)
    {
        if (peek.Listed is { } listed)
            return (listed, []);
        if (peek.End is { } end)
            return await reader.OpenAsync(peek.File, seals, () => end, cancellationToken);
        return await reader.OpenAsync(peek.File, seals, (int)peek.File.Length, cancellationToken);
    }

    private async Task<(Pack? Pack, IReadOnlyList<StoredPiece> Pieces, DamagedPackException? Damage)> TryReadAsync(
        Peek peek, IReadOnlyList<VaultFile> twins, CancellationToken cancellationToken)
    {
        try
        {
            var (pack, end) = await OpenAsync(peek, cancellationToken);
            await reader.CheckAsync(pack, twins, seals, deployment, cancellationToken);
            return Refuses?.Invoke(pack) is { } refusal ? (null, [], refusal) : (pack, await CopyAsync(pack, end, cancellationToken), null);
        }
        catch (DamagedPackException exception)
        {
            return exception.IsGone && !ToleratesDeletion ? throw reader.Gone(exception.Pack) : (null, [], exception);
        }
    }

    private async Task<IReadOnlyList<StoredPiece>> CopyAsync(Pack pack, byte[] end, CancellationToken cancellationToken)
    {
        var (start, copies) = (pack.Length - end.Length, new Dictionary<long, ReadOnlyMemory<byte>>());
        var pieces = pack.Footer.Pieces.Where(Selects).Select(piece => new StoredPiece(pack, piece)).ToList();
        await foreach (var group in reader.FetchAsync(pieces.Where(stored => IsCopied(stored.Piece) && stored.Piece.Offset < start), cancellationToken))
        {
            foreach (var stored in group)
                copies[stored.Piece.Offset] = stored.Copy;
        }

        return [.. pieces.Select(stored => !IsCopied(stored.Piece) ? stored : stored with
        {
            Copy = stored.Piece.Offset < start ? copies[stored.Piece.Offset] : end.AsMemory((int)(stored.Piece.Offset - start), stored.Piece.Length),
        })];
    }

    private bool IsCopied(PackPiece piece) => piece.Kind != PieceKind.Content && piece.Length > 0 && piece.Length <= MaximumCopy;

    /// <summary>What is known of a pack before it is opened.</summary>
    /// <param name="File">The pack.</param>
    /// <param name="Weight">About the bytes that opening it reads.</param>
    private sealed record Peek(VaultFile File, long Weight)
    {
        /// <summary>The pack with its footer, if a pack list has it.</summary>
        public Pack? Listed { get; init; }

        /// <summary>The finished read of the pack's last bytes, if the pack is not read whole.</summary>
        public Task<byte[]>? End { get; init; }
    }
}
