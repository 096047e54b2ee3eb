namespace OrleansPim.Client;

/// <summary>Waits for a restore by repeating its request. If its silo has exited, another silo continues the restore.</summary>
internal static class RestoreWait
{
    public static async Task<RestoreResult> RunAsync<TState>(
        TracedCalls calls, TState state, Func<TState, CancellationToken, Task<RestoreResult>> call, CancellationToken cancellationToken)
    {
        var result = await calls.ExecuteOnceAsync(state, call, cancellationToken).ConfigureAwait(false);
        if (result.UnderWay is null)
            return result;
        var start = result.Sequence;
        while (result.UnderWay is not null)
            result = await calls.ExecuteLongAsync(state, call, isChange: true, cancellationToken).ConfigureAwait(false);

        // A poll after the restore has finished is reported as a repetition, even if this call started the restore.
        return result with { IsRepeated = result.IsRepeated && result.Sequence <= start };
    }
}
