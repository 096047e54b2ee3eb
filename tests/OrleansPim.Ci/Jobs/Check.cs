using OrleansPim.Ci.Results;

namespace OrleansPim.Ci.Jobs;

/// <summary>A command that counts as one test, and passes if it exits with 0.</summary>
internal sealed class Check(string name, params IReadOnlyList<string> command) : Job(name, command)
{
    public override IReadOnlyList<Result> Finish(JobEnd end)
    {
        if (end.Problem is null)
            return [new Result(Name, end.Cost, Passed: 1, [])];
        return [new Result(Name, end.Cost, Passed: 0, [$"failed: {Name} {end.Problem}"])];
    }
}
