using System.Globalization;
using System.Runtime;
using System.Text.Json;
using OrleansPim.Benchmarks.Nodes;
using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Pruning;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Restoring;
using OrleansPim.Vault.Runs;
using OrleansPim.Vault.Sorted;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Benchmarks.Disaster;

/// <summary>One measured step of <see cref="DisasterBenchmark"/>, in a process of its own with a heap limit.</summary>
internal sealed class DisasterStep(string place, string work, int subscribers, ScratchSpace scratch, CancellationToken stop)
{
    /// <summary>The first argument of that process.</summary>
    public const string Name = "disaster-step";
    public const long HeapLimit = 256 * 1024 * 1024;

    /// <summary>The shards of the extrapolation, each of which has one core.</summary>
    public const int Shards = 32;

    /// <summary>The first phase is measured after this many subscribers, or after this many runs with fewer.</summary>
    private const int WarmUpSubscribers = 600, MaximumWarmUps = 4;

    /// <summary>The most ids that the list of waiting phones holds.</summary>
    private const int WaitingPhones = 512;

    /// <summary>The second phase is measured on at most this many subscribers, because it takes several times as long as the first.</summary>
    public const int HistorySample = 200;
    private const string ResultFile = "step.json";

    /// <summary>What is added to each request to the vault or a region.</summary>
    public static readonly TimeSpan Distance = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>The runtime's own threshold for large objects. With the node's, a step may fail to allocate although its live heap is small.</summary>
    private static readonly (string, string) DefaultThreshold = ("DOTNET_GCLOHThreshold", $"{85_000:x}");

    private readonly List<long> _heaps = [];
    private long _startedAt;
    private TimeSpan _cpuAtStart;

    private TimeSpan Elapsed => TimeProvider.System.GetElapsedTime(_startedAt);

    /// <summary>All subscribers, in the order in which they are tested and restored.</summary>
    public static IEnumerable<LedgerId> InOrder(int subscribers) =>
        Enumerable.Range(0, subscribers).Select(SampleHistory.IdOf).OrderBy(id => IdRange.PositionOf(id.Value));

    /// <summary>Runs a step in a child process. A pruning gets the vault's folder as its place, and a restore the address of the buckets.</summary>
    public static async Task<StepFigures> MeasureAsync(StepKind kind, string place, string work, int subscribers, CancellationToken cancellationToken)
    {
        var result = Path.Combine(work, ResultFile);
        File.Delete(result);

        // The node's settings of the garbage collector decide what fits into the limit.
        var (settings, program) = (MeasuredProcess.PathOf("OrleansPim.Silo.runtimeconfig.json"), MeasuredProcess.PathOf("OrleansPim.Benchmarks.dll"));
        await using var process = MeasuredProcess.Start(
            work,
            ["exec", "--runtimeconfig", settings, program, Name, $"{kind}", place, work, $"{subscribers}"],
            ("DOTNET_GCHeapHardLimit", $"{HeapLimit:x}"), ("DOTNET_gcServer", "0"), ("DOTNET_GCGen0MaxBudget", $"{HeapLimit / 4:x}"), DefaultThreshold);
        await process.WaitForExitAsync(cancellationToken);
        return File.Exists(result)
            ? JsonSerializer.Deserialize<StepFigures>(await File.ReadAllBytesAsync(result, cancellationToken))!
            : throw new InvalidOperationException($"The step {kind} failed. Its error is printed above.");
    }

    /// <summary>The child process.</summary>
    public static async Task RunAsync(string kind, string place, string work, string subscribers, CancellationToken cancellationToken)
    {
        if (GCSettings.IsServerGC || GC.GetGCMemoryInfo().TotalAvailableMemoryBytes != HeapLimit)
            throw new InvalidOperationException("The step needs the workstation garbage collector and its heap limit.");
        using var scratch = ScratchSpace.ForJob(work);
        using var done = new CancellationTokenSource();
        var step = new DisasterStep(place, work, int.Parse(subscribers, CultureInfo.InvariantCulture), scratch, cancellationToken);
        var watching = step.WatchHeapAsync(done.Token);
        var figures = await (Enum.Parse<StepKind>(kind) switch
        {
            StepKind.Current => step.ServeRepeatedlyAsync(),
            StepKind.History => step.RepairAsync(),
            StepKind.Comparison => step.CatchUpAsync("region", CatchUpEffect.None),
            StepKind.CatchUp => step.CatchUpAsync("survivor", CatchUpEffect.Restored),
            _ => step.PruneAsync(),
        });
        await done.CancelAsync();
        await watching;
        await File.WriteAllBytesAsync(Path.Combine(work, ResultFile), JsonSerializer.SerializeToUtf8Bytes(figures), cancellationToken);
    }

