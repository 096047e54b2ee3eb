using System.Text.RegularExpressions;
using OrleansPim.Client.Administration;
using OrleansPim.TestKit;

namespace OrleansPim.ClusterTests.Regressions;

/// <summary>
/// Goal: a rollout of a bad version stops itself, and the printed commands leave no item missing or wrong. Method: real processes and <c>pim</c>. The
/// processes of the bad version keep running during the repair, with the regression switched on.
/// </summary>
[Trait("Category", "Slow")]
public sealed class RolloutRegressionTests(MixedCluster cluster) : IClassFixture<MixedCluster>
{
    /// <summary>The rounds of syncs without a change after which the list of repairs counts as final.</summary>
    private const int QuietRounds = 4;

    /// <summary>
    /// The rounds of syncs in a row in which the new silo must have the owners. The silos admit a cohort up to 4 s apart, and until then one gateway may
    /// still reach an owner on the old silo.
    /// </summary>
    private const int ExposedRounds = 6;

    /// <summary>The rounds of syncs after which a regression that has not run is triggered again.</summary>
    private const int RoundsPerTrigger = 30;

    public static TheoryData<string> Names => RegressionCatalog.NamesOf(one => one.Place is RegressionPlace.Silo or RegressionPlace.Gateway);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory, MemberData(nameof(Names))]
    public async Task Bad_version_is_stopped_and_the_printed_commands_repair_everything(string name)
    {
        var regression = RegressionCatalog.Named(name);
        var owners = await Owner.AddAsync(cluster.OldSilo, cluster.OldGateway.Gateway, name, regression.Owners);
        await Task.WhenAll(owners.Select(regression.PrepareAsync));
        await cluster.OldSilo.AssertIntactAsync(owners);
        await ExposeAsync(regression, owners);
        var violations = await CountViolationsAsync();
        var failedChecks = await CountFailedChecksAsync();

        cluster.Switches.TurnOn(regression);
        try
        {
            await TriggerAsync(regression, owners);
            if (regression.StopReason is { } reason)
                await AwaitStopAsync(owners, reason);
            else
                await AbortAfterAlertAsync(owners, violations);
            if (regression.StopReason is Regression.FailedCheck or Regression.FailedReadCheck)
                await Eventually.HoldsAsync("a check has failed", async () => await CountFailedChecksAsync() > failedChecks, cluster.ToString);
            await RepairAsync(owners);

            await cluster.OldSilo.AssertIntactAsync([.. owners, .. cluster.Bystanders]);
            Assert.All([.. owners, .. cluster.Bystanders], owner => Assert.Empty(owner.Harmed));
        }
        finally
        {
            cluster.Switches.TurnOff(regression);
        }
    }

    private Task<RolloutReport> ReportAsync() => cluster.OldSilo.Administration.GetRolloutAsync(Stop);

    private async Task<double> CountViolationsAsync() => await cluster.NewSilo.CountViolationsAsync() + await cluster.NewGateway.CountViolationsAsync();

    // The old gateway checks the new silo's responses.
    private async Task<double> CountFailedChecksAsync() => await CountViolationsAsync() + await cluster.OldGateway.CountViolationsAsync();

    private Task SyncUntilAsync(Owner[] owners, string what, Func<Task<bool>> condition) =>
        OperatorSteps.SyncUntilAsync([.. owners, .. cluster.Bystanders], what, condition, cluster.ToString);

    private Task AwaitStopAlertAsync(int value) => Eventually.HoldsAsync(
        $"the alert's gauge is {value}", async () => await cluster.OldSilo.MeasureAsync("pim_rollout_stopped") == value, cluster.ToString);

    // Gives the owners to the new silo and the new gateway. With all switches off, that must stop nothing.
    private async Task ExposeAsync(Regression regression, Owner[] owners)
    {
        var isInSilo = regression.Place == RegressionPlace.Silo;
        await cluster.StartRolloutAsync(owners);
        foreach (var owner in isInSilo ? [] : owners)
            owner.Gateway = cluster.NewGateway.Gateway;
        var rounds = 0;
        await SyncUntilAsync(owners, "the new version serves the owners", async () =>
        {
            var report = await ReportAsync();
            Assert.True(report.State == RolloutState.Running, report.Describe());
            var hasOwners = await cluster.CountOnNewSiloAsync() == owners.Length;
            rounds = hasOwners ? rounds + 1 : 0;
            return rounds >= ExposedRounds && report.Evidence is { Cohort.Calls: > 0, GatewayRequests: > 0 };
        });
    }

    // On a busy machine the new silo may miss its probes. The old silo then serves the owners for a while, and may get the trigger.
    private async Task TriggerAsync(Regression regression, Owner[] owners)
    {
        await Task.WhenAll(owners.Select(regression.TriggerAsync));
        if (cluster.Switches.HasRun(regression))
            return;
        var rounds = 0;
        await SyncUntilAsync(owners, "the regression runs", async () =>
        {
            rounds++;
            var isOverdue = rounds % RoundsPerTrigger == 0 && !cluster.Switches.HasRun(regression);
            if (isOverdue && regression.Place == RegressionPlace.Silo)
            {
                await Task.WhenAll(owners.Select(regression.PrepareAsync));
                await Task.WhenAll(owners.Select(regression.TriggerAsync));
            }

            return cluster.Switches.HasRun(regression);
        });
    }

    private async Task AwaitStopAsync(Owner[] owners, string reason)
    {
        await SyncUntilAsync(owners, "the rollout stops", async () => (await ReportAsync()).State == RolloutState.Stopped);
        var report = await ReportAsync();
        Assert.True(Regex.IsMatch(report.Reason ?? string.Empty, reason), $"The reason should match '{reason}'. {report.Describe()}\n{cluster}");
        await AwaitStopAlertAsync(1);
    }

    // The rollout keeps running, and the operator aborts it.
    private async Task AbortAfterAlertAsync(Owner[] owners, double violations)
    {
        await SyncUntilAsync(owners, "the alert fires", async () => await CountViolationsAsync() > violations);
        (await cluster.OldSilo.AskAsync("rollout", "abort")).Succeeded();
    }

    // Follows the runbook PimRolloutStopped.
    private async Task RepairAsync(Owner[] owners)
    {
        await SyncUntilAsync(owners, "the new silo serves nobody", async () => await cluster.CountOnNewSiloAsync() == 0);
        var lists = new List<string>();
        await SyncUntilAsync(owners, "the list of repairs is final", async () =>
        {
            var report = await ReportAsync();
            lists.Add(string.Join('\n', [.. report.Affected, .. report.RevertCommands, report.ResyncCommand]));
            return lists.TakeLast(QuietRounds).Count(list => list == lists[^1]) == QuietRounds;
        });

        var status = (await cluster.OldSilo.AskAsync("rollout", "status")).Output;
        TestContext.Current.TestOutputHelper?.WriteLine(status);
        foreach (var command in status.Split('\n').Where(line => line.StartsWith("  pim ", StringComparison.Ordinal)))
            (await cluster.OldSilo.AskAsync(command.Trim().Split(' ')[1..])).Succeeded();
        await cluster.OldSilo.Administration.AbortRolloutAsync(forgets: false, Stop);
        await AwaitStopAlertAsync(0);
    }
}
