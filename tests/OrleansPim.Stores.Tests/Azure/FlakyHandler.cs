using System.Net;
using System.Net.Sockets;

namespace OrleansPim.Tests.Stores.Azure;

/// <summary>Fails some requests in passing: half of them are refused as too many, of the others the answer is lost with its connection.</summary>
/// <param name="one">One in so many.</param>
/// <param name="seed">Determines which.</param>
internal sealed class FlakyHandler(int one, int seed) : DelegatingHandler(new SocketsHttpHandler())
{
    private readonly Random _random = new(seed);

    /// <summary>How many failed.</summary>
    public int Failed { get; private set; }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        int luck;
        lock (_random)
        {
            luck = _random.Next(2 * one);
            Failed += luck < 2 ? 1 : 0;
        }

        if (luck == 0)
        {
            var busy = new HttpResponseMessage(HttpStatusCode.ServiceUnavailable) { RequestMessage = request, Content = new ByteArrayContent([]) };
            busy.Headers.Add("x-ms-request-id", "1");
            busy.Headers.Add("x-ms-error-code", "ServerBusy");
            return busy;
        }

        var answer = await base.SendAsync(request, cancellationToken);
        if (luck > 1)
            return answer;
        answer.Dispose();
        throw new HttpRequestException("The connection was reset.", new SocketException((int)SocketError.ConnectionReset));
    }
}
