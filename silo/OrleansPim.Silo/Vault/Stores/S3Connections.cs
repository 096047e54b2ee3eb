using Amazon.Runtime;

namespace OrleansPim.Silo.Vault.Stores;

/// <summary>Makes the connections to a server of S3, which end with the client that uses them.</summary>
/// <param name="time">The clock.</param>
internal sealed class S3Connections(TimeProvider time) : HttpClientFactory
{
    /// <summary>All keys of a million subscribers are one file, which a slow line has to bring in this time.</summary>
    private static readonly TimeSpan RequestLimit = TimeSpan.FromMinutes(5);

    /// <inheritdoc/>
    public override HttpClient CreateHttpClient(IClientConfig clientConfig) => new(new WholeAnswerHandler(RequestLimit, time)
    {
        // The client follows by itself where a bucket has moved to.
        InnerHandler = new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false },
    })
    {
        Timeout = Timeout.InfiniteTimeSpan,
    };

    /// <inheritdoc/>
    /// <returns>None: no other client shares them.</returns>
    public override string? GetConfigUniqueString(IClientConfig clientConfig) => null;
}

/// <summary>Hands an answer on only once all of it is there, and gives a server that falls silent in the middle no more time than one that says nothing.</summary>
/// <remarks>A client's own timeout ends with the headers. What fails here, the client repeats like any failure of the network.</remarks>
/// <param name="limit">How long a request may take, from its first byte to the last one of the answer.</param>
/// <param name="time">The clock.</param>
internal sealed class WholeAnswerHandler(TimeSpan limit, TimeProvider time) : DelegatingHandler
{
    /// <inheritdoc/>
    /// <exception cref="IOException">It took too long.</exception>
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        using var timer = new CancellationTokenSource(limit, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(timer.Token, cancellationToken);
        HttpResponseMessage? answer = null;
        try
        {
            answer = await base.SendAsync(request, stop.Token);
            await answer.Content.LoadIntoBufferAsync(stop.Token);
            return answer;
        }
        catch (Exception failure)
        {
            answer?.Dispose();
            if (timer.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
                throw new IOException($"The response did not complete within {limit.TotalMinutes:0} minutes.", failure);
            throw;
        }
    }
}