    // The runtime optimizes the code during a process's first hundreds of subscribers. The last restore shows what each further subscriber costs.
    private async Task<StepFigures> ServeRepeatedlyAsync()
    {
        var cold = await ServeAsync("warm-up");
        for (var run = 1; run < MaximumWarmUps && run * subscribers < WarmUpSubscribers; run++)
            await ServeAsync($"warm-up-{run}");
        return await ServeAsync("region") with { ColdCpu = cold.Cpu };
    }

    private async Task<StepFigures> ServeAsync(string buckets)
    {
        using var regions = new BucketRegions(place, buckets);
        var (board, before) = (NewBoard(), await StartAsync());
        await using var reader = await VaultReader.OpenAsync(regions.Vault, scratch, IdRange.All, stop);
        var (restore, _) = await NewRestoreAsync(regions, reader, board, IdRange.All);
        try
        {
            await restore.RunAsync(static _ => throw new OperationCanceledException(), stop);
        }
        catch (OperationCanceledException) when (board.State.Current.Covers(IdRange.All))
        {
            // Phones are checked before the second phase, which another process resumes.
        }

        return Finish((await CountAsync()).Add(before, factor: -1)) with { ShardScanCpu = await ScanLastDayAsync(reader) };
    }

    private async Task<StepFigures> RepairAsync()
    {
        using var regions = new BucketRegions(place);
        var board = NewBoard();
        await board.ChangeAsync(state => state.Add(RestorePhase.Current, new RestoredRange(IdRange.All, subscribers, 0)), stop);
        var end = subscribers > HistorySample ? IdRange.PositionOf(InOrder(subscribers).ElementAt(HistorySample).Value) : IdRange.Positions;
        var before = await StartAsync();
        await using var reader = await VaultReader.OpenAsync(regions.Vault, scratch, IdRange.All, stop);
        var (restore, attempt) = await NewRestoreAsync(regions, reader, board, new IdRange(0, end));
        await restore.RunAsync(static _ => Task.CompletedTask, stop);
        var audit = await VaultAudit.RunAsync(regions.Vault, reader, IdRange.All, attempt.StartedAt, stop);
        return audit.Gaps is [var gap, ..] ? throw new InvalidOperationException(gap) : Finish((await CountAsync()).Add(before, factor: -1));
    }

    private async Task<StepFigures> CatchUpAsync(string buckets, CatchUpEffect expected)
    {
        using var regions = new BucketRegions(place, buckets);
        var before = await StartAsync();
        await using var reader = await VaultReader.OpenAsync(regions.Vault, scratch, IdRange.All, stop);
        await regions.FormAsync(reader.View.Identity.Deployment, stop);
        await new DeploymentCatchUp(regions.Settings, reader, Check).RunAsync(stop);
        var after = await CountAsync();
        return Finish(after.Add(before, factor: -1));

        void Check(LedgerId subscriber, CatchUpResult result)
        {
            if (result.Effect != expected || result.Missing is not null)
                throw new InvalidOperationException($"The recovery of {subscriber.Value} has the result {result}.");
        }
    }

    // Both lists are full throughout, and begin with the subscribers whose turn comes last.
    private MemoryRestoreBoard NewBoard()
    {
        List<string> waiting = [.. InOrder(subscribers).Reverse().Take(WaitingPhones).Select(id => id.Value)];
        return new MemoryRestoreBoard { Waiting = waiting, WaitingForPhotos = waiting };
    }

    private async Task<(ShardRestore Restore, RestoreAttempt Attempt)> NewRestoreAsync(
        BucketRegions regions, VaultReader reader, MemoryRestoreBoard board, IdRange range)
    {
        var attempt = await regions.FormAsync(reader.View.Identity.Deployment, stop);
        var writeBack = new DeploymentWriteBack(regions.Settings, reader, attempt, new RestoreListener(lack => throw new InvalidOperationException(lack)));
        return (new ShardRestore(reader, writeBack, board, range, regions.Settings), attempt);
    }

