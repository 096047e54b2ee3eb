using System.Net.Sockets;
using MailKit;

namespace OrleansPim.Outbound.Mail;

/// <summary>Keeps SMTP connections open between the mails of a burst, because providers also limit logins. Thread-safe.</summary>
internal sealed class IdleConnections(TimeProvider time)
{
    /// <summary>Short, because a provider may allow all processes together only a few connections.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private readonly LinkedList<RelayClient> _idle = new();

    /// <summary>Takes the connection that was used last, so that a second one ends soon. The server may have closed it.</summary>
    public RelayClient? TryTake()
    {
        lock (_lock)
        {
            var client = _idle.Last?.Value;
            if (client is not null)
                _idle.RemoveLast();
            return client;
        }
    }

    /// <summary>Keeps a connection, and closes it unless it is taken within <see cref="Period"/>.</summary>
    public void Keep(RelayClient client)
    {
        LinkedListNode<RelayClient> entry;
        lock (_lock)
            entry = _idle.AddLast(client);
        CloseLaterAsync(entry).Ignore();
    }

    private async Task CloseLaterAsync(LinkedListNode<RelayClient> entry)
    {
        await Task.Delay(Period, time).ConfigureAwait(false);
        lock (_lock)
        {
            if (entry.List is null)
                return;
            _idle.Remove(entry);
        }

        using var client = entry.Value;
        using var deadline = new CancellationTokenSource(Period, time);
        try
        {
            await client.DisconnectAsync(quit: true, deadline.Token).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is IOException or SocketException or ProtocolException or OperationCanceledException)
        {
            // Every mail of this connection has had its response.
        }
    }
}
