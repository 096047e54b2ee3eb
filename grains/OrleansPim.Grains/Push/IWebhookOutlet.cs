namespace OrleansPim.Grains.Push;

/// <summary>Receives the notifications for the operator's backend. A silo without a registered implementation sends none.</summary>
/// <remarks>Thread-safe. No method waits or throws, so a receiver never delays a commit.</remarks>
internal interface IWebhookOutlet
{
    /// <summary>Announces that a notification of a change at this time or later may follow, until the result is disposed.</summary>
    IDisposable Expect(DateTimeOffset since);

    /// <summary>Queues a notification.</summary>
    void Send(ChangeNotice notice);
}
