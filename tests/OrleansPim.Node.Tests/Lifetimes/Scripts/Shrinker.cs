namespace OrleansPim.Tests.Lifetimes.Scripts;

/// <summary>Shortens a failing script by dropping ever smaller runs of steps, as delta debugging does (Zeller and Hildebrandt, 2002).</summary>
internal static class Shrinker
{
    /// <param name="script">A script that fails.</param>
    /// <param name="failsAlike">Runs a script, and says whether it fails in the same way.</param>
    /// <param name="maximumRuns">Bounds the time. The result fails in any case.</param>
    public static async Task<Script> ShrinkAsync(Script script, Func<Script, Task<bool>> failsAlike, int maximumRuns)
    {
        var runs = 0;
        for (var length = (script.Steps.Count + 1) / 2; length > 0; length /= 2)
        {
            // From the end, because the steps after the failure are never needed.
            for (var end = script.Steps.Count; end > 0 && runs < maximumRuns; end -= length)
            {
                var start = Math.Max(0, end - length);
                var shorter = script with { Steps = [.. script.Steps.Take(start), .. script.Steps.Skip(end)] };
                runs++;
                if (await failsAlike(shorter))
                    script = shorter;
            }
        }

        return script;
    }
}
