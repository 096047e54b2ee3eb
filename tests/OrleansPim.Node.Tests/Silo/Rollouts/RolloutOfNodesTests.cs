using System.Net;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Drills.Workload.Phones;
using OrleansPim.Silo.Cluster.Placement;
using OrleansPim.Silo.Hosting;
using OrleansPim.Silo.Rollouts;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Programs;

namespace OrleansPim.Tests.Silo.Rollouts;

/// <summary>Goal: a step needs evidence, and a stopped version serves nothing. Method: real silos and gateways of two versions, in this process.</summary>
[Trait("Category", "Slow")]
public sealed class RolloutOfNodesTests : IAsyncDisposable
{
    private const string Token = "a-token-that-is-long-enough-for-the-admin-api", Version = "drill+good";

    private static readonly string[] NewVersion = ["--Pim:Faults:Allowed=true", "--Pim:Faults:Release=good"];

    private readonly TemporaryFolder _folder = new();
    private readonly List<PimNode> _nodes = [];
    private readonly List<HttpClient> _clients = [];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Step_waits_for_evidence_and_an_aborted_version_runs_no_call_of_an_idle_subscriber_and_no_request()
    {
        await using (var init = Build("init"))
            await init.RunOnceAsync(Stop);
        var (old, gateway) = (await StartAsync("silo"), await StartAsync("gateway"));
        var admin = new AdministrationClient(ClientOf(old.AdministrationAddress), Token);
        var accounts = await Task.WhenAll(Enumerable.Range(0, 16).Select(number => admin.AddSubscriberAsync($"s{number}", "phone", Stop)));
        var (phones, cohort) = (PhonesOf(gateway), accounts.Skip(4).Select(account => account.Id).ToList());
        await admin.StartRolloutAsync(new RolloutRequest(Version) { Steps = [0, 100], Subscribers = cohort }, Stop);
        var (canary, newGateway) = (await StartAsync("silo", NewVersion), await StartAsync("gateway", NewVersion));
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
        Assert.True(report is { State: RolloutState.Running, Evidence: { Reads: > 0, GatewayRequests: > 0 } }, report.Describe());
        Assert.Equal(2, (await admin.AdvanceRolloutAsync(Stop)).Step);
        await Assert.ThrowsAsync<AdministrationException>(() => admin.AdvanceRolloutAsync(Stop));

        // The activations end as idle ones do, and the old silo keeps their addresses in its cache.
        await EditAsync(phones);
        var idle = hosted.All.ToList();
        idle.ForEach(context => context.Deactivate(new(DeactivationReasonCode.ActivationIdle, "Idle."), Stop));
        await Task.WhenAll(idle.Select(context => context.Deactivated));
        await admin.AbortRolloutAsync(forgets: false, Stop);
        await canary.Services.GetRequiredService<RolloutWatch>().RefreshAsync(Stop);
        var since = TimeProvider.System.GetUtcNow();
        await EditAsync(phones);

        foreach (var id in cohort)
        {
            var releases = await old.Services.GetRequiredService<IGrainFactory>().GetGrain<ISubscriberGrain>(id).GetReleasesAsync(since, Stop);
            Assert.DoesNotContain(Version, releases.Select(release => release.Release));
        }

        await AwaitReadinessAsync(newGateway, HttpStatusCode.ServiceUnavailable);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await Assert.ThrowsAsync<PhoneException>(() => others[0].PutAsync(Stop))).Status);
        await admin.AbortRolloutAsync(forgets: true, Stop);
        await AwaitReadinessAsync(newGateway, HttpStatusCode.OK);

        List<PollingPhone> PhonesOf(PimNode node) =>
            [.. accounts.Select(account => new PollingPhone(ClientOf(node.GatewayAddress), account, TimeProvider.System))];
    }

    public async ValueTask DisposeAsync()
    {
        _clients.ForEach(client => client.Dispose());
        foreach (var node in Enumerable.Reverse(_nodes))
        {
            await node.StopAsync(CancellationToken.None);
            await node.DisposeAsync();
        }

        _folder.Dispose();
    }

    private static Task EditAsync(List<PollingPhone> phones) => Task.WhenAll(phones.Select(async phone =>
    {
        await phone.PutAsync(Stop);
        await phone.FindsOtherChangesAsync(Stop);
    }));

    private Task AwaitReadinessAsync(PimNode node, HttpStatusCode expected)
    {
        var client = ClientOf(node.AdministrationAddress);
        return Eventually.HoldsAsync($"the readiness is {expected}", async () =>
        {
            using var response = await client.GetAsync(new Uri("/health/ready", UriKind.Relative), Stop);
            return response.StatusCode == expected;
        });
    }

    private HttpClient ClientOf(Uri address)
    {
        _clients.Add(new HttpClient { BaseAddress = address });
        return _clients[^1];
    }

    private PimNode Build(string role, params string[] settings) => PimNode.Build(
        [
            $"--Pim:Role={role}", $"--Pim:DataPath={_folder.Path}", $"--Pim:Admin:Token={Token}", "--Pim:Gateway:Url=http://127.0.0.1:0",
            "--Pim:Admin:Url=http://127.0.0.1:0", "--Pim:Silo:Port=0", "--Pim:Silo:GatewayPort=0", "--Logging:LogLevel:Default=Warning",
            .. PatientTimeouts.Arguments, .. settings,
        ],
        TextWriter.Null);

    private async Task<PimNode> StartAsync(string role, params string[] settings)
    {
        _nodes.Add(Build(role, settings));
        await _nodes[^1].StartAsync(Stop);
        return _nodes[^1];
    }
}
