using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Push;
using OrleansPim.Outbound.Network;

namespace OrleansPim.Outbound.Push;

/// <summary>Handles the hints of a silo's grains outside any commit: merges, paces, sends, retries, and removes dead registrations.</summary>
/// <remarks>Thread-safe; one for a process.</remarks>
internal sealed partial class PushOutlet : BackgroundService, IPushOutlet
{
    /// <summary>Changes of a collection within this time are merged into one message.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromSeconds(1);

    /// <summary>The time between two attempts, unless the push service names another.</summary>
    public static readonly TimeSpan RetryInterval = TimeSpan.FromMinutes(1);

    /// <summary>A registration is removed once its messages have been failing for this long.</summary>
    public static readonly TimeSpan GiveUpAfter = TimeSpan.FromDays(3);

    /// <summary>The released name of the meter, which is not the name of this assembly.</summary>
    public const string MeterName = "OrleansPim.Gateway";

    /// <summary>The category of all messages about pushes. Operators name it in their log filters.</summary>
    public const string LogCategory = "OrleansPim.Gateway.Push";

    private const int MaximumFailing = 50_000;

    /// <summary>The merge window for hints to a share recipient's grain. It is short, because <see cref="Window"/> is added to it.</summary>
    private static readonly TimeSpan LinkWindow = TimeSpan.FromMilliseconds(100);

    private readonly PushSender _sender;
    private readonly PimClient _client;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly HintQueue<(string, CollectionId), PushRegistration> _messages;
    private readonly HintQueue<CollectionId, LinkHint> _links;
    private readonly ConcurrentDictionary<(SubscriberId, PushId), DateTimeOffset> _failingSince = new();
    private readonly OutcomeCounter<PushOutcome> _outcomes = new();
    private readonly PushPacer _pacer;
    private readonly PushFailureLog _failures;

    public PushOutlet(PushSender sender, PimClient client, IOptions<PushOptions> options, IMeterFactory meters, TimeProvider time, ILoggerFactory loggers)
    {
        var logger = loggers.CreateLogger(LogCategory);
        (_sender, _client, _time, _logger) = (sender, client, time, logger);
        (_pacer, _failures) = (new PushPacer(options.Value, time), new PushFailureLog(logger, time));
        _messages = new(Window, (_, newer) => newer, (subscriber, registration, stop) => GuardAsync(SendAsync(subscriber, registration, stop), stop), time)
        {
            Admit = AdmitAsync,
        };
        _links = new(LinkWindow, Merge, (holder, hint, stop) => GuardAsync(ForwardAsync(holder, hint, stop), stop), time);
        var meter = meters.Create(MeterName);
        meter.CreateObservableCounter(
            "pim.push.messages", () => _outcomes.Read("outcome"), description: "Attempts to notify a device of a change, by outcome.");
        meter.CreateObservableGauge("pim.push.waiting", () => Waiting, description: "Push messages that are queued or being sent.");
    }

    /// <summary>The total number of entries in both queues.</summary>
    public int Waiting => _messages.Count + _links.Count;

    /// <inheritdoc/>
    public void Send(SubscriberId subscriber, PushRegistration registration)
    {
        if (!_messages.Offer(subscriber, (registration.Address, registration.Collection), registration))
            Count(PushOutcome.Dropped);
    }

    /// <inheritdoc/>
    public void Forward(SubscriberId holder, LinkHint hint)
    {
        if (!_links.Offer(holder, hint.Address, hint))
            Count(PushOutcome.Dropped);
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // Both queues end only on cancellation, which abandons the deliveries in progress.
        var queues = Task.WhenAll(_messages.RunAsync(stoppingToken), _links.RunAsync(stoppingToken));
        await queues.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    // A device may be omitted from a merged hint only if it made all of the merged changes.
    private static LinkHint Merge(LinkHint older, LinkHint newer) => older.Omission == newer.Omission ? newer : newer with { Omission = null };

    private async Task<bool> AdmitAsync(SubscriberId subscriber, PushRegistration registration, CancellationToken cancellationToken)
    {
        if (_sender.FindAddress(registration) is not { } address || await _pacer.WaitAsync(subscriber, registration.Device, address, cancellationToken))
            return true;
        Count(PushOutcome.Dropped);
        _failures.Report(address.Host, $"too many messages wait for this host, which is paused or limited by {PushOptions.Section}");
        return false;
    }

    private async Task<TimeSpan?> SendAsync(SubscriberId subscriber, PushRegistration registration, CancellationToken cancellationToken)
    {
        var answer = await _sender.SendAsync(registration, cancellationToken);
        if (_sender.FindAddress(registration) is { } address)
        {
            _pacer.Record(subscriber, registration.Device, address, answer);
            if (answer.Outcome is PushOutcome.Failed or PushOutcome.Postponed)
                _failures.Report(address.Host, answer.Reason);
        }

        Count(answer.Outcome);
        var key = (subscriber, registration.Id);
        if (answer.Outcome is not (PushOutcome.Sent or PushOutcome.Gone) && !HasFailedTooLong(key))
            return answer.IsFinal ? null : answer.RetryAfter ?? RetryInterval;
        _failingSince.TryRemove(key, out _);
        if (answer.Outcome != PushOutcome.Sent)
            await _client.Operator.Subscriber(subscriber).Push.UnregisterAsync(registration.Id, DeviceId.Administration, cancellationToken);
        return null;
    }

    private async Task<TimeSpan?> ForwardAsync(SubscriberId holder, LinkHint hint, CancellationToken cancellationToken)
    {
        await _client.Operator.Subscriber(holder).Push.HintAsync(hint, cancellationToken);
        return null;
    }

    private bool HasFailedTooLong((SubscriberId, PushId) key)
    {
        // Expired registrations are never removed from this dictionary, so it is cleared when it is full.
        if (_failingSince.Count >= MaximumFailing)
            _failingSince.Clear();
        var now = _time.GetUtcNow();
        return now - _failingSince.GetOrAdd(key, now) >= GiveUpAfter;
    }

    // An exception from one delivery must not stop later deliveries.
    private async Task<TimeSpan?> GuardAsync(Task<TimeSpan?> delivery, CancellationToken cancellationToken)
    {
        try
        {
            return await delivery;
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            Count(PushOutcome.Dropped);
            LogDropped(_logger, exception is PimException ? LogLevel.Debug : LogLevel.Warning, exception);
            return null;
        }
    }

    private void Count(PushOutcome outcome) => _outcomes.Add(outcome);

    [LoggerMessage(EventId = 4302, Message = "A change notification was dropped. Devices will get the change at their next sync.")]
    private static partial void LogDropped(ILogger logger, LogLevel level, Exception exception);
}
