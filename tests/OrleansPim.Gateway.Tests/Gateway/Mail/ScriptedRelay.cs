using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using OrleansPim.Outbound.Mail;

namespace OrleansPim.Tests.Gateway.Mail;

/// <summary>An SMTP server on loopback whose responses a test chooses.</summary>
internal sealed class ScriptedRelay : IAsyncDisposable
{
    /// <summary>The step after the last line of a message. The other steps are the commands, and <c>GREETING</c>.</summary>
    public const string End = ".";

    /// <summary>As a response, closes the connection.</summary>
    public const string HangUp = "";

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _serving;

    public ScriptedRelay()
    {
        _listener.Start();
        _serving = ServeAsync();
    }

    /// <summary>If set, the server offers STARTTLS.</summary>
    public X509Certificate2? Certificate { get; init; }

    /// <summary>Returns the response to a step, or <see langword="null"/> for the usual one.</summary>
    public Func<string, string?> Respond { get; set; } = _ => null;

    /// <summary>No connection is greeted before this task completes.</summary>
    public Task Gate { get; init; } = Task.CompletedTask;

    /// <summary>The commands received, and <c>GREETING</c> for each connection.</summary>
    public ConcurrentQueue<string> Steps { get; } = new();

    public int Count(string step) => Steps.Count(line => line == step);

    public MailOptions NewOptions() => new() { Server = $"smtp://{_listener.LocalEndpoint}", PlainText = Certificate is null, From = "help@example.org" };

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _serving;
        _listener.Dispose();
        _stop.Dispose();
    }

    private async Task ServeAsync()
    {
        List<Task> sessions = [];
        try
        {
            while (true)
                sessions.Add(TalkAsync(await _listener.AcceptSocketAsync(_stop.Token)));
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(sessions);
        }
    }

    private async Task TalkAsync(Socket socket)
    {
        await using var plain = new NetworkStream(socket, ownsSocket: true);
        try
        {
            Steps.Enqueue("GREETING");
            await Gate.WaitAsync(_stop.Token);
            if (!await ReplyAsync(plain, "GREETING") || !await AnswerAsync(plain))
                return;
            await using var secure = new SslStream(plain);
            var context = SslStreamCertificateContext.Create(Certificate!, additionalCertificates: null, offline: true);
            await secure.AuthenticateAsServerAsync(new SslServerAuthenticationOptions { ServerCertificateContext = context }, _stop.Token);
            await AnswerAsync(secure);
        }
        catch (Exception exception) when (exception is IOException or AuthenticationException or OperationCanceledException)
        {
            // The client has left, or the test is over.
        }
    }

    /// <returns>Whether the client has asked for TLS.</returns>
    private async Task<bool> AnswerAsync(Stream stream)
    {
        using var reader = new StreamReader(stream, leaveOpen: true);
        var isInMessage = false;
        while (await reader.ReadLineAsync(_stop.Token) is { } line)
        {
            if (isInMessage && line != End)
                continue;
            Steps.Enqueue(line);
            if (!await ReplyAsync(stream, line.Split(' ')[0]))
                return false;
            if (line == "STARTTLS")
                return true;
            isInMessage = line == "DATA";
        }

        return false;
    }

    private async Task<bool> ReplyAsync(Stream stream, string step)
    {
        var response = Respond(step) ?? step switch
        {
            "GREETING" or "STARTTLS" => "220 ready",
            "EHLO" => $"250-relay.example\r\n{(Certificate is null ? string.Empty : "250-STARTTLS\r\n")}250 AUTH PLAIN",
            "AUTH" => "235 welcome",
            "DATA" => "354 go on",
            "QUIT" => "221 bye",
            _ => "250 ok",
        };
        if (response == HangUp)
            return false;
        await stream.WriteAsync(Encoding.ASCII.GetBytes(response + "\r\n"), _stop.Token);
        return true;
    }
}
