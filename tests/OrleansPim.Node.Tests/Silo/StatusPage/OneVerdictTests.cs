using System.Diagnostics.Metrics;
using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Client.Administration;
using OrleansPim.Silo.Faults;
using OrleansPim.Silo.Hosting;
using OrleansPim.Silo.StatusPage;
using OrleansPim.Silo.Vault;
using OrleansPim.TestKit;
using OrleansPim.Tests.Cli;
using TestOrder;

namespace OrleansPim.Tests.Silo.StatusPage;

/// <summary>
/// Goal: the page, <c>pim status</c>, <c>pim vault status</c>, <c>pim check</c> and the metric give one verdict. Method: a real node, and a real silo with
/// a vault process. The facts of each kind of finding are injected, and some faults are also caused for real.
/// </summary>
/// <remarks>It runs alone: a silo reads the vault's metrics, and those end when any node of this process ends.</remarks>
[Trait("Category", "Slow"), Collection(LoneMeasurementCollection.Name)]
public sealed partial class OneVerdictTests : IAsyncLifetime
{
    private const string Secret = "a-token-and-key-for-all-processes";

    private readonly RunningNode _files = new()
    {
        MoreArguments = [$"--Pim:Admin:Token={Secret}", $"--Pim:Replication:RecordKeys:0={Secret}", "--Pim:Faults:Allowed=true"],
    };

    private readonly List<PimNode> _processes = [];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private PimNode Keeper => _processes[0];

    private PimNode Silo => _processes[^1];

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        foreach (var process in Enumerable.Reverse(_processes))
        {
            await process.StopAsync(CancellationToken.None);
            await process.DisposeAsync();
        }

