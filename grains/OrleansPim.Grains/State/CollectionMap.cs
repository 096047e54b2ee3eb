using System.Collections;
using System.Diagnostics.CodeAnalysis;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.State;

/// <summary>The collections of a state, in the order of <see cref="CollectionOrder"/>. Immutable.</summary>
/// <remarks>
/// An account may have thousands of photo folders, which must cost its other calls nothing. So a lookup, a change and the totals of any range take O(log n),
/// and the differences of two related maps O(log n) each. The framework's sorted collections offer neither totals nor differences.
/// </remarks>
internal sealed class CollectionMap : IReadOnlyDictionary<CollectionId, CollectionState>
{
    private readonly CollectionNode? _root;

    private CollectionMap(CollectionNode? root) => _root = root;

    public static CollectionMap Empty { get; } = new(null);

    /// <summary>The totals of all collections.</summary>
    public CollectionTotals Totals => _root?.Totals ?? default;

    public int Count => Totals.Count;

    public IEnumerable<CollectionId> Keys => Values.Select(collection => collection.Id);

    public IEnumerable<CollectionState> Values => Between(first: null, end: null);

    public CollectionState this[CollectionId key] => TryGetValue(key, out var collection) ? collection : throw new KeyNotFoundException();

    /// <summary>Creates a map from collections with distinct ids, in any order.</summary>
    public static CollectionMap Of(IEnumerable<CollectionState> collections) =>
        new(CollectionNode.Build([.. collections.OrderBy(collection => collection.Id, CollectionOrder.Instance)]));

    public bool ContainsKey(CollectionId key) => TryGetValue(key, out _);

    public bool TryGetValue(CollectionId key, [MaybeNullWhen(false)] out CollectionState value)
    {
        var node = _root;
        while (node?.CompareTo(key) is { } order and not 0)
            node = order > 0 ? node.Left : node.Right;
        value = node?.Collection;
        return value is not null;
    }

    /// <summary>Returns a copy with a collection added or replaced.</summary>
    public CollectionMap With(CollectionState collection) => new(CollectionNode.Put(_root, collection));

    /// <summary>Returns a copy without a collection.</summary>
    public CollectionMap Remove(CollectionId id) => new(CollectionNode.Remove(_root, id));

    /// <summary>Lazily enumerates the collections of one kind.</summary>
    public IEnumerable<CollectionState> OfKind(CollectionKind kind) => Between(new CollectionId(kind, string.Empty), new CollectionId(kind + 1, string.Empty));

    /// <summary>Lazily enumerates a range.</summary>
    /// <param name="first">The lowest id, which need not exist; <see langword="null"/> if there is no limit.</param>
    /// <param name="end">The id above the range (exclusive); <see langword="null"/> if there is no limit.</param>
    public IEnumerable<CollectionState> Between(CollectionId? first, CollectionId? end)
    {
        var path = new Stack<CollectionNode>();
        Descend(path, _root, first);
        while (path.TryPop(out var node) && (end is not { } limit || node.CompareTo(limit) < 0))
        {
            yield return node.Collection;
            Descend(path, node.Right, first: null);
        }
    }

    /// <summary>Lazily enumerates the collections that an entry above a sequence has created, moved or changed, in order.</summary>
    public IEnumerable<CollectionState> ChangedSince(long sequence)
    {
        var path = new Stack<CollectionNode>();
        DescendToChange(path, _root, sequence);
        while (path.TryPop(out var node))
        {
            if (node.Collection.MayHaveChangedSince(sequence))
                yield return node.Collection;
            DescendToChange(path, node.Right, sequence);
        }
    }

    /// <summary>The totals of a range.</summary>
    /// <inheritdoc cref="Between" path="/param"/>
    public CollectionTotals TotalsBetween(CollectionId? first, CollectionId? end) => Add(_root, first, end);

