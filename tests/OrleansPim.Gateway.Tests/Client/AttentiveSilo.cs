using System.Reflection;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Subscribers;

namespace OrleansPim.Tests.Client;

/// <summary>A grain that a test answers for. Not sealed, since <see cref="DispatchProxy"/> derives from it.</summary>
public class AttentiveSilo : DispatchProxy
{
    /// <summary>The changes that came in, with what each is answered.</summary>
    public IList<(ChangeRequest Request, TaskCompletionSource<ChangeResult> Answer)> Changes { get; } = [];

    /// <inheritdoc/>
    protected override object Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        Assert.Equal(nameof(ISubscriberGrain.ChangeAsync), targetMethod?.Name);
        var answer = new TaskCompletionSource<ChangeResult>();
        Changes.Add(((ChangeRequest)args![0]!, answer));
        return answer.Task;
    }
}
