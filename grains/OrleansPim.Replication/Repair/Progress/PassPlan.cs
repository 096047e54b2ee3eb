using OrleansPim.Replication.Repair.Listing;
using OrleansPim.Replication.Repair.Wire;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Progress;

/// <summary>The ranges of one pass of a rebuild, and how far each is done.</summary>
/// <remarks>
/// Invariant: every key of a range up to its cursor is filled, or is listed as postponed. Cursors and the list only grow, so any two values of the same
/// incarnation can be merged, and an older value only causes work to be repeated.
/// </remarks>
internal readonly struct PassPlan(PassState state)
{
    /// <summary>The maximum number of bounds that a survey may supply.</summary>
    public const int MaximumBounds = 128;

    /// <summary>The limit of the shared list of postponed registers. A silo whose step would exceed it must fill that step's registers first.</summary>
    public const int MaximumPostponed = 128;

    /// <summary>The ranges in key order, each with the keys that remain of it.</summary>
    public IEnumerable<(KeyRange Remaining, PassRange Range)> Unfinished
    {
        get
        {
            var ranges = state.Ranges;
            return ranges
                .Select((range, index) => (new KeyRange(KeyOf(range.Cursor) ?? KeyOf(index == 0 ? "" : ranges[index - 1].Last), KeyOf(range.Last)), range))
                .Where(one => !one.range.IsDone);
        }
    }

    /// <summary>The upper bounds of the ranges.</summary>
    public IEnumerable<BlobKey> Bounds => state.Ranges.SkipLast(1).Select(range => new BlobKey(range.Last));

    /// <summary>The number of keys that are done.</summary>
    public long Done => state.Ranges.Sum(range => Math.Clamp(range.Keys, 0, uint.MaxValue));

    /// <summary>Whether the ranges cover the key space in order, and nothing else contradicts the invariant.</summary>
    public bool IsWellFormed
    {
        get
        {
            if (state.Ranges.Count is 0 or > 2 * MaximumBounds || state.Ranges[^1].Last.Length > 0 || !state.Postponed.All(BlobKey.IsValid))
                return false;
            var previous = string.Empty;
            foreach (var (index, range) in state.Ranges.Index())
            {
                if ((range.Cursor.Length > 0 && !TryAdvance(ref previous, range.Cursor))
                    || (index < state.Ranges.Count - 1 && !TryAdvance(ref previous, range.Last)))
                    return false;
            }

            return !state.IsFinished || !Unfinished.Any();

            static bool TryAdvance(ref string previous, string key)
            {
                var follows = BlobKey.IsValid(key) && string.CompareOrdinal(previous, key) < 0;
                previous = key;
                return follows;
            }
        }
    }

    /// <summary>Plans a pass. The keys outside its scope are ranges that are done already.</summary>
    /// <param name="pass">The pass.</param>
    /// <param name="bounds">Where to split its scope, in order.</param>
    /// <param name="keys">The number of keys in its scope.</param>
    public static PassState New(RebuildPass pass, IReadOnlyList<BlobKey> bounds, long keys)
    {
        var planned = new PassState { Pass = (int)pass, Keys = keys };
        foreach (var part in pass.Scope())
        {
            if (part.After is { } after)
                planned.Ranges.Add(new PassRange { Last = after.Value, IsDone = true });
            var inner = bounds.Where(bound => Nullable.Compare(bound, part.After) > 0 && !part.EndsAt(bound));
            planned.Ranges.AddRange(inner.Select(bound => new PassRange { Last = bound.Value }));
            planned.Ranges.Add(new PassRange { Last = part.Last?.Value ?? string.Empty });
        }

        if (planned.Ranges[^1].Last.Length > 0)
            planned.Ranges.Add(new PassRange { IsDone = true });
        return planned;
    }

    /// <summary>Records a step. It advances only a range that is done up to the step's first key, so no gap can arise even if the plan was replaced.</summary>
    public void Record(PassStep step)
    {
        foreach (var (rest, range) in Unfinished.Where(one => Nullable.Compare(step.Done.After, one.Remaining.After) <= 0).ToList())
        {
            if (rest.After is { } position && step.Done.EndsAt(position))
                continue;
            if (rest.EndsAt(step.Done.Last))
                range.IsDone = true;
            else
                range.Cursor = step.Done.Last!.Value.Value;
            range.Keys += rest.After == step.Done.After ? step.Keys : 0;
            Postpone(step.Postponed.Select(key => key.Value));
        }
    }

    /// <summary>Adds what another value of the same pass knows to be done. Claims are not merged.</summary>
    public void Merge(PassState other)
    {
        if (!state.Ranges.Select(range => range.Last).SequenceEqual(other.Ranges.Select(range => range.Last)))
            return;
        foreach (var (range, known) in state.Ranges.Zip(other.Ranges))
        {
            range.IsDone |= known.IsDone;
            range.Keys = Math.Max(range.Keys, known.Keys);
            if (string.CompareOrdinal(known.Cursor, range.Cursor) > 0)
                range.Cursor = known.Cursor;
        }

        Postpone(other.Postponed);
        state.IsFinished |= other.IsFinished;
    }

    private void Postpone(IEnumerable<string> keys) => state.Postponed.AddRange(keys.Except(state.Postponed).ToList());

    private static BlobKey? KeyOf(string text) => text.Length == 0 ? null : new BlobKey(text);
}

/// <summary>The result of one step of a pass.</summary>
/// <param name="Done">The keys that the step covered.</param>
/// <param name="Keys">The number of blobs among them.</param>
/// <param name="Postponed">The registers among them that are not filled yet.</param>
internal sealed record PassStep(KeyRange Done, long Keys, IReadOnlyList<BlobKey> Postponed);
