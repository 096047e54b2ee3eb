using OrleansPim.Replication.Errors;

namespace OrleansPim.Clustering.Storage.Moving;

/// <summary>One pass of a migration: moves every listed grain state that is not yet in its target provider.</summary>
/// <remarks>An instance runs once. Its counts may be read while it runs.</remarks>
/// <param name="storage">The provider's name. The listing may also contain states of other providers.</param>
/// <param name="sender">Moves one state.</param>
/// <param name="unneeded">The name prefixes of undeclared states to ignore.</param>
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

    /// <summary>The counts so far, which are final once the round has ended.</summary>
    public GrainStateMove Result
    {
        get
        {
            lock (_gate)
                return new GrainStateMove(IsFinished: false, _moved, _settled, _unclear, _failed, [.. _problems]);
        }
    }

    /// <summary>How many of the unclear states match no declared state, and so cannot be moved.</summary>
    public long Unknown => Interlocked.Read(ref _unknown);

    /// <summary>Moves the listed states, several at a time.</summary>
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

            // By default, several providers share one container or table.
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
            // Any failure of a serializer or provider, including a timeout thrown as a cancellation, leaves this state in place. The round continues.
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
