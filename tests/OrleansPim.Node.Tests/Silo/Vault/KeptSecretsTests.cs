using System.Text;
using Microsoft.Extensions.Configuration;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Vault;

namespace OrleansPim.Tests.Silo.Vault;

/// <summary>Goal: a cluster's secrets come back with everybody, and lie open nowhere. Method: the settings of a vault's process.</summary>
public sealed class KeptSecretsTests
{
    [Fact]
    public void The_secrets_of_a_cluster_are_kept_where_a_recovery_key_locks_them()
    {
        var (record, token) = (new string('r', 32), Convert.ToBase64String(new byte[32]));
        var configuration = new ConfigurationBuilder().AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["Pim:Role"] = "vault",
            ["Pim:Regions:0:Name"] = "alpha",
            ["Pim:Regions:1:Name"] = "beta",
            ["Pim:Regions:2:Name"] = "gamma",
            ["Pim:Replication:RecordKeys:0"] = record,
            ["Pim:Gateway:SyncTokenKey"] = token,
        }).Build();
        var settings = NodeSettings.Read(configuration);

        Assert.Empty(KeptSecrets.Read(settings, isLocked: false));
        var kept = KeptSecrets.Read(settings, isLocked: true);

        Assert.Equal([("record.key", $"{record}\n"), ("sync-token.key", $"{token}\n")], kept.Select(file => (file.Key, Encoding.ASCII.GetString(file.Value))).Order());
    }

    [Fact]
    public void Single_node_that_has_rotated_its_key_in_the_settings_keeps_the_new_key_and_not_its_file()
    {
        using var folder = new TemporaryFolder();
        var (old, rotated) = (new string('o', 32), new string('n', 32));
        var configuration = new ConfigurationBuilder().AddCommandLine(
        [
            $"--Pim:DataPath={folder.Path}", $"--Pim:Replication:RecordKeys:0={rotated}", $"--Pim:Replication:RecordKeys:1={old}",
            "--Pim:Regions:0:Name=alpha", "--Pim:Regions:1:Name=beta", "--Pim:Regions:2:Name=gamma",
        ]).Build();
        var settings = NodeSettings.Read(configuration);
        Assert.Empty(KeptSecrets.Read(settings, isLocked: false));

        File.WriteAllText(Path.Combine(folder.Path, "record.key"), old);

        Assert.Equal($"{rotated}\n", Encoding.ASCII.GetString(KeptSecrets.Read(settings, isLocked: false)["record.key"]));
    }
}
