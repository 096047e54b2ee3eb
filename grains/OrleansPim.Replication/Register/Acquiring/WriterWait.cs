namespace OrleansPim.Replication.Register.Acquiring;

/// <summary>Lets the reads of a process that cannot write wait for a write in flight, which they cannot settle themselves.</summary>
/// <remarks>
/// Each attempt is a whole new read, so safety does not depend on this. A write whose author has died never ends. So once a few registers have waited in
/// vain, no other register that shares this instance waits. Thread-safe.
/// </remarks>
internal sealed class WriterWait
{
    private const int MaximumAttempts = 12;
    private const int MaximumInVain = 8;

    private int _inVain;

    /// <summary>Repeats a read while its responses look like a write in flight.</summary>
    /// <returns>The last read.</returns>
    public async Task<AgreedRead> RepeatAsync(AgreedRead read, Func<Task<AgreedRead>> readAsync, RegisterContext context, CancellationToken cancellationToken)
    {
        for (var attempt = 1; IsInFlight(read) && Volatile.Read(ref _inVain) < MaximumInVain; attempt++)
        {
            if (attempt == MaximumAttempts)
            {
                Interlocked.Increment(ref _inVain);
                break;
            }

            await context.BackOffAsync(attempt, cancellationToken);
            read = await readAsync();
        }

        return read;
    }

    // While a region is lost, a first value that only one region has accepted so far makes the register unavailable.
    private static bool IsInFlight(AgreedRead read) => read.Decision == ReadDecision.Settle || (read.Decision == ReadDecision.Unavailable
        && read.Answers.Any(answer => answer.Kind == AnswerKind.Record) && read.Answers.Any(answer => answer.Kind is AnswerKind.Blank or AnswerKind.Absent));
}
