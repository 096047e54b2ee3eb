using OrleansPim.Silo.Settings;

namespace OrleansPim.Tests.Silo.Regions;

/// <summary>Goal: regions that would not be safe are refused before anything is opened. Method: settings, and folders that are said to lie on a network.</summary>
public sealed class RegionOptionsValidatorTests
{
    [Theory]
    [InlineData("All", null)]
    [InlineData("Silo", "nfs4")]
    [InlineData("Gateway", "nfs4")]
    [InlineData("Init", "nfs4")]
    public void Cluster_refuses_folders_on_a_network_and_a_single_process_takes_them(string role, string? named)
    {
        var options = new NodeOptions { Role = Enum.Parse<NodeRole>(role), DataPath = "/srv/pim" };
        foreach (var name in (string[])["alpha", "beta", "gamma"])
            options.Regions.Add(new RegionOptions { Name = name });
        var validator = new RegionOptionsValidator { NetworkOf = folder => folder.EndsWith("beta", StringComparison.Ordinal) ? "nfs4" : null };

        var failures = validator.Validate(null, options).Failures?.ToList() ?? [];

        if (named is null)
            Assert.Empty(failures);
        else
            Assert.StartsWith("Pim:Regions:1:Path is on a network file system (nfs4)", Assert.Single(failures), StringComparison.Ordinal);
    }
}
