namespace OrleansPim.Gateway.Requests;

/// <summary>Binds a request to the credential that it was authenticated with, so that the request ends when the credential does. Thread-safe.</summary>
/// <remarks>The grain checks the credential of each change. A read has no such check, so the credential is checked again while a slow body arrives.</remarks>
internal sealed class RequestCredentials(PimClient client, TimeProvider time)
{
    /// <summary>How old the last check may be when a part of the body is handed to the request.</summary>
    public static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    /// <summary>Attaches a credential to all later grain calls of the calling <see langword="async"/> method, and to the request's body.</summary>
    /// <remarks>Reading the body then throws <see cref="InvalidException"/> with <see cref="InvalidReason.CredentialRevoked"/> after a revocation.</remarks>
    public void Attach(HttpContext http, CallerCredential credential)
    {
        credential.Announce();
        if (http.Request.ContentLength != 0 && !HttpMethods.IsGet(http.Request.Method))
            http.Request.Body = new CheckedBody(http.Request.Body, credential, client, time);
    }

    private sealed class CheckedBody(Stream body, CallerCredential credential, PimClient client, TimeProvider time) : ForwardStream
    {
        private long _checkedAt = time.GetTimestamp();

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken)
        {
            var read = await body.ReadAsync(buffer, cancellationToken);
            if (time.GetElapsedTime(_checkedAt) < CheckInterval)
                return read;
            var info = await client.Subscriber(credential.Subscriber).GetInfoAsync(ReadConsistency.Bounded, cancellationToken);
            _checkedAt = time.GetTimestamp();
            return credential.IsValidIn(info) ? read : throw CallerCredential.Revoked();
        }
    }
}
