namespace OrleansPim.Silo.Runtime;

/// <summary>Passes services of the node on to the admin listener, which has a container of its own.</summary>
/// <param name="node">The node's container, which creates and disposes the services.</param>
/// <param name="listener">The listener's services.</param>
internal sealed class SharedServices(IServiceProvider node, IServiceCollection listener)
{
    /// <summary>Makes one service available to route handlers.</summary>
    public SharedServices Share<T>()
        where T : class
    {
        listener.AddSingleton(node.GetRequiredService<T>());
        return this;
    }
}
