using Azure.Storage.Blobs;
using k8s.Models;
using OrleansPim.Silo.Hosting;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Azurite;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Silo;
using OrleansPim.Tests.Silo.Regions.Start;
using OrleansPim.Tests.Vault;
using OrleansPim.Tests.Vault.Restoring;

namespace OrleansPim.Tests.Kubernetes;

/// <summary>Goal: a refused restore job names the regions that are in its way. Method: its role on three accounts, with new data folders.</summary>
[Trait("Category", "Integration")]
public sealed class RestoreJobTests(ThreeAccounts accounts) : IClassFixture<ThreeAccounts>, IAsyncLifetime
{
    private readonly VaultSample _vault = new();
    private readonly string _container = $"pim-{Guid.NewGuid():N}";

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private string[] Restore => ["--Pim:Role=restore", $"--Pim:Vault:Path={_vault.Root}"];

    public async ValueTask InitializeAsync()
    {
        Assert.SkipWhen(AzuriteProgram.Path is null, AzuriteProgram.Missing);
        await GrainScheduler.RunAsync(async () =>
        {
            var ann = new VaultedSubscriber(new SimulatedCluster(3, seed: 63), _vault.Store);
            await ann.World.ProvisionAsync();
            await ann.KeepAsync();
        });
    }

    public ValueTask DisposeAsync()
    {
        _vault.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task Refusal_names_each_region_and_what_it_holds()
    {
        foreach (var account in accounts.All)
            await ContainerOf(account).CreateAsync(cancellationToken: Stop);
        await ContainerOf(accounts.All[0]).UploadBlobAsync("existence/bob", BinaryData.FromString("bob"), Stop);
        await ContainerOf(accounts.All[1]).UploadBlobAsync("heartbeats/silo", BinaryData.FromString("late"), Stop);

        var (exitCode, error) = await RunAsync(Restore);

        Assert.Equal(3, exitCode);
        Assert.Contains("Region alpha holds subscribers.", error, StringComparison.Ordinal);
        Assert.Contains("Region beta holds cluster records, but no subscriber.", error, StringComparison.Ordinal);
        Assert.Contains("Region gamma is empty.", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Regions_that_were_initialized_by_mistake_are_refused_with_an_exit_code_that_is_not_retried()
    {
        var (initialized, failure) = await RunAsync("--Pim:Role=init");
        Assert.True(initialized == 0, failure);

        var (exitCode, error) = await RunAsync(Restore);

        Assert.Contains(exitCode, Manifests.Named<V1CronJob>("orleanspim-vault-restore").Spec.JobTemplate.Spec.PodFailurePolicy.Rules
            .Single(rule => rule.Action == "FailIndex").OnExitCodes.Values.Cast<int>());
        Assert.Contains("Region gamma holds cluster records, but no subscriber.", error, StringComparison.Ordinal);
        Assert.Contains("Stop all silos", error, StringComparison.Ordinal);
    }

    private BlobContainerClient ContainerOf(AzuriteProcess account) => new(account.ConnectionString, _container);

    private async Task<(int ExitCode, string Error)> RunAsync(params string[] more)
    {
        using var folder = new TemporaryFolder();
        using var error = new StringWriter();
        string[] arguments =
        [
            $"--Pim:DataPath={Path.Combine(folder.Path, "data")}", "--Logging:LogLevel:Default=None", "--Pim:Replication:ReplicaTimeout=00:00:30",
            $"--Pim:Replication:RecordKeys:0={new string('b', 64)}", .. more,
            .. accounts.All.SelectMany((account, index) => (string[])[
                $"--Pim:Regions:{index}:Azure:ConnectionString={account.ConnectionString}",
                $"--Pim:Regions:{index}:Azure:Container={_container}",
                $"--Pim:Regions:{index}:Azure:NetworkTimeoutMilliseconds=30000"]),
        ];
        return (await NodeProgram.RunAsync(arguments, TextWriter.Null, error), error.ToString());
    }
}
