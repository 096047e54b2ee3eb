using System.Globalization;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using OrleansPim.Replication.Blobs;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Runs;

/// <summary>The names and lengths of a vault's packs from one day on, grouped by the UTC day in their names.</summary>
/// <remarks>
/// It comes from one listing in ascending order. A pruning writes a replacement, whose name sorts last, before it deletes a pack, so the listing has
/// the pack or its replacement. Names beyond a fixed amount of memory go to the scratch space, with 16 bytes in memory for 128 packs. Not thread-safe.
/// Every method throws <see cref="VaultUnavailableException"/> if the storage or the scratch space fails.
/// </remarks>
internal sealed class PackListing : IAsyncDisposable
{
    private const int BlockRows = 128;

    private static readonly int BlockLength = BlockRows * Unsafe.SizeOf<Row>();

    private readonly ScratchSpace _scratch;
    private readonly List<PackDay> _days = [];
    private readonly Dictionary<DateOnly, DayRows> _rows = [];
    private readonly Dictionary<PackId, Pack> _added = [];
    private long _inMemory;

    private PackListing(ScratchSpace scratch, DateOnly from) => (_scratch, From) = (scratch, from);

    /// <summary>The first day that was listed; <see cref="DateOnly.MinValue"/> if all were. Nothing is known about earlier days.</summary>
    public DateOnly From { get; }

    /// <summary>The listed days that had packs, oldest first.</summary>
    public IReadOnlyList<PackDay> Days => _days;

    /// <summary>Lists the packs from a day on.</summary>
    public static async Task<PackListing> ReadAsync(IVaultStore store, ScratchSpace scratch, DateOnly from, CancellationToken cancellationToken)
    {
        var listing = new PackListing(scratch, from);
        try
        {
            await foreach (var packs in PackFiles.ListDaysAsync(store, from, cancellationToken))
                await listing.AddAsync(packs, cancellationToken);
            return listing;
        }
        catch
        {
            await listing.DisposeAsync();
            throw;
        }
    }

    /// <summary>Makes a later pack known to <see cref="FindAsync"/>, and returns it without its footer.</summary>
    public Pack Add(Pack pack) => _added[PackId.Of(pack.Name)] = pack with { Footer = PackFooter.Omitted };

    /// <summary>The packs of one of the <see cref="Days"/>, in the order of their names.</summary>
    public async Task<IReadOnlyList<Pack>> ReadAsync(PackDay day, CancellationToken cancellationToken) =>
        ToPacks((await ReadAsync(_rows[day.Date], 0, _rows[day.Date].Blocks.Length, cancellationToken)).Span, static _ => true);

    /// <summary>Finds those of some packs that were listed.</summary>
    public async Task<PackSet> FindAsync(IEnumerable<PackId> ids, CancellationToken cancellationToken)
    {
        var wanted = ids.ToHashSet();
        var found = await SearchAsync(wanted.Select(id => id.UnixMilliseconds), wanted.Contains, cancellationToken);
        return new PackSet(found.Concat(wanted.Select(_added.GetValueOrDefault).OfType<Pack>()), From);
    }

    /// <summary>Finds the listed packs that have one of some times in their names.</summary>
    public Task<List<Pack>> FindAtAsync(IEnumerable<DateTimeOffset> times, CancellationToken cancellationToken)
    {
        var wanted = times.Select(time => time.ToUnixTimeMilliseconds()).ToHashSet();
        return SearchAsync(wanted, id => wanted.Contains(id.UnixMilliseconds), cancellationToken);
    }

    /// <summary>Deletes the scratch files.</summary>
    public async ValueTask DisposeAsync()
    {
        try
        {
            foreach (var name in _rows.Values.Select(rows => rows.File).OfType<string>())
                await _scratch.Store.TryDeleteAsync(name, CancellationToken.None);
        }
        catch (VaultUnavailableException)
        {
            // The files go with the scratch folder, and this must not hide the failure that ended the reader.
        }
    }

    private static List<Pack> ToPacks(ReadOnlySpan<byte> bytes, Func<PackId, bool> selects)
    {
        var packs = new List<Pack>();
        foreach (var row in MemoryMarshal.Cast<byte, Row>(bytes))
        {
            if (selects(new PackId(row.Time, row.Hash.First)))
                packs.Add(new Pack(new PackName(DateTimeOffset.FromUnixTimeMilliseconds(row.Time), row.Hash), row.Length, PackFooter.Omitted));
        }

        return packs;
    }

    private static IEnumerable<ulong> ChecksOf(byte[] bytes) => bytes.Chunk(BlockLength).Select(block => BlobHash.Of(block).First);

