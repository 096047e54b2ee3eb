using System.IO.Compression;
using OrleansPim.Client.Administration;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Operators;
using OrleansPim.ClusterTests.Programs;
using OrleansPim.Drills.Workload.Phones;
using OrleansPim.TestKit;

namespace OrleansPim.ClusterTests.Clusters;

/// <summary>Goal: a bad version stops itself, and the printed command repairs its damage. Method: real processes and <c>pim</c>.</summary>
[Trait("Category", "Slow")]
public sealed class RolloutTests
{
    private const string Victim = "drill-rollout-listed", Bystander = "drill-rollout-other";

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Version_that_deletes_items_reaches_only_the_cohort_stops_itself_and_is_reverted()
    {
        await using var cluster = new ClusterProcesses();
        await cluster.InitializeRegionsAsync();
        var (old, gateway) = (cluster.NewSilo(), cluster.NewGateway());
        var canary = cluster.NewSilo("east", ("Pim__Faults__Allowed", "true"), ("Pim__Faults__Release", "delete"));
        await Task.WhenAll(old.StartAsync(), gateway.StartAsync());
        Assert.Contains("Steps: 1 %, 10 %, 50 %, 100 %.", await PimAsync(old, 0, "rollout", "start", "9.9.9"), StringComparison.Ordinal);
        await old.Administration.AbortRolloutAsync(forgets: true, Stop);
        using var http = new HttpClient { BaseAddress = gateway.Gateway };
        var (victim, bystander) = (await AddAsync(Victim), await AddAsync(Bystander));
        var items = await victim.ReadItemsAsync(Stop);
        await PimAsync(old, 0, "rollout", "start", "drill+delete", "--steps", "0,100", "--subscriber", Victim);
        await canary.StartAsync();

        await Eventually.HoldsAsync("the rollout stops", async () =>
        {
            await Task.WhenAll(victim.PutAsync(Stop), bystander.PutAsync(Stop), Task.Delay(TimeSpan.FromMilliseconds(500), TimeProvider.System, Stop));
            return (await old.Administration.GetRolloutAsync(Stop)).State == RolloutState.Stopped;
        }, cluster.ToString);
        await Eventually.HoldsAsync("the cohort has left the canary", async () => !(await canary.ReadAsync("metrics")).Split('\n').Any(
            line => line.StartsWith("orleans_catalog_activations{grain_type=\"subscriber\"}", StringComparison.Ordinal) && line.Split(' ')[1] != "0"));

        Assert.Contains("pim_rollout_stopped 1", await old.ReadAsync("metrics"), StringComparison.Ordinal);
        Assert.Contains("stopped automatically", (await old.Administration.GetRegionsAsync(Stop)).Rollout, StringComparison.Ordinal);
        await CheckBundleAsync(old);
        Assert.NotEmpty(items.Except(await victim.ListItemsAsync(Stop)));
        await Assert.ThrowsAsync<AdministrationException>(() => old.Administration.AdvanceRolloutAsync(Stop));
        await Eventually.HoldsAsync("the printed command restores all items", async () =>
        {
            var lines = (await PimAsync(old, 1, "rollout", "status")).Split('\n');
            var command = lines.Single(line => line.StartsWith("  pim release ", StringComparison.Ordinal));
            Assert.Contains($"  pim subscriber resync {Victim}", lines);
            Assert.EndsWith($"Z {Victim}", command, StringComparison.Ordinal);
            await PimAsync(old, 0, command.Trim().Split(' ')[1..]);
            return !items.Except(await victim.ListItemsAsync(Stop)).Any();
        });
        Assert.False(await bystander.FindsOtherChangesAsync(Stop));

        // Without an old silo, the canary serves everybody.
        Assert.Equal(RolloutState.Aborted, (await old.Administration.AbortRolloutAsync(forgets: false, Stop)).State);
        await old.StopAsync();
        await Eventually.HoldsAsync("the canary serves", async () => (await PhoneTurn.RunAsync(() => bystander.PollAsync(Stop), TimeProvider.System)).IsServed);
        Assert.Contains("PROBLEM: No silo of the old version runs", await PimAsync(canary, 1, "rollout", "status"), StringComparison.Ordinal);

        async Task<PollingPhone> AddAsync(string id)
        {
            var phone = new PollingPhone(http, await old.Administration.AddSubscriberAsync(id, "phone", Stop), TimeProvider.System);
            await phone.FillAsync(new SubscriberShape(Contacts: 50, Events: 2, Changes: 0), Stop);
            return phone;
        }
    }

    private static async Task CheckBundleAsync(NodeProcess silo)
    {
        using var folder = new TemporaryFolder();
        var path = Path.Combine(folder.Path, "bundle.zip");
        await PimAsync(silo, 0, "debug", "bundle", "--output", path);
        await ZipFile.ExtractToDirectoryAsync(path, Path.Combine(folder.Path, "files"), Stop);
        var files = Directory.GetFiles(Path.Combine(folder.Path, "files"), "*", SearchOption.AllDirectories);

        Assert.Contains("damaged subscribers: 1", await File.ReadAllTextAsync(files.First(file => Path.GetFileName(file) == "rollout.txt"), Stop));
        foreach (var file in files)
            Assert.DoesNotContain(Victim, await File.ReadAllTextAsync(file, Stop), StringComparison.Ordinal);
    }

    private static async Task<string> PimAsync(NodeProcess silo, int expected, params string[] arguments)
    {
        var variables = new Dictionary<string, string> { ["PIM_ADMIN_URL"] = silo.AdministrationAddress.ToString(), ["PIM_ADMIN_TOKEN"] = NodeProcess.Token };
        var result = await ExternalProgram.Dotnet.RunAsync(AppContext.BaseDirectory, variables, [Checkout.Pim, .. arguments]);
        Assert.True(result.ExitCode == expected, $"{result.Command} returned {result.ExitCode}, not {expected}:\n{result.Output}\n{silo.Log}");
        return result.Output;
    }
}
