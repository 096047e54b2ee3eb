namespace OrleansPim.Client;

/// <summary>Waits for a restore by asking for it again. If its silo has ended, another one continues it.</summary>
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
            result = await calls.ExecuteAloneAsync(state, call, isChange: true, cancellationToken).ConfigureAwait(false);

        // Asked once more after its end, a silo takes for a repetition what this call has begun.
        return result with { IsRepeated = result.IsRepeated && result.Sequence <= start };
    }
}
