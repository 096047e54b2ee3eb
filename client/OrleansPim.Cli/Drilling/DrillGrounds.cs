using OrleansPim.Drills.Catalog;

namespace OrleansPim.Cli.Drilling;

/// <summary>What each drill is run against: what the operator named, or a node of its own, which is started when the first drill needs it.</summary>
/// <param name="openNamed">Opens what the operator named.</param>
/// <param name="startOwn">Starts a node with a vault, under a name and with additional settings.</param>
internal sealed class DrillGrounds(
    Func<Task<DrillGround>> openNamed, Func<string, IReadOnlyList<(string Name, string Value)>, Task<DrillGround>> startOwn) : IAsyncDisposable
{
    private readonly Dictionary<string, DrillGround> _own = [];
    private DrillGround? _named;

    /// <summary>The ground of one drill.</summary>
    public async Task<DrillGround> OpenAsync(DrillDefinition drill)
    {
        if (drill.Injection is { NeedsVault: false, NeedsSmallNode: false })
            return _named ??= await openNamed().ConfigureAwait(false);
        var name = drill.Injection.NeedsSmallNode ? $"{drill.Injection.Fault}-node" : "node";
        if (!_own.TryGetValue(name, out var ground))
            _own[name] = ground = await startOwn(name, drill.Injection.NodeSettings()).ConfigureAwait(false);
        return ground;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var ground in _own.Values)
            await ground.DisposeAsync().ConfigureAwait(false);
        if (_named is not null)
            await _named.DisposeAsync().ConfigureAwait(false);
    }
}
