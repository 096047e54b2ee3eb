using OrleansPim.Ci.Results;

namespace OrleansPim.Ci.Jobs;

/// <summary>One process of a run, and the reader of its output. An instance runs once.</summary>
/// <param name="name">Its name, which is also that of its log.</param>
/// <param name="command">The program and its arguments.</param>
internal abstract class Job(string name, IReadOnlyList<string> command)
{
    public string Name => name;

    public IReadOnlyList<string> Command => command;

    /// <summary>The names of its results.</summary>
    public virtual IReadOnlyList<string> ResultNames => [name];

    /// <summary>Environment variables above those of the run.</summary>
    public Dictionary<string, string> Variables { get; init; } = [];

    /// <summary>The process counts as hung, and is ended, if it prints nothing for so long.</summary>
    public TimeSpan MaximumSilence { get; init; } = TimeSpan.FromMinutes(15);

    /// <summary>How much of its stage's width it takes, at most 1.</summary>
    public double Weight { get; init; } = 1;

    /// <summary>Takes one line of the process's output.</summary>
    /// <param name="line">The line.</param>
    /// <param name="measure">Returns the cost of the process so far.</param>
    /// <returns>The text for the log; <see langword="null"/> for none.</returns>
    public virtual string? Read(string line, Func<Cost> measure) => line;

    /// <summary>Returns one result for each of <see cref="ResultNames"/>. If the process did not end well, at least one has a failure.</summary>
    public abstract IReadOnlyList<Result> Finish(JobEnd end);
}

/// <summary>How the process of a job ended.</summary>
/// <param name="Cost">What the whole process took.</param>
/// <param name="Problem">Its exit code or its hang, with the end of its log; <see langword="null"/> if it exited with 0.</param>
internal sealed record JobEnd(Cost Cost, string? Problem);
