using System.Net;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Contracts.Identity;
using OrleansPim.Silo.Vault;
using OrleansPim.TestKit;
using OrleansPim.Tests.Cli;
using OrleansPim.Tests.Vault.Intake;
using OrleansPim.Vault.Secrets;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Silo.Vault;

/// <summary>Goal: a node keeps a vault without being told, and no trouble with it reaches a phone. Method: a real node, a real phone and <c>pim</c>.</summary>
[Trait("Category", "Slow")]
public sealed class VaultOfNodeTests : IAsyncDisposable
{
    private readonly RunningNode _node = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private string Folder => Path.Combine(_node.Folder, "vault");

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task What_a_phone_stored_and_the_secrets_are_in_the_vault_after_a_run()
    {
        await _node.InitializeAsync();
        await StoreAsync("ann", "bob");

        var run = await CommandLine.RunAsync(_node, "vault", "run");
        var status = await CommandLine.RunAsync(_node, "vault", "status");

        Assert.True(run.ExitCode == 0, run.Output + run.Error);
        Assert.True(status.ExitCode == 0, status.Output + status.Error);
        Assert.Contains(Folder, status.Output, StringComparison.Ordinal);
        Assert.Contains("2 subscribers", status.Output, StringComparison.Ordinal);
        Assert.Matches(@"Every pack was verified or written within the last \d+ s; the target is 24 h\.", status.Output);
        await AssertHasAsync("ann", "bob");
        var secrets = await ServiceSecrets.ReadAsync(new VaultFolder(Folder), Stop);
        Assert.Equal(["admin.token", "record.key", "scheduling.default", "sync-token.key"], secrets!.Files.Keys.Order());
        var keys = secrets.Files.Where(file => file.Key != SwitchCopy.FileName);
        Assert.All(keys, file => Assert.Equal(File.ReadAllBytes(Path.Combine(_node.DataPath, file.Key)), file.Value));
    }

