using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Silo.Regions.Start;

/// <summary>Finds out whether a region store has data, without changing it.</summary>
internal static class StoreProbe
{
    /// <summary>The prefix under which every provisioned subscriber is recorded, separately from its data.</summary>
    public const string ExistencePrefix = "existence/";

    /// <summary>How long a store may take before it counts as unreadable.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <summary>Examines a store.</summary>
    /// <param name="store">The store.</param>
    /// <param name="time">Measures <see cref="Timeout"/>.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>What was found; a store's failure is never thrown.</returns>
    public static async Task<StoreFinding> LookAsync(IRegionStore store, TimeProvider time, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(
            store is RetryingRegionStore { IsPaced: true } ? System.Threading.Timeout.InfiniteTimeSpan : Timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            if (await HoldsAnyAsync(store, ExistencePrefix, either.Token))
                return StoreFinding.Inhabited;
            return await HoldsAnyAsync(store, string.Empty, either.Token) ? StoreFinding.Formed : StoreFinding.Empty;
        }
        catch (RegionUnavailableException exception)
        {
            return exception.Reason == RegionFailure.Missing ? StoreFinding.Missing : StoreFinding.Unreadable;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return StoreFinding.Unreadable;
        }
    }

    private static ValueTask<bool> HoldsAnyAsync(IRegionStore store, string prefix, CancellationToken cancellationToken) =>
        store.ListAllAsync(prefix, pageSize: 1, cancellationToken).AnyAsync(cancellationToken);
}

/// <summary>The state of a region store at the start of a process.</summary>
internal enum StoreFinding
{
    /// <summary>The folder, file or container does not exist.</summary>
    Missing,

    /// <summary>A store that works and holds nothing at all.</summary>
    Empty,

    /// <summary>A store that holds the cluster's own records, and no subscriber.</summary>
    Formed,

    /// <summary>A store that knows of at least one subscriber.</summary>
    Inhabited,

    /// <summary>The store's content is unknown: it is locked, corrupt, full or too slow.</summary>
    Unreadable,
}
