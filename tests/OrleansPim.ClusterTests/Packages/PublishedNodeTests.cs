using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Operators;

namespace OrleansPim.ClusterTests.Packages;

/// <summary>Goal: a node for one platform is published from locked packages, and is small. Method: publish it, weigh it, and start it.</summary>
[Trait("Category", "Slow")]
[Trait("Category", "Heavy")]
public sealed class PublishedNodeTests
{
    [Fact]
    public async Task Published_node_starts_and_is_small()
    {
        using var folder = new TemporaryFolder();

        var (code, output) = await PackedFolder.RunAsync(
            "publish", "silo/OrleansPim.Silo", "--runtime", "linux-x64", "--no-self-contained", "--no-restore", "--configuration", Checkout.Build, "--output", folder.Path, "--nologo");

        Assert.True(code == 0, output);

        // Beside the node lies pim, with libraries of its own.
        var pim = Path.Combine(folder.Path, "pim") + Path.DirectorySeparatorChar;
        var files = new DirectoryInfo(folder.Path).GetFiles("*", SearchOption.AllDirectories).Where(file => !file.FullName.StartsWith(pim, StringComparison.Ordinal));
        Assert.InRange(files.Sum(file => file.Length), 1, 60_000_000);
        await using var node = new NodeProcess { Command = [Path.Combine(folder.Path, "OrleansPim.Silo")] };
        await node.StartAsync();
    }
}