    [Fact]
    public async Task Several_people_come_back_by_one_command_and_status_tells_of_the_vault()
    {
        await _node.InitializeAsync();
        await StoreAsync("ann", "bob");
        await StoreAsync("eve", "tom");
        await CommandLine.RunAsync(_node, "vault", "run");

        var restored = await CommandLine.RunAsync(_node, "vault", "restore", "ann", "eve", "nobody", "--to", "1", "--dry-run");
        var status = await CommandLine.RunAsync(_node, "status");
        var forks = await CommandLine.RunAsync(_node, "vault", "forks");
        var accepted = await CommandLine.RunAsync(_node, "vault", "accept-fork", "ann", "--reason", "a test");

        Assert.Equal((1, 0, 3), (restored.ExitCode, forks.ExitCode, accepted.ExitCode));
        Assert.Contains("ann: to entry 1, 0 items restored, 1 removed.", restored.Output, StringComparison.Ordinal);
        Assert.Contains("eve: to entry 1, 0 items restored, 1 removed.", restored.Output, StringComparison.Ordinal);
        Assert.Contains("NOT DONE: nobody: The vault", restored.Output, StringComparison.Ordinal);
        Assert.Contains("The vault is ", status.Output, StringComparison.Ordinal);
        Assert.Contains("No history in the regions diverges from the backup.", forks.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_stops_takes_the_last_changes_along()
    {
        await _node.InitializeAsync();
        await StoreAsync("ann", "bob");

        await _node.StopAsync();

        await AssertHasAsync("ann", "bob");
    }

    [Fact]
    public async Task A_vault_that_cannot_be_written_is_told_of_and_stops_no_phone()
    {
        await File.WriteAllTextAsync(Folder, "a file where the vault should be", Stop);
        await _node.InitializeAsync();
        await StoreAsync("ann", "bob");

        var run = await CommandLine.RunAsync(_node, "vault", "run");

        Assert.Equal(1, run.ExitCode);
        Assert.Contains("NOT UP TO DATE", run.Output, StringComparison.Ordinal);
        Assert.Contains(Folder, run.Output, StringComparison.Ordinal);
        await StoreAsync("eve", "bob");
    }

    [Fact]
    public async Task A_vault_that_goes_is_missed_long_before_its_next_run()
    {
        await _node.InitializeAsync();
        await _node.AwaitAsync("/admin/vault", static (_, body) => body.Contains("\"completeAt\":\"", StringComparison.Ordinal));

        Directory.Move(Folder, $"{Folder}.away");

        await _node.AwaitAsync("/", static (_, page) => page.Contains("The backup vault is missing", StringComparison.Ordinal));
        Assert.Equal(1, (await CommandLine.RunAsync(_node, "status")).ExitCode);
    }

    /// <summary>A disk that is not mounted looks like a vault that was deleted, and a new one in its place would be lost together with the data.</summary>
    [Theory, InlineData(false), InlineData(true)]
    public async Task Where_the_vault_was_nothing_begins_anew_before_somebody_says_so(bool isStartedAnew)
    {
        await _node.InitializeAsync();
        await StoreAsync("ann", "bob");
        await CommandLine.RunAsync(_node, "vault", "run");
        if (isStartedAnew)
            await _node.StopAsync();
        else
            await WaitForScheduledRunAsync();
        Directory.Move(Folder, $"{Folder}.away");
        Directory.CreateDirectory(Folder);
        if (isStartedAnew)
            await _node.InitializeAsync();

        var away = await CommandLine.RunAsync(_node, "vault", "run");
        var status = await CommandLine.RunAsync(_node, "status");
        await StoreAsync("eve", "bob");

        Assert.Equal((1, 1), (away.ExitCode, status.ExitCode));
        Assert.Contains("pim vault run --new", away.Output, StringComparison.Ordinal);
        Assert.Contains($"The vault {Folder} is gone", status.Output, StringComparison.Ordinal);
        Assert.Empty(Directory.EnumerateFileSystemEntries(Folder));

        Directory.Delete(Folder);
        Directory.Move($"{Folder}.away", Folder);
        var mounted = await CommandLine.RunAsync(_node, "vault", "run");
        Assert.True(mounted.ExitCode == 0, mounted.Output + mounted.Error);
        await AssertHasAsync("eve", "bob");

        // A scheduled run may be writing, so the vault must vanish in one step.
        Directory.Move(Folder, $"{Folder}.lost");
        var begun = await CommandLine.RunAsync(_node, "vault", "run", "--new");
        Assert.True(begun.ExitCode == 0, begun.Output + begun.Error);
        await AssertHasAsync("ann", "bob");
    }

    [Fact]
    public async Task A_vault_in_which_nobody_ever_was_keeps_no_node_from_beginning_anew()
    {
        await using var node = new RunningNode { MoreArguments = ["--Pim:Demo:Subscriber="] };
        await node.InitializeAsync();
        var run = await CommandLine.RunAsync(node, "vault", "run");
        await node.StopAsync();
        Directory.Delete(node.DataPath, recursive: true);

        await node.InitializeAsync();

        Assert.Contains(" 0 subscribers in 0 packs", run.Output, StringComparison.Ordinal);
        Assert.True(File.Exists(Path.Combine(node.Folder, "vault", "vault.json")));
    }

    [Fact]
    public async Task Two_nodes_never_write_into_one_vault()
    {
        await _node.InitializeAsync();
        await CommandLine.RunAsync(_node, "vault", "run");

        // A new one would not start where a vault knows somebody.
        await using var second = new RunningNode { MoreArguments = ["--Pim:Vault:Enabled=false"] };
        await second.InitializeAsync();
        await second.StopAsync();
        second.MoreArguments[0] = $"--Pim:Vault:Path={Folder}";
        await second.InitializeAsync();

        var beside = await CommandLine.RunAsync(second, "vault", "run");
        await _node.StopAsync();
        var alone = await CommandLine.RunAsync(second, "vault", "run");

        Assert.Equal((1, 1), (beside.ExitCode, alone.ExitCode));
        Assert.Contains("Another process is writing", beside.Output, StringComparison.Ordinal);
        Assert.Contains("another deployment", alone.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_without_a_vault_says_so()
    {
        await using var node = new RunningNode { MoreArguments = ["--Pim:Vault:Enabled=false"] };
        await node.InitializeAsync();

        var status = await CommandLine.RunAsync(node, "vault", "status");

        var restored = await CommandLine.RunAsync(node, "vault", "restore", "ann");

        Assert.Equal((1, 1), (status.ExitCode, restored.ExitCode));
        Assert.Contains("Pim:Vault:Enabled", status.Error, StringComparison.Ordinal);
        Assert.Contains("pim vault restore ann --direct", restored.Error, StringComparison.Ordinal);
        Assert.Contains("the same options as before", restored.Error, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Path.Combine(node.Folder, "vault")));
    }

    private async Task StoreAsync(string subscriber, string contact)
    {
        var phone = await CommandLine.AddPhoneAsync(_node, subscriber);
        var answer = await phone.PutCardAsync($"{contact}.vcf", $"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{contact}\r\nFN:{contact}\r\nN:{contact};;;;\r\nEND:VCARD\r\n");
        Assert.Equal(HttpStatusCode.Created, answer.Status);
    }

    private async Task AssertHasAsync(string subscriber, string contact)
    {
        var kept = await VaultReplay.RunAsync(new VaultFolder(Folder), subscriber);
        Assert.Contains($"FN:{contact}", kept.FindCollection(CollectionId.Contacts)!.Items.Items.Single().Body.ToStringUtf8(), StringComparison.Ordinal);
    }

    // The first scheduled run ends with a restore test, which writes a note. The next one is minutes away.
    private Task WaitForScheduledRunAsync()
    {
        var keeper = _node.Node.Services.GetRequiredService<VaultKeeper>();
        return Eventually.HoldsAsync("the first restore test has ended", () => keeper.State.Rehearsals is not null);
    }
}
