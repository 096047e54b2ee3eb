using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Benchmarks.Nodes;
using OrleansPim.Benchmarks.Vaults;
using OrleansPim.Client.Administration;
using OrleansPim.Drills.Targets;
using OrleansPim.Vault.Checkpoints;
using OrleansPim.Vault.Storage;
using Spectre.Console;

namespace OrleansPim.Benchmarks.Scale;

/// <summary>Whether what goes through everybody grows faster than their number: <c>pim</c>'s own commands against one node, at several sizes.</summary>
/// <remarks>The node is started anew before each command, so that its time is that after a start, and its memory that of this command.</remarks>
internal sealed class ScaleBenchmark(BenchmarkNode node, CancellationToken cancellationToken)
{
    /// <summary>The sizes, if nobody names others.</summary>
    public static readonly int[] Sizes = [10_000, 100_000];

    private const int Searches = 21;
    private const int HeapLimit = 400 * 1024 * 1024;
    private const int RestoreTestSeconds = 240;

    private readonly List<(string What, int Size, string Cell)> _cells = [];

    public static async Task RunAsync(int[] sizes, CancellationToken cancellationToken)
    {
        AnsiConsole.MarkupLine("[bold]scale[/]: new subscribers with profiles on one node with three embedded regions; each command right after a start");
        await using var node = await BenchmarkNode.StartAsync(cancellationToken);
        var benchmark = new ScaleBenchmark(node, cancellationToken);
        foreach (var (before, size) in sizes.Order().Prepend(0).Zip(sizes.Order()))
            await benchmark.GrowAsync(before, size);
        var table = new Table().AddColumns(["", .. sizes.Order().Select(size => $"{size:N0}")]);
        foreach (var row in benchmark._cells.GroupBy(cell => cell.What))
            table.AddRow([row.Key, .. row.Select(cell => cell.Cell)]);
        AnsiConsole.Write(table);
    }

    /// <summary>Runs only the vault, under a heap limit: the first backup, and two starts with ten times the packs.</summary>
    /// <remarks>It sets the two variables that docs/operate/capacity-planning.md requires of the vault process under a memory limit.</remarks>
    /// <exception cref="InvalidOperationException">A backup or a restore test failed.</exception>
    public static async Task RunVaultAsync(int size, CancellationToken cancellationToken)
    {
        AnsiConsole.MarkupLineInterpolated($"[bold]vault-memory[/]: one node with a heap limit of {HeapLimit >> 20} MiB; memory is the peak of the process");
        await using var node = await BenchmarkNode.StartAsync(cancellationToken, program: null, ("Pim__Vault__Enabled", "false"));
        var (benchmark, vault) = (new ScaleBenchmark(node, cancellationToken), Path.Combine(node.Folder, "limited"));
        await benchmark.AddAsync(before: 0, size);
        await MeasureAsync("the first backup");
        AnsiConsole.WriteLine($"  {await RepeatedPacks.WriteAsync(vault, times: 9, cancellationToken)} packs");
        await MeasureAsync("a start without a checkpoint");
        await MeasureAsync("a start from the checkpoint");

        async Task MeasureAsync(string what)
        {
            await node.RestartAsync(
                cancellationToken, ("Pim__Vault__Path", vault), ("DOTNET_GCHeapHardLimit", $"{HeapLimit:x}"), ("DOTNET_gcServer", "0"),
                ("DOTNET_GCLOHThreshold", "14C08"));
            await benchmark.MeasureAsync(what, size, size, ["vault", "run"], isCold: false);
            await benchmark.MeasureAsync("  then another run", size, size, ["vault", "run"], isCold: false);
            await benchmark.CheckVaultAsync(vault, size);
        }
    }

