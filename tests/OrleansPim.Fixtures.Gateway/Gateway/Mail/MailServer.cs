using System.Buffers;
using System.Net;
using System.Threading.Channels;
using MimeKit;
using OrleansPim.Clustering.Hosting;
using OrleansPim.Outbound.Mail;
using SmtpServer;
using SmtpServer.ComponentModel;
using SmtpServer.Net;
using SmtpServer.Protocol;
using SmtpServer.Storage;

namespace OrleansPim.Tests.Gateway.Mail;

/// <summary>A small SMTP server on loopback, without TLS, that keeps what it takes.</summary>
internal sealed class MailServer : MessageStore, IAsyncDisposable
{
    /// <summary>It takes nothing for this address.</summary>
    public const string Unknown = "nobody@example.org";

    /// <summary>It responds with 451 for this address.</summary>
    public const string Busy = "busy@example.org";

    private readonly Channel<MimeMessage> _taken = Channel.CreateUnbounded<MimeMessage>();
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _listens = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly int _port;
    private Task _running = Task.CompletedTask;

    private MailServer(int port) => _port = port;

    /// <summary>How many messages nobody has read.</summary>
    public int Unread => _taken.Reader.Count;

    public static async Task<MailServer> StartAsync(int? port = null)
    {
        var server = new MailServer(port ?? FreePort.Take());
        var listeners = new EndpointListenerFactory();
        listeners.EndpointStarted += (_, _) => server._listens.TrySetResult();
        var services = new ServiceProvider();
        services.Add(server);
        services.Add(listeners);
        var options = new SmtpServerOptionsBuilder().ServerName("localhost").Endpoint(endpoint => endpoint.Endpoint(new IPEndPoint(IPAddress.Loopback, server._port))).Build();
        server._running = new SmtpServer.SmtpServer(options, services).StartAsync(server._stop.Token);
        await await Task.WhenAny(server._listens.Task, server._running);
        return server;
    }

    /// <summary>Has mail sent here.</summary>
    public void Configure(MailOptions options) =>
        (options.Server, options.PlainText, options.From, options.PagesUrl) = ($"smtp://127.0.0.1:{_port}", true, "Example Cloud <help@example.org>", new Uri("https://pim.example.org"));

    /// <summary>Waits for the next message.</summary>
    public Task<MimeMessage> ReadAsync() => _taken.Reader.ReadAsync(TestContext.Current.CancellationToken).AsTask().WaitAsync(TimeSpan.FromMinutes(2), TimeProvider.System);

    public override async Task<SmtpResponse> SaveAsync(ISessionContext context, IMessageTransaction transaction, ReadOnlySequence<byte> buffer, CancellationToken cancellationToken)
    {
        if (transaction.To.Any(to => $"{to.User}@{to.Host}" == Unknown))
            return new SmtpResponse(SmtpReplyCode.MailboxUnavailable, $"5.1.1 {Unknown} is not known");
        if (transaction.To.Any(to => $"{to.User}@{to.Host}" == Busy))
            return new SmtpResponse((SmtpReplyCode)451, "try again later");
        var message = await MimeMessage.LoadAsync(new MemoryStream(buffer.ToArray()), cancellationToken);
        message.Headers.Insert(0, HeaderId.ReturnPath, $"<{transaction.From.User}@{transaction.From.Host}>");
        await _taken.Writer.WriteAsync(message, cancellationToken);
        return SmtpResponse.Ok;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }
}
