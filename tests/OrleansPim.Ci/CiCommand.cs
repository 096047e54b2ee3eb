using System.Diagnostics;
using OrleansPim.Ci.Jobs;
using OrleansPim.Ci.Planning;
using OrleansPim.Ci.Results;

namespace OrleansPim.Ci;

/// <summary>The part of <c>.ci/run</c> that follows the build: plans the run, runs it, keeps its files and prints its summary.</summary>
/// <param name="isFull">Whether this is the full run, and not the gate.</param>
/// <param name="repeatsFailed">Whether it runs only what the last full run did not pass.</param>
/// <param name="output">Gets the progress and the summary.</param>
internal sealed class CiCommand(bool isFull, bool repeatsFailed, TextWriter output)
{
    private const string TimesPath = ".ci/times.tsv";
    private const string Folder = "TestResults/ci";

    private readonly UnfinishedList _unfinished = new(UnfinishedList.DefaultPath);

    private string Name => (isFull, repeatsFailed) switch
    {
        (false, _) => "gate",
        (true, false) => "full",
        (true, true) => "failed",
    };

    /// <returns>The exit code.</returns>
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        var checkout = Checkout.Read(CreateLogFolder());
        var times = RecordedTimes.Parse(await File.ReadAllLinesAsync(TimesPath, cancellationToken));
        var listings = await Task.WhenAll(checkout.Assemblies.Select(assembly => TestCatalog.ListAsync(assembly, cancellationToken)));
        var planner = new Planner(checkout, [.. listings.SelectMany(classes => classes)], times);
        var existing = planner.Full().ResultNames.Concat(planner.Gate().ResultNames).ToHashSet();
        var plan = isFull ? PlanFullRun(planner) : planner.Gate();
        var preparation = CostSinceStart();

        var newTimes = times;
        var newTimesPath = $"{Folder}/{Name}/times.tsv";
        var run = new PlanRun(checkout.LogFolder, output, Keep);
        await run.RunAsync(plan, cancellationToken);

        output.WriteLine($"\nThe logs are in {Folder}/{Name}. To record this run's times: cp {newTimesPath} {TimesPath}");

        new Summary(output, times).Print(TitleOf(checkout), [("install and build", preparation), .. run.Stages], run.Results);
        return run.Results.All(result => result.HasPassed) ? 0 : 1;

        // After each job, so that an interrupted run keeps what it has found.
        void Keep(IReadOnlyList<Result> results)
        {
            newTimes = newTimes.Update(results, existing);
            File.WriteAllLines(newTimesPath, newTimes.Format());
            if (isFull)
                _unfinished.RemovePassed(results);
        }
    }

    // The script replaces itself with this program, so the process has the script's start time.
    private static Cost CostSinceStart()
    {
        using var self = Process.GetCurrentProcess();
        var elapsed = DateTime.Now - self.StartTime;
        var cpuAtStart = Environment.GetEnvironmentVariable("PIM_CI_FIRST_STAT") is { } line ? CpuTime.OfMachine(line) : CpuTime.OfMachine();
        return new Cost(elapsed.TotalSeconds, CpuTime.OfMachine() - cpuAtStart);
    }

    private string CreateLogFolder()
    {
        var folder = Path.GetFullPath($"{Folder}/{Name}");
        if (Directory.Exists(folder))
            Directory.Delete(folder, recursive: true);
        Directory.CreateDirectory(folder);
        return folder;
    }

    private Plan PlanFullRun(Planner planner)
    {
        var plan = repeatsFailed ? planner.Repeat(_unfinished.Read()) : planner.Full();
        _unfinished.Write(plan.ResultNames);
        return plan;
    }

    private string TitleOf(Checkout checkout)
    {
        var scope = repeatsFailed ? "only what the last full run did not pass" : Name;
        var changes = checkout.IsModified ? " with uncommitted changes" : string.Empty;
        return $"summary: {scope}, at {checkout.Commit[..8]}{changes}, on {Environment.ProcessorCount} cores";
    }
}
