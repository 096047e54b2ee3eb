using System.Diagnostics.Metrics;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Sharing;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Push;
using OrleansPim.Outbound.Webhooks;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Webhooks;

namespace OrleansPim.Silo.Subscribers.Webhooks;

/// <summary>Recreates lost notifications: it reads every subscriber's head, and reports those that changed since the oldest possibly lost one.</summary>
/// <remarks>Each run handles one page, and advances the cursor only after the receiver has accepted all of it. A failed page is repeated.</remarks>
internal sealed partial class WebhookCatchUp : IPeriodicJob
{
    /// <summary>The allowance for clock skew. Only the newest entry's time is compared, and a silo whose clock is behind may have written it.</summary>
    public static readonly TimeSpan ClockMargin = TimeSpan.FromMinutes(1);

    /// <summary>After so many failures of a page, a subscriber that cannot be read counts as changed, so that it does not stop the pass.</summary>
    private const int MaximumFailures = 10;

    private readonly WebhookHeartbeat _heartbeat;
    private readonly WebhookSender _sender;
    private readonly SubscriberListing _subscribers;
    private readonly LedgerSettings _settings;
    private readonly PimClient _client;
    private readonly ILogger _logger;
    private int _failures;

    public WebhookCatchUp(
        WebhookHeartbeat heartbeat, WebhookSender sender, SubscriberListing subscribers, LedgerSettings settings, PimClient client, IMeterFactory meters,
        ILogger<WebhookCatchUp> logger)
    {
        (_heartbeat, _sender, _subscribers, _settings, _client, _logger) = (heartbeat, sender, subscribers, settings, client, logger);
        meters.Create(SiloMeter.Name).CreateObservableGauge(
            "pim.webhook.catching_up", () => heartbeat.Own is null ? 0 : 1, description: "1 while this silo searches the ledgers for lost notifications.");
    }

    public TimeSpan Period => TimeSpan.FromSeconds(1);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (_heartbeat.Own is not { } catchUp || _sender.IsPaused)
            return;
        var page = await _subscribers.QueryAsync(catchUp.Cursor, SubscriberList.MaximumLimit, cancellationToken);
        var found = new IReadOnlyList<ChangeNotice>[page.Subscribers.Count];
        var pace = new ParallelOptions { MaxDegreeOfParallelism = SubscriberRound.Pace.Parallel, CancellationToken = cancellationToken };
        try
        {
            await Parallel.ForAsync(0, found.Length, pace, async (index, stop) => found[index] = await FindAsync(page.Subscribers[index], catchUp.Since, stop));
        }
        catch (Exception exception) when (IsExpected(exception))
        {
            _failures++;
            throw;
        }
        var merged = found.SelectMany(notices => notices).GroupBy(notice => notice.Subscriber).Select(same => same.Aggregate((one, other) => one.Merge(other)));
        foreach (var notices in merged.Chunk(WebhookBatch.MaximumNotices))
        {
            var batch = new WebhookBatch(_settings.Ids.NextId(), notices);
            if (!await _sender.TrySendAsync(batch.Id, batch.ToJson(), cancellationToken))
                return;
        }

        await _heartbeat.AdvanceAsync(catchUp, page.After, cancellationToken);
        _failures = 0;
        if (page.After is null)
            LogDone(_logger, catchUp.Since);
    }

    public bool IsExpected(Exception failure) => failure is ReplicationException or PimException;

    private async Task<IReadOnlyList<ChangeNotice>> FindAsync(string id, DateTimeOffset since, CancellationToken cancellationToken)
    {
        if (!SubscriberId.TryParse(id, out var subscriber))
            return [];

        var own = new ChangeNotice(subscriber, ChangeKinds.All, since);
        try
        {
            if (await ReadLastChangeAsync(id, cancellationToken) < since - ClockMargin)
                return [];
            var grants = await ReadGrantsAsync(_client.Operator.Subscriber(subscriber), cancellationToken);
            return
            [
                own,
                .. grants.Where(grant => grant.State == ShareState.Accepted)
                    .Select(grant => new ChangeNotice(grant.With, ChangeNotice.KindOf(grant.Collection), since)),
            ];
        }
        catch (Exception exception) when (IsExpected(exception) && _failures >= MaximumFailures)
        {
            return [own];
        }
    }

    // A missing or damaged head gives null, which counts as a change.
    private async Task<DateTimeOffset?> ReadLastChangeAsync(string id, CancellationToken cancellationToken)
    {
        var keys = new LedgerKeys(new LedgerId(id));
        await using var register = _settings.NewRegister(keys.Head);
        try
        {
            return (await register.ReadAsync(cancellationToken) is { } value ? LedgerHead.Read(keys.Id, value.Payload) : null) switch
            {
                { Tail: [.., var newest] } => Entry.Read(newest).Time,
                { Segments: [.., { LastTimeUnixMs: > 0 and <= Entry.LatestTime } newest] } => DateTimeOffset.FromUnixTimeMilliseconds(newest.LastTimeUnixMs),
                _ => null,
            };
        }
        catch (CorruptReplicasException)
        {
            return null;
        }
    }

    // One subscriber that cannot be served must not stop the pass. Its shares are not served either.
    private static async Task<IReadOnlyList<ShareGrant>> ReadGrantsAsync(SubscriberClient subscriber, CancellationToken cancellationToken)
    {
        try
        {
            return (await subscriber.GetInfoAsync(ReadConsistency.Linearizable, cancellationToken)).Shares?.Grants ?? [];
        }
        catch (Exception exception) when (exception is InvalidException or CorruptException)
        {
            return [];
        }
        catch (UnavailableException)
        {
            if ((await subscriber.GetStandingAsync(cancellationToken)).Hold is null)
                throw;
            return [];
        }
    }

    [LoggerMessage(9402, LogLevel.Information, "A webhook catch-up has reported all subscribers that changed since {Since:u}.")]
    private static partial void LogDone(ILogger logger, DateTimeOffset since);
}
