using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace OrleansPim.TestKit.Network;

/// <summary>A backend on the loopback address. It refuses a request without a valid Standard Webhooks signature under <see cref="Secret"/>.</summary>
internal sealed class WebhookReceiver : IAsyncDisposable
{
    private readonly HttpListener _listener = new();
    private readonly byte[] _key = RandomNumberGenerator.GetBytes(32);
    private readonly Task _serving;

    /// <param name="port">A free one.</param>
    public WebhookReceiver(int port)
    {
        Url = $"http://127.0.0.1:{port}/";
        _listener.Prefixes.Add(Url);
        _listener.Start();
        _serving = ServeAsync();
    }

    public string Url { get; }

    public string Secret => $"whsec_{Convert.ToBase64String(_key)}";

    /// <summary>The status of the next responses. With 0, requests get no response.</summary>
    public int Status { get; set; } = 204;

    /// <summary>The <c>Retry-After</c> of the next responses, if any.</summary>
    public string? RetryAfter { get; set; }

    /// <summary>All requests, oldest first, with the status that each got.</summary>
    public ConcurrentQueue<(string Id, string Body, int Status)> Requests { get; } = new();

    /// <summary>Returns the changes of the accepted requests, and forgets all requests.</summary>
    public List<JsonElement> Take()
    {
        var changes = new List<JsonElement>();
        while (Requests.TryDequeue(out var request))
        {
            if (request.Status == 204)
                changes.AddRange(JsonElement.Parse(request.Body).GetProperty("data").GetProperty("changes").EnumerateArray());
        }

        return changes;
    }

    /// <summary>Whether a request that names the subscriber has got this status.</summary>
    public bool HasSeen(string subscriber, int status = 204) =>
        Requests.Any(request => request.Status == status && request.Body.Contains($"\"subscriber\":\"{subscriber}\"", StringComparison.Ordinal));

    public async ValueTask DisposeAsync()
    {
        _listener.Abort();
        await _serving;
    }

    private async Task ServeAsync()
    {
        while (_listener.IsListening)
        {
            try
            {
                await AnswerAsync(await _listener.AcceptAsync());
            }
            catch (Exception exception) when (exception is HttpListenerException or InvalidOperationException or IOException)
            {
                // It was closed, or the sender was killed.
            }
        }
    }

    private async Task AnswerAsync(HttpListenerContext context)
    {
        using var reader = new StreamReader(context.Request.InputStream);
        var (headers, body) = (context.Request.Headers, await reader.ReadToEndAsync());
        var signature = HMACSHA256.HashData(_key, Encoding.UTF8.GetBytes($"{headers["webhook-id"]}.{headers["webhook-timestamp"]}.{body}"));
        var status = headers["webhook-signature"]?.Split(' ').Contains($"v1,{Convert.ToBase64String(signature)}") == true ? Status : 401;
        Requests.Enqueue((headers["webhook-id"]!, body, status));
        if (status == 0)
            return;
        using var response = context.Response;
        (response.StatusCode, response.ContentLength64, response.KeepAlive) = (status, 0, false);
        if (RetryAfter is not null)
            response.Headers.Add("Retry-After", RetryAfter);
    }
}
