using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansPim.Drills.Catalog;
using OrleansPim.Drills.Reports;
using OrleansPim.Tests.Cli;
using OrleansPim.Tests.Silo;

namespace OrleansPim.Tests.Drills;

/// <summary>Goal: a stored report is shown again. Method: write one, read it, and draw its page.</summary>
public sealed class ReportFileTests
{
    [Fact]
    public void Report_is_read_as_it_was_written()
    {
        using var folder = new TemporaryFolder();
        ReportFile.Write(folder.Path, "report", [NewReport()]);

        var read = Assert.Single(ReportFile.Read(Path.Combine(folder.Path, "report.json")));

        Assert.Equal(JsonSerializer.Serialize(NewReport()), JsonSerializer.Serialize(read));
    }

    [Fact]
    public async Task Console_JSON_and_HTML_name_the_first_alert_and_its_delay()
    {
        using var folder = new TemporaryFolder();
        var page = ReportFile.Write(folder.Path, "report", [NewReport(), NewReport() with { Figures = null }]);

        var console = await CommandLine.RunInAsync(folder.Path, [], "drill", "report", "report.json");
        var json = await CommandLine.RunInAsync(folder.Path, [], "drill", "report", "report.json", "--json");

        Assert.Matches(@"region-blackhole\W+blackhole\W+PimRegionUnavailable\W+ticket\W+63 s\W+none\W+absorbed, 0.4 s\W+Passed", console.Output);
        Assert.Matches(@"blackhole\W+not checked", console.Output);
        var first = JsonNode.Parse(json.Output)![0]!["figures"]!["monitoring"]!["firstAlert"]!;
        Assert.Equal(("PimRegionUnavailable", "ticket", 63.2), ((string?)first["name"], (string?)first["severity"], (double)first["seconds"]!));
        var html = await File.ReadAllTextAsync(page, TestContext.Current.CancellationToken);
        Assert.Contains("<td>blackhole</td><td>PimRegionUnavailable</td><td>ticket</td><td>63 s</td>", html, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("null")]
    [InlineData("[null]")]
    [InlineData("[{}]")]
    [InlineData("[{\"drill\":{}}]")]
    [InlineData("{}")]
    [InlineData("[")]
    public void What_is_no_report_is_refused(string text)
    {
        using var folder = new TemporaryFolder();
        var path = Path.Combine(folder.Path, "report.json");
        File.WriteAllText(path, text);

        Assert.Throws<JsonException>(() => ReportFile.Read(path));
    }

    [Fact]
    public void Check_without_its_kind_is_refused()
    {
        using var folder = new TemporaryFolder();
        var path = Path.Combine(folder.Path, "report.json");
        var report = JsonSerializer.SerializeToNode(NewReport(), JsonSerializerOptions.Web)!;
        Assert.True(report["checks"]![0]!.AsObject().Remove("kind"));
        File.WriteAllText(path, $"[{report.ToJsonString()}]");

        Assert.Throws<JsonException>(() => ReportFile.Read(path));
    }

    private static DrillReport NewReport() => new(
        DrillCatalog.Find("region-blackhole")!,
        ["beta"],
        new DateTimeOffset(2030, 1, 2, 3, 4, 5, TimeSpan.Zero),
        DrillOutcome.Passed,
        "Every criterion was met.",
        new DrillFigures(100, 50, 1, 0, 0, 0, 10, 20, 1, null, 2, 3, 0, 0, 40, new Dictionary<string, int> { ["dav"] = 50 }, ["PimRegionUnavailable"])
        {
            Monitoring = new MonitoringFigures(0.4, false, [new FiredAlert("PimRegionUnavailable", "ticket", 63.2)], ["PimVaultBehind"]),
        },
        [new DrillCheck("no acknowledged write is lost", true, "0 of 50 lost")],
        [],
        [],
        [new DrillMark(1, "injected")],
        [new DrillSecond(0, 50, 50, 0, 1, 2)],
        [new RegionSpan("beta", "down", 1, 2)],
        "history.jsonl");
}
