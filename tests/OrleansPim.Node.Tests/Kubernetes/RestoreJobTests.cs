using System.Text;
using Azure.Storage.Blobs;
using k8s.Models;
using OrleansPim.Silo.Hosting;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Azurite;
using OrleansPim.TestKit.Programs;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Silo;
using OrleansPim.Tests.Silo.Regions.Start;
using OrleansPim.Tests.Vault;
using OrleansPim.Tests.Vault.Restoring;

namespace OrleansPim.Tests.Kubernetes;

/// <summary>Goal: the restore job reports its true obstacles, and only those. Method: its role on three accounts, with new data folders.</summary>
[Trait("Category", "Slow")]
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

    [Fact]
    public async Task Restore_into_empty_containers_logs_no_error()
    {
        foreach (var account in accounts.All)
            await ContainerOf(account).CreateAsync(cancellationToken: Stop);
        using var folder = new TemporaryFolder();
        string[] arguments = [Path.Combine(AppContext.BaseDirectory, "OrleansPim.Silo.dll"), .. Arguments(folder), .. Restore];

        var (exitCode, output) = await ShortProgram.RunAsync("dotnet", arguments, Stop);

        Assert.True(exitCode == 0, output);
        Assert.DoesNotContain("fail:", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Restore_without_memory_names_the_remedy_and_is_retried()
    {
        using var folder = new TemporaryFolder();
        using var output = new ExhaustedWriter();
        using var error = new StringWriter();

        var exitCode = await NodeProgram.RunAsync([$"--Pim:DataPath={folder.Path}/data", "--Logging:LogLevel:Default=None", .. Restore], output, error);

        Assert.Equal(1, exitCode);
        Assert.Matches("ran out of memory.* more memory .*same command again", error.ToString());
    }

    private BlobContainerClient ContainerOf(AzuriteProcess account) => new(account.ConnectionString, _container);

    private async Task<(int ExitCode, string Error)> RunAsync(params string[] more)
    {
        using var folder = new TemporaryFolder();
        using var error = new StringWriter();
        return (await NodeProgram.RunAsync([.. Arguments(folder), "--Logging:LogLevel:Default=None", .. more], TextWriter.Null, error), error.ToString());
    }

    private string[] Arguments(TemporaryFolder folder) =>
    [
        $"--Pim:DataPath={Path.Combine(folder.Path, "data")}", "--Pim:Replication:ReplicaTimeout=00:00:30",
        $"--Pim:Replication:RecordKeys:0={new string('b', 64)}",
        .. accounts.All.SelectMany((account, index) => (string[])[
            $"--Pim:Regions:{index}:Azure:ConnectionString={account.ConnectionString}",
            $"--Pim:Regions:{index}:Azure:Container={_container}",
            $"--Pim:Regions:{index}:Azure:NetworkTimeoutMilliseconds=30000"]),
    ];

    private sealed class ExhaustedWriter : TextWriter
    {
        public override Encoding Encoding => Encoding.UTF8;

        public override void Write(char value) => throw new InsufficientMemoryException();
    }
}
