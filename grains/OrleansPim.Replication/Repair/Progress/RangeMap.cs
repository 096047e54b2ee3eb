using Google.Protobuf.Collections;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Repair.Listing;
using OrleansPim.Replication.Repair.Wire;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Progress;

/// <summary>The key ranges of one scrub pass with their results. They always cover the whole key space. Times are Unix milliseconds; 0 means never.</summary>
/// <remarks>
/// A step that ends inside a range splits it there, so a boundary is also the durable cursor, and ranges follow the real distribution of keys. Merging keeps
/// the older time and any failure of the two ranges, so it can only make work due earlier.
/// </remarks>
internal readonly struct RangeMap(RepeatedField<ScrubRange> ranges)
{
    /// <summary>The maximum number of ranges in one pass.</summary>
    public const int MaximumRanges = 64;

    /// <summary>The maximum number of digests in all ranges of a pass.</summary>
    public const int MaximumBlocks = 4_096;

    /// <summary>The maximum number of results in a range: five regions, and some that were replaced.</summary>
    private const int MaximumResults = 16;

    /// <summary>The merge cost of ranges that differ in more than their times. It exceeds any difference of times.</summary>
    private const double Unrelated = 1e18;

    /// <summary>The ranges in key order, with their bounds.</summary>
    public IReadOnlyList<(KeyRange Keys, ScrubRange Range)> All
    {
        get
        {
            var all = new List<(KeyRange, ScrubRange)>(ranges.Count);
            BlobKey? after = null;
            foreach (var range in ranges)
            {
                BlobKey? last = range.Last.Length == 0 ? null : new BlobKey(range.Last);
                all.Add((new KeyRange(after, last), range));
                after = last;
            }

            return all;
        }
    }

    /// <summary>Discards whatever cannot be true: all ranges if they are malformed, and every time after <paramref name="latest"/>.</summary>
    public void Sanitize(long latest)
    {
        if (!IsWellFormed())
        {
            ranges.Clear();
            ranges.Add(new ScrubRange());
        }

        foreach (var result in ranges.SelectMany(range => range.Results.Values).Where(result => result.At < 0 || result.At > latest))
            result.At = 0;
    }

    /// <summary>Splits ranges at both bounds, and returns those in between.</summary>
    public IReadOnlyList<ScrubRange> Cut(KeyRange keys)
    {
        var first = keys.After is { } after ? SplitAt(after) + 1 : 0;
        var last = keys.Last is { } end ? SplitAt(end) : ranges.Count - 1;
        return [.. ranges.Take(last + 1).Skip(first)];
    }

    /// <summary>Ends all claims of one process.</summary>
    public void Release(string owner)
    {
        foreach (var range in ranges.Where(range => range.Owner == owner))
            (range.Owner, range.ClaimedAt) = (string.Empty, 0);
    }

    /// <summary>Merges the most similar neighbours until at most <see cref="MaximumRanges"/> remain, and drops surplus digests.</summary>
    public void Compact()
    {
        var all = ranges;
        while (all.Count > MaximumRanges)
        {
            var index = Enumerable.Range(0, all.Count - 1).MinBy(left => MergeCost(all[left], all[left + 1]));
            all[index + 1] = Merge(all[index], all[index + 1]);
            all.RemoveAt(index);
        }

        var room = MaximumBlocks;
        foreach (var blocks in all.Select(range => range.EqualBlocks))
        {
            while (blocks.Count > room)
                blocks.RemoveAt(blocks.Count - 1);
            room -= blocks.Count;
        }
    }

    /// <summary>Converts a sample to its stored form, which is <see langword="null"/> for an empty one.</summary>
    public static NameSample? ToStored(BlobSample sample) => sample.Count == 0 ? null : new NameSample { Count = sample.Count, Names = { sample.Names } };

    /// <summary>Adds up stored samples.</summary>
    public static BlobSample Sum(IEnumerable<NameSample?> samples) =>
        samples.OfType<NameSample>().Aggregate(BlobSample.None, static (sum, sample) => sum.With(new BlobSample(sample.Count, sample.Names)));

    private bool IsWellFormed()
    {
        if (ranges.Count is 0 or > MaximumRanges || ranges[^1].Last.Length > 0 || ranges.Any(range => range.Results.Count > MaximumResults))
            return false;
        var previous = string.Empty;
        foreach (var range in ranges.SkipLast(1))
        {
            if (!BlobKey.IsValid(range.Last) || string.CompareOrdinal(previous, range.Last) >= 0)
                return false;
            previous = range.Last;
        }

        return true;
    }

    private int SplitAt(BlobKey key)
    {
        var index = 0;
        while (index < ranges.Count - 1 && string.CompareOrdinal(ranges[index].Last, key.Value) < 0)
            index++;
        if (ranges[index].Last != key.Value)
        {
            ranges.Insert(index, ranges[index].Clone());
            ranges[index].Last = key.Value;
        }

        return index;
    }

    private static double MergeCost(ScrubRange left, ScrubRange right)
    {
        var cost = left.Owner.Length + right.Owner.Length > 0 || left.Results.Count != right.Results.Count ? Unrelated : 0;
        foreach (var (name, one) in left.Results)
            cost += right.Results.TryGetValue(name, out var other) && one.Stamp == other.Stamp ? Math.Abs((double)one.At - other.At) : Unrelated;
        return cost;
    }

    private static ScrubRange Merge(ScrubRange left, ScrubRange right)
    {
        var merged = new ScrubRange { Last = right.Last, Blobs = left.Blobs + right.Blobs, Registers = left.Registers + right.Registers };
        merged.EqualBlocks.AddRange(left.EqualBlocks.Union(right.EqualBlocks));
        foreach (var (name, one) in left.Results)
        {
            if (!right.Results.TryGetValue(name, out var other))
                continue;
            merged.Results[name] = new RangeResult
            {
                At = Math.Min(one.At, other.At),
                Stamp = one.Stamp == other.Stamp ? one.Stamp : 0,
                HasFailures = one.HasFailures || other.HasFailures,
                HasSuspectPhotos = one.HasSuspectPhotos || other.HasSuspectPhotos,
                Blobs = one.Blobs + other.Blobs,
                Strays = ToStored(Sum([one.Strays, other.Strays])),
                Undecided = ToStored(Sum([one.Undecided, other.Undecided])),
            };
        }

        return merged;
    }
}
