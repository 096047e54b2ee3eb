namespace OrleansPim.Ci.Results;

/// <summary>The outcome of one test class or one check.</summary>
/// <param name="Name">Its name in the times and in the list for <c>--failed</c>.</param>
/// <param name="Cost">What it took.</param>
/// <param name="Passed">The number of tests that passed.</param>
/// <param name="Failures">A description of each test that failed or was skipped, and of each failure outside a test.</param>
internal sealed record Result(string Name, Cost Cost, int Passed, IReadOnlyList<string> Failures)
{
    public bool HasPassed => Failures.Count == 0;
}
