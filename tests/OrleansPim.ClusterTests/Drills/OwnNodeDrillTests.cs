using OrleansPim.TestKit.Programs;

namespace OrleansPim.ClusterTests.Drills;

/// <summary>Goal: the drills that start a node of their own pass. Method: shortened drills, without a target.</summary>
[Trait("Category", "Slow")]
[Trait("Category", "Heavy")]
public sealed class OwnNodeDrillTests
{
    /// <remarks>None of its criteria is about a timeout, so its processes get the patient ones.</remarks>
    [Fact]
    [Trait("Category", "Promise")]
    public async Task Total_loss_drill_passes_under_load()
    {
        using var folder = new TemporaryFolder();

        var report = await DrillCommand.RunAsProcessAsync(folder, ShortDrill.Write(folder, "total-loss", 2), [], PatientTimeouts.Variables.ToDictionary());

        Assert.True(report.Drill.Injection is { Shards: 2, Subscribers: >= 2 }, $"{report.Drill.Injection}");
        Assert.Contains(report.Checks, check => check is { Passed: true, Criterion: "pim status names the killed shard as unfinished" });
        Assert.Contains(
            report.Checks,
            check => check is { Passed: true, Criterion: "realistic subscribers are restored byte for byte, with their ETags, history and photos" });
    }

    [Theory, InlineData("forged-vault", 2), InlineData("silent-corruption", 5), InlineData("angry-employee", 60)]
    public async Task What_a_vault_is_for_passes_under_load(string drill, int seconds)
    {
        using var folder = new TemporaryFolder();

        await DrillCommand.RunAsync(folder, ShortDrill.Write(folder, drill, seconds), []);
    }

    /// <remarks>Forty subscribers nearly fit into the default budget of a small heap, 32 MiB. So the budget shrinks with the crowd.</remarks>
    [Theory, InlineData("small-heap", 240, 40, 14), InlineData("overload", 5, 16, null)]
    public async Task Node_survives_more_subscribers_than_it_has_room_for(string drill, int seconds, int subscribers, int? budgetMebibytes)
    {
        using var folder = new TemporaryFolder();
        var variables = new Dictionary<string, string>();
        if (budgetMebibytes is not null)
            variables["Pim__Silo__MemoryBudgetBytes"] = $"{budgetMebibytes * 1024 * 1024}";
        var file = ShortDrill.Write(folder, drill, seconds, subscribers);

        // The crowd is this drill's load, and is not slowed down.
        ShortDrill.Pace(file);

        var report = await DrillCommand.RunAsProcessAsync(folder, file, [], variables);

        Assert.Contains(report.Checks, check => check is { Passed: true, Criterion: "the crowd gets no error except 503 with Retry-After" });
    }
}
