using OrleansPim.Client.Administration;
using OrleansPim.Vault.Reporting;

namespace OrleansPim.Silo.Vault;

/// <summary>Describes the progress of long work on the vault.</summary>
internal static class ProgressText
{
    private static readonly TimeSpan FirstGap = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Gap = TimeSpan.FromSeconds(10);

    /// <summary>Returns a sentence with the step's count and time left, as far as they are known.</summary>
    public static string Describe(WorkStep step, TimeProvider time) => step is { Done: 0, Total: 0 }
        ? $"{step.Label}."
        : $"{step.Label}: {TimeLeft.Describe(step.Done, step.Total, time.GetElapsedTime(step.StartedAt))}.";

    /// <summary>Runs a job, and prints its progress until it ends. A short job prints nothing.</summary>
    public static async Task<T> FollowAsync<T>(Func<Task<T>> job, WorkProgress progress, TextWriter output, TimeProvider time)
    {
        // The printing starts first, because the reads of a folder may complete without ever yielding.
        using var ended = new CancellationTokenSource();
        var printing = PrintAsync(progress, output, time, ended.Token);
        try
        {
            return await job();
        }
        finally
        {
            // A closed output must not fail the job.
            await ended.CancelAsync();
            await printing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static async Task PrintAsync(WorkProgress progress, TextWriter output, TimeProvider time, CancellationToken cancellationToken)
    {
        for (var gap = FirstGap; ; gap = Gap)
        {
            await Task.Delay(gap, time, cancellationToken);
            if (progress.Current is { } step)
                await output.WriteLineAsync(Describe(step, time), CancellationToken.None);
        }
    }
}
