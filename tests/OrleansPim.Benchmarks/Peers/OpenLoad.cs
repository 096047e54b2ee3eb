using System.Collections.Concurrent;

namespace OrleansPim.Benchmarks.Peers;

/// <summary>Sends requests at a fixed rate, whether or not the earlier ones have been answered, and injects a fault meanwhile.</summary>
internal static class OpenLoad
{
    private static readonly TimeSpan BeforeFault = TimeSpan.FromSeconds(3);

    /// <summary>Covers the silo's eviction, which comes after the failover.</summary>
    private static readonly TimeSpan AfterFault = TimeSpan.FromSeconds(9);

    private static TimeProvider Time => TimeProvider.System;

    /// <summary>Returns what the requests saw that ended after the fault. A wait counts from the time at which its request was due.</summary>
    public static async Task<Outage> MeasureAsync(double rate, TimeSpan warmUp, Func<int, Task<Outcome>> send, Func<Task> fault)
    {
        var answers = new ConcurrentQueue<(TimeSpan Due, TimeSpan End, Outcome Outcome)>();
        var faultAt = warmUp + BeforeFault;
        var start = Time.GetTimestamp();
        List<Task> running = [InjectAsync()];
        for (var number = 0; number < rate * (faultAt + AfterFault).TotalSeconds; number++)
        {
            var due = TimeSpan.FromSeconds(number / rate);
            if (due - Time.GetElapsedTime(start) is { Ticks: > 0 } early)
                await Task.Delay(early, Time);
            running.Add(SendAsync(number, due));
        }

        await Task.WhenAll(running);
        var after = answers.Where(answer => answer.End >= faultAt).ToList();
        return new Outage(
            after.Max(answer => answer.End - answer.Due),
            after.Count(answer => answer.Outcome == Outcome.Failed),
            after.Count(answer => answer.Outcome == Outcome.Stale));

        async Task InjectAsync()
        {
            await Task.Delay(faultAt, Time);
            await fault();
        }

        async Task SendAsync(int number, TimeSpan due)
        {
            var outcome = await send(number);
            answers.Enqueue((due, Time.GetElapsedTime(start), outcome));
        }
    }
}

/// <summary>How a request ended.</summary>
internal enum Outcome
{
    Served,
    Failed,

    /// <summary>It missed a change that was acknowledged before it was sent.</summary>
    Stale,
}

/// <summary>What the clients saw of one fault.</summary>
internal sealed record Outage(TimeSpan LongestWait, int Failed, int Stale);
