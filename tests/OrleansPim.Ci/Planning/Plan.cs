using OrleansPim.Ci.Jobs;

namespace OrleansPim.Ci.Planning;

/// <summary>The jobs of one run.</summary>
/// <param name="Stages">The tests. The stages run one after the other.</param>
/// <param name="Background">Jobs that only compute, so that no load can fail them. They run beside the stages, at the lowest priority.</param>
/// <param name="Timed">The tests that assert a time. They run last, with nothing beside them.</param>
internal sealed record Plan(IReadOnlyList<Stage> Stages, Stage Background, Stage Timed)
{
    public IEnumerable<string> ResultNames =>
        Stages.Append(Background).Append(Timed).SelectMany(stage => stage.Jobs).SelectMany(job => job.ResultNames);
}

/// <summary>A queue of jobs.</summary>
/// <param name="Name">Its name in the summary.</param>
/// <param name="Width">The most that the weights of the running jobs may add up to.</param>
/// <param name="Jobs">The jobs, in the order in which they start.</param>
internal sealed record Stage(string Name, int Width, IReadOnlyList<Job> Jobs);
