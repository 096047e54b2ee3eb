namespace OrleansPim.Client;

/// <summary>Counts the attempts of a change, so that a late refusal of its credential or its account does not deny an earlier commit.</summary>
/// <remarks>
/// The grain recognises a retry by its request id, and returns the first result. But some changes have no request id, and an attempt may still be waiting
/// in a silo that checks no credential. So such a refusal is final only for a single attempt. Thread-safe.
/// </remarks>
internal sealed class AuthorizedAttempts<TState, TResult>(Func<TState, CancellationToken, Task<TResult>> call)
{
    private int _count;

    /// <summary>Makes one attempt.</summary>
    /// <exception cref="UnknownOutcomeException">The credential or the account was refused, and this was not the only attempt.</exception>
    public async Task<TResult> AttemptAsync(TState state, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _count);
        try
        {
            return await call(state, cancellationToken).ConfigureAwait(false);
        }
        catch (InvalidException refusal) when (
            refusal.Reason is InvalidReason.CredentialRevoked or InvalidReason.NotAuthorized or InvalidReason.AccountDeleted or InvalidReason.AccountSuspended
            && Volatile.Read(ref _count) > 1)
        {
            throw new UnknownOutcomeException($"A retry was refused, and an earlier attempt may have been committed. {refusal.Message}", refusal);
        }
    }
}
