using OrleansPim.Benchmarks.Bill;
using OrleansPim.Vault.Rehearsing;
using Spectre.Console;

namespace OrleansPim.Benchmarks.Disaster;

/// <summary>Prints the figures of <see cref="DisasterBenchmark"/>, and extrapolates them to a million subscribers.</summary>
internal sealed class DisasterReport(int subscribers, TestFigures tests, StepFigures current, StepFigures older, StepFigures pruning, PhotoFigures photos)
{
    private const double Million = 1e6;
    private const int Machines = DisasterStep.Shards;
    private const int Cores = 4 * Machines;
    private const double PhotoBytes = 200e6;
    private const int Regions = 3;

    /// <summary>The assumed network of one machine: 10 Gbit/s in each direction.</summary>
    private const double BytesPerSecond = 10e9 / 8;

    private double Scale => Million / subscribers;

    public void Print()
    {
        var table = new Table().AddColumns("measure", $"{subscribers:N0} subscribers");
        foreach (var (name, value) in FirstPhase().Concat(Upkeep()).Concat(SecondPhase()))
            table.AddRow(name, value);
        AnsiConsole.Write(table);
        AnsiConsole.WriteLine($"A million are computed for {Machines} machines with {Cores / Machines} cores, whose vault and regions keep up.");
    }

    private static string Heap(StepFigures step) => $"{step.MedianHeap >> 20} MiB, at most {step.PeakHeap >> 20}";

    private static string Text(TimeSpan time) =>
        time.TotalMinutes < 2 ? $"{time.TotalSeconds:0.0} s" : time.TotalHours < 2 ? $"{time.TotalMinutes:0} min" : $"{time.TotalHours:0.0} h";

    private static string PerTest(TestRequests test, double count) => $"{test.Vault.Reads / count:0.0} of the vault, {test.RegionReads / count:0.0} of regions";

    private (string, string)[] FirstPhase()
    {
        // Every shard reads the whole last day before it serves anyone. That is counted on one core, although packs are opened in parallel.
        var scan = current.ShardScanCpu * Scale;
        return
        [
            ("phase 1: vault requests per subscriber", $"{(double)current.Vault.Count() / subscribers:0.00}"),
            ("phase 1: region requests per subscriber", $"{(double)current.RegionRequests / subscribers:0.0}"),
            ("phase 1: CPU per subscriber", $"{current.Cpu.TotalMilliseconds / subscribers:0.0} ms"),
            ("phase 1: time, and CPU", $"{Text(current.Elapsed)}, {Text(current.Cpu)}"),
            ("the vault process's estimate for one core", $"{Text(tests.Work.On(1))}, of which {Text(tests.Work.EachProcess)} in each process"),
            ("first phone served", Text(current.FirstPhone)),
            ("waiting phone from the end of the order", Text(current.WaitingPhone)),
            ("a million: each shard reads the last day", Text(scan)),
            ("a million: all served, by CPU", Text(scan + (current.Cpu * Scale / Cores))),
            ("a million: all served, at this process's rate", Text(scan + (current.Elapsed * Scale / Machines))),
        ];
    }

    private (string, string)[] Upkeep()
    {
        var charged = tests.Batch.Vault.Reads + (ReadBudget.ReadsPerPage * (tests.Batch.Vault.Writes + tests.Batch.Vault.Pages));
        var days = Million * charged / tests.BatchSize / BillInputs.Read(BillInputs.DefaultPath).Deployment.RestoreTestReadsPerDay;
        return
        [
            ($"live heap in {DisasterStep.HeapLimit >> 20} MiB: phase 1", Heap(current)),
            ("live heap: phase 2", Heap(older)),
            ("live heap: pruning", Heap(pruning)),
            ("reads of one restore test, alone", PerTest(tests.Alone, 1)),
            ($"reads of one restore test, in a batch of {tests.BatchSize}", PerTest(tests.Batch, tests.BatchSize)),
            ("a million: a round of restore tests", $"{Math.Max(days, RehearsalRound.Length.TotalDays):0} days; the default budget allows one in {days:0.00}"),
            ("pruning a month: requests per subscriber", $"{(double)pruning.Vault.Count() / subscribers:0.00} ({pruning.Vault})"),
            ("pruning a month: CPU per subscriber", $"{pruning.Cpu.TotalMilliseconds / subscribers:0} ms"),
        ];
    }

    private (string, string)[] SecondPhase()
    {
        var (scale, megabytes) = (Million * PhotoBytes / photos.Bytes, photos.Bytes / 1e6);
        var count = Math.Min(subscribers, DisasterStep.HistorySample);
        var (cpu, elapsed) = (older.Cpu / count, older.Elapsed / count);
        return
        [
            ("phase 2: requests per subscriber", $"{older.Vault.Count() / count} to the vault, {older.RegionRequests / count} to regions"),
            ("phase 2: CPU per subscriber", $"{cpu.TotalMilliseconds:0} ms"),
            ($"phase 2 of {count}: time, and CPU", $"{Text(older.Elapsed)}, {Text(older.Cpu)}"),
            ("a million: history, by CPU and at this process's rate", $"{Text(cpu * Million / Cores)}, {Text(elapsed * Million / Machines)}"),
            ("photos: MB a second, and per CPU second", $"{megabytes / photos.Step.Elapsed.TotalSeconds:0}, {megabytes / photos.Step.Cpu.TotalSeconds:0}"),
            ($"a million with {PhotoBytes / 1e6} MB of photos: by CPU", Text(photos.Step.Cpu * scale / Cores)),
            ("the same at this process's rate", Text(photos.Step.Elapsed * scale / Machines)),
            ("the same by a network of 10 Gbit/s a machine", Text(TimeSpan.FromSeconds(Million * PhotoBytes * Regions / Machines / BytesPerSecond))),
        ];
    }
}
