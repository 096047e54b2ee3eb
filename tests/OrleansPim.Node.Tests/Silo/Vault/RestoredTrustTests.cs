using System.Text.Json;
using OrleansPim.Contracts.Identity;
using OrleansPim.Silo.Hosting;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Cli;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Secrets;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Silo.Vault;

/// <summary>Goal: after everybody came back from the vault, the same people may do the same as before. Method: a real node, a deleted data folder, and the tokens that people had.</summary>
[Trait("Category", "Slow")]
public sealed class RestoredTrustTests : IAsyncDisposable
{
    private const string Subscriber = "ann";

    private readonly RunningNode _node = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task Operators_the_need_for_two_of_them_and_what_subscribers_see_of_their_orders_come_back_with_everybody()
    {
        var people = await BeginAsync();
        var told = await ReadOrdersAsync(people.Password);

        var output = await LoseAndRestoreAsync();

        Assert.Contains("3 operators restored", output, StringComparison.Ordinal);
        Assert.Contains("two owners", output, StringComparison.Ordinal);
        var listed = await CommandLine.RunAsync(_node, "operator", "list", "--token", people.Kim);
        var alone = await CommandLine.RunAsync(_node, "subscriber", "delete", Subscriber, "--token", people.Mia);
        var nameless = await CommandLine.RunAsync(_node, "region", "quarantine", "gamma");
        Assert.True(listed.ExitCode == 0, listed.Error);
        Assert.All(["mia", "tom", "kim"], name => Assert.Contains(name, listed.Output, StringComparison.Ordinal));
        Assert.Contains("needs approval from an owner other than mia", alone.Error, StringComparison.Ordinal);
        Assert.Contains("two owners", nameless.Error, StringComparison.Ordinal);
        Assert.Contains("make a password for the device tablet", told, StringComparison.Ordinal);
        Assert.Equal(told, await ReadOrdersAsync(people.Password));
        Assert.Equal(0, (await CommandLine.RunAsync(_node, "audit", "verify")).ExitCode);
    }

    [Fact]
    public async Task Suspensions_plans_recycled_numbers_and_the_share_of_a_program_come_back()
    {
        await _node.InitializeAsync();
        var password = await ReadAsync("password", "subscriber", "add", Subscriber);
        await NameAsync("billing", "program");
        string[] commands =
        [
            "operator grant billing --accounts 7", $"suspension add {Subscriber}", $"subscriber plan {Subscriber} --quota 5GiB",
            "subscriber add 4917", "subscriber delete 4917", "subscriber recycle 4917", "vault run",
        ];
        foreach (var line in commands)
            (await CommandLine.RunAsync(_node, line.Split(' '))).Succeeded();

        await LoseAndRestoreAsync();

        Assert.Contains("account is suspended", await ReadOrdersAsync(password), StringComparison.Ordinal);
        Assert.Matches($"{Subscriber} .*admin.token", (await CommandLine.RunAsync(_node, "suspension", "list")).Output);
        Assert.Contains("quota 5", (await CommandLine.RunAsync(_node, "subscriber", "plan", Subscriber)).Output, StringComparison.Ordinal);
        Assert.Matches("already belongs to the account 4917.2", (await CommandLine.RunAsync(_node, "subscriber", "recycle", "4917")).Output);
        Assert.Contains("\"share\": 7", (await CommandLine.RunAsync(_node, "operator", "list", "--json")).Output, StringComparison.Ordinal);
    }

    /// <summary>As a vault is that a release before this one wrote.</summary>
    [Fact]
    public async Task Where_the_vault_has_no_operators_the_restore_names_who_there_was_by_the_record_and_who_may_act_now()
    {
        var people = await BeginAsync();
        await CommandLine.RunAsync(_node, "operator", "revoke", "tom");
        await CommandLine.RunAsync(_node, "vault", "run");
        await _node.StopAsync();
        var vault = new VaultFolder(Path.Combine(_node.Folder, "vault"));
        var secrets = await ServiceSecrets.ReadAsync(vault, Stop);
        await ServiceSecrets.KeepAsync(
            vault, await VaultSeals.ReadAsync(vault, Stop), secrets!.Files.Where(file => file.Key.EndsWith(".key", StringComparison.Ordinal) || file.Key.EndsWith(".token", StringComparison.Ordinal)).ToDictionary(), secrets.WrittenAt.AddSeconds(1), Stop);

        var output = await LoseAndRestoreAsync();

        Assert.Contains("No operators were restored", output, StringComparison.Ordinal);
        Assert.Contains("kim (support), mia (owner)", output, StringComparison.Ordinal);
        Assert.Contains("pim operator add", output, StringComparison.Ordinal);
        Assert.Equal(5, (await CommandLine.RunAsync(_node, "operator", "list", "--token", people.Mia)).ExitCode);
        Assert.Equal(0, (await CommandLine.RunAsync(_node, "operator", "add", "mia", "--role", "owner")).ExitCode);
        Assert.Contains("make a password for the device tablet", await ReadOrdersAsync(people.Password), StringComparison.Ordinal);
    }

    private async Task<(string Mia, string Kim, string Password)> BeginAsync()
    {
        await _node.InitializeAsync();
        var password = await ReadAsync("password", "subscriber", "add", Subscriber);
        var (mia, _, kim) = (await NameAsync("mia", "owner"), await NameAsync("tom", "owner"), await NameAsync("kim", "support"));
        var helped = await CommandLine.RunAsync(_node, "device", "add", Subscriber, "tablet", "--token", kim, "--reason", "lost phone");
        Assert.True(helped.ExitCode == 0, helped.Error);
        var run = await CommandLine.RunAsync(_node, "vault", "run");
        Assert.True(run.ExitCode == 0, run.Output + run.Error);
        return (mia, kim, password);
    }

    private async Task<string> LoseAndRestoreAsync()
    {
        await _node.StopAsync();
        Directory.Delete(_node.DataPath, recursive: true);
        using var output = new StringWriter();
        string[] arguments = ["--Pim:Role=restore", $"--Pim:DataPath={_node.DataPath}", $"--Pim:Vault:Path={_node.Folder}/vault", "--Logging:LogLevel:Default=None"];
        var exitCode = await NodeProgram.RunAsync(arguments, output, output);
        Assert.True(exitCode == 0, output.ToString());
        await _node.InitializeAsync();
        return output.ToString();
    }

    private Task<string> NameAsync(string name, string role) => ReadAsync("token", "operator", "add", name, "--role", role);

    private async Task<string> ReadAsync(string property, params string[] arguments)
    {
        using var answer = JsonDocument.Parse((await CommandLine.RunAsync(_node, [.. arguments, "--json"])).Output);
        return answer.RootElement.GetProperty(property).GetString()!;
    }

    private async Task<string> ReadOrdersAsync(string password) =>
        (await new Phone(_node.Gateway, SubscriberId.Parse(Subscriber), password).GetAsync($"/api/v1/subscribers/{Subscriber}/orders")).Text;
}
