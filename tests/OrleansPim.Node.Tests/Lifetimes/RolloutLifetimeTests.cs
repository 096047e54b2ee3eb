using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Client.Administration;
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
        var report = await AwaitVerdictAsync(life.Service.Services.GetRequiredService<RolloutControl>());
        output.WriteLine($"{report.Evidence}");
        Assert.True(report.State == RolloutState.Running, report.Describe());
    }

    /// <summary>Waits until the rollout has stopped, or has all its evidence and no problem.</summary>
    private static async Task<RolloutReport> AwaitVerdictAsync(RolloutControl control)
    {
        var stop = TestContext.Current.CancellationToken;
        var report = await control.ReportAsync(stop);
        await Eventually.HoldsAsync("the rollout may advance", HasVerdictAsync, Explain);
        return report;

        async Task<bool> HasVerdictAsync()
        {
            report = await control.ReportAsync(stop);
            var mayAdvance = report is { Problems: [], MissingEvidence: [], Evidence.GatewayRequests: not null };
            return mayAdvance || report.State != RolloutState.Running;
        }

        string Explain() => string.Join('\n', [.. report.Problems, .. report.MissingEvidence, $"{report.Evidence}"]);
    }
}
