using Azure.Core;
using Azure.Identity;

namespace OrleansPim.Stores.Azure;

/// <summary>Acquires one region's Entra ID tokens in the background, independently of the requests that wait for them.</summary>
/// <param name="source">The token source, such as the environment, a workload identity or a managed identity.</param>
/// <param name="time">The clock.</param>
/// <remarks>
/// Thread-safe. A request is canceled at the replica timeout, and would cancel its token acquisition too, so a slower source would never deliver.
/// All requests therefore share one acquisition, which continues without waiters. A request stops waiting before the replica timeout, so that the
/// failure names the token rather than the account. A failed acquisition is not repeated at once, because some sources start external programs.
/// Tokens are cached by the storage client and the source, not here.
/// </remarks>
internal sealed class SharedTokens(TokenCredential source, TimeProvider time) : TokenCredential
{
    private readonly Lock _gate = new();
    private Task<AccessToken>? _attempt;
    private string _wanted = "";
    private long _endedAt;

    /// <inheritdoc/>
    /// <exception cref="AuthenticationFailedException">The acquisition failed or did not finish in time.</exception>
    public override async ValueTask<AccessToken> GetTokenAsync(TokenRequestContext requestContext, CancellationToken cancellationToken)
    {
        try
        {
            return await AttemptFor(requestContext).WaitAsync(AzureLimits.TokenWait, time, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException failure)
        {
            throw new AuthenticationFailedException("No token arrived in time. The token request is still pending.", failure);
        }
    }

    /// <summary>Not used: every request of a region store is asynchronous.</summary>
    /// <exception cref="NotSupportedException">Always.</exception>
    public override AccessToken GetToken(TokenRequestContext requestContext, CancellationToken cancellationToken) => throw new NotSupportedException();

    private Task<AccessToken> AttemptFor(TokenRequestContext wanted)
    {
        // The parameters that can differ between token requests.
        var name = $"{string.Join(' ', wanted.Scopes)}\n{wanted.TenantId}\n{wanted.Claims}";
        lock (_gate)
        {
            if (_attempt is { } attempt && _wanted == name && (!attempt.IsCompleted || IsFailureOfNow(attempt)))
                return attempt;
            _wanted = name;
            _attempt = AcquireAsync(wanted);
            _ = ObserveAsync(_attempt);
            return _attempt;
        }
    }

    private bool IsFailureOfNow(Task attempt) =>
        attempt.IsFaulted && time.GetElapsedTime(Interlocked.Read(ref _endedAt)) < AzureLimits.TokenPause;

    private async Task<AccessToken> AcquireAsync(TokenRequestContext wanted)
    {
        // Yields so that the source's synchronous work does not run under the lock.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        using var limit = new CancellationTokenSource(AzureLimits.TokenAttempt, time);
        try
        {
            // Times out even if the source ignores cancellation.
            return await source.GetTokenAsync(wanted, limit.Token).AsTask().WaitAsync(limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException failure)
        {
            throw new AuthenticationFailedException("The token provider did not respond.", failure);
        }
        finally
        {
            Interlocked.Exchange(ref _endedAt, time.GetTimestamp());
        }
    }

    /// <summary>Observes a failure that no request is waiting for, to avoid an unobserved task exception.</summary>
    private static async Task ObserveAsync(Task attempt) => await attempt.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
