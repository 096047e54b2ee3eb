using OrleansPim.Simulation;

namespace OrleansPim.Tests.Tidy;

/// <summary>Goal: every range of seeds plays every added scenario. Method: count the selected seeds by the scenario that they belong to.</summary>
public sealed class SeedSelectionTests
{
    private const int Seeds = 1_000;

    [Theory, InlineData(1), InlineData(SeedSelection.SeedsOfScenario - 1), InlineData(82_260_001)]
    public void Added_seeds_stay_in_the_range_of_their_scenario(ulong firstSeed)
    {
        var added = SeedSelection.Of(firstSeed, Seeds).Distinct().Skip(Seeds);

        var played = added.CountBy(ScenarioOf).ToDictionary();

        Assert.Equal(SeedSelection.AddedRuns.ToDictionary(kind => kind.FirstSeed, kind => Seeds / kind.Interval), played);
    }

    private static ulong ScenarioOf(ulong seed) => SeedSelection.AddedRuns.Select(kind => kind.FirstSeed).Where(first => first <= seed).Max();
}
