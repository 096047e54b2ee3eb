using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Replication.Repair;
using OrleansPim.Silo.Vault;
using OrleansPim.TestKit.S3;
using OrleansPim.Tests.Silo;
using OrleansPim.Tests.Stores.S3;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Storage;

/// <summary>Goal: no vault is created in a bucket without a recovery key, and one that exists stays current. Method: a real node, and SeaweedFS.</summary>
[Trait("Category", "Slow")]
public sealed class NewCloudVaultTests(S3Fixture s3)
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory, InlineData(false), InlineData(true)]
    public async Task Backups_wait_for_a_recovery_key_unless_the_vault_exists(bool exists)
    {
        var bucket = s3.NewName();
        var server = await s3.GetAsync();
        await server.CreateWritableBucketAsync(bucket, Stop);
        await using var node = new RunningNode
        {
            MoreArguments =
            [
                $"--Pim:Vault:S3:Bucket={bucket}", $"--Pim:Vault:S3:Endpoint={server.Endpoint}",
                $"--Pim:Vault:S3:AccessKey={S3Process.AccessKey}", $"--Pim:Vault:S3:SecretKey={S3Process.SecretKey}",
            ],
        };
        await node.InitializeAsync();
        var services = node.Node.Services;
        var keeper = services.GetRequiredService<VaultKeeper>();

        var refused = await keeper.RunAsync(mayBegin: true);
        Assert.Contains("pim vault key", refused.Error, StringComparison.Ordinal);
        Assert.Empty(await server.NamesAsync(bucket, Stop));

        if (exists)
        {
            var deployment = services.GetRequiredService<RegionSupervisor>().Configuration!.Deployment;
            await VaultIdentity.CreateAsync(services.GetRequiredService<IVaultStore>(), deployment, TimeProvider.System.GetUtcNow(), Stop);
        }
        else
        {
            await services.GetRequiredService<VaultLock>().ChangeAsync(RecoveryKey.New());
        }

        var state = await keeper.RunAsync();
        Assert.Null(state.Error);
        Assert.NotNull(state.CompleteAt);
    }
}
