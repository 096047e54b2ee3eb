namespace OrleansPim.Grains.Ledger;

/// <summary>Wakes the long polls of one activation when the subscriber may have changed.</summary>
/// <remarks>Not thread-safe: all calls on the grain's scheduler.</remarks>
internal sealed class ChangeSignal
{
    private TaskCompletionSource? _next;

    /// <summary>Completes at the next <see cref="Raise"/>.</summary>
    public Task Next => (_next ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    /// <summary>Completes <see cref="Next"/>.</summary>
    public void Raise()
    {
        _next?.TrySetResult();
        _next = null;
    }
}
