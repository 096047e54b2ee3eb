using System.Globalization;
using OrleansPim.Tests.Lifetimes.Scripts;
using OrleansPim.Tests.Lifetimes.Steps;

namespace OrleansPim.Tests.Lifetimes;

/// <summary>Goal: the promises hold where features and disasters meet. Method: random histories, judged by what devices and operators see.</summary>
public sealed class LifetimeTests(ITestOutputHelper output)
{
    // Each of these once showed a fault. Two are clusters.
    private const string DefaultSeeds = "1,2,5,6,7,8,10,13,31,225,288,452,610,1133,1225,2575,3012,3016,3017,8098,104054";

    /// <summary>The seeds and ranges in <c>PIM_LIFETIMES</c>, such as <c>7,10-20</c>, or else the default ones.</summary>
    public static TheoryData<int> Seeds
    {
        get
        {
            var ranges = Environment.GetEnvironmentVariable("PIM_LIFETIMES") ?? DefaultSeeds;
            return [.. ranges.Split(',').SelectMany(ReadRange)];
        }
    }

    // Each run takes as long as a lifetime, so CI makes only a few.
    private static int ShrinkingRuns => int.Parse(Environment.GetEnvironmentVariable("PIM_LIFETIME_SHRINKS") ?? "10", CultureInfo.InvariantCulture);

    [Theory, MemberData(nameof(Seeds)), Trait("Category", "Slow")]
    public async Task Lifetime_breaks_no_rule(int seed)
    {
        var script = ScriptGenerator.Generate(seed);
        output.WriteLine($"Pairs of a feature and a disaster: {string.Join(", ", PairsOf(script))}");
        if (await Lifetime.RunAsync(script) is not { } failure)
            return;
        var shortest = await Shrinker.ShrinkAsync(script, FailsAlikeAsync, ShrinkingRuns);
        Assert.Fail($"{failure.Cause}\n\nThe shortest script that fails:\n{shortest}\n\nIts log:\n{failure.Log}");

        async Task<bool> FailsAlikeAsync(Script shorter)
        {
            if (await Lifetime.RunAsync(shorter) is not { } other || other.Kind != failure.Kind)
                return false;
            failure = other;
            return true;
        }
    }

    [Fact]
    public void Five_hundred_seeds_pair_every_feature_with_every_disaster()
    {
        var found = Enumerable.Range(1, 500).SelectMany(seed => PairsOf(ScriptGenerator.Generate(seed)));

        Assert.Empty(Pair(StepKinds.All.Select(kind => kind.Verb)).Except(found));
    }

    [Fact]
    public void Printed_script_can_be_read_again()
    {
        var printed = $"{ScriptGenerator.Generate(10)}";

        Assert.Equal(printed, $"{Script.Parse(printed)}");
    }

    [Fact]
    public async Task Shrinking_keeps_only_the_steps_that_the_failure_needs()
    {
        var script = Script.Parse("node\njoin ann Token\nbackup\nadd ann Token 1\ngc\nkill 1\nprune\nsync ann Token");

        var shortest = await Shrinker.ShrinkAsync(script, shorter => Task.FromResult(Has(shorter, "backup") && Has(shorter, "kill")), maximumRuns: 100);

        Assert.Equal("node\nbackup\nkill 1", $"{shortest}");

        static bool Has(Script script, string verb) => script.Steps.Any(step => step.Verb == verb);
    }

    private static IEnumerable<int> ReadRange(string range)
    {
        var ends = range.Split('-').Select(end => int.Parse(end, CultureInfo.InvariantCulture)).ToList();
        return Enumerable.Range(ends[0], ends[^1] - ends[0] + 1);
    }

    private static IEnumerable<string> PairsOf(Script script) => Pair(script.Steps.Select(step => step.Verb).Distinct());

    private static IEnumerable<string> Pair(IEnumerable<string> verbs)
    {
        var kinds = verbs.ToLookup(verb => StepKinds.Find(verb).IsDisaster);
        return kinds[false].SelectMany(feature => kinds[true].Select(disaster => $"{feature} + {disaster}"));
    }
}
