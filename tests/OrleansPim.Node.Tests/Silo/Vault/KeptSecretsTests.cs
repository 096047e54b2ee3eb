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
}
