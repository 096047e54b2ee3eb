using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Client.Administration;
using OrleansPim.Silo.Rollouts;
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
        var report = await life.Service.Services.GetRequiredService<RolloutControl>().ReportAsync(TestContext.Current.CancellationToken);
        output.WriteLine($"{report.Evidence}");
        Assert.True(report is { State: RolloutState.Running, Problems: [], MissingEvidence: [] }, report.Describe());
    }
}
