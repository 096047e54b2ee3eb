using OrleansPim.Benchmarks.Clusters;
using Spectre.Console;

namespace OrleansPim.Benchmarks.Recover;

/// <summary>Times each failure of the RTO table at two numbers of realistic subscribers, and extends the line through both results to a million.</summary>
internal static class RtoBenchmark
{
    public const int Subscribers = 200;

    public static async Task RunAsync(int subscribers, CancellationToken cancellationToken)
    {
        int[] sizes = [Math.Max(1, subscribers / 10), Math.Max(2, subscribers)];
        AnsiConsole.MarkupLineInterpolated($"[bold]rto[/]: {sizes[0]} and {sizes[1]} realistic subscribers, three silos, a gateway and folder regions");
        var rounds = new List<IReadOnlyList<RecoveryTime>>();
        foreach (var size in sizes)
        {
            await using var cluster = await BenchmarkCluster.StartAsync(
                Recoveries.Silos, cancellationToken, ("Pim__Faults__Allowed", "true"), ("DOTNET_GCHeapHardLimit", "0x20000000"));
            using var recoveries = new Recoveries(cluster, time => AnsiConsole.WriteLine($"  {size}: {time.Name}: {time.Seconds:0.0} s"), cancellationToken);
            await recoveries.FillAsync(size);
            rounds.Add(await recoveries.RunAsync());
        }

        var table = new Table().AddColumns(
            "recovery", $"seconds, {sizes[0]}", $"seconds, {sizes[1]}", "ms each", "silo CPU ms each", "a million: hours here", "CPU hours");
        foreach (var (few, many) in rounds[0].Zip(rounds[1]))
        {
            var added = sizes[1] - sizes[0];
            var (each, cpu) = (Math.Max(0, many.Seconds - few.Seconds) / added, Math.Max(0, many.ProcessorSeconds - few.ProcessorSeconds) / added);
            table.AddRow(
                few.Name, $"{few.Seconds:0.0}", $"{many.Seconds:0.0}", $"{1_000 * each:0}", $"{1_000 * cpu:0}",
                $"{each * 1e6 / 3_600:0.0}", $"{cpu * 1e6 / 3_600:0.0}");
        }

        AnsiConsole.Write(table);
    }
}

/// <summary>How long one recovery took, and how much processor time the silos used meanwhile.</summary>
internal sealed record RecoveryTime(string Name, double Seconds, double ProcessorSeconds);
