using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Operators;
using OrleansPim.ClusterTests.Programs;

namespace OrleansPim.ClusterTests.Packages;

/// <summary>
/// Goal: the install commands of docs/start/tools.md work as written.
/// Method: run them, start the installed node, and ask it with the installed pim.
/// </summary>
[Trait("Category", "Slow")]
[Trait("Category", "Heavy")]
public sealed class InstalledToolsTests
{
    // The first command packs; the others install.
    private static readonly string[][] Commands =
    [
        .. File.ReadAllText(Path.Combine(Checkout.Root, "docs/start/tools.md")).Split("```sh\n")[1].Split("\n```")[0]
            .Split('\n').Select(line => line.Split(' ')),
    ];

    [Fact]
    public async Task Tools_packed_in_a_clone_from_a_git_URL_serve_and_tell_the_regions()
    {
        using var folder = new TemporaryFolder();
        (await ExternalProgram.Require("git").RunAsync(folder.Path, PackedFolder.BuildVariables, "clone", new Uri(Checkout.Root).AbsoluteUri, ".")).Succeeded();
        var pack = new ExternalProgram(Commands[0][0]) { TimeLimit = TimeSpan.FromMinutes(30) };
        (await pack.RunAsync(folder.Path, PackedFolder.BuildVariables, Commands[0][1..])).Succeeded();

        await InstallAndUseAsync(folder.Path);
    }

    private static async Task InstallAndUseAsync(string clone)
    {
        // Global tools go into this folder, and the first run of dotnet in it changes nothing else of the user's.
        using var home = new TemporaryFolder();
        var isolated = new Dictionary<string, string>(PackedFolder.BuildVariables)
        {
            ["DOTNET_CLI_HOME"] = home.Path,
            ["DOTNET_ADD_GLOBAL_TOOLS_TO_PATH"] = "false",
            ["DOTNET_GENERATE_ASPNET_CERTIFICATE"] = "false",
            ["DOTNET_CLI_TELEMETRY_OPTOUT"] = "1",
            ["DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE"] = "true",
        };
        foreach (var command in Commands[1..])
        {
            Assert.Contains("--source", command);
            (await new ExternalProgram(command[0]).RunAsync(clone, isolated, command[1..])).Succeeded();
        }

        var tools = Path.Combine(home.Path, ".dotnet", "tools");
        await using var node = new NodeProcess { Command = [Path.Combine(tools, "pim-node")] };
        await node.StartAsync();
        var environment = new Dictionary<string, string> { ["PIM_ADMIN_URL"] = $"{node.AdministrationAddress}", ["PIM_ADMIN_TOKEN"] = NodeProcess.Token };
        var status = await new ExternalProgram(Path.Combine(tools, "pim")).RunAsync(tools, environment, "status");

        status.Succeeded();
        Assert.All(NodeProcess.RegionNames, region => Assert.Contains(region, status.Output, StringComparison.Ordinal));
    }
}
