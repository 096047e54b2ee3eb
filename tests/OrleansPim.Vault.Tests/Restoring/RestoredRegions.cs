using OrleansPim.Replication.Regions;
using OrleansPim.TestKit.Regions;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Restoring;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Restoring;

/// <summary>New regions, into which a vault is restored.</summary>
internal sealed class RestoredRegions(IVaultStore vault)
{
    private static readonly RestoreAttempt Attempt = new(new Guid("6b1f0f3e-6c1c-4a3d-9a53-000000000001"), VaultSample.Noon.AddDays(1));

    public SimulatedCluster Cluster { get; } = new(3, seed: 62);

    /// <summary>Called once everybody is known to exist.</summary>
    public Func<CancellationToken, Task> Serve { get; init; } = static _ => Task.CompletedTask;

    /// <summary>Who lacks something.</summary>
    public List<string> Lacks { get; } = [];

    /// <summary>A process that knows of the restore.</summary>
    public VaultedSubscriber NewSilo()
    {
        var ann = new VaultedSubscriber(Cluster, vault);
        ann.World.Ledger.Settings.Regions.Learn(new ClusterRecovery(Attempt.Id, Attempt.StartedAt, RecoveryCause.Returning));
        return ann;
    }

    /// <summary>Restores everybody; on a second call, goes on.</summary>
    /// <returns>Ann, as she is there.</returns>
    public async Task<VaultedSubscriber> RunAsync()
    {
        var stop = TestContext.Current.CancellationToken;
        var ann = new VaultedSubscriber(Cluster, vault);
        var regions = ann.World.Ledger.Settings.Regions;
        regions.Learn(new ClusterRecovery(Attempt.Id, Attempt.StartedAt, RecoveryCause.Restored));
        var restorer = new DeploymentWriteBack(ann.World.Ledger.Settings, vault, await VaultIndex.ReadAsync(vault, stop), Attempt);
        await Cluster.DriveAsync(restorer.RunAsync(Serve, Lacks.Add, stop));
        Assert.Equal(restorer.Total, restorer.Done);
        regions.Learn(null);
        return ann;
    }
}
