using OrleansPim.Benchmarks.Bill;
using OrleansPim.Contracts.Content;
using OrleansPim.Vault.Rehearsing;
using Spectre.Console;

namespace OrleansPim.Benchmarks.Disaster;

/// <summary>Prints the figures of <see cref="DisasterBenchmark"/>, and extrapolates them to a million subscribers.</summary>
internal sealed class DisasterReport(int subscribers, TestFigures tests)
{
    private const double Million = 1e6;
    private const int Machines = 8;
    private const int Cores = DisasterStep.Shards;
    private const double PhotoBytes = 200e6;

    /// <summary>A forced recovery runs in one process, which works on this many subscribers at once.</summary>
    private const int RecoveryCores = 16;

    /// <summary>The assumed network of one machine: 10 Gbit/s in each direction.</summary>
    private const double BytesPerSecond = 10e9 / 8;

    private double Scale => Million / subscribers;

    public void PrintFirstPhase(StepFigures step)
    {
        // Every shard reads the whole last day before it serves anyone.
        var (scan, writes) = (step.ShardScanCpu * Scale, WritesOf(step, subscribers));
        var million = tests.Work with { EachProcess = tests.Work.EachProcess * Scale, Replay = tests.Work.Replay * Scale, Subscribers = (int)Million };
        Print(
            "phase 1, with a full list of waiting phones",
            ("writes to one region per subscriber", $"{writes:0.00}"),
            ("vault requests per subscriber", $"{(double)step.Requests.Vault.Count() / subscribers:0.00}"),
            ("region requests per subscriber", $"{(double)step.Requests.Regions / subscribers:0.0}"),
            ("CPU per subscriber; in a new process", $"{Milliseconds(step.Cpu / subscribers)}; {Milliseconds(step.ColdCpu / subscribers)}"),
            ("CPU of a new process; the estimate for one core", $"{Text(step.ColdCpu)}; {Text(tests.Work.On(new RestoreCapacity(1, 1, IsCloud: true)))}"),
            ("elapsed time", Text(step.Elapsed)),
            Heap(step),
            ("a million: each shard reads the last day", Text(scan)),
            ($"a million: all served, by CPU of {Cores} shards", Text(scan + (step.Cpu * Scale / Cores))),
            ("a million: all served, by the write limit", Text(scan + AtWriteLimit(writes))),
            ("a million: the estimate", Text(million.On(new RestoreCapacity(Cores, Cores, IsCloud: true)))));
    }

    public void PrintSecondPhase(StepFigures step, PhotoFigures photos)
    {
        var (scale, megabytes) = (Million * PhotoBytes / photos.Bytes, photos.Bytes / 1e6);
        var count = Math.Min(subscribers, DisasterStep.HistorySample);
        Print(
            $"phase 2 of {count}, with a full list of waiting phones",
            ("writes to one region per subscriber", $"{WritesOf(step, count):0.00}"),
            ("vault requests per subscriber", $"{(double)step.Requests.Vault.Count() / count:0.0}"),
            ("region requests per subscriber", $"{(double)step.Requests.Regions / count:0.0}"),
            ("CPU per subscriber", Milliseconds(step.Cpu / count)),
            Heap(step),
            ("a million: history, by CPU; by the write limit", $"{Text(step.Cpu / count * Million / Cores)}; {Text(AtWriteLimit(WritesOf(step, count)))}"),
            ("photos: MB per CPU second", $"{megabytes / photos.Step.Cpu.TotalSeconds:0}"),
            ($"a million with {PhotoBytes / 1e6} MB of photos: by CPU", Text(photos.Step.Cpu * scale / Cores)),
            ("the same by the write limit", Text(AtWriteLimit(PhotoBytes / ContentReference.ChunkLength))),
            ($"the same by {Machines} networks of 10 Gbit/s",
                Text(TimeSpan.FromSeconds(Million * PhotoBytes * BucketRegions.Count / Machines / BytesPerSecond))));
    }

    public void PrintRecovery(string situation, StepFigures step) => Print(
        $"forced recovery: {situation}",
        ("vault requests per subscriber", $"{(double)step.Requests.Vault.Count() / subscribers:0.0}"),
        ("region requests per subscriber", $"{(double)step.Requests.Regions / subscribers:0.0}"),
        ("CPU per subscriber", Milliseconds(step.Cpu / subscribers)),
        Heap(step),
        ($"a million, by CPU of {RecoveryCores} cores", Text(step.Cpu * Scale / RecoveryCores)));

    public void PrintUpkeep(StepFigures pruning)
    {
        var charged = tests.Batch.Vault.Reads + (ReadBudget.ReadsPerPage * (tests.Batch.Vault.Writes + tests.Batch.Vault.Pages));
        var days = Million * charged / tests.BatchSize / BillInputs.Read(BillInputs.DefaultPath).Deployment.RestoreTestReadsPerDay;
        Print(
            "restore tests and pruning",
            ("reads of one restore test, alone", PerTest(tests.Alone, 1)),
            ($"reads of one restore test, in a batch of {tests.BatchSize}", PerTest(tests.Batch, tests.BatchSize)),
            ("a million: a round of restore tests", $"{Math.Max(days, RehearsalRound.Length.TotalDays):0} days; the default budget allows one in {days:0.00}"),
            ("pruning a month: requests per subscriber", $"{(double)pruning.Requests.Vault.Count() / subscribers:0.00} ({pruning.Requests.Vault})"),
            ("pruning a month: CPU per subscriber", Milliseconds(pruning.Cpu / subscribers)),
            Heap(pruning));
    }

    private static double WritesOf(StepFigures step, int count) => (double)step.Requests.LedgerWrites / BucketRegions.Count / count;

    private static TimeSpan AtWriteLimit(double writes) => TimeSpan.FromSeconds(Million * writes / RestoreWork.CloudWritesPerSecond);

    private static (string, string) Heap(StepFigures step) =>
        ($"live heap in {DisasterStep.HeapLimit >> 20} MiB", $"{step.MedianHeap >> 20} MiB, at most {step.PeakHeap >> 20}");

    private static string Milliseconds(TimeSpan time) => $"{time.TotalMilliseconds:0} ms";

    private static string Text(TimeSpan time) =>
        time.TotalMinutes < 2 ? $"{time.TotalSeconds:0.0} s" : time.TotalHours < 2 ? $"{time.TotalMinutes:0} min" : $"{time.TotalHours:0.0} h";

    private static string PerTest(TestRequests test, double count) => $"{test.Vault.Reads / count:0.0} of the vault, {test.RegionReads / count:0.0} of regions";

    private void Print(string title, params (string Name, string Value)[] rows)
    {
        var table = new Table().AddColumns(title, $"{subscribers:N0} subscribers");
        foreach (var (name, value) in rows)
            table.AddRow(name, value);
        AnsiConsole.Write(table);
    }
}