    /// <summary>Lazily enumerates the collections that are another object in a later map, or are in only one of the two, in order.</summary>
    public IEnumerable<CollectionDifference> DifferencesTo(CollectionMap later)
    {
        var before = new Cursor(_root);
        var after = new Cursor(later._root);
        while (before.Next is not null || after.Next is not null)
        {
            // Subtrees are immutable, so a shared one has no difference.
            if (before.Height > 0 && after.Height > 0 && before.Next == after.Next)
            {
                before.Take();
                after.Take();
            }
            else if (before.Height > 0 || after.Height > 0)
            {
                var taller = before.Height >= after.Height ? before : after;
                taller.Open();
            }
            else if (TakeLowest(before, after) is var difference && !ReferenceEquals(difference.Before, difference.After))
            {
                yield return difference;
            }
        }
    }

    /// <summary>Returns the matching collections. For checks: it shares no search or comparer with the reads, and a wrong order only slows it.</summary>
    /// <param name="mayMatch">Whether a key between two keys (inclusive) may match. It gets one key twice to decide about a collection.</param>
    public IReadOnlyList<CollectionState> Scan(Func<CollectionKey, CollectionKey, bool> mayMatch)
    {
        var found = new List<CollectionState>();
        Visit(_root);
        return found;

        void Visit(CollectionNode? node)
        {
            if (node is null || !mayMatch(node.Lowest, node.Highest))
                return;
            Visit(node.Left);
            if (mayMatch(node.Collection.Stored.Key, node.Collection.Stored.Key))
                found.Add(node.Collection);
            Visit(node.Right);
        }
    }

    public IEnumerator<KeyValuePair<CollectionId, CollectionState>> GetEnumerator() =>
        Values.Select(collection => KeyValuePair.Create(collection.Id, collection)).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    // Pushes the nodes on the way to the first collection of a range, so that the stack yields them in order.
    private static void Descend(Stack<CollectionNode> path, CollectionNode? node, CollectionId? first)
    {
        while (node is not null)
        {
            var isBelow = first is { } limit && node.CompareTo(limit) < 0;
            if (!isBelow)
                path.Push(node);
            node = isBelow ? node.Right : node.Left;
        }
    }

    private static void DescendToChange(Stack<CollectionNode> path, CollectionNode? node, long sequence)
    {
        for (; node is not null && node.Totals.Sequence > sequence; node = node.Left)
            path.Push(node);
    }

    private static CollectionTotals Add(CollectionNode? node, CollectionId? first, CollectionId? end)
    {
        if (node is null)
            return default;
        if (first is null && end is null)
            return node.Totals;
        if (first is { } lowest && node.CompareTo(lowest) < 0)
            return Add(node.Right, first, end);
        if (end is { } limit && node.CompareTo(limit) >= 0)
            return Add(node.Left, first, end);
        return Add(node.Left, first, end: null) + CollectionTotals.Of(node.Collection) + Add(node.Right, first: null, end);
    }

    private static CollectionDifference TakeLowest(Cursor before, Cursor after)
    {
        var order = (before.Next, after.Next) switch
        {
            (null, _) => 1,
            (_, null) => -1,
            ({ } one, { } other) => one.CompareTo(other.Collection.Id),
        };
        var then = order <= 0 ? before.Take().Collection : null;
        var now = order >= 0 ? after.Take().Collection : null;
        return new CollectionDifference(then, now);
    }

    /// <summary>The rest of a walk in order: whole subtrees, and opened nodes that stand only for their own collection.</summary>
    private sealed class Cursor
    {
        private readonly Stack<(CollectionNode Node, int Height)> _rest = new();

        public Cursor(CollectionNode? root) => Push(root);

        public CollectionNode? Next => _rest.TryPeek(out var next) ? next.Node : null;

        /// <summary>The height of <see cref="Next"/>; 0 if it is opened, and at the end.</summary>
        public int Height => _rest.TryPeek(out var next) ? next.Height : 0;

        public CollectionNode Take() => _rest.Pop().Node;

        public void Open()
        {
            var node = Take();
            Push(node.Right);
            _rest.Push((node, 0));
            Push(node.Left);
        }

        private void Push(CollectionNode? subtree)
        {
            if (subtree is not null)
                _rest.Push((subtree, subtree.Height));
        }
    }
}

/// <summary>A collection in two maps. It is missing in at most one.</summary>
internal readonly record struct CollectionDifference(CollectionState? Before, CollectionState? After)
{
    public CollectionId Id => (After ?? Before)!.Id;
}
