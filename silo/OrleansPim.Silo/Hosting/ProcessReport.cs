using Microsoft.Extensions.DependencyInjection.Extensions;
using OrleansPim.Gateway;
using OrleansPim.Silo.Monitoring.Metrics;
using OrleansPim.Silo.Processes;
using OrleansPim.Silo.Rollouts.Observing;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Hosting;

/// <summary>Everything that a process regularly reports to its cluster.</summary>
/// <remarks>
/// Each part is one grain call on its own timer, so a slow or failing part delays no other. The parts cannot share one call: released silos know only these
/// calls, and the judge of a rollout runs on an old silo.
/// </remarks>
internal static class ProcessReport
{
    public static void AddProcessReport(this IServiceCollection services, NodeSettings settings)
    {
        var role = settings.Node.Role;
        if (role is NodeRole.Gateway)
        {
            services.AddPart<JudgeReporter>(judge => new("CallReportJob", JudgeReporter.Interval, judge.SendCountsAsync));
            services.AddPart<JudgeReporter>(judge => new("ReceiptJob", JudgeReporter.Interval, judge.SendReceiptsAsync));
            services.AddPart<JudgeReporter>(judge => new("ReadSampleJob", JudgeReporter.Interval, judge.SendReadsAsync));
        }

        if (role.ServesPhones())
            services.AddPart<TrafficExchange>(traffic => new("TrafficJob", TrafficExchange.Interval, traffic.RunAsync));
        if (role is NodeRole.All or NodeRole.Silo or NodeRole.Gateway)
            services.AddPart<ProcessBeat>(beat => new("ProcessBeat", ProcessListGrain.HeartbeatInterval, beat.SendAsync, FailureEvent: 5501, beat.LeaveAsync));
        if (role is NodeRole.Silo or NodeRole.Gateway && settings.KnowsRegions)
            services.AddPart<MassDeletionWatch>(deletions => new("MassDeletionWatch", NodeHistory.Interval, deletions.ExchangeAsync, FailureEvent: 5549));
    }

    public static void AddPart<TSource>(this IServiceCollection services, Func<TSource, ReportPart> partOf)
        where TSource : class
    {
        services.TryAddSingleton<TSource>();
        services.AddSingleton<IHostedService>(
            node => ActivatorUtilities.CreateInstance<PeriodicService<ReportPart>>(node, partOf(node.GetRequiredService<TSource>())));
    }
}

/// <summary>One part of the <see cref="ProcessReport"/>.</summary>
internal sealed record ReportPart(
    string Name, TimeSpan Period, Func<CancellationToken, Task> Send, int FailureEvent = IPeriodicJob.DefaultFailureEvent, Func<Task>? SendAtStop = null)
    : IPeriodicJob
{
    public bool RunsAtStart => true;

    public Task RunAsync(CancellationToken cancellationToken) => Send(cancellationToken);

    public Task StopAsync() => SendAtStop?.Invoke() ?? Task.CompletedTask;

    // The silos or regions may be unreachable, which other alerts report, or all silos may be too old to know the call.
    public bool IsExpected(Exception failure) => true;
}
