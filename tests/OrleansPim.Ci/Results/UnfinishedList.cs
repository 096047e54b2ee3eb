namespace OrleansPim.Ci.Results;

/// <summary>The file of the classes and checks that the last full run has not passed. <c>--failed</c> runs them again.</summary>
/// <remarks>A name leaves the file only when it passes, so the file also covers an interrupted run. Not thread-safe.</remarks>
internal sealed class UnfinishedList(string path)
{
    /// <summary>Where a run keeps the file. <c>.ci/run</c> deletes it before the build of a new full run.</summary>
    public const string DefaultPath = "TestResults/ci/unfinished";

    /// <exception cref="FileNotFoundException">No full run has begun.</exception>
    public HashSet<string> Read() => [.. File.ReadAllLines(path)];

    /// <summary>Replaces the names.</summary>
    public void Write(IEnumerable<string> names)
    {
        var next = path + ".new";
        File.WriteAllLines(next, names.Order(StringComparer.Ordinal));
        File.Move(next, path, overwrite: true);
    }

    /// <summary>Removes the names of the results that passed.</summary>
    public void RemovePassed(IEnumerable<Result> results)
    {
        var passed = results.Where(result => result.HasPassed).Select(result => result.Name);
        Write(Read().Except(passed));
    }
}