    private async Task CheckVaultAsync(string vault, int size)
    {
        using var http = new HttpClient { BaseAddress = node.Administration };
        var administration = new AdministrationClient(http, node.Token);
        var report = await administration.GetVaultAsync(cancellationToken);

        // The restore test follows the node's own run, which may come after those that were requested.
        for (var second = 0; report is { Rehearsed: null, Healthy: true } && second < RestoreTestSeconds; second++)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), TimeProvider.System, cancellationToken);
            report = await administration.GetVaultAsync(cancellationToken);
        }

        using var client = await BenchmarkNode.ConnectAsync(node.SiloGatewayPort, cancellationToken);
        await client.Services.GetRequiredService<IGrainFactory>().GetGrain<IManagementGrain>(0).ForceGarbageCollection([], cancellationToken);
        await client.StopAsync(cancellationToken);
        var metrics = await MetricSamples.ReadAsync(http, node.Administration, TimeProvider.System, cancellationToken);
        var heap = metrics.Sum("dotnet_gc_last_collection_heap_size_bytes") - metrics.Sum("dotnet_gc_last_collection_heap_fragmentation_size_bytes");
        var checkpoints = await new VaultFolder(vault).ListAsync(Checkpoint.Folder, cancellationToken);
        AnsiConsole.WriteLine($"    {report.Subscribers} subscribers, {report.Packs} packs, {checkpoints.Count} checkpoints, {(long)heap >> 20} MiB live");
        var failures = metrics.Sum("pim_vault_failures_total");
        if (failures > 0 || report.Subscribers != size || report is not { Rehearsed: not null, Healthy: true })
            throw new InvalidOperationException($"{failures} runs failed; restore test: {report.Rehearsed ?? "none"}. {report.Error}");
    }

    private async Task AddAsync(int before, int size)
    {
        await File.WriteAllLinesAsync(Path.Combine(node.Folder, "list.csv"), Customers.Lines(before, size - before), cancellationToken);
        await MeasureAsync("subscriber add --from", size, size - before, ["subscriber", "add", "--from", "list.csv", "--passwords", $"passwords-{size}.csv"]);
    }

    private async Task GrowAsync(int before, int size)
    {
        await AddAsync(before, size);
        await MeasureAsync("impact", size, size, ["impact"]);
        await MeasureAsync("subscriber find, the first", size, size, ["subscriber", "find", Customers.At(size - 1).Profile!.Email!]);
        await SearchAsync(size);
        await MeasureAsync("scrub", size, size, ["scrub"]);
        await MeasureAsync("gc", size, size, ["gc"]);
        await MeasureAsync("vault run, the first", size, size, ["vault", "run"], vault: $"vault-{size}");
        await MeasureAsync("vault run, nothing new", size, size, ["vault", "run"], isCold: false);
    }

    private async Task MeasureAsync(string what, int size, int count, string[] command, string? vault = null, bool isCold = true)
    {
        if (isCold)
            await node.RestartAsync(cancellationToken, vault is null ? ("Pim__Vault__Enabled", "false") : ("Pim__Vault__Path", Path.Combine(node.Folder, vault)));
        var (began, used) = (TimeProvider.System.GetTimestamp(), node.Process.ProcessorTime);
        var start = new ProcessStartInfo("dotnet", [MeasuredProcess.PathOf("pim.dll"), .. command]) { WorkingDirectory = node.Folder, RedirectStandardOutput = true };
        start.Environment["PIM_ADMIN_URL"] = $"{node.Administration}";
        using var pim = Process.Start(start)!;
        var output = await pim.StandardOutput.ReadToEndAsync(cancellationToken);
        await pim.WaitForExitAsync(cancellationToken);
        var seconds = TimeProvider.System.GetElapsedTime(began).TotalSeconds;
        var each = (node.Process.ProcessorTime - used).TotalMicroseconds / count;
        Add(what, size, $"{seconds:N1} s, {count / seconds:N0} a second, {each:N0} us of the node each, {node.Process.PeakBytes >> 20:N0} MiB");

        // Right after a start, impact tells that the regions are not compared yet.
        if (pim.ExitCode != 0)
            AnsiConsole.WriteLine($"    exit code {pim.ExitCode}: {output.Trim()}");
    }

    // Each is for one number, and so looks at everybody.
    private async Task SearchAsync(int size)
    {
        using var http = new HttpClient { BaseAddress = node.Administration };
        var administration = new AdministrationClient(http, node.Token);
        var times = new List<double>();
        for (var search = 0; search < Searches; search++)
        {
            var (began, wanted) = (TimeProvider.System.GetTimestamp(), Customers.At(size / Searches * search));
            var found = await administration.FindSubscribersAsync(wanted.Profile!.Phone!.Replace("+49 ", "0", StringComparison.Ordinal), SearchResult.DefaultLimit, cancellationToken);
            times.Add(TimeProvider.System.GetElapsedTime(began).TotalMilliseconds);
            if (found.Subscribers is not [var first, ..] || first.Id != wanted.Id)
                throw new InvalidOperationException($"{wanted.Id} was not found.");
        }

        Add("a later search", size, $"median {times.Order().ElementAt(Searches / 2):N0} ms, longest {times.Max():N0} ms");
    }

    // At once, too: the larger sizes take minutes.
    private void Add(string what, int size, string cell)
    {
        _cells.Add((what, size, cell));
        AnsiConsole.WriteLine($"  {size:N0}, {what}: {cell}");
    }
}
