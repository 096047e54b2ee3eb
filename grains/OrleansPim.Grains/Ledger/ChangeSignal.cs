namespace OrleansPim.Grains.Ledger;

/// <summary>Wakes the long polls of one activation when the subscriber may have changed.</summary>
/// <remarks>Not thread-safe: all calls on the grain's scheduler.</remarks>
internal sealed class ChangeSignal
{
    private TaskCompletionSource? _raised;
    private Task? _next;

    /// <summary>Completes after the next <see cref="Raise"/>, on the grain's scheduler.</summary>
    public Task Next => _next ??= WaitAsync();

    /// <summary>Completes <see cref="Next"/>.</summary>
    public void Raise()
    {
        _raised?.TrySetResult();
        (_raised, _next) = (null, null);
    }

    // A wait with a timeout on the source's own task would continue on the thread pool, which a seeded simulation cannot repeat.
    private async Task WaitAsync() => await (_raised = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
}
