using System.Diagnostics;
using System.Net.Sockets;
using OrleansPim.Silo.AdminApi.Checks;
using OrleansPim.Silo.Hosting;
using OrleansPim.Silo.Runtime;
using OrleansPim.TestKit.Programs;

namespace OrleansPim.Tests.Silo.Hosting;

/// <summary>Goal: each role gets its garbage collector settings by itself. Method: the real program, under a heap limit.</summary>
[Trait("Category", "Slow")]
public sealed class CollectorRestartTests : IDisposable
{
    private const string Started = "Administration: ";

    private readonly TemporaryFolder _folder = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private string[] Settings =>
    [
        $"--Pim:DataPath={_folder.Path}/data", $"--Pim:Vault:Path={_folder.Path}/a vault", "--Pim:Admin:Url=http://127.0.0.1:0",
        $"--Pim:Replication:RecordKeys:0={new string('b', 64)}", "--Logging:LogLevel:Default=None",
    ];

    public void Dispose() => _folder.Dispose();

    [Theory, InlineData("restore", true, 2), InlineData("Prune", false, 2), InlineData("silo", false, 1), InlineData("all", true, 2)]
    public async Task Only_vault_roles_and_limited_heaps_start_twice_and_keep_their_arguments_streams_and_exit_code(string role, bool isLimited, int starts)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows cannot replace a running program.");
        var trace = Path.Combine(_folder.Path, "trace");
        var start = NewStart("--Pim:No such setting=1");
        (start.Environment["Pim__Role"], start.Environment["COREHOST_TRACE"], start.Environment["COREHOST_TRACEFILE"]) = (role, "1", trace);

        // In a container, the runtime would derive a limit.
        if (!isLimited)
            start.Environment["DOTNET_GCHeapHardLimit"] = $"{Environment.ProcessorCount * (2L << 30):X}";

        var (exitCode, output) = await ShortProgram.RunAsync(start, Stop);

        Assert.True(exitCode == 2, output);
        Assert.Single(output.Split('\n'), line => line.Contains("No such setting", StringComparison.Ordinal));
        Assert.Equal(starts, File.ReadLines(trace).Count(line => line.StartsWith("--- Invoked dotnet", StringComparison.Ordinal)));
    }

    [Theory, InlineData(0, 2, null), InlineData(512, 2, "4000000"), InlineData(1_536, 8, "3000000"), InlineData(4_096, 2, null)]
    public void Garbage_of_a_serving_process_takes_at_most_a_quarter_of_its_heap_limit(long mebibytes, int heaps, string? budget)
    {
        var settings = new CollectorSettings(IsServer: true, 2 << 20, mebibytes << 20) { Heaps = heaps, YoungBudget = heaps * (512L << 20) };

        Assert.Equal(budget is null ? [] : [("GCGen0MaxBudget", budget)], settings.ServingCorrections);
    }

    [Fact]
    public async Task Garbage_of_a_vault_role_takes_at_most_a_quarter_of_its_heap_limit()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "The test reads /proc.");
        Assert.Equal(0, await NodeProgram.RunAsync([.. Settings, "--Pim:Role=init"], TextWriter.Null, TextWriter.Null));
        using var process = Process.Start(NewStart("--Pim:Role=vault"))!;
        try
        {
            await ReadAddressAsync(process);

            var variables = (await File.ReadAllTextAsync($"/proc/{process.Id}/environ", Stop)).Split('\0');
            Assert.Contains("DOTNET_GCGen0MaxBudget=8000000", variables.Where(variable => variable.StartsWith("DOTNET_GC", StringComparison.Ordinal)));
        }
        finally
        {
            process.Kill();
        }
    }

    [Theory, InlineData("", "pass", "the default large object threshold")]
    [InlineData("85000", "fail", "workstation garbage collector, and a large object threshold of 544,768")]
    public async Task Vault_process_passes_the_check_unless_a_variable_overrides_it_and_stops_on_a_signal(string threshold, string result, string detail)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows cannot replace a running program.");
        Assert.Equal(0, await NodeProgram.RunAsync([.. Settings, "--Pim:Role=init"], TextWriter.Null, TextWriter.Null));
        var start = NewStart("--Pim:Role=vault");
        start.Environment["DOTNET_GCLOHThreshold"] = threshold;
        using var process = Process.Start(start)!;
        try
        {
            using var http = new HttpClient { BaseAddress = await ReadAddressAsync(process) };
            var finding = (await http.GetFromJsonAsync<Dictionary<string, CheckFinding?>>("check", Stop))!["vault-memory"]!;
            Assert.Equal(result, finding.Result);
            Assert.Contains(detail, finding.Detail, StringComparison.Ordinal);

            using var diagnostics = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await diagnostics.ConnectAsync(new UnixDomainSocketEndPoint(Assert.Single(Directory.GetFiles(_folder.Path, "dotnet-diagnostic-*"))), Stop);

            Assert.Equal(0, ShortProgram.Run("sh", "-c", $"kill -TERM {process.Id}"));
            await process.WaitForExitAsync(Stop);
            Assert.Equal(0, process.ExitCode);
        }
        finally
        {
            process.Kill();
        }
    }

    private static async Task<Uri> ReadAddressAsync(Process process)
    {
        while (await process.StandardOutput.ReadLineAsync(Stop) is { } line)
        {
            if (line.Split(Started) is [_, var address])
                return new Uri(address);
        }

        throw new InvalidOperationException(await process.StandardError.ReadToEndAsync(Stop));
    }

    private ProcessStartInfo NewStart(string argument)
    {
        var start = new ProcessStartInfo("dotnet", [Path.Combine(AppContext.BaseDirectory, "OrleansPim.Silo.dll"), .. Settings, argument])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var name in (string[])["DOTNET_gcServer", "DOTNET_GCLOHThreshold", "DOTNET_GCGen0MaxBudget", "DOTNET_EnableDiagnostics"])
            start.Environment.Remove(name);
        (start.Environment["DOTNET_GCHeapHardLimit"], start.Environment["TMPDIR"]) = ("20000000", _folder.Path);
        return start;
    }
}
