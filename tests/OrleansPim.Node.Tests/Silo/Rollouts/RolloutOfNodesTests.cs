using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Drills.Workload.Phones;
using OrleansPim.Silo.Cluster.Placement;
using OrleansPim.Silo.Hosting;
using OrleansPim.Silo.Rollouts;
using OrleansPim.Silo.Rollouts.Observing;
using OrleansPim.TestKit;
using static OrleansPim.Tests.Silo.Rollouts.RolloutNodes;

namespace OrleansPim.Tests.Silo.Rollouts;

/// <summary>Goal: a step needs evidence, and a stopped version serves nothing. Method: real silos and gateways of two versions, in this process.</summary>
[Trait("Category", "Slow")]
public sealed class RolloutOfNodesTests : IAsyncDisposable
{
    private readonly RolloutNodes _nodes = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Step_waits_for_evidence_and_an_aborted_version_runs_no_call_of_an_idle_subscriber()
    {
        await _nodes.InitializeRegionsAsync();
        var (old, gateway) = (await _nodes.StartAsync("silo"), await _nodes.StartAsync("gateway"));
        var admin = _nodes.AdministrationOf(old);
        var accounts = await Task.WhenAll(Enumerable.Range(0, 16).Select(number => admin.AddSubscriberAsync($"s{number}", "phone", Stop)));
        var (phones, cohort) = (PhonesOf(gateway), accounts.Skip(4).Select(account => account.Id).ToList());
        await admin.StartRolloutAsync(new RolloutRequest(Release) { Steps = [0, 100], Subscribers = cohort }, Stop);
        var (canary, newGateway) = (await _nodes.StartAsync("silo", NewVersion), await _nodes.StartAsync("gateway", NewVersion));
        var (hosted, others) = (canary.Services.GetRequiredService<LocalSubscribers>(), PhonesOf(newGateway));
        var refusal = await Assert.ThrowsAsync<AdministrationException>(() => admin.AdvanceRolloutAsync(Stop));
        Assert.Contains("0 of 10 changes of the cohort were compared", refusal.Message, StringComparison.Ordinal);

        var report = await admin.GetRolloutAsync(Stop);
        await Eventually.HoldsAsync("the step has enough evidence", async () =>
        {
            await EditAsync([.. phones, .. others]);
            await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System, Stop);
            report = await admin.GetRolloutAsync(Stop);
            return report.MissingEvidence.Count == 0 && hosted.All.Count() == cohort.Count;
        }, () => string.Join(' ', report.MissingEvidence));
        Assert.True(report is { State: RolloutState.Running, Evidence: { Reads: > 0, GatewayRequests: > 0, Decisions: > 0 } }, report.Describe());
        Assert.Equal(2, (await admin.AdvanceRolloutAsync(Stop)).Step);
        await Assert.ThrowsAsync<AdministrationException>(() => admin.AdvanceRolloutAsync(Stop));

        // The activations end as idle ones do, and the old silo keeps their addresses in its cache.
        await EditAsync(phones);
        var idle = hosted.All.ToList();
        idle.ForEach(context => context.Deactivate(new(DeactivationReasonCode.ActivationIdle, "Idle."), Stop));
        await Task.WhenAll(idle.Select(context => context.Deactivated));
        await admin.AbortRolloutAsync(forgets: false, Stop);
        await canary.Services.GetRequiredService<RolloutWatch>().RefreshAsync(Stop);
        var routes = gateway.Services.GetRequiredService<CallObserver>();
        await Eventually.HoldsAsync("the old gateway knows of the abort", () => routes.Cohort?.Routes is { Peers: [] });
        var since = TimeProvider.System.GetUtcNow();
        await EditAsync([.. phones, .. others]);

        foreach (var id in cohort)
        {
            var releases = await old.Services.GetRequiredService<IGrainFactory>().GetGrain<ISubscriberGrain>(id).GetReleasesAsync(since, Stop);
            Assert.DoesNotContain(Release, releases.Select(release => release.Release));
        }

        List<PollingPhone> PhonesOf(PimNode node) =>
            [.. accounts.Select(account => new PollingPhone(_nodes.ClientOf(node.GatewayAddress), account, TimeProvider.System))];
    }

    public ValueTask DisposeAsync() => _nodes.DisposeAsync();

    private static Task EditAsync(List<PollingPhone> phones) => Task.WhenAll(phones.Select(async phone =>
    {
        await phone.PutAsync(Stop);
        await phone.FindsOtherChangesAsync(Stop);
    }));
}
