using System.Net;
using System.Net.Sockets;
using System.Text;

namespace OrleansPim.Tests.Stores.Azure;

/// <summary>A server that reads each request and answers what it was told, or closes the connection instead.</summary>
internal sealed class ScriptedServer : IAsyncDisposable
{
    /// <summary>Ends an answer after which the connection is closed.</summary>
    private const char End = '\0';

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _work;
    private readonly Queue<string?> _answers;
    private readonly List<string> _requests = [];
    private readonly TaskCompletionSource _asked = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <param name="answers">In order, over all connections; <see langword="null"/> closes the connection after the request was read.</param>
    public ScriptedServer(params IEnumerable<string?> answers)
    {
        _answers = new(answers);
        _listener.Start();
        _work = AcceptAsync();
    }

    /// <summary>Where it listens.</summary>
    public Uri Address => new($"http://127.0.0.1:{((IPEndPoint)_listener.LocalEndpoint).Port}/");

    /// <summary>A container of an account that is this server.</summary>
    public string ConnectionString => $"DefaultEndpointsProtocol=http;AccountName=a;AccountKey=AAAA;BlobEndpoint={Address}a;";

    /// <summary>The first lines of the requests so far.</summary>
    public IReadOnlyList<string> Requests => [.. Heads.Select(head => head[..head.IndexOf("\r\n", StringComparison.Ordinal)])];

    /// <summary>The requests so far, without their bodies.</summary>
    public IReadOnlyList<string> Heads
    {
        get
        {
            lock (_requests)
                return [.. _requests];
        }
    }

    /// <summary>The body of the last request.</summary>
    public byte[] LastBody { get; private set; } = [];

    /// <summary>Ends with the first request.</summary>
    public Task Asked => _asked.Task;

    /// <summary>An answer's text.</summary>
    public static string Answer(string status, string headers, string body = "") =>
        $"HTTP/1.1 {status}\r\n{headers}Content-Length: {body.Length}\r\n\r\n{body}";

    /// <summary>An answer of which the connection brings the headers, and is closed before the body.</summary>
    public static string CutShort(string answer) => answer[..(answer.IndexOf("\r\n\r\n", StringComparison.Ordinal) + 4)] + End;

    /// <summary>An answer that stops in the middle of its body, on a connection that stays open.</summary>
    public static string FallSilent(string answer) => answer[..^1];

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _listener.Dispose();
        await _work;
        _stop.Dispose();
    }

    private async Task AcceptAsync()
    {
        var connections = new List<Task>();
        try
        {
            while (true)
                connections.Add(ServeAsync(await _listener.AcceptTcpClientAsync(_stop.Token)));
        }
        catch (Exception failure) when (failure is OperationCanceledException or SocketException or InvalidOperationException)
        {
            await Task.WhenAll(connections);
        }
    }

    private async Task ServeAsync(TcpClient client)
    {
        using var connection = client;
        try
        {
            var stream = connection.GetStream();
            while (await ReadRequestAsync(stream) is { } request)
            {
                string? answer;
                lock (_requests)
                {
                    _requests.Add(request);
                    answer = _answers.Count > 0 ? _answers.Dequeue() : null;
                }

                _asked.TrySetResult();
                if (answer is null)
                    return;
                await stream.WriteAsync(Encoding.ASCII.GetBytes(answer.TrimEnd(End)), _stop.Token);
                if (answer.EndsWith(End))
                    return;
            }
        }
        catch (Exception failure) when (failure is OperationCanceledException or IOException)
        {
            // The test is over, or the client has gone.
        }
    }

    private async Task<string?> ReadRequestAsync(NetworkStream stream)
    {
        var head = new StringBuilder();
        var one = new byte[1];
        while (!head.ToString().EndsWith("\r\n\r\n", StringComparison.Ordinal))
        {
            if (await stream.ReadAsync(one, _stop.Token) == 0)
                return null;
            head.Append((char)one[0]);
        }

        var lines = head.ToString().Split("\r\n");
        const string header = "Content-Length: ";
        var length = lines.FirstOrDefault(line => line.StartsWith(header, StringComparison.OrdinalIgnoreCase))?[header.Length..] ?? "0";
        var body = new byte[int.Parse(length, System.Globalization.CultureInfo.InvariantCulture)];
        await stream.ReadExactlyAsync(body, _stop.Token);
        LastBody = body;
        return head.ToString();
    }
}
