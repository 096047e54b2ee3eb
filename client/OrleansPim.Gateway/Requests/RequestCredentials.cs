namespace OrleansPim.Gateway.Requests;

/// <summary>Binds a request to the credential that it was authenticated with, so that the request ends when the credential does. Thread-safe.</summary>
/// <remarks>The grain checks the credential of each call. A request makes no call while it waits for a slow body, so that is checked separately.</remarks>
internal sealed class RequestCredentials(PimClient client, TimeProvider time)
{
    /// <summary>How old the last check may be when a part of the body is handed to the request.</summary>
    public static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    /// <summary>Returns the client with which a request makes all its calls, and binds the request's body to it.</summary>
    /// <param name="http">The request.</param>
    /// <param name="credential">The credential that it was authenticated with.</param>
    /// <param name="isForPerson">See <see cref="CallContext.IsForPerson"/>.</param>
    public SubscriberClient Bind(HttpContext http, CallerCredential credential, bool isForPerson = false)
    {
        var subscriber = client.Bind(credential, isForPerson);
        if (http.Request.ContentLength != 0 && !HttpMethods.IsGet(http.Request.Method))
            http.Request.Body = new CheckedBody(http.Request.Body, credential, subscriber, time);
        return subscriber;
    }

    // Throws InvalidException after a revocation.
    private sealed class CheckedBody(Stream body, CallerCredential credential, SubscriberClient subscriber, TimeProvider time) : ForwardStream
    {
        private long _checkedAt = time.GetTimestamp();

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken)
        {
            var read = await body.ReadAsync(buffer, cancellationToken);
            if (time.GetElapsedTime(_checkedAt) < CheckInterval)
                return read;
            var info = await subscriber.GetInfoAsync(ReadConsistency.Bounded, cancellationToken);
            _checkedAt = time.GetTimestamp();

            // A silo before 0.6.0 answers without a check.
            return credential.IsValidIn(info) ? read : throw CallerCredential.Revoked();
        }
    }
}
