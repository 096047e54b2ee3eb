using System.Security.Cryptography;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OrleansPim.Client.Administration;
using OrleansPim.Stores.Sqlite.Native;
using OrleansPim.TestKit.Azurite;
using OrleansPim.TestKit.Programs;
using OrleansPim.Tests.Cli;

namespace OrleansPim.Tests.Silo.Diagnoses;

/// <summary>Goal: within 20 s an operator reads which region is sick, why, and what to do. Method: a real node, a real fault in one of its stores, and <c>pim</c>.</summary>
[Trait("Category", "Slow")]
public sealed class SickRegionTests : IAsyncLifetime
{
    private const string Sick = "beta";
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private readonly RunningNode _node = new()
    {
        MoreArguments = ["--Pim:Faults:Allowed=true", "--Logging:LogLevel:OrleansPim.Silo.Diagnoses=Information"],
        IsPatient = false,
    };

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private string Database => Path.Combine(_node.RegionPath(Sick), "region.db");

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Theory]
    [InlineData("full", "full")]
    [InlineData("denied", "denied")]
    [InlineData("latency", "slow")]
    [InlineData("blackhole", "unreachable")]
    public async Task Region_with_an_injected_fault_is_named_until_it_is_healed(string fault, string kind)
    {
        await _node.InitializeAsync();
        using var client = _node.NewAdministrationClient();
        using var injected = await client.PostAsJsonAsync(
            new Uri($"/admin/faults/{Sick}", UriKind.Relative), new FaultRequest(fault, 120, LatencyMilliseconds: fault == "latency" ? 500 : null), Stop);
        injected.EnsureSuccessStatusCode();

        await IsNamedAsync(kind);

        using var healed = await client.DeleteAsync(new Uri($"/admin/faults/{Sick}", UriKind.Relative), Stop);
        await AreAllHealthyAsync();
    }

    [Fact]
    public async Task Every_tool_names_the_region_and_the_log_tells_when_it_began_and_when_it_ended()
    {
        await _node.InitializeAsync();
        using var log = new RecordedLog();
        _node.Node.Services.GetRequiredService<ILoggerFactory>().AddProvider(log);
        using var client = _node.NewAdministrationClient();
        using var injected = await client.PostAsJsonAsync(new Uri($"/admin/faults/{Sick}", UriKind.Relative), new FaultRequest("full", 120), Stop);
        var named = await IsNamedAsync("full");

        var scrub = await CommandLine.RunAsync(_node, "scrub");
        var page = System.Net.WebUtility.HtmlDecode(await client.GetStringAsync(new Uri("/", UriKind.Relative), Stop));
        using var healed = await client.DeleteAsync(new Uri($"/admin/faults/{Sick}", UriKind.Relative), Stop);
        await AreAllHealthyAsync();

        Assert.Equal(1, scrub.ExitCode);
        Assert.Contains($"Region {Sick} has been full since", scrub.Output, StringComparison.Ordinal);
        Assert.Contains($"Next step: {named.Step}", scrub.Output, StringComparison.Ordinal);
        Assert.Contains($"<strong>Next step:</strong> {named.Step}", page, StringComparison.Ordinal);
        Assert.Equal($"Region {Sick} is full: {named.Reason} Next step: {named.Step}", Assert.Single(log.Lines, line => line.Contains("is full", StringComparison.Ordinal)));
        Assert.Single(log.Lines, line => line.StartsWith($"Region {Sick} is no longer full, after ", StringComparison.Ordinal));
        Assert.DoesNotContain(log.Lines, line => line.StartsWith("Region alpha", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("garbage", false)]
    [InlineData("garbage", true)]
    [InlineData("cut off", false)]
    [InlineData("cut off", true)]
    public async Task Damaged_file_is_named_and_the_next_step_heals_the_region(string damage, bool whileItRuns)
    {
        await _node.InitializeAsync();

        // A file that was just made lies in its log as a whole, and what happens to it in the meantime harms nothing.
        await _node.StopAsync();
        if (!whileItRuns)
            Damage(Database, damage);
        await _node.StartAsync();
        if (whileItRuns)
        {
            await AreAllHealthyAsync();
            Damage(Database, damage);
        }

        var diagnosis = await IsNamedAsync("malformed");
        while (!diagnosis.Step.StartsWith("Move", StringComparison.Ordinal))
            diagnosis = await IsNamedAsync("malformed");

        var folder = _node.RegionPath(Sick);
        Assert.Contains($"(mv {folder} {folder}.damaged)", diagnosis.Step, StringComparison.Ordinal);
        Directory.Move(folder, folder + ".damaged");
        await AreAllHealthyAsync();
    }

    [Fact]
    public async Task Full_disk_is_warned_of_before_it_is_full_and_named_then()
    {
        Directory.CreateDirectory(_node.RegionPath(Sick));
        using var disk = new MountedDisk(_node.RegionPath(Sick), mebibytes: 16);
        await _node.InitializeAsync();
        var ballast = Path.Combine(_node.RegionPath(Sick), "ballast");

        await disk.FillAsync(ballast, leftBytes: 1024 * 1024, Stop);
        await IsNamedAsync("filling-up");
        await disk.FillAsync(ballast, leftBytes: 0, Stop);
        await IsNamedAsync("full");

        // The write that failed tells of it first, and the room is looked at a moment later.
        await NamesAsync(diagnosis => diagnosis.Reason.Contains("0 of 16 MiB on its disk are free", StringComparison.Ordinal));
        File.Delete(ballast);
        await AreAllHealthyAsync();
        await _node.StopAsync();
    }

    [Fact]
    public async Task Region_that_lies_where_nobody_may_write_is_named()
    {
        await _node.InitializeAsync();
        string[] files = [Database, Database + "-wal"];
        await RunAsync("chattr", ["+i", .. files]);
        try
        {
            await IsNamedAsync("read-only");
        }
        finally
        {
            await RunAsync("chattr", ["-i", .. files]);
        }

        await AreAllHealthyAsync();
    }

    [Fact]
    public async Task Region_that_takes_no_writes_while_another_program_locks_it_is_behind()
    {
        await _node.InitializeAsync();
        using (var other = new SqliteConnection(Database, create: false, cacheKibibytes: 100))
        {
            other.Execute("BEGIN IMMEDIATE");
            Assert.Equal(0, (await CommandLine.RunAsync(_node, "subscriber", "add", "ann")).ExitCode);
            await IsNamedAsync("behind");
            other.RollBack();
        }

        await AreAllHealthyAsync();
    }

    [Fact]
    public async Task Account_that_refuses_our_key_is_named()
    {
        Assert.SkipWhen(AzuriteProgram.Path is null, AzuriteProgram.Missing);
        await using var azurite = await AzuriteProcess.StartNewAsync(Stop);
        await using var node = new RunningNode
        {
            MoreArguments =
            [
                $"--Pim:Regions:1:Azure:ConnectionString={azurite.ConnectionString}", "--Pim:Regions:1:Azure:Container=region", "--Pim:Regions:1:Azure:MayCreateContainer=true",
            ],
        };
        await node.InitializeAsync();

        await azurite.StopAsync(Stop);
        azurite.Key = AzuriteProcess.NewKey();
        await azurite.StartAsync(Stop);

        var diagnosis = await NamesAsync(diagnosis => diagnosis.Kind == "denied", node);
        Assert.Equal($"Renew region beta's own credential for its container {azurite.Address}/region.", diagnosis.Step);
    }

    private async Task<DiagnosisReport> IsNamedAsync(string kind)
    {
        var diagnosis = await NamesAsync(diagnosis => diagnosis.Kind == kind);
        foreach (var command in (string[])["status", "impact"])
        {
            var told = await CommandLine.RunAsync(_node, command);
            Assert.Contains($"Region {Sick} has been {kind} since", told.Output, StringComparison.Ordinal);
            Assert.DoesNotContain("Region alpha has been", told.Output, StringComparison.Ordinal);
        }

        return diagnosis;
    }

    private Task<DiagnosisReport> NamesAsync(Func<DiagnosisReport, bool> isExpected) => NamesAsync(isExpected, _node);

    private static async Task<DiagnosisReport> NamesAsync(Func<DiagnosisReport, bool> isExpected, RunningNode node)
    {
        DiagnosisReport? named = null;
        await node.AwaitAsync("/admin/regions", (_, body) =>
        {
            var report = System.Text.Json.JsonSerializer.Deserialize<RegionsReport>(body, System.Text.Json.JsonSerializerOptions.Web)!;
            Assert.All(report.Regions, region => Assert.True(region.Name == Sick || region.Diagnosis!.IsHealthy, body));
            named = report.Regions.Single(region => region.Name == Sick).Diagnosis;
            return isExpected(named!);
        }, Patience);
        return named!;
    }

    private Task AreAllHealthyAsync() => _node.AwaitAsync("/admin/regions", static (_, body) =>
        System.Text.Json.JsonSerializer.Deserialize<RegionsReport>(body, System.Text.Json.JsonSerializerOptions.Web) is { Healthy: true } report
        && report.Regions.All(region => region.Diagnosis!.IsHealthy));

    // In place, as a bad disk or a bad copy does it: the node's open files stay what they are.
    private static void Damage(string path, string how)
    {
        const int page = 8192;
        using var file = new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        if (how == "garbage")
            file.Write(RandomNumberGenerator.GetBytes((int)file.Length));
        else
            file.SetLength(page);
    }

    private static async Task RunAsync(string program, string[] arguments)
    {
        var (exitCode, output) = await ShortProgram.RunAsync(program, arguments, Stop);
        Assert.True(exitCode == 0, output);
    }
}
