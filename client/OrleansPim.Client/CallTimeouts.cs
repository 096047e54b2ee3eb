namespace OrleansPim.Client;

/// <summary>Limits the wait for a grain call. After a <see cref="TimeoutException"/> the call continues, and its late failure is ignored.</summary>
internal static class CallTimeouts
{
    public static Task WaitOrAbandonAsync(this Task call, TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        call.Ignore();
        return call.WaitAsync(timeout, time, cancellationToken);
    }

    public static Task<T> WaitOrAbandonAsync<T>(this Task<T> call, TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        call.Ignore();
        return call.WaitAsync(timeout, time, cancellationToken);
    }
}
