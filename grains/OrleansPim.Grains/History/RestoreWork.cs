using OrleansPim.Grains.State;

namespace OrleansPim.Grains.History;

/// <summary>The main loop of a restore: compares the states, and commits entries until no difference is left.</summary>
/// <param name="past">The state to restore.</param>
/// <param name="scope">Limits what the restore may change.</param>
/// <remarks>
/// Each pass compares all items once, so the cost of its entries depends only on the differences. Passes repeat until one changes nothing: when two
/// items swap their UIDs back, one may have to be deleted first.
/// </remarks>
internal sealed class RestoreWork(SubscriberState past, RestoreScope scope)
{
    /// <summary>The maximum number of entries of one restore: twice the number of items that a subscriber may have.</summary>
    public const int MaximumEntries = SubscriberLimits.Items * 2;

    private readonly LeftOutItems _leftOut = new(past, scope);
    private int _numbered;

    /// <summary>Decides the next entry against the latest state.</summary>
    public delegate RestoreStep Decider(SubscriberState state, DateTimeOffset time);

    /// <summary>The number of differences processed.</summary>
    public int Done { get; private set; }

    /// <summary>The number of possible differences; 0 until the first comparison has finished.</summary>
    public int Total { get; private set; }

    /// <summary>The items that the finished restore has left as they are.</summary>
    public IReadOnlyList<RestoreDifference> LeftOut { get; private set; } = [];

    /// <summary>Adds to a result what the ledger does not record of a restore.</summary>
    public RestoreResult Complete(RestoreResult result)
    {
        // A retry would find what devices have changed since the restore.
        var leftOut = result.IsRepeated ? [] : LeftOut;
        return result with
        {
            Expired = RestoreContent.Describe(scope),
            Kept = leftOut.Count,
            KeptItems = LeftOutItems.Describe(leftOut),
            Numbered = _numbered,
        };
    }

    /// <summary>Lists the differences between the current state and the state to restore.</summary>
    public async Task<IReadOnlyList<RestoreDifference>> CompareAsync(SubscriberState now, CancellationToken cancellationToken)
    {
        if (scope.Places is { } places)
            return scope.Expired.Count == 0 ? places : [.. places.Except(scope.Expired)];
        var differences = new List<RestoreDifference>();
        await Slices.ForEachAsync(
            RestoreComparison.Run(now, past, scope),
            difference =>
            {
                if (difference is { } found && !scope.Expired.Contains(found))
                    differences.Add(found);
            },
            cancellationToken);
        return differences;
    }

    /// <summary>Runs passes until no difference is left.</summary>
    /// <param name="now">Reads the current state.</param>
    /// <param name="commitAsync">Decides a step, commits it unless it is empty, and returns it.</param>
    /// <param name="cancellationToken">Stops the restore between two entries.</param>
    /// <exception cref="UnavailableException">The restore has reached its limit of entries.</exception>
    public async Task RunAsync(Func<Task<SubscriberState>> now, Func<Decider, Task<RestoreStep>> commitAsync, CancellationToken cancellationToken)
    {
        var entries = 0;
        var compared = SubscriberState.Empty;
        for (var isSettled = false; !isSettled;)
        {
            isSettled = true;
            compared = await now();
            var differences = await CompareAsync(compared, cancellationToken);
            Total = Math.Max(Total, differences.Count);
            for (var next = 0; next < differences.Count;)
            {
                cancellationToken.ThrowIfCancellationRequested();
                var first = next;
                var step = await commitAsync((state, time) =>
                    RestoreDecider.Decide(state, past, scope, new EntryStamp(state.Sequence + 1, time.ToUnixTimeMilliseconds()), differences, first));
                next = step.Next;
                foreach (var mutation in step.Mutations)
                    _leftOut.Follow(mutation);
                _numbered += step.Numbered;
                Done = Math.Max(Done, next);
                if (step.Mutations.Count == 0)
                    continue;
                isSettled = false;
                if (++entries == MaximumEntries)
                    throw new UnavailableException("The subscriber changes faster than it can be restored; try again.");
            }
        }

        LeftOut = await _leftOut.FindAsync(compared, cancellationToken);
    }
}

/// <summary>Iterates over large in-memory sequences in slices, and yields between them so that the grain can serve other calls.</summary>
internal static class Slices
{
    /// <summary>The number of elements in one slice.</summary>
    public const int Length = 1_024;

    /// <summary>Runs an action for each element.</summary>
    public static async Task ForEachAsync<T>(IEnumerable<T> elements, Action<T> act, CancellationToken cancellationToken)
    {
        var count = 0;
        foreach (var element in elements)
        {
            act(element);
            if (++count % Length != 0)
                continue;
            cancellationToken.ThrowIfCancellationRequested();
            await Task.Yield();
        }
    }
}
