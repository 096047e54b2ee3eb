using OrleansPim.Replication.Stores;

namespace OrleansPim.Cli.Checking;

/// <summary>Runs the steps of a check of a storage provider, and records their results.</summary>
/// <param name="time">The clock.</param>
/// <param name="report">Receives each step when it ends.</param>
internal sealed class CheckSteps(TimeProvider time, Action<CheckedStep> report)
{
    /// <summary>The failure of the first step of every check.</summary>
    public const string NotEmpty = "The location is not empty, so nothing was written. Use a new bucket or container, never one of a deployment.";

    private readonly List<CheckedStep> _results = [];

    /// <summary>The steps so far.</summary>
    public IReadOnlyList<CheckedStep> Results => _results;

    /// <summary>Fails the current step unless a condition holds.</summary>
    public static void Expect(bool holds, string otherwise)
    {
        if (!holds)
            throw new CliException(ExitCode.Failed, otherwise);
    }

    /// <summary>Runs one step, and returns whether it passed.</summary>
    public async Task<bool> RunAsync(string name, Func<CancellationToken, Task> run, CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        string? failure = null;
        try
        {
            await run(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is RegionUnavailableException or CliException)
        {
            failure = exception.Message;
        }

        _results.Add(new CheckedStep(name, (long)time.GetElapsedTime(began).TotalMilliseconds, failure));
        report(_results[^1]);
        return failure is null;
    }
}

/// <summary>The result of one step.</summary>
/// <param name="Name">The name of the step.</param>
/// <param name="Milliseconds">Its duration.</param>
/// <param name="Failure">The reason why it failed, or <see langword="null"/> if it passed.</param>
internal sealed record CheckedStep(string Name, long Milliseconds, string? Failure);
