using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication;
using OrleansPim.Replication.Recovery;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Seals;
using OrleansPim.Silo.AdminApi.Keys;
using OrleansPim.Silo.Hosting;
using OrleansPim.Silo.Regions.Start;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Settings.Secrets;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Silo;
using OrleansPim.Vault.Secrets;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: one command is the whole rotation, and each refusal names its cause and changes nothing. Method: real nodes.</summary>
[Trait("Category", "Slow")]
public sealed class RotateKeyCommandTests : IAsyncLifetime
{
    private const string NewKey = "the-new-key-0123456789abcdef0123456789";

    private readonly RunningNode _node = new();
    private Phone _phone = null!;
    private string _former = null!;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private string KeyFile => Path.Combine(_node.DataPath, "record.key");

    private string VaultPath => Path.Combine(_node.Folder, "vault");

    private KeyRotation Rotation => _node.Node.Services.GetRequiredService<KeyRotation>();

    public async ValueTask InitializeAsync()
    {
        await _node.InitializeAsync();
        _phone = await CommandLine.AddPhoneAsync(_node, "ann");
        Assert.Equal(201, (await _phone.PutCardAsync("a.vcf", Samples.Card("a"))).Code);
        _former = ReadKey();
    }

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task Single_node_generates_the_key_and_resumes_after_a_stop_and_refills_an_old_copy()
    {
        await _node.StopAsync();
        var copy = Path.Combine(_node.Folder, "copy");
        NewerRegionsTests.Copy(_node.RegionPath("gamma"), copy);
        await _node.InitializeAsync();
        var job = new NodeOptions { DataPath = _node.DataPath, Role = NodeRole.Restore };
        var beside = NodeSeals.Read(job, new ReplicationOptions(), new RecordKeyFile(job));

        Assert.Null(await Rotation.OrderAsync(rewritesPhotos: false, Stop));
        var (key, secrets) = (ReadKey(), (await ServiceSecrets.ReadAsync(new VaultFolder(VaultPath), Stop))!.Files);
        Assert.Equal([key, _former], ((string[])["record.key", "former.keys"]).Select(name => Encoding.UTF8.GetString(secrets[name]).Trim()));
        Assert.Matches($"{IdOf(key)}.*Nothing was changed", await Rotation.OrderAsync(rewritesPhotos: false, Stop));
        await Eventually.HoldsAsync("the key is active", () => Rotation.Report().Unfinished);
        await _node.StopAsync();
        await _node.InitializeAsync();
        Assert.Contains("rotation is unfinished", (await CommandLine.RunAsync(_node, "status")).Output, StringComparison.Ordinal);

        var resumed = await CommandLine.RunAsync(_node, "region", "rotate-key");

        resumed.Succeeded();
        Assert.Matches($"(?s){IdOf(key)} is active.*Retired.*{IdOf(_former)}", resumed.Output);
        Assert.Equal(key, ReadKey());
        Assert.Contains("rotate the integrity key", (await CommandLine.RunAsync(_node, "audit", "list", "--json")).Output, StringComparison.Ordinal);
        Assert.Equal(201, (await _phone.At(_node.Gateway).PutCardAsync("b.vcf", Samples.Card("b"))).Code);
        await _node.StopAsync();
        Assert.Equal(SealFinding.Good, beside.Judge(Seal(key)));
        Directory.Delete(_node.RegionPath("gamma"), recursive: true);
        Directory.Move(copy, _node.RegionPath("gamma"));
        await _node.InitializeAsync();
        Assert.Equal(["a.vcf", "b.vcf"], await ListAsync(_node));
        Assert.DoesNotContain("rotate-key", (await CommandLine.RunAsync(_node, "status")).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Refusals_on_a_single_node_name_their_cause_and_change_nothing()
    {
        await Eventually.HoldsAsync("the regions are counted", () => Rotation.Report().Rewrite is not null);
        var declined = await CommandLine.PipeAsync(_node, "no\n", "region", "rotate-key", "--rewrite-photos");
        Assert.Equal(2, declined.ExitCode);
        Assert.Matches("(?s)Rewriting all .* takes about a minute.*no fees.*Nothing was changed", declined.Error);

        await File.WriteAllTextAsync(KeyFile, _former[..40], Stop);
        await AssertRefusedAsync($"record.key no longer has the active integrity key {IdOf(_former)}");
        await File.WriteAllTextAsync(KeyFile, _former, Stop);

        (await CommandLine.RunAsync(_node, "vault", "run")).Succeeded();
        Directory.Move(VaultPath, $"{VaultPath}-unmounted");
        await AssertRefusedAsync("could not store the new key");

        Assert.Equal((_former, false), (ReadKey(), File.Exists(Path.Combine(_node.DataPath, "former.keys"))));
        Assert.Equal($"{IdOf(_former)}", Rotation.Report().ActiveKey);
    }

    [Fact]
    public async Task Cluster_rotates_only_when_its_vault_process_has_the_key_and_a_process_without_it_names_it()
    {
        await _node.StopAsync();
        await using (var vault = await StartAsync("vault", NewKey[..34], _former))
        {
            await using var silo = await StartAsync("silo", NewKey, _former, $"--Pim:Vault:Url={vault.AdministrationAddress}");
            var expected = $"the vault process at {vault.AdministrationAddress} has key {IdOf(NewKey[..34])} first";
            var error = "";
            await Eventually.HoldsAsync(
                "the vault process is named", async () => (error = (await RotateAsync(silo)).Error).Contains(expected, StringComparison.Ordinal), () => error);
            await silo.StopAsync(Stop);
            await vault.StopAsync(Stop);
        }

        // Taking the setting back stops nothing.
        await _node.InitializeAsync();
        Assert.Equal(["a.vcf"], await ListAsync(_node));
        await _node.StopAsync();
        await using (var vault = await StartAsync("vault", NewKey, _former))
        {
            await using var silo = await StartAsync("silo", NewKey, _former, $"--Pim:Vault:Url={vault.AdministrationAddress}");
            CommandLine? result = null;
            await Eventually.HoldsAsync("the rotation succeeds", async () => (result = await RotateAsync(silo)).ExitCode == 0, () => $"{result}");
            Assert.True(vault.Services.GetRequiredService<RegionSupervisor>().HasQuorum);
            Assert.Contains("there is no new key", (await RotateAsync(silo)).Error, StringComparison.Ordinal);
            await silo.StopAsync(Stop);
            await vault.StopAsync(Stop);
        }

        await AssertVaultProcessNamesAsync(IdOf(NewKey));
        await AssertRestoreNamesAsync(IdOf(NewKey));
    }

    [Fact]
    public async Task Rotation_runs_during_the_second_phase_of_a_restore()
    {
        var services = _node.Node.Services;
        var (regions, options) = (services.GetRequiredService<RegionSet>(), new RegisterOptions());
        var clock = new ReplicaClock(TimeProvider.System, TimeSpan.FromMinutes(1));
        var context = new RepairContext(new RandomIdSource(), TimeProvider.System, options, clock, NullLogger.Instance);
        var restore = new ClusterRecovery(context.Ids.NextId(), TimeProvider.System.GetUtcNow(), RecoveryCause.Returning) { Total = 1 };
        await VersionAfterLoss.ChangeAsync(regions, context, before => before.Recovering(restore), Stop);
        await Eventually.HoldsAsync("the node knows of the restore", () => regions.Restore is not null);

        (await CommandLine.RunAsync(_node, "region", "rotate-key", "--rewrite-photos", "--yes")).Succeeded();

        Assert.Equal(($"{IdOf(ReadKey())}", false), (Rotation.Report().ActiveKey, Rotation.Report().KeepsPhotos));
        Assert.Equal([$"{IdOf(_former)}"], Rotation.Report().RetiredKeys);
    }

    // The process has only record.key, with the former key.
    private async Task AssertVaultProcessNamesAsync(RecordKeyId key)
    {
        await using var vault = PimNode.Build([.. _node.Arguments, "--Pim:Role=vault", $"--Pim:Vault:Path={VaultPath}"], TextWriter.Null);
        using var log = new GatewayLog("OrleansPim.Silo");
        using var loggers = new LoggerFactory([log]);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Stop);
        var waiting = ActivatorUtilities.CreateInstance<RegionWait>(vault.Services, loggers.CreateLogger<RegionWait>()).RunAsync(stop.Token);

        await Eventually.HoldsAsync("the process says why it waits", () => log.Lines.Count > 0);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);

        Assert.Matches($"the settings are invalid.*integrity key {key}", log.Lines[0]);
    }

