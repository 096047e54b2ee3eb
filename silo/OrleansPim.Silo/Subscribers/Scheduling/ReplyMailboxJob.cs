using System.Diagnostics.Metrics;
using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Outbound.Mail;
using OrleansPim.Outbound.Scheduling;
using OrleansPim.Silo.Cluster;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Subscribers.Scheduling;

/// <summary>Runs the <see cref="ReplyReader"/> on one silo of the cluster while scheduling is on. Only that silo reports the gauges.</summary>
internal sealed partial class ReplyMailboxJob : IPeriodicJob
{
    private readonly ReplyReader _reader;
    private readonly Func<bool> _isDue;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private volatile Reading? _last;
    private string? _failure;

    public ReplyMailboxJob(
        ReplyReader reader, IOptions<SchedulingOptions> options, ISchedulingOutlet outlet, SiloElection election, IMeterFactory meters, TimeProvider time,
        ILogger<ReplyMailboxJob> logger)
    {
        (_reader, _time, _logger) = (reader, time, logger);
        _isDue = () => options.Value.HasMailbox && outlet.IsEnabled && election.IsElected;
        var meter = meters.Create(SiloMeter.Name);
        meter.CreateObservableGauge(
            "pim.scheduling.mailbox.mails", () => Read(last => last.Remaining), description: "Mails left in the inbox of the reply mailbox.");
        meter.CreateObservableGauge(
            "pim.scheduling.mailbox.age", () => Read(last => time.GetElapsedTime(last.At).TotalSeconds), "s", "Time since the reply mailbox was last read.");
    }

    public TimeSpan Period => TimeSpan.FromSeconds(30);

    public bool IsExpected(Exception failure) => failure is MailException;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        _last = _isDue() ? _last ?? new Reading(_time.GetTimestamp(), Remaining: 0) : null;
        if (_last is null)
            return;
        try
        {
            var remaining = await _reader.ReadAsync(cancellationToken);
            (_last, _failure) = (new Reading(_time.GetTimestamp(), remaining), null);
        }
        catch (MailException exception) when (exception.Message != _failure)
        {
            LogUnreadable(_logger, _failure = exception.Message);
            throw;
        }
    }

    [LoggerMessage(5591, LogLevel.Warning, "The reply mailbox cannot be read, so the replies of guests wait there: {Reason}")]
    private static partial void LogUnreadable(ILogger logger, string reason);

    private Measurement<double>[] Read(Func<Reading, double> read) => _last is { } last ? [new(read(last))] : [];

    private sealed record Reading(long At, int Remaining);
}
