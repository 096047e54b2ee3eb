using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Identity;
using OrleansPim.Silo.StatusPage;
using OrleansPim.Silo.Vault;
using OrleansPim.TestKit;
using OrleansPim.Tests.Cli;
using OrleansPim.Tests.Vault;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Secrets;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Silo.Vault;

/// <summary>Goal: commands answer or show progress while the vault is busy. Method: a real node whose vault waits for the test, or fails.</summary>
[Trait("Category", "Slow")]
public sealed class BusyVaultTests : IAsyncLifetime
{
    private readonly RunningNode _node = new();
    private readonly TaskCompletionSource _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile string? _heldFolder;
    private volatile string? _failsFolder;
    private volatile bool _failsWrites;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private VaultKeeper Keeper => _node.Node.Services.GetRequiredService<VaultKeeper>();

    private VaultReport Report => _node.Node.Services.GetRequiredService<StatusReader>().Report().Vault!;

    public async ValueTask InitializeAsync()
    {
        var folder = new WatchedVault(new VaultFolder(Path.Combine(_node.Folder, "vault")))
        {
            BeforeRead = HoldAsync,
            Discards = FailIfAsked,
            IsUnreadable = name => _failsFolder is { } failing && name.StartsWith(failing, StringComparison.Ordinal),
            IsThrottling = true,
        };

        // The wrapped folder counts as cloud storage, where a new vault needs a key.
        var key = RecoveryKey.New();
        _node.ReplaceServices = services => services.AddSingleton<IVaultStore>(_ => new LockedVault(folder, [key]));
        await _node.InitializeAsync();
        await CommandLine.AddPhoneAsync(_node, "ann");
        Assert.NotNull((await Keeper.RunAsync()).CompleteAt);
    }

    public ValueTask DisposeAsync()
    {
        _released.TrySetResult();
        return _node.DisposeAsync();
    }

    [Fact]
    public async Task Subscriber_without_a_fork_is_answered_during_a_backup()
    {
        _heldFolder = PackName.Folder;
        var run = Keeper.RunAsync();
        await _reached.Task.WaitAsync(Stop);

        var forks = await CommandLine.RunAsync(_node, "vault", "forks", "ann").WaitAsync(TimeSpan.FromMinutes(1), Stop);

        Assert.False(run.IsCompleted);
        Assert.Contains("Subscriber ann has no fork", forks.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Subscriber_whom_no_run_has_examined_is_not_reported_as_having_no_fork()
    {
        await CommandLine.AddPhoneAsync(_node, "bob");
        await Keeper.RunAsync();
        _failsWrites = true;
        Assert.Equal(0, (await CommandLine.RunAsync(_node, "device", "add", "bob", "laptop")).ExitCode);
        Assert.NotNull((await Keeper.RunAsync()).Error);

        var forks = await CommandLine.RunAsync(_node, "vault", "forks", "bob");
        var accepted = await CommandLine.RunAsync(_node, "vault", "accept-fork", "ann", "bob", "--reason", "a test");
        var all = await CommandLine.RunAsync(_node, "vault", "forks");
        _failsWrites = false;
        await Keeper.RunAsync();

        Assert.Equal((4, 1, 4), (forks.ExitCode, accepted.ExitCode, all.ExitCode));
        Assert.Contains("has not been compared with the vault yet", forks.Error, StringComparison.Ordinal);
        Assert.Equal(3, (await CommandLine.RunAsync(_node, "vault", "forks", "bob")).ExitCode);
    }

    [Fact]
    public async Task Fork_that_the_running_backup_will_find_is_shown()
    {
        await RollBackAsync("device", "add", "ann", "laptop");
        _heldFolder = ServiceSecrets.Folder;
        await _node.StartAsync();
        await _reached.Task.WaitAsync(TimeSpan.FromMinutes(1), Stop);

        var fork = Keeper.InspectForkAsync(SubscriberId.Parse("ann"), Stop);
        _released.SetResult();

        Assert.NotNull(await fork);
    }

    [Fact]
    public async Task Stored_fork_is_not_called_abandoned_before_a_run_has_examined_its_ledger()
    {
        await RollBackAsync("device", "add", "ann", "laptop");
        await StartAsync();
        Assert.Equal(["ann"], (await Keeper.RunAsync()).Forked);
        await _node.StopAsync();
        _failsFolder = ServiceSecrets.Folder;
        await StartAsync();
        Assert.NotNull((await Keeper.RunAsync()).Error);

        var forks = await CommandLine.RunAsync(_node, "vault", "forks", "ann");

        Assert.Contains("has not been compared with the vault yet", forks.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Subscriber_whom_only_the_vault_has_is_not_reported_as_having_no_fork()
    {
        await RollBackAsync("subscriber", "add", "bob");
        await StartAsync();
        await Keeper.RunAsync();

        var forks = await CommandLine.RunAsync(_node, "vault", "forks", "bob");

        Assert.Equal(4, forks.ExitCode);
        Assert.Contains("The vault has subscriber bob, but no region has.", forks.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Fork_of_a_subscriber_whom_no_region_has_does_not_hide_the_other_forks()
    {
        await RollBackAsync("subscriber", "add", "bob");
        await RollBackAsync("subscriber", "add", "bob");
        await StartAsync();
        await RollBackAsync("device", "add", "ann", "laptop");
        await StartAsync();
        await Keeper.RunAsync();

        var forks = await CommandLine.RunAsync(_node, "vault", "forks");

        Assert.Equal(1, forks.ExitCode);
        Assert.Contains("ann: both histories match", forks.Output, StringComparison.Ordinal);
        Assert.Contains("bob: the vault has a fork, but it cannot be shown now.", forks.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Restore_of_one_subscriber_reports_how_far_it_has_read_the_vault()
    {
        _heldFolder = PackName.Folder;
        var restore = CommandLine.RunAsync(_node, "vault", "restore", "ann", "--dry-run");

        await Eventually.HoldsAsync(
            "packs are counted", () => Report.ReadProgress?.StartsWith("Reading the newest packs: 0 of", StringComparison.Ordinal) == true);
        _released.SetResult();

        Assert.Equal(0, (await restore).ExitCode);
        Assert.Null(Report.ReadProgress);
    }

    // Backs up the effect of a command, and then puts back the data folder from before it. The node stays stopped.
    private async Task RollBackAsync(params string[] command)
    {
        var older = $"{_node.DataPath}.old";
        await _node.StopAsync();
        NewerRegionsTests.Copy(_node.DataPath, older);

        // A backup before the command would hold the subscribers of an earlier rollback.
        _failsFolder = ServiceSecrets.Folder;
        await StartAsync();
        Assert.Equal(0, (await CommandLine.RunAsync(_node, command)).ExitCode);
        _failsFolder = null;
        await Keeper.RunAsync();
        await _node.StopAsync();

        // With the newer record of its packs, the next start does not notice the rollback, and leaves it to the backups.
        File.Copy(Path.Combine(_node.DataPath, "vault.compared"), Path.Combine(older, "vault.compared"), overwrite: true);
        Directory.Delete(_node.DataPath, recursive: true);
        Directory.Move(older, _node.DataPath);
    }

    private async Task StartAsync()
    {
        await _node.StartAsync();
        await _node.AwaitReadyAsync();
    }

    private bool FailIfAsked(string name) => _failsWrites ? throw new VaultUnavailableException($"{name} cannot be written.") : false;

    private Task HoldAsync(string name)
    {
        if (_heldFolder is not { } folder || !name.StartsWith(folder, StringComparison.Ordinal))
            return Task.CompletedTask;
        _reached.TrySetResult();
        return _released.Task;
    }
}
