using System.Text.Json;
using System.Text.RegularExpressions;
using OrleansPim.Drills.Catalog;
using OrleansPim.Tests.Tidy;

namespace OrleansPim.Tests.Drills;

/// <summary>Goal: a drill's file says all of it and nothing that is not understood. Method: read them all, and wrong ones.</summary>
public sealed class DrillCatalogTests
{
    private static readonly string[] Kinds =
    [
        "latency", "blackhole", "errors", "full", "fsync", "denied", "corruption", "forgery", "wipe", "rollback", "loss", "kill", "hang", "clock", "rival",
        "upgrade", "release", "total", "forged", "rubbish", "insider", "heap", "overload", "provider", "rollout", "partition",
    ];

    [Fact]
    public void Every_file_is_a_drill_of_its_name_that_travels_with_the_program()
    {
        var files = Repository.Files(".json").Where(path => path.StartsWith("k8s/drills/", StringComparison.Ordinal))
            .Select(path => Path.GetFileNameWithoutExtension(path)).Order(StringComparer.Ordinal);

        Assert.Equal(files, DrillCatalog.All.Select(drill => drill.Name));
        Assert.True(DrillCatalog.All.Count >= 15);
    }

    [Fact]
    public void Every_drill_is_complete()
    {
        Assert.All(DrillCatalog.All, drill =>
        {
            Assert.NotEmpty(drill.Hypothesis);
            Assert.NotEmpty(drill.BlastRadius);
            Assert.True(drill.SteadyState is { Seconds: > 0, MinimumAcknowledgedPerSecond: > 0 });
            Assert.Contains(drill.Injection.Fault, Kinds);
            Assert.InRange(drill.Injection.Regions, 1, 2);
            Assert.True(drill.Criteria.EqualWithinSeconds > 0 && drill.Criteria.RecoveredWithinSeconds > 0);
            Assert.Equal(drill.Injection.Fault == "clock" ? drill.Injection.Pulses : 0, drill.Injection.OffsetsSeconds?.Count ?? 0);
        });
    }

    [Fact]
    public void Every_drill_documents_whether_it_pages_and_names_only_alerts_that_do()
    {
        var pages = Causes("page").ToList();

        Assert.All(DrillCatalog.All, drill =>
        {
            Assert.NotNull(drill.Monitoring);
            Assert.Empty((drill.Monitoring.Pages ?? []).Except(pages));
        });
    }

    [Fact]
    public void Fault_is_held_longer_for_alerts_but_never_shorter()
    {
        var drill = DrillCatalog.Find("quorum-loss")!;

        Assert.Equal((20, 75), (drill.Injection.Seconds, drill.HeldForAlerts().Injection.Seconds));
        Assert.Equal(300, (drill with { Injection = drill.Injection with { Seconds = 300 } }).HeldForAlerts().Injection.Seconds);
    }

    [Theory]
    [InlineData("\"fault\": \"full\"", "\"fault\": \"full\", \"surprise\": 1")]
    [InlineData("\"hypothesis\"", "\"hypotheses\"")]
    [InlineData("\"seconds\": 75", "\"seconds\": \"long\"")]
    public void What_is_not_understood_is_refused(string right, string wrong) =>
        Assert.Throws<JsonException>(() => DrillCatalog.Parse(DrillCatalog.Text("disk-full").Replace(right, wrong, StringComparison.Ordinal)));

    private static IEnumerable<string> Causes(string severity) =>
        from rule in Repository.Read("k8s/monitoring/alerts.yaml").Split("- alert: ").Skip(1)
        where rule.Contains($"  severity: {severity}\n", StringComparison.Ordinal)
        from cause in Regex.Matches(rule, "(?:  cause: |labels.cause \"|\"cause\", \")([a-z-]+)")
        select AlertNames.Of(rule.Split('\n')[0], cause.Groups[1].Value);
}