    private async Task AssertRestoreNamesAsync(RecordKeyId key)
    {
        using var output = new StringWriter();
        string[] restore =
        [
            "--Pim:Role=restore", $"--Pim:DataPath={_node.Folder}/job", $"--Pim:Vault:Path={VaultPath}", "--Pim:Restore:Shard=1/2",
            $"--Pim:Replication:RecordKeys:0={_former}", "--Logging:LogLevel:Default=None",
            .. NodeSettings.DefaultRegions.SelectMany((name, index) =>
                (string[])[$"--Pim:Regions:{index}:Name={name}", $"--Pim:Regions:{index}:Path={_node.RegionPath(name)}"]),
        ];
        Assert.NotEqual(0, await NodeProgram.RunAsync(restore, output, output));
        Assert.Contains($"integrity key {key}", output.ToString(), StringComparison.Ordinal);
    }

    private static RecordKeyId IdOf(string key) => new RecordKey(key).Id;

    private static byte[] Seal(string key)
    {
        var blob = new byte[RecordSealer.Length];
        new RecordSealer(new RecordKey(key), isDemanded: true).Seal(blob, bodyLength: 0, default);
        return blob;
    }

    private string ReadKey() => File.ReadAllText(KeyFile).Trim();

    private async Task<PimNode> StartAsync(string role, string first, string second, params string[] more)
    {
        var process = PimNode.Build(
            [
                .. _node.Arguments, $"--Pim:Role={role}", $"--Pim:Admin:Token={_node.Token}", .. role == "vault" ? [$"--Pim:Vault:Path={VaultPath}"] : more,
                $"--Pim:Replication:RecordKeys:0={first}", $"--Pim:Replication:RecordKeys:1={second}",
            ],
            TextWriter.Null);
        await process.StartAsync(Stop);
        return process;
    }

    private Task<CommandLine> RotateAsync(PimNode silo) =>
        CommandLine.RunInAsync(_node.Folder, new() { ["PIM_ADMIN_URL"] = silo.AdministrationAddress.ToString() }, "region", "rotate-key");

    private async Task AssertRefusedAsync(string cause)
    {
        var refused = await CommandLine.RunAsync(_node, "region", "rotate-key");

        Assert.NotEqual(0, refused.ExitCode);
        Assert.Contains(cause, refused.Error, StringComparison.Ordinal);
        Assert.Matches("Nothing was changed.*\n  pim region rotate-key", refused.Error);
    }

    private async Task<IEnumerable<string>> ListAsync(RunningNode node) => (await _phone.At(node.Gateway).PropfindAsync(_phone.Contacts, 1, "<getetag/>"))
        .Hrefs.Select(href => href.Split('/')[^1]).Where(name => name.Length > 0).Order(StringComparer.Ordinal);
}
