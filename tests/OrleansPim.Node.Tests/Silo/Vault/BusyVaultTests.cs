using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Client.Administration;
using OrleansPim.Silo.StatusPage;
using OrleansPim.Silo.Vault;
using OrleansPim.TestKit;
using OrleansPim.Tests.Cli;
using OrleansPim.Tests.Vault;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Silo.Vault;

/// <summary>Goal: commands answer or show progress while the vault is busy. Method: a real node whose reads of packs wait for the test.</summary>
[Trait("Category", "Slow")]
public sealed class BusyVaultTests : IAsyncLifetime
{
    private readonly RunningNode _node = new();
    private readonly TaskCompletionSource _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _isHeld;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private VaultKeeper Keeper => _node.Node.Services.GetRequiredService<VaultKeeper>();

    private VaultReport Report => _node.Node.Services.GetRequiredService<StatusReader>().Report().Vault!;

    public async ValueTask InitializeAsync()
    {
        var folder = new WatchedVault(new VaultFolder(Path.Combine(_node.Folder, "vault"))) { BeforeRead = HoldAsync };
        _node.ReplaceServices = services => services.AddSingleton<IVaultStore>(new LockedVault(folder, []));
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
        _isHeld = true;
        var run = Keeper.RunAsync();
        await _reached.Task.WaitAsync(Stop);

        var forks = await CommandLine.RunAsync(_node, "vault", "forks", "ann").WaitAsync(TimeSpan.FromMinutes(1), Stop);

        Assert.False(run.IsCompleted);
        Assert.Contains("Subscriber ann has no fork", forks.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Restore_of_one_subscriber_reports_how_far_it_has_read_the_vault()
    {
        _isHeld = true;
        var restore = CommandLine.RunAsync(_node, "vault", "restore", "ann", "--dry-run");

        await Eventually.HoldsAsync(
            "packs are counted", () => Report.ReadProgress?.StartsWith("Reading the newest packs: 0 of", StringComparison.Ordinal) == true);
        _released.SetResult();

        Assert.Equal(0, (await restore).ExitCode);
        Assert.Null(Report.ReadProgress);
    }

    private Task HoldAsync(string name)
    {
        if (!_isHeld || !name.StartsWith(PackName.Folder, StringComparison.Ordinal))
            return Task.CompletedTask;
        _reached.TrySetResult();
        return _released.Task;
    }
}