    private async Task AddAsync(IReadOnlyList<Pack> packs, CancellationToken cancellationToken)
    {
        Row[] rows = [.. packs.Select(pack => new Row(pack.Name.Time.ToUnixTimeMilliseconds(), pack.Name.Sha256, pack.Length))];
        var (day, bytes) = (PackDay.Of(packs), MemoryMarshal.AsBytes(rows.AsSpan()).ToArray());
        var file = (_inMemory += bytes.Length) <= _scratch.SortLength ? null : _scratch.NewName();
        _days.Add(day);
        _rows[day.Date] = new DayRows(file is null ? bytes : null, file, [.. ChecksOf(bytes).Select((check, index) => (rows[index * BlockRows].Time, check))]);
        if (file is not null)
            await _scratch.Store.TryCreateAsync(file, [bytes], cancellationToken);
    }

    private async Task<List<Pack>> SearchAsync(IEnumerable<long> times, Func<PackId, bool> selects, CancellationToken cancellationToken)
    {
        var found = new List<Pack>();
        foreach (var day in times.GroupBy(PackId.DayOf).Where(day => _rows.ContainsKey(day.Key)))
        {
            var rows = _rows[day.Key];
            foreach (var block in day.SelectMany(rows.BlocksOf).Distinct().Order())
                found.AddRange(ToPacks((await ReadAsync(rows, block, 1, cancellationToken)).Span, selects));
        }

        return found;
    }

    // A changed scratch file must not make a pack look absent.
    private async ValueTask<ReadOnlyMemory<byte>> ReadAsync(DayRows rows, int first, int count, CancellationToken cancellationToken)
    {
        if (rows.Bytes is { } all)
            return all.AsMemory(first * BlockLength, Math.Min(count * BlockLength, all.Length - (first * BlockLength)));
        var bytes = await _scratch.Store.ReadAsync(rows.File!, (long)first * BlockLength, count * BlockLength, cancellationToken) ?? [];
        return ChecksOf(bytes).SequenceEqual(rows.Blocks.Skip(first).Take(count).Select(block => block.Check))
            ? bytes
            : throw new VaultUnavailableException(
                $"A file in the scratch folder {_scratch.Store.Place} was deleted or changed. Check that disk, and try again.");
    }

    private readonly record struct Row(long Time, BlobHash Hash, long Length);

    // A day's rows are either in memory (Bytes) or in a scratch file (File). Each block has its first time, in Unix milliseconds, and a checksum.
    private sealed record DayRows(byte[]? Bytes, string? File, (long Start, ulong Check)[] Blocks)
    {
        // Packs of one time may lie on both sides of a block's beginning.
        public IEnumerable<int> BlocksOf(long time)
        {
            var (low, high) = (0, Blocks.Length);
            while (low < high)
                (low, high) = (low + high) / 2 is var middle && Blocks[middle].Start < time ? (middle + 1, high) : (low, middle);
            yield return Math.Max(0, low - 1);
            for (; low < Blocks.Length && Blocks[low].Start == time; low++)
                yield return low;
        }
    }
}

/// <summary>The packs that have one day in their names, usable or not.</summary>
/// <param name="Date">The day.</param>
/// <param name="Key">The day and a digest of the packs' names and lengths. A run is valid only for exactly these packs.</param>
/// <param name="Count">The number of the packs.</param>
/// <param name="Length">Their bytes.</param>
/// <param name="Newest">The time in the name of the last one.</param>
internal sealed record PackDay(DateOnly Date, string Key, int Count, long Length, DateTimeOffset Newest)
{
    /// <summary>The end of the day.</summary>
    public DateTimeOffset End => new(Date, TimeOnly.MaxValue, TimeSpan.Zero);

    /// <summary>Describes all packs of a day, which are in the order of their names.</summary>
    public static PackDay Of(IReadOnlyList<Pack> packs)
    {
        var date = PackFiles.DayOf(packs[0].Name.Time);
        return new PackDay(date, KeyOf(date, packs), packs.Count, packs.Sum(pack => pack.Length), packs[^1].Name.Time);
    }

    /// <summary>The <see cref="Key"/> that a day would have with these packs.</summary>
    public static string KeyOf(DateOnly date, IEnumerable<Pack> packs)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var pack in packs)
            hash.AppendData(Encoding.ASCII.GetBytes(FormattableString.Invariant($"{pack.Name} {pack.Length}\n")));
        return string.Create(CultureInfo.InvariantCulture, $"{date:yyyyMMdd}-{Convert.ToHexStringLower(hash.GetHashAndReset().AsSpan(0, 16))}");
    }
}
