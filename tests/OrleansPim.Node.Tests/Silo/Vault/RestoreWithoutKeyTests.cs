using OrleansPim.Silo.Hosting;
using OrleansPim.TestKit;
using OrleansPim.Tests.Cli;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Silo.Regions;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Secrets;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Silo.Vault;

/// <summary>Goal: a restore needs no integrity key, and never hides that it wrote plaintext. Method: a real node, whose vault lacks the key.</summary>
[Trait("Category", "Slow")]
public sealed class RestoreWithoutKeyTests : IAsyncDisposable
{
    private const string Mark = "marked-contact";

    private readonly RunningNode _node = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task Restore_warns_before_it_writes_plaintext_and_status_and_checklist_name_the_steps_that_encrypt_it()
    {
        await BackUpAndLoseAsync();

        var output = await RestoreAsync();

        Assert.Matches("(?s)WITHOUT ENCRYPTION.*RecordKeys:0.*Restored as of.*NOT encrypted", output);
        Assert.Equal([Mark], await StealAsync());
        await _node.InitializeAsync();
        Assert.Matches("The regions are not encrypted.*RecordKeys:0.*pim region seal", (await CommandLine.RunAsync(_node, "status")).Output);
        Assert.Matches(
            "FAIL +regions-encrypted: .*\n.*The regions are not encrypted.*RecordKeys:0.*pim region seal", (await CommandLine.RunAsync(_node, "check")).Output);

        (await CommandLine.RunAsync(_node, "region", "seal", "--yes")).Succeeded();

        // StolenRegionTests follows a conversion to its end.
        await Eventually.HoldsAsync(
            "the conversion has begun",
            async () => (await CommandLine.RunAsync(_node, "status")).Output.Contains("The regions are being encrypted", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Restore_with_any_new_integrity_key_writes_no_plaintext()
    {
        await BackUpAndLoseAsync();

        var output = await RestoreAsync("--Pim:Replication:RecordKeys:0=a new integrity key that the vault never had");

        Assert.DoesNotContain("encrypt", output, StringComparison.OrdinalIgnoreCase);
        Assert.Empty(await StealAsync());
    }

    // A cluster's vault has no integrity key either, unless it has a recovery key.
    private async Task BackUpAndLoseAsync()
    {
        await _node.InitializeAsync();
        var phone = await CommandLine.AddPhoneAsync(_node, "ann");
        Assert.True((await phone.PutCardAsync("a.vcf", Samples.Card("a", Mark))).IsSuccess);
        (await CommandLine.RunAsync(_node, "vault", "run")).Succeeded();
        await _node.StopAsync();
        var vault = new VaultFolder(Path.Combine(_node.Folder, "vault"));
        var secrets = (await ServiceSecrets.ReadAsync(vault, Stop))!;
        var others = secrets.Files.Where(file => file.Key != "record.key").ToDictionary();
        await ServiceSecrets.KeepAsync(vault, await VaultSeals.ReadAsync(vault, Stop), others, secrets.WrittenAt.AddSeconds(1), Stop);
        Directory.Delete(_node.DataPath, recursive: true);
    }

    private async Task<string> RestoreAsync(params string[] more)
    {
        using var output = new StringWriter();
        string[] arguments =
        [
            "--Pim:Role=restore", $"--Pim:DataPath={_node.DataPath}", $"--Pim:Vault:Path={_node.Folder}/vault", "--Logging:LogLevel:Default=None", .. more,
        ];
        Assert.True(await NodeProgram.RunAsync(arguments, output, output) == 0, output.ToString());
        return output.ToString();
    }

    private async Task<IEnumerable<string>> StealAsync()
    {
        var region = await StolenRegion.ReadAsync(_node.RegionPath("alpha"), accomplice: null, Stop);
        return StolenRegion.Find([.. region.Blobs, .. region.Inflated], [Mark]);
    }
}
