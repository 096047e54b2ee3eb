using OrleansPim.Replication.Errors;

namespace OrleansPim.Clustering.Storage.Moving;

/// <summary>Goes once over all states that were listed, and moves those that are not where they belong.</summary>
/// <remarks>One call; what it counts may be read meanwhile.</remarks>
/// <param name="storage">The name of the storage; a listing may hold states of others.</param>
/// <param name="sender">Moves one state.</param>
/// <param name="unneeded">How the names of states begin that nobody needs any more.</param>
internal sealed class MoveRound(string storage, StateSender sender, IReadOnlyCollection<string> unneeded)
{
    private const int AtOnce = 16;
    private const int MaximumProblems = 100;

    private readonly Lock _gate = new();
    private readonly List<string> _problems = [];
    private long _moved;
    private long _settled;
    private long _unclear;
    private long _unknown;
    private long _failed;

    /// <summary>How far it is, or what became of it.</summary>
    public GrainStateMove Result
    {
        get
        {
            lock (_gate)
                return new GrainStateMove(IsFinished: false, _moved, _settled, _unclear, _failed, [.. _problems]);
        }
    }

    /// <summary>How many of the unclear ones nobody knows how to move.</summary>
    public long Unknown => Interlocked.Read(ref _unknown);

    /// <summary>Moves them.</summary>
    /// <exception cref="QuorumUnavailableException">Too few regions answer.</exception>
    public Task RunAsync(IAsyncEnumerable<FormerState> states, CancellationToken cancellationToken) => Parallel.ForEachAsync(
        states, new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellationToken }, SendAsync);

    private async ValueTask SendAsync(FormerState state, CancellationToken cancellationToken)
    {
        if (state.State is not { } known)
        {
            if (unneeded.Any(begin => state.Name.StartsWith(begin, StringComparison.Ordinal)))
                return;
            Interlocked.Increment(ref _unknown);
            Count(ref _unclear, $"{state.Name}: {state.Doubt ?? "no grain class declares this state. Declare it, or pass its prefix as 'unneeded'."}");
            return;
        }

        try
        {
            var sure = state.Doubt is null ? state.GrainId : await known.IdentifyAsync(sender, state.GrainId, cancellationToken);

            // Storages share a container or a table by default.
            if (known.StorageOf(sure ?? state.GrainId) != storage)
                return;
            if (sure is null)
                Count(ref _unclear, $"{state.Name}: {state.Doubt}");
            if (await known.SendHomeAsync(sender, sure ?? state.GrainId, cancellationToken))
                Count(ref _moved);
            else
                Count(ref _settled);
        }
        catch (Exception exception) when (exception is not QuorumUnavailableException && !cancellationToken.IsCancellationRequested)
        {
            // Whatever a serializer or a storage throws, timeouts that look like a stop too: the state stays where it is, and the others go on.
            Count(ref _failed, $"{state.Name}: {exception.Message}");
        }
    }

    private void Count(ref long tally, string? problem = null)
    {
        lock (_gate)
        {
            tally++;
            if (problem is not null && _problems.Count < MaximumProblems)
                _problems.Add(problem);
        }
    }
}
