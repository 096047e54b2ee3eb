using System.Collections.Concurrent;
using OrleansPim.Benchmarks.Reports;
using OrleansPim.Drills.Workload.Phones;

namespace OrleansPim.Benchmarks.Phones;

/// <summary>Gives phones a task in rotation. Each subscriber is deactivated shortly before its turn, so a small population stays cold.</summary>
internal sealed class PhoneLoad(PhoneNode node, PollingPhone[] phones, Func<PollingPhone, Task> task)
{
    /// <summary>The most tasks in progress; further arrivals are counted as not sent.</summary>
    private const int MaximumOpen = 2_000;

    private int _next;

    private static TimeProvider Time => TimeProvider.System;

    /// <summary>Keeps a fixed number of tasks in progress.</summary>
    public async Task<LoadResult> RunClosedAsync(int workers, TimeSpan duration)
    {
        var turns = new ConcurrentQueue<PhoneTurn>();
        var (_, elapsed) = await Load.RunAsync(workers, TimeSpan.Zero, duration, async (_, _) => turns.Enqueue(await TakeTurnAsync()));
        return new LoadResult([.. turns], 0, elapsed);
    }

    /// <summary>Starts tasks at a fixed rate, whether or not earlier ones have ended.</summary>
    public async Task<LoadResult> RunOpenAsync(double rate, TimeSpan duration, CancellationToken cancellationToken)
    {
        var (turns, open, unsent, start) = (new List<Task<PhoneTurn>>(), 0, 0, Time.GetTimestamp());
        while (Time.GetElapsedTime(start) is var elapsed && elapsed < duration)
        {
            while (turns.Count + unsent < rate * elapsed.TotalSeconds)
            {
                if (Volatile.Read(ref open) < MaximumOpen)
                    turns.Add(CountedAsync());
                else
                    unsent++;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(2), Time, cancellationToken);
        }

        return new LoadResult(await Task.WhenAll(turns), unsent, Time.GetElapsedTime(start));

        async Task<PhoneTurn> CountedAsync()
        {
            Interlocked.Increment(ref open);
            await Task.Yield();
            var turn = await TakeTurnAsync();
            Interlocked.Decrement(ref open);
            return turn;
        }
    }

    private Task<PhoneTurn> TakeTurnAsync()
    {
        var number = Interlocked.Increment(ref _next);

        // If this fails, the subscriber is merely not cold, which the count of activations shows.
        node.EvictAsync(phones[(number + (phones.Length / 4)) % phones.Length]).Ignore();
        return PhoneTurn.RunAsync(() => task(phones[number % phones.Length]), Time);
    }
}

/// <summary>How the tasks of one run ended.</summary>
/// <param name="Turns">Those that were started.</param>
/// <param name="Unsent">Arrivals that were dropped because too many tasks were in progress.</param>
/// <param name="Elapsed">Until the last one ended.</param>
internal sealed record LoadResult(IReadOnlyList<PhoneTurn> Turns, int Unsent, TimeSpan Elapsed)
{
    public int Served => Turns.Count(turn => turn.IsServed);

    /// <summary>Tasks that were served, per second.</summary>
    public double Goodput => Served / Elapsed.TotalSeconds;

    /// <summary>Whether every task was served, and 99 % of them within a second.</summary>
    public bool Holds => Unsent == 0 && Served == Turns.Count && ServedTimes.Quantile(0.99) < TimeSpan.FromSeconds(1);

    /// <summary>The cells under <see cref="Columns"/>.</summary>
    public string[] Cells =>
    [
        $"{Goodput:0.0}", $"{Served}", $"{Turns.Count(turn => turn.IsRefused)}", $"{Turns.Count(turn => turn.IsFailed)}", $"{Unsent}",
        .. ServedTimes.Cells, .. Collect(Turns.Where(turn => turn.IsRefused).Select(turn => turn.Failure!.Latency)).Cells,
    ];

    public static string[] Columns { get; } =
        ["served/s", "served", "503", "failed", "not sent", "p50 ms", "p99 ms", "503 p50 ms", "503 p99 ms"];

    private Latencies ServedTimes => Collect(Turns.Where(turn => turn.IsServed).Select(turn => turn.Duration));

    private static Latencies Collect(IEnumerable<TimeSpan> times)
    {
        var latencies = new Latencies();
        foreach (var time in times)
            latencies.Add(time);
        return latencies;
    }
}
