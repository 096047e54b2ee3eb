using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace OrleansPim.Vault.Sorted;

/// <summary>A range of subscribers. Ids are ordered by a hash, their <em>position</em>, so ranges of equal width hold about equally many.</summary>
/// <param name="From">The first position.</param>
/// <param name="To">The position after the last.</param>
internal readonly record struct IdRange(long From, long To)
{
    /// <summary>The number of positions.</summary>
    public const long Positions = 1L << 32;

    /// <summary>All subscribers.</summary>
    public static IdRange All { get; } = new(0, Positions);

    /// <summary>The first four bytes of the id's SHA-256, big-endian.</summary>
    public static long PositionOf(string subscriber) => BinaryPrimitives.ReadUInt32BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(subscriber)));

    /// <summary>The smallest range that contains a subscriber.</summary>
    public static IdRange Of(string subscriber) => At(PositionOf(subscriber));

    /// <summary>The range of one position.</summary>
    public static IdRange At(long position) => new(position, position + 1);

    /// <summary>One of several equal ranges that together contain all subscribers.</summary>
    public static IdRange Shard(int index, int count) => new(Positions * index / count, Positions * (index + 1) / count);

    /// <summary>Sorts ranges, and joins those that touch.</summary>
    public static IReadOnlyList<IdRange> Join(IEnumerable<IdRange> ranges)
    {
        var joined = new List<IdRange>();
        foreach (var range in ranges.OrderBy(range => range.From))
        {
            if (joined is [.., var last] && range.From <= last.To)
                joined[^1] = last with { To = Math.Max(last.To, range.To) };
            else
                joined.Add(range);
        }

        return joined;
    }

    public bool Contains(long position) => position >= From && position < To;

    /// <summary>The number of positions that both ranges contain.</summary>
    public long Overlap(IdRange other) => Math.Max(0, Math.Min(To, other.To) - Math.Max(From, other.From));

    /// <summary>The parts of this range that none of the others contains, in order.</summary>
    public IEnumerable<IdRange> Except(IEnumerable<IdRange> others)
    {
        var (whole, from) = (this, From);
        foreach (var other in Join(others.Where(other => whole.Overlap(other) > 0)))
        {
            if (other.From > from)
                yield return new IdRange(from, other.From);
            from = other.To;
        }

        if (from < To)
            yield return new IdRange(from, To);
    }

    /// <summary>Splits this range into consecutive ones as <see cref="Take"/> does.</summary>
    public IEnumerable<IdRange> Split(long budget, Func<IdRange, double> estimate)
    {
        for (var rest = this; rest.From < rest.To;)
        {
            var range = rest.Take(budget, estimate);
            rest = rest with { From = range.To };
            yield return range;
        }
    }

    /// <summary>A beginning of this range whose estimated size is within a budget, or else its first position.</summary>
    public IdRange Take(long budget, Func<IdRange, double> estimate)
    {
        var range = this;
        while (range.To - range.From > 1 && estimate(range) is var size && size > budget)
            // The range shrinks in proportion to the excess, and by at least a tenth in each step.
            range = range with { To = From + Math.Max(1, (long)((range.To - From) * Math.Min(0.9, budget / size))) };
        return range;
    }
}
