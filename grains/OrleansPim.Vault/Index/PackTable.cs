using System.Collections;
using OrleansPim.Replication.Blobs;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Index;

/// <summary>The names and lengths of packs in the order of their names, in scratch space.</summary>
/// <remarks>Every read throws <see cref="VaultUnavailableException"/> if the scratch space fails. Not thread-safe.</remarks>
internal sealed class PackTable(ScratchSpace scratch) : IReadOnlyList<Pack>, IDisposable
{
    private readonly ScratchList<Row> _rows = new(scratch);

    public int Count => _rows.Count;

    /// <summary>The first pack; <see langword="null"/> if there is none.</summary>
    public Pack? Oldest { get; private set; }

    /// <summary>The last pack; <see langword="null"/> if there is none.</summary>
    public Pack? Newest { get; private set; }

    /// <summary>The bytes of all packs.</summary>
    public long Length { get; private set; }

    /// <inheritdoc cref="ScratchList{T}.IsBroken"/>
    public bool IsBroken => _rows.IsBroken;

    public Pack this[int index] => _rows[index].ToPack();

    /// <summary>Adds a pack whose name follows all others.</summary>
    public void Add(Pack pack)
    {
        _rows.Add(new Row(pack.Name.Time.UtcTicks, pack.Name.Sha256, pack.Length, Before: Length));
        (Newest, Length) = (pack with { Footer = PackFooter.Omitted }, Length + pack.Length);
        Oldest ??= Newest;
    }

    /// <summary>The packs from an index on.</summary>
    public IEnumerable<Pack> From(int first) => Enumerable.Range(first, Count - first).Select(index => this[index]);

    /// <summary>The packs with a later time in their names.</summary>
    public IEnumerable<Pack> After(DateTimeOffset time) => From(CountThrough(time.UtcTicks));

    /// <summary>The bytes of the packs up to a time in their names, inclusive.</summary>
    public long LengthThrough(DateTimeOffset time) => CountThrough(time.UtcTicks) is var count && count < Count ? _rows[count].Before : Length;

    /// <summary>The pack of a name; <see langword="null"/> if there is none.</summary>
    public Pack? Find(PackName name) =>
        From(CountThrough(name.Time.UtcTicks - 1)).TakeWhile(pack => pack.Name.Time == name.Time).FirstOrDefault(pack => pack.Name == name);

    /// <summary>Whether a listing in the order of names has the first <paramref name="count"/> of these packs.</summary>
    public async Task<bool> IsWithinAsync(int count, IAsyncEnumerable<Pack> listing, CancellationToken cancellationToken)
    {
        var found = 0;
        await foreach (var pack in listing.WithCancellation(cancellationToken))
            found += found < count && this[found].Name == pack.Name ? 1 : 0;
        return found == count;
    }

    /// <inheritdoc cref="ScratchList{T}.Flush"/>
    public void Flush() => _rows.Flush();

    public IEnumerator<Pack> GetEnumerator() => From(0).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    public void Dispose() => _rows.Dispose();

    private int CountThrough(long ticks)
    {
        var (low, high) = (0, Count);
        while (low < high)
            (low, high) = (low + high) / 2 is var middle && _rows[middle].Ticks <= ticks ? (middle + 1, high) : (low, middle);
        return low;
    }

    // Ticks and Hash are the pack's name. Before is the total length of all earlier packs, in bytes.
    private readonly record struct Row(long Ticks, BlobHash Hash, long Length, long Before)
    {
        public Pack ToPack() => new(new PackName(new DateTimeOffset(Ticks, TimeSpan.Zero), Hash), Length, PackFooter.Omitted);
    }
}