        await _files.DisposeAsync();
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Facts_of_every_kind_of_finding_give_one_verdict(bool isCluster)
    {
        await StartAsync(isCluster);
        foreach (var injected in InjectedFindings.All)
        {
            var reader = (injected.IsInVault ? Keeper : Silo).Services.GetRequiredService<StatusReader>();
            reader.Injection = injected.Apply;

            // A single node has no other process that could be silent, so it takes that finding for one about its own vault.
            await AssertVerdictAsync(injected.Kind, injected.Urgency, injected.IsInVault || (injected.Kind == "vault-silent" && !isCluster));
            reader.Injection = null;
        }
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Late_missing_and_damaged_backups_and_a_quarantined_region_give_one_verdict(bool isCluster)
    {
        await StartAsync(isCluster);
        var (clock, folder) = (Keeper.Services.GetRequiredService<ShiftedClock>(), Keeper.Services.GetRequiredService<VaultKeeper>().Place);
        await Eventually.HoldsAsync("the restore test that follows the first scheduled run has ended", () =>
            Keeper.Services.GetRequiredService<VaultKeeper>().State.Rehearsals is not null);

        clock.Offset = TimeSpan.FromMinutes(20);
        await AssertVerdictAsync("vault-behind", "soon", isInVault: true);
        clock.Offset = TimeSpan.FromMinutes(200);
        await AssertVerdictAsync("vault-stopped", "now", isInVault: true);
        clock.Offset = TimeSpan.Zero;

        Directory.Move(folder, $"{folder}.away");
        await RunAsync(Keeper, "vault", "run");
        await AssertVerdictAsync("vault-gone", "soon", isInVault: true);

        Directory.Move($"{folder}.away", folder);
        (await RunAsync(Keeper, "vault", "run")).Succeeded();
        (await RunAsync(Silo, "region", "quarantine", "beta")).Succeeded();
        await AssertVerdictAsync("region-quarantined", "now", isInVault: false);
        (await RunAsync(Silo, "region", "rebuild", "beta")).Succeeded();

        // The vault is read again after it was away.
        Directory.Move(folder, $"{folder}.away");
        await RunAsync(Keeper, "vault", "run");
        await File.WriteAllTextAsync(Directory.GetFiles(Path.Combine($"{folder}.away", "packs"), "*.pack", SearchOption.AllDirectories)[0], "damaged", Stop);
        Directory.Move($"{folder}.away", folder);
        await RunAsync(Keeper, "vault", "run");
        await AssertVerdictAsync("vault-damaged", "warning", isInVault: true);
    }

    private static Task<CommandLine> RunAsync(PimNode process, params string[] arguments) => CommandLine.RunInAsync(
        Path.GetTempPath(), new() { ["PIM_ADMIN_URL"] = process.AdministrationAddress.ToString(), ["PIM_ADMIN_TOKEN"] = Secret }, arguments);

    // The nodes of one process share /metrics, so this listens to one node's meter.
    private static List<string> Measure(PimNode process)
    {
        var (meters, found) = (process.Services.GetRequiredService<IMeterFactory>(), new List<string>());
        using var listener = new MeterListener();
        listener.InstrumentPublished = (gauge, _) =>
        {
            if (gauge.Name == "pim.health.findings" && gauge.Meter.Scope == meters)
                listener.EnableMeasurementEvents(gauge);
        };
        listener.SetMeasurementEventCallback<int>((_, count, tags, _) => found.AddRange(Enumerable.Repeat($"{tags[0].Value} {tags[1].Value}", count)));
        listener.Start();
        listener.RecordObservableInstruments();
        return found;
    }

    private static string Sorted(IEnumerable<string> findings) => string.Join(", ", findings.Order(StringComparer.Ordinal));

    private static string Read(Regex pattern, string text) => Sorted(pattern.Matches(text).Select(match =>
        $"{match.Groups["kind"].Value} {match.Groups["label"].Value.ToLowerInvariant().Split(' ')[^1]}"));

    [GeneratedRegex(@"^(?<label>ACT NOW|CHECK SOON|WAIT|WARNING) \((?<kind>[a-z-]+)\): ", RegexOptions.Multiline)]
    private static partial Regex Printed();

    [GeneratedRegex("data-kind=\"(?<kind>[a-z-]+)\">\\s*<h3><span[^>]*>(?<label>[^<]+)<")]
    private static partial Regex Drawn();

    private async Task StartAsync(bool isCluster)
    {
        if (isCluster)
        {
            Assert.Equal(0, await NodeProgram.RunAsync([.. _files.Arguments, "--Pim:Role=init"], TextWriter.Null, TextWriter.Null));
            await StartProcessAsync("--Pim:Role=vault", $"--Pim:Vault:Path={Path.Combine(_files.Folder, "vault")}");
            await StartProcessAsync("--Pim:Role=silo", $"--Pim:Vault:Url={Keeper.AdministrationAddress.ToString().TrimEnd('/')}");
        }
        else
        {
            await StartProcessAsync();
        }

        (await RunAsync(Silo, "subscriber", "add", "ann")).Succeeded();
        await Eventually.HoldsAsync("all is healthy", async () =>
            (await RunAsync(Keeper, "vault", "run")).ExitCode == 0 && (await RunAsync(Silo, "status")).ExitCode == 0);
    }

    private async Task StartProcessAsync(params string[] arguments)
    {
        _processes.Add(PimNode.Build([.. _files.Arguments, .. arguments], TextWriter.Null));
        await _processes[^1].StartAsync(Stop);
    }

    // A region may lag for a moment between two of the five, so the comparison is repeated until they have seen one state.
    private async Task AssertVerdictAsync(string kind, string urgency, bool isInVault)
    {
        var seen = "";
        await Eventually.HoldsAsync($"all report {kind} as {urgency}", async () =>
        {
            if (Silo.Services.GetService<VaultContact>() is { } contact)
                await contact.RunAsync(Stop);
            using var browser = new HttpClient();
            var page = await browser.GetStringAsync(Silo.AdministrationAddress, Stop);
            var (status, vault, check) = (await RunAsync(Silo, "status"), await RunAsync(Keeper, "vault", "status"), await RunAsync(Silo, "check"));
            var findings = JsonSerializer.Deserialize<RegionsReport>((await RunAsync(Silo, "status", "--json")).Output, JsonSerializerOptions.Web)!.Findings!;
            string[] lists = [Read(Drawn(), page), Read(Printed(), status.Output), Read(Printed(), check.Output), Sorted(Measure(Silo))];
            var (isUnhealthy, verdict) = (urgency != "warning", findings.Count > 0 ? findings[0].Verdict : "none");
            seen = $"{string.Join(" | ", lists)}\n{status}\n{vault}\n{check.Output.Split('\n')[0]}";
            return findings.Any(finding => (finding.Kind, finding.Urgency) == (kind, urgency))
                && lists.All(list => list == Sorted(findings.Select(finding => $"{finding.Kind} {finding.Urgency}")))
                && Read(Printed(), vault.Output).Split(", ").Contains($"{kind} {urgency}") == isInVault
                && (status.ExitCode, vault.ExitCode) == (isUnhealthy ? 1 : 0, isUnhealthy && isInVault ? 1 : 0)
                && check.Output.StartsWith(isUnhealthy ? "FAIL        health:" : "pass        health:", StringComparison.Ordinal)
                && new[] { page, status.Output, check.Output }.All(text => text.Contains(verdict, StringComparison.Ordinal) || kind == "starting")
                && !status.Output.Contains("Everything is healthy", StringComparison.Ordinal);
        }, () => seen);
    }
}
