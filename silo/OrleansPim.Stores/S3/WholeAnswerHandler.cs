namespace OrleansPim.Stores.S3;

/// <summary>Returns a response only when it is complete, so that the timeout also covers a server that stops in the middle of the body.</summary>
/// <param name="timeoutOf">Returns how long a request may take, from its first byte to the last byte of the response.</param>
/// <param name="longest">The maximum length of a response, in bytes.</param>
/// <param name="findings">Receives every response.</param>
/// <param name="time">The clock.</param>
internal sealed class WholeAnswerHandler(Func<HttpRequestMessage, TimeSpan> timeoutOf, int longest, S3Findings findings, TimeProvider time) : DelegatingHandler
{
    /// <inheritdoc/>
    /// <exception cref="S3TimeoutException">The request took too long.</exception>
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        using var timer = new CancellationTokenSource(timeoutOf(request), time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(timer.Token, cancellationToken);
        HttpResponseMessage? answer = null;
        try
        {
            answer = await base.SendAsync(request, stop.Token).ConfigureAwait(false);
            findings.See(request, answer);
            await answer.Content.LoadIntoBufferAsync(longest, stop.Token).ConfigureAwait(false);
            return answer;
        }
        catch (Exception failure)
        {
            answer?.Dispose();
            if (timer.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
                throw new S3TimeoutException(failure);
            if (answer is { IsSuccessStatusCode: true } && failure is HttpRequestException or IOException)
                throw new S3BrokenBodyException(failure);
            throw;
        }
    }
}

/// <summary>The exception that is thrown when a request times out. It is an <see cref="IOException"/>, so the vault's client repeats the request.</summary>
internal sealed class S3TimeoutException(Exception inner) : IOException("The request timed out.", inner);

/// <summary>The exception that is thrown when a response's body breaks off or is too long. SeaweedFS responds like that for a damaged object.</summary>
internal sealed class S3BrokenBodyException(Exception inner) : IOException("The response broke off.", inner);
