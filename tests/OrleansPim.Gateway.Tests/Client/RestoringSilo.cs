using System.Reflection;
using OrleansPim.Contracts.Subscribers;

namespace OrleansPim.Tests.Client;

/// <summary>A grain that answers each order of a restore with what comes next. Not sealed, since <see cref="DispatchProxy"/> derives from it.</summary>
public class RestoringSilo : DispatchProxy
{
    /// <summary>What is answered, in order.</summary>
    public Queue<RestoreResult> Answers { get; } = [];

    /// <inheritdoc/>
    protected override object Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        Assert.Equal(nameof(ISubscriberGrain.RestoreAsync), targetMethod?.Name);
        return Task.FromResult(Answers.Dequeue());
    }
}
