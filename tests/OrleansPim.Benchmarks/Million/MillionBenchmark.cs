using System.Text.Json;
using Spectre.Console;

namespace OrleansPim.Benchmarks.Million;

/// <summary>Takes a real node with a million accounts through a backup, a lost region, a crash and a total loss, while phones poll and write.</summary>
/// <remarks>Unlike other benchmarks it fails, if an acknowledged change is lost that the last backup should have had.</remarks>
internal static class MillionBenchmark
{
    public static async Task<int> RunAsync(string[] arguments, CancellationToken cancellationToken)
    {
        if (MillionOptions.Parse(arguments) is not { } options)
        {
            AnsiConsole.WriteLine(MillionOptions.Usage);
            return 2;
        }

        var folder = options.Keep is { } kept ? Directory.CreateDirectory(kept) : Directory.CreateTempSubdirectory("orleanspim-million-");
        try
        {
            return await RunAsync(options, folder.FullName, cancellationToken);
        }
        finally
        {
            if (options.Keep is null)
                folder.Delete(recursive: true);
        }
    }

    private static async Task<int> RunAsync(MillionOptions options, string folder, CancellationToken cancellationToken)
    {
        var file = Path.Combine(folder, "progress.json");
        var progress = new Progress(options.Accounts, options.Realistic, []);
        if (File.Exists(file))
            progress = JsonSerializer.Deserialize<Progress>(await File.ReadAllTextAsync(file, cancellationToken))!;
        if ((progress.Accounts, progress.Realistic) != (options.Accounts, options.Realistic))
        {
            AnsiConsole.WriteLine($"{folder} has a run with --accounts {progress.Accounts} --realistic {progress.Realistic}. Pass these, or another folder.");
            return 2;
        }

        AnsiConsole.MarkupLineInterpolated($"[bold]million[/]: {options.Accounts:N0} small and {options.Realistic:N0} realistic accounts");
        await using var node = new MillionNode(folder, options);
        await using var steps = new MillionSteps(node, folder, options, cancellationToken);
        var finished = steps.All.Take(progress.Steps.Count).Select(step => step.Name);
        if (!finished.SequenceEqual(progress.Steps.Select(step => step.Name)))
        {
            AnsiConsole.WriteLine($"{folder} has a run of a version with other steps. Pass another folder.");
            return 2;
        }

        await node.StartAsync(cancellationToken);
        var remaining = steps.All.Skip(progress.Steps.Count).ToList();
        var isResumed = progress.Steps.Count > 0;
        if (isResumed && remaining is [{ IncludesStart: false }, ..])
            await steps.SettleAsync();
        foreach (var (name, runAsync) in remaining)
        {
            if (progress.Steps.Count > 0)
                steps.Phones.Start();
            var figures = await MeasureAsync(name, runAsync, node, steps.Phones);
            AnsiConsole.WriteLine($"  {name}: {figures.Seconds:N0} s, {figures.PeakBytes >> 20:N0} MiB. {figures.Remark}");
            progress.Steps.Add(figures);
            await File.WriteAllTextAsync(file, JsonSerializer.Serialize(progress), cancellationToken);
        }

        Print(progress.Steps);
        return 0;
    }

    private static async Task<StepFigures> MeasureAsync(string name, Func<Task<string>> runAsync, MillionNode node, BusyPhones phones)
    {
        node.ForgetPeak();
        var (began, used, before) = (TimeProvider.System.GetTimestamp(), node.ProcessorTime, phones.Counts);
        var remark = await runAsync();
        var (seconds, after) = (TimeProvider.System.GetElapsedTime(began).TotalSeconds, phones.Counts);
        return new StepFigures(
            name, seconds, (node.ProcessorTime - used).TotalSeconds, node.PeakBytes, after.Served - before.Served, after.Failed - before.Failed, remark);
    }

    private static void Print(IEnumerable<StepFigures> steps)
    {
        var table = new Table().AddColumns("step", "seconds", "node CPU s", "peak MiB", "phones served", "failed", "remark");
        foreach (var row in steps.GroupBy(step => step.Name))
        {
            var step = row.Aggregate((sum, next) => sum.Add(next));
            table.AddRow(
                step.Name, $"{step.Seconds:N0}", $"{step.ProcessorSeconds:N0}", $"{step.PeakBytes >> 20:N0}", $"{step.Served:N0}", $"{step.Failed:N0}",
                Markup.Escape(step.Remark));
        }

        AnsiConsole.Write(table);
    }

    private sealed record Progress(int Accounts, int Realistic, List<StepFigures> Steps);

    private sealed record StepFigures(string Name, double Seconds, double ProcessorSeconds, long PeakBytes, long Served, long Failed, string Remark)
    {
        public StepFigures Add(StepFigures next) => next with
        {
            Seconds = Seconds + next.Seconds,
            ProcessorSeconds = ProcessorSeconds + next.ProcessorSeconds,
            PeakBytes = Math.Max(PeakBytes, next.PeakBytes),
            Served = Served + next.Served,
            Failed = Failed + next.Failed,
        };
    }
}
