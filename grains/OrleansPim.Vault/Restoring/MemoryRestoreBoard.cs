namespace OrleansPim.Vault.Restoring;

/// <summary>A board for restores that share one process, as in simulations and benchmarks. Thread-safe.</summary>
internal sealed class MemoryRestoreBoard : IRestoreBoard
{
    private readonly Lock _gate = new();

    public RestoreState State { get; private set; } = RestoreState.Empty;

    /// <summary>The subscribers to restore next.</summary>
    public IReadOnlyList<string> Waiting { get; set; } = [];

    /// <inheritdoc/>
    public Task<RestoreState> ChangeAsync(Func<RestoreState, RestoreState> change, CancellationToken cancellationToken)
    {
        lock (_gate)
            return Task.FromResult(State = change(State));
    }

    /// <inheritdoc/>
    public Task<IReadOnlyList<string>> ReadWaitingAsync(CancellationToken cancellationToken) => Task.FromResult(Waiting);
}
