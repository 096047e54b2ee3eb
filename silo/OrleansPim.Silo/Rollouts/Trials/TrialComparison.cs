namespace OrleansPim.Silo.Rollouts.Trials;

/// <summary>Compares the trials of two versions, which are runs of the same input without an effect.</summary>
/// <remarks>
/// A value that only the new version has is an addition. A value that differs between two trials of the old version is random, or has met a concurrent
/// change. Neither counts. A difference is confirmed only if the same value differs in every round.
/// </remarks>
internal static class TrialComparison
{
    private const int Rounds = 3;

    /// <summary>Runs the trial of a round, which counts from 0.</summary>
    /// <returns>Its values by their paths; <see langword="null"/> if it has no result that can be compared.</returns>
    public delegate Task<Dictionary<string, string>?> Trial(int round);

    public static async Task<Comparison> RunAsync(Trial tryOld, Trial tryNew)
    {
        var expected = await tryOld(0);
        if (expected is null)
            return new Comparison(Verdict.Unknown);
        var paths = expected.Keys.ToList();
        for (var round = 0; round < Rounds; round++)
        {
            if (await tryNew(round) is not { } actual)
                return new Comparison(Verdict.Unanswered);
            paths.RemoveAll(path => actual.GetValueOrDefault(path) == expected[path]);
            if (paths.Count == 0)
                return new Comparison(Verdict.Same);
            if (await tryOld(round + 1) is not { } again)
                return new Comparison(Verdict.Unknown);
            paths.RemoveAll(path => again.GetValueOrDefault(path) != expected[path]);
            if (paths.Count == 0)
                return new Comparison(Verdict.Same);
        }

        return new Comparison(Verdict.Different) { Path = paths[0] };
    }
}

/// <summary>The result of a <see cref="TrialComparison"/>.</summary>
internal sealed record Comparison(Verdict Verdict)
{
    /// <summary>The path of the first value that differs.</summary>
    public string Path { get; init; } = string.Empty;
}

internal enum Verdict
{
    /// <summary>The input cannot be compared, or the old version's trial failed.</summary>
    Unknown,

    /// <summary>Only the new version's trial failed, or took too long.</summary>
    Unanswered,

    /// <summary>The old version answers the request without calling a subscriber.</summary>
    WithoutData,

    Same,

    Different,
}
