using OrleansPim.Drills.Catalog;

namespace OrleansPim.Cli.Drilling;

/// <summary>Gives each drill its target: the one that the operator named, or a new dedicated node or cluster.</summary>
/// <param name="openNamed">Opens the target that the operator named.</param>
/// <param name="startOwn">Starts a node with a vault, under a name and with additional settings.</param>
/// <remarks>Drills share no dedicated node: one drill's operators would block the next drill, and its forged vault files would keep paging.</remarks>
/// <param name="startProviders">Starts a mixed cluster whose providers may be destroyed.</param>
internal sealed class DrillGrounds(
    Func<CancellationToken, Task<DrillGround>> openNamed,
    Func<string, IReadOnlyList<(string Name, string Value)>, CancellationToken, Task<DrillGround>> startOwn,
    Func<CancellationToken, Task<DrillGround>> startProviders) : IAsyncDisposable
{
    private (string Drill, DrillGround Ground)? _own;
    private DrillGround? _named;

    /// <summary>The target of one drill. Stops the dedicated node of the previous drill.</summary>
    public async Task<DrillGround> OpenAsync(DrillDefinition drill, CancellationToken cancellationToken)
    {
        if (_own?.Drill != drill.Name)
            await StopOwnAsync().ConfigureAwait(false);
        if (drill.Injection is { NeedsVault: false, NeedsSmallNode: false, NeedsProviders: false, Fault: not "rollout" })
            return _named ??= await openNamed(cancellationToken).ConfigureAwait(false);
        _own ??= (drill.Name, await StartOwnAsync(drill, cancellationToken).ConfigureAwait(false));
        return _own.Value.Ground;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await StopOwnAsync().ConfigureAwait(false);
        if (_named is not null)
            await _named.DisposeAsync().ConfigureAwait(false);
    }

    private Task<DrillGround> StartOwnAsync(DrillDefinition drill, CancellationToken cancellationToken) => drill.Injection switch
    {
        // With --start, this starts a second cluster, because the drill's crowd would slow the repairs of later drills.
        { Fault: "rollout" } => openNamed(cancellationToken),
        { NeedsProviders: true } => startProviders(cancellationToken),
        _ => startOwn($"{drill.Name}-node", drill.Injection.NodeSettings(), cancellationToken),
    };

    private async Task StopOwnAsync()
    {
        if (_own is not { } own)
            return;
        _own = null;
        await own.Ground.DisposeAsync().ConfigureAwait(false);
    }
}
