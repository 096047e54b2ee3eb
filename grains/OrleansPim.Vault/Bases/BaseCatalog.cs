using System.Globalization;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Runs;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Sorted;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Bases;

/// <summary>Finds each subscriber's newest <em>base</em>: the state that results from all packs up to a time. One file covers a range of subscribers.</summary>
/// <remarks>
/// A file lists every subscriber of its range that those packs contain, so a subscriber that it lacks has only later pieces. Files are chosen by
/// name, and authenticated when they are read; a reader rejects an unusable one and gets the next older. Not thread-safe.
/// </remarks>
internal sealed class BaseCatalog
{
    /// <summary>The folder of all base files.</summary>
    public const string Folder = "bases";

    private const string Suffix = ".base";

    private readonly IVaultStore _store;
    private readonly VaultSeals _seals;
    private readonly Dictionary<string, BaseFile> _usable;
    private SortedFiles? _newest;

    private BaseCatalog(IVaultStore store, VaultSeals seals, IReadOnlyList<BaseFile> files)
    {
        (_store, _seals, Files) = (new CheckedReads(store, maximumUnreadable: int.MaxValue), seals, files);
        _usable = files.ToDictionary(file => file.File.Name, StringComparer.Ordinal);
    }

    /// <summary>All files that had valid names when the folder was listed, oldest first.</summary>
    public IReadOnlyList<BaseFile> Files { get; }

    /// <summary>The newest usable file for each range of subscribers that has one.</summary>
    public SortedFiles Newest => _newest ??= new SortedFiles(_store, Choose(), _seals);

    /// <summary>Lists the base files.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task<BaseCatalog> ReadAsync(IVaultStore store, VaultSeals seals, CancellationToken cancellationToken) =>
        new(store, seals, [.. (await store.ListAsync(Folder, cancellationToken)).Select(TryParse).OfType<BaseFile>()]);

    /// <summary>Rejects the files whose last pack a listing lacks: such a base could hide later packs that are named after an older one.</summary>
    /// <remarks>It cannot judge a file whose last pack is older than the listing. No reader may use such a file.</remarks>
    /// <exception cref="VaultUnavailableException">The scratch space failed.</exception>
    public async Task CheckAsync(PackListing listing, CancellationToken cancellationToken) =>
        Check(await listing.FindAtAsync(_usable.Values.Select(file => file.Through), cancellationToken), listing.From);

    /// <summary>The same, given the packs of a listing that have the time of a file's last pack.</summary>
    public void Check(IEnumerable<Pack> packs, DateOnly listedFrom)
    {
        var times = packs.Select(pack => pack.Name.Time).ToHashSet();
        foreach (var file in _usable.Values.Where(file => PackFiles.DayOf(file.Through) >= listedFrom && !times.Contains(file.Through)).ToList())
            Reject(file.File);
    }

    /// <summary>Begins the base files of a range.</summary>
    /// <param name="through">The time in the name of the newest pack that they contain.</param>
    /// <param name="from">The beginning of the range.</param>
    /// <param name="now">The current time.</param>
    public SortedFileWriter NewWriter(DateTimeOffset through, long from, DateTimeOffset now) =>
        new(_store, _seals, $"{Folder}/{PackName.TextOf(through)}-{PackName.TextOf(now)}", Suffix, from);

    /// <summary>Adds files that this process has written.</summary>
    public void Add(IEnumerable<SortedFile> files)
    {
        foreach (var file in files)
            _usable[file.Name] = TryParse(new VaultFile(file.Name, file.Length))!;
        _newest = null;
    }

    /// <summary>Excludes an unusable file, so that the next older one is chosen for its range.</summary>
    public void Reject(SortedFile file)
    {
        _usable.Remove(file.Name);
        _newest = null;
    }

    /// <summary>The time in the name of the newest pack that a chosen file contains.</summary>
    public DateTimeOffset ThroughOf(SortedFile file) => _usable[file.Name].Through;

    /// <summary>The earliest such time in a range; <see langword="null"/> if part of the range has no base.</summary>
    public DateTimeOffset? OldestIn(IdRange range) =>
        Newest.Within(range).Sum(file => file.Range.Overlap(range)) == range.To - range.From ? Newest.Within(range).Min(ThroughOf) : null;

    /// <summary>The longest beginning of a range that has bases throughout, or none at all.</summary>
    public IdRange TakeUniform(IdRange range)
    {
        var to = range.From;
        foreach (var file in Newest.Within(range))
        {
            if (file.Range.From > to)
                return range with { To = to > range.From ? to : file.Range.From };
            to = file.Range.To;
        }

        return to > range.From && to < range.To ? range with { To = to } : range;
    }

    /// <summary>Whether a file is intact at its end, and the vault process wrote it.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task<bool> IsAuthenticAsync(SortedFile file, CancellationToken cancellationToken)
    {
        try
        {
            await new SortedFiles(_store, [file], _seals).ReadTableAsync(file, cancellationToken);
            return true;
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }

    private static BaseFile? TryParse(VaultFile file) =>
        file.Name[(Folder.Length + 1)..].Split('-') is [var time, _, var first, var end, var rest] && rest.EndsWith(Suffix, StringComparison.Ordinal)
        && PackName.TryParseTime(time, out var through)
        && long.TryParse(first, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var from)
        && long.TryParse(end, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var to)
        && from >= 0 && from < to && to <= IdRange.Positions
            ? new BaseFile(new SortedFile(file.Name, file.Length, new IdRange(from, to)), through)
            : null;

    // A sweep over the ends of all ranges. Names begin with the time, so the greatest name that is open is the newest.
    private List<SortedFile> Choose()
    {
        var (chosen, next) = (new List<SortedFile>(), 0);
        var files = _usable.Values.Select(file => file.File).OrderBy(file => file.Range.From).ToList();
        var ends = files.SelectMany(file => new[] { file.Range.From, file.Range.To }).Distinct().Order().ToList();
        var open = new PriorityQueue<SortedFile, string>(Comparer<string>.Create((one, other) => string.CompareOrdinal(other, one)));
        foreach (var (from, to) in ends.Zip(ends.Skip(1)))
        {
            for (; next < files.Count && files[next].Range.From <= from; next++)
                open.Enqueue(files[next], files[next].Name);
            while (open.Count > 0 && open.Peek().Range.To <= from)
                open.Dequeue();
            if (!open.TryPeek(out var file, out _))
                continue;
            if (chosen is [.., var last] && last.Name == file.Name)
                chosen[^1] = last with { Range = last.Range with { To = to } };
            else
                chosen.Add(file with { Range = new IdRange(from, to) });
        }

        return chosen;
    }
}

/// <summary>A base file.</summary>
/// <param name="File">The file and its range.</param>
/// <param name="Through">The time in the name of the newest pack that it contains.</param>
internal sealed record BaseFile(SortedFile File, DateTimeOffset Through);
