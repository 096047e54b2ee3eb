using System.Reflection;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Contracts.Sync;

namespace OrleansPim.Tests.Client;

/// <summary>A grain that tells of changes as a test wants. Not sealed, since <see cref="DispatchProxy"/> derives from it.</summary>
public class SyncingSilo : DispatchProxy
{
    /// <summary>Answers a request, given how many came before.</summary>
    public Func<int, SyncRequest, Task<SyncPage?>> Answer { get; set; } = null!;

    /// <summary>What was asked.</summary>
    public IList<SyncRequest> Requests { get; } = [];

    /// <inheritdoc/>
    protected override object Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        Assert.Equal(nameof(ISubscriberGrain.SyncAsync), targetMethod?.Name);
        Requests.Add((SyncRequest)args![0]!);
        return Answer(Requests.Count - 1, Requests[^1]);
    }
}
