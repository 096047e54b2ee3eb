using OrleansPim.Grains.State;

namespace OrleansPim.Grains.History;

/// <summary>Makes everything as it was, entry by entry, in time that grows with what is different.</summary>
/// <param name="past">The state as it is to be again.</param>
/// <param name="scope">What may be touched.</param>
/// <remarks>
/// Everything is compared once, and what was found is worked off. That is done again until nothing is left: of two items that get each other's UID
/// back, one may have had to go first.
/// </remarks>
internal sealed class RestoreWork(SubscriberState past, RestoreScope scope)
{
    /// <summary>The most entries of one restore: all items that a subscriber may have, one by one, and then some.</summary>
    public const int MaximumEntries = SubscriberLimits.Items * 2;

    /// <summary>Decides the next entry against the state as it is by then.</summary>
    public delegate RestoreStep Decider(SubscriberState state, DateTimeOffset time);

    /// <summary>How many of the differences are settled.</summary>
    public int Done { get; private set; }

    /// <summary>How many there may be; 0 before everything was compared.</summary>
    public int Total { get; private set; }

    /// <summary>Compares everything.</summary>
    public async Task<IReadOnlyList<RestoreDifference>> CompareAsync(SubscriberState now, CancellationToken cancellationToken)
    {
        if (scope.Places is { } places)
            return places;
        var differences = new List<RestoreDifference>();
        await Slices.ForEachAsync(
            RestoreComparison.Run(now, past, scope),
            difference =>
            {
                if (difference is { } found)
                    differences.Add(found);
            },
            cancellationToken);
        return differences;
    }

    /// <summary>Works off everything.</summary>
    /// <param name="now">Reads the state now.</param>
    /// <param name="commitAsync">Commits what is decided, unless it is nothing, and returns it.</param>
    /// <param name="cancellationToken">Ends it after an entry.</param>
    /// <exception cref="UnavailableException">It has no end.</exception>
    public async Task RunAsync(Func<Task<SubscriberState>> now, Func<Decider, Task<RestoreStep>> commitAsync, CancellationToken cancellationToken)
    {
        var entries = 0;
        for (var isSettled = false; !isSettled;)
        {
            isSettled = true;
            var differences = await CompareAsync(await now(), cancellationToken);
            Total = Math.Max(Total, differences.Count);
            for (var next = 0; next < differences.Count;)
            {
                cancellationToken.ThrowIfCancellationRequested();
                var first = next;
                var step = await commitAsync((state, time) =>
                    RestoreDecider.Decide(state, past, scope, new EntryStamp(state.Sequence + 1, time.ToUnixTimeMilliseconds()), differences, first));
                next = step.Next;
                Done = Math.Max(Done, next);
                if (step.Mutations.Count == 0)
                    continue;
                isSettled = false;
                if (++entries == MaximumEntries)
                    throw new UnavailableException("The subscriber changes faster than it can be restored; try again.");
            }
        }
    }
}

/// <summary>Goes through much of what is in memory, so that other calls of the subscriber get their turn in between.</summary>
internal static class Slices
{
    /// <summary>How much is looked at in one turn.</summary>
    public const int Length = 1_024;

    /// <summary>Does something with each element.</summary>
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
