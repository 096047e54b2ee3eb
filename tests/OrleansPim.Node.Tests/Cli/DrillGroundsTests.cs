using OrleansPim.Cli.Drilling;
using OrleansPim.Drills.Catalog;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: no drill inherits another drill's dedicated node. Method: open the targets of a game day, and list the nodes that are started.</summary>
public sealed class DrillGroundsTests
{
    [Fact]
    public async Task Drill_after_the_insider_drill_gets_a_node_without_its_owners()
    {
        var started = new List<string>();
        Task<DrillGround> StartAsync(string name)
        {
            started.Add(name);
            return Task.FromResult(DrillGround.OfAddresses([new Uri("http://node.invalid/")], "token", [], [], name));
        }

        await using var grounds = new DrillGrounds(_ => StartAsync("cluster"), (name, _, _) => StartAsync(name), _ => StartAsync("providers"));
        foreach (var drill in "angry-employee angry-employee forged-vault silo-kill bit-rot".Split(' '))
            await grounds.OpenAsync(DrillCatalog.Find(drill)!, TestContext.Current.CancellationToken);

        Assert.Equal(["angry-employee-node", "forged-vault-node", "cluster"], started);
    }
}
