using System.Text.Json;
using OrleansPim.Cli.Processes;
using OrleansPim.Tests.Silo;

namespace OrleansPim.Tests.Cli.Processes;

/// <summary>Goal: after `pim cluster up`, `pim` needs no options in the same folder. Method: what a cluster writes down, and a node in its place.</summary>
[Collection(NodeCollection.Name)]
public sealed class LocalServiceTests(RunningNode node)
{
    [Fact]
    public async Task Plain_status_finds_the_cluster_that_runs_and_lists_its_processes()
    {
        using var folder = new TemporaryFolder();
        var data = Path.Combine(folder.Path, "data", "cluster");
        Begin(data, Environment.ProcessId);
        File.WriteAllText(Path.Combine(data, "admin.token"), node.Token);

        var status = await CommandLine.RunInAsync(folder.Path, [], "status", "--json");

        using var report = JsonDocument.Parse(status.Output);
        var process = Assert.Single(report.RootElement.GetProperty("processes").EnumerateArray());
        Assert.Equal(("all", node.Administration), (process.GetProperty("role").GetString(), new Uri(process.GetProperty("administration").GetString()!)));
    }

    [Fact]
    public void What_a_cluster_left_behind_that_was_killed_leads_nowhere()
    {
        using var folder = new TemporaryFolder();
        Begin(Path.Combine(folder.Path, "data", "cluster"), id: int.MaxValue);
        File.WriteAllText(Path.Combine(folder.Path, "data", "admin.url"), "http://127.0.0.1:1\n");

        Assert.Equal("http://127.0.0.1:1", new LocalService(folder.Path).FindUrl());
    }

    /// <summary>The address may now be a port-forward to another deployment, whose token the peers would get.</summary>
    [Theory, InlineData(true, 2), InlineData(false, 0)]
    public void Only_a_cluster_that_runs_has_peers(bool isRunning, int peers)
    {
        using var folder = new TemporaryFolder();
        Begin(Path.Combine(folder.Path, "data", "cluster"), isRunning ? Environment.ProcessId : int.MaxValue);

        Assert.Equal(peers, new LocalService(folder.Path).FindPeers(node.Administration).Count);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Status_says_that_no_silo_runs_instead_of_asking_for_a_token(bool isStateLeft)
    {
        using var folder = new TemporaryFolder();
        var data = Directory.CreateDirectory(Path.Combine(folder.Path, "data", "cluster")).FullName;
        File.WriteAllText(Path.Combine(data, "admin.token"), node.Token);
        if (isStateLeft)
            Begin(data, id: int.MaxValue);

        var status = await CommandLine.RunInAsync(folder.Path, [], "status");
        var elsewhere = await CommandLine.RunInAsync(folder.Path, [], "status", "--url", node.Administration.ToString());

        Assert.Equal((4, 5), (status.ExitCode, elsewhere.ExitCode));
        Assert.Contains("No silo of the cluster", status.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Process_that_outlives_all_silos_gets_the_cluster_s_token()
    {
        using var folder = new TemporaryFolder();
        var data = Directory.CreateDirectory(Path.Combine(folder.Path, "data", "cluster")).FullName;
        File.WriteAllText(Path.Combine(data, "admin.token"), node.Token);
        new ClusterStateFile(data, "pim").Write(new ClusterState(
            "pim", data, Restarts: false, [new MemberState("gateway-0", MemberKind.Gateway, Environment.ProcessId, "log", node.Administration, Phones: null)]));

        var list = await CommandLine.RunInAsync(folder.Path, [], "subscriber", "list", "--url", node.Administration.ToString());

        Assert.Equal(0, list.ExitCode);
    }

    [Fact]
    public async Task Inside_of_a_container_the_node_s_own_token_is_used()
    {
        var variables = new Dictionary<string, string> { ["PIM_ADMIN_URL"] = node.Administration.ToString(), ["Pim__Admin__Token"] = node.Token };

        Assert.NotEqual(5, (await CommandLine.RunInAsync(Path.GetTempPath(), variables, "status")).ExitCode);
    }

    private void Begin(string data, int id) => new ClusterStateFile(data, "pim").Write(new ClusterState("pim", data, Restarts: false,
    [
        new MemberState("gateway-0", MemberKind.Gateway, id, "log", new Uri("http://127.0.0.1:1"), new Uri("http://127.0.0.1:2")),
        new MemberState("silo-0", MemberKind.Silo, id, "log", node.Administration, Phones: null),
    ]));
}
