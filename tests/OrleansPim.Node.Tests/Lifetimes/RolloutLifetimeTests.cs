using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Client.Administration;
using OrleansPim.Silo.Processes;
using OrleansPim.Silo.Rollouts;
using OrleansPim.TestKit;
using OrleansPim.Tests.Lifetimes.Scripts;

namespace OrleansPim.Tests.Lifetimes;

/// <summary>Goal: no comparison stops a good version. Method: a lifetime without disasters, while the same code is rolled out to everybody.</summary>
[Trait("Category", "Slow")]
public sealed class RolloutLifetimeTests(ITestOutputHelper output)
{
    private static int Length => int.Parse(Environment.GetEnvironmentVariable("PIM_ROLLOUT_STEPS") ?? "150", CultureInfo.InvariantCulture);

    [Fact]
    public async Task Good_version_is_not_stopped()
    {
        var failure = await Lifetime.RunAsync(ScriptGenerator.GenerateWithoutStops(seed: Length, Length), RollOutAsync);

        Assert.True(failure is null, $"{failure?.Cause}\n\n{failure?.Log}");
    }

    private async Task RollOutAsync(Lifetime life, Func<Task> live)
    {
        await life.Service.StartRolloutAsync();
        await live();

        // The gateways report in real time, so after skipped time they seem silent until their next report. This makes that case certain.
        life.Service.Clock.Skip(TimeSpan.FromMinutes(1));
        var control = life.Service.Services.GetRequiredService<RolloutControl>();
        var stop = TestContext.Current.CancellationToken;
        var report = await control.ReportAsync(stop);
        await Eventually.HoldsAsync("the gateways report again", HaveGatewaysReportedAsync, Explain);

        output.WriteLine($"{report.Evidence}");
        Assert.True(report is { State: RolloutState.Running, Problems: [], MissingEvidence: [] }, Explain());

        // The report has no problem while the heartbeats of both gateways are stale.
        var list = life.Service.Services.GetRequiredService<IGrainFactory>().GetGrain<IProcessListGrain>(0);
        await Eventually.HoldsAsync("both gateways send heartbeats", AreBothGatewaysRunningAsync);

        async Task<bool> AreBothGatewaysRunningAsync()
        {
            var processes = await list.GetAsync(stop);
            return processes.Count(IsRunningGateway) == 2;
        }

        async Task<bool> HaveGatewaysReportedAsync()
        {
            report = await control.ReportAsync(stop);
            return !LacksOnlyGatewayReports(report);
        }

        string Explain() => string.Join('\n', [report.Describe(), .. report.Problems, .. report.MissingEvidence]);
    }

    private static bool LacksOnlyGatewayReports(RolloutReport report)
    {
        var isOtherwiseGood = report is { State: RolloutState.Running, MissingEvidence: [] } && report.Problems.All(IsAboutSilentGateway);
        var isGatewaySilent = report.Problems.Count > 0 || report.Evidence?.GatewayRequests is null;
        return isOtherwiseGood && isGatewaySilent;
    }

    private static bool IsRunningGateway(ProcessSighting seen) =>
        seen is { Process.Role: "gateway", HasEnded: false } && seen.Silence <= 3 * ProcessListGrain.HeartbeatInterval;

    private static bool IsAboutSilentGateway(string problem) =>
        problem.StartsWith("No gateway of the old version reports", StringComparison.Ordinal)
        || problem.StartsWith("Too few old gateways run", StringComparison.Ordinal);
}