    private async Task<BucketRequests> StartAsync()
    {
        var requests = await CountAsync();
        Start();
        return requests;
    }

    private async Task<BucketRequests> CountAsync()
    {
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        return await client.GetFromJsonAsync<BucketRequests>(place + BucketServer.CountsPath, stop);
    }

    // Each shard reads all packs that have no run, and keeps its own subscribers' pieces.
    private async Task<TimeSpan> ScanLastDayAsync(VaultReader reader)
    {
        var (view, shard, before) = (reader.View, IdRange.Shard(0, Shards), Environment.CpuUsage.TotalTime);
        await using var sort = PackScan.NewSort(scratch);
        var scan = new PackScan(reader.Packs, view.Seals, view.Identity.Deployment, new PackFindings(view.Seals))
        {
            Selects = piece => shard.Contains(IdRange.PositionOf(piece.Subscriber)),
        };
        var packs = await view.Listing.ReadAsync(view.Listing.Days[^1], stop);
        await scan.RunAsync(packs, packs, sort, stop);
        return Environment.CpuUsage.TotalTime - before;
    }

    private async Task<StepFigures> PruneAsync()
    {
        var vault = new MeasuredVault(place) { Distance = Distance, Overlay = new VaultFolder(Path.Combine(work, "pruning-overlay")) };
        var days = await PackFiles.ListDaysAsync(new VaultFolder(vault.Place), DateOnly.MinValue, stop).Select(PackDay.Of).ToListAsync(stop);
        var (clock, horizon) = (new SetClock { Now = days[^1].End }, days[0].End + VaultPruner.Batch);
        Start();
        var result = await new VaultPruner(vault, clock, clock.Now - horizon) { Scratch = scratch }.RunAsync(isDryRun: false, stop);
        var expected = days.Where(day => day.End <= horizon).Sum(day => day.Count);
        return result.Packs == expected
            ? Finish(new BucketRequests(vault.Requests))
            : throw new InvalidOperationException($"{result.Packs} of {expected} packs were pruned.");
    }

    private void Start() => (_startedAt, _cpuAtStart) = (TimeProvider.System.GetTimestamp(), Environment.CpuUsage.TotalTime);

    private StepFigures Finish(BucketRequests requests)
    {
        lock (_heaps)
        {
            List<long> heaps = [.. _heaps.Order().DefaultIfEmpty()];
            return new StepFigures(Elapsed, Environment.CpuUsage.TotalTime - _cpuAtStart, requests, heaps[heaps.Count / 2], heaps[^1]);
        }
    }

    // The live heap is what survives a full collection. None is induced, because that would add to the CPU time.
    private async Task WatchHeapAsync(CancellationToken done)
    {
        for (long seen = 0; !done.IsCancellationRequested; await Task.Delay(PollInterval, TimeProvider.System, CancellationToken.None))
        {
            var full = new[] { GCKind.FullBlocking, GCKind.Background }.Select(GC.GetGCMemoryInfo).MaxBy(info => info.Index);
            if (full.Index == seen)
                continue;
            seen = full.Index;
            lock (_heaps)
                _heaps.Add(full.PromotedBytes);
        }
    }
}

internal enum StepKind
{
    /// <summary>The first phase of the restore.</summary>
    Current,

    /// <summary>The second phase, and the audit.</summary>
    History,

    /// <summary>A forced recovery whose regions have all that the vault has.</summary>
    Comparison,

    /// <summary>A forced recovery whose regions have no subscriber.</summary>
    CatchUp,

    /// <summary>The pruning of the oldest month.</summary>
    Prune,
}

/// <summary>What one step took. The heaps are the bytes that survived its full collections.</summary>
internal sealed record StepFigures(TimeSpan Elapsed, TimeSpan Cpu, BucketRequests Requests, long MedianHeap, long PeakHeap)
{
    /// <summary>The CPU time of the same work in a process that has just started.</summary>
    public TimeSpan ColdCpu { get; init; }

    /// <summary>The CPU time that one of several shards needs for the packs without a run.</summary>
    public TimeSpan ShardScanCpu { get; init; }
}
