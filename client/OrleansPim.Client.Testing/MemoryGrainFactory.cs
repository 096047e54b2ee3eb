using System.Reflection;

namespace OrleansPim.Client.Testing;

/// <summary>Finds subscribers, and no other grains.</summary>
#pragma warning disable CA1852 // DispatchProxy derives from it.
internal class MemoryGrainFactory : DispatchProxy
#pragma warning restore CA1852
{
    /// <summary>Gives the subscriber of an id.</summary>
    public Func<string, ISubscriberGrain> Find { get; set; } = null!;

    /// <inheritdoc/>
    protected override object Invoke(MethodInfo? targetMethod, object?[]? args) =>
        targetMethod is { Name: nameof(IGrainFactory.GetGrain), IsGenericMethod: true } && targetMethod.GetGenericArguments()[0] == typeof(ISubscriberGrain) && args is [string id, ..]
            ? Find(id)
            : throw new ArgumentException("The in-memory service supports only subscriber grains.");
}
