namespace OrleansPim.Clustering.Storage;

/// <summary>Lists the states in a grain storage provider that is being replaced. Orleans' own storage interface cannot list states.</summary>
public interface IFormerStates
{
    /// <summary>Lists all states, in no particular order.</summary>
    /// <param name="storage">The name under which the former provider is registered.</param>
    /// <param name="known">The states that this application's grain classes declare, in any provider.</param>
    /// <param name="cancellationToken">Cancels the listing.</param>
    /// <returns>The states, or <see langword="null"/> if this implementation cannot list that kind of provider.</returns>
    IAsyncEnumerable<FormerState>? TryList(string storage, IReadOnlyList<PersistedState> known, CancellationToken cancellationToken);
}
