using System.Text.Json;
using OrleansPim.Drills.Catalog;

namespace OrleansPim.Tests.Drills;

/// <summary>Goal: who writes a drill of their own is told what is wrong before anything is broken. Method: files with one fault each.</summary>
public sealed class DrillRulesTests
{
    [Theory]
    [InlineData("\"disk-full\"", "\"../disk\"", "name")]
    [InlineData("\"fault\": \"full\"", "\"fault\": \"flood\"", "Unknown fault 'flood'")]
    [InlineData("\"seconds\": 75", "\"seconds\": 0", "1 to 1800 s")]
    [InlineData("\"seconds\": 75", "\"seconds\": 75, \"pulses\": 21", "1 to 20 pulses")]
    [InlineData("\"seconds\": 75", "\"seconds\": 75, \"regions\": 3", "one or two regions")]
    [InlineData("\"fault\": \"full\"", "\"fault\": \"clock\"", "one offset for each pulse")]
    [InlineData("\"fault\": \"full\"", "\"fault\": \"provider\", \"regions\": 2", "must affect one region")]
    [InlineData("\"fault\": \"full\"", "\"fault\": \"latency\", \"subscribers\": 0, \"delaysMilliseconds\": [[0, 20, 400]]", "1 to 10 subscribers")]
    [InlineData("\"fault\": \"full\"", "\"fault\": \"latency\", \"subscribers\": 1, \"delaysMilliseconds\": [[0, 0, 400]]", "at least 20 ms")]
    [InlineData("\"equalWithinSeconds\": 60", "\"equalWithinSeconds\": 0", "time limits in the criteria must be greater than 0")]
    [InlineData("\"reason\":", "\"holdSeconds\": 0, \"reason\":", "holdSeconds must be 1 to 1800")]
    [InlineData("\"alerts\":", "\"silentAlerts\": [\"PimRecovering\"], \"alerts\":", "Unknown alert 'PimRecovering'")]
    [InlineData("PimRegionSick/region-full", "PimRegionSick/recovering", "Unknown alert 'PimRegionSick/recovering'")]
    public void Wrong_drill_is_refused_with_its_fault(string right, string wrong, string message)
    {
        var text = DrillCatalog.Text("disk-full");
        Assert.Contains(right, text, StringComparison.Ordinal);

        var refusal = Assert.Throws<JsonException>(() => DrillCatalog.Parse(text.Replace(right, wrong, StringComparison.Ordinal)));

        Assert.Contains(message, refusal.Message, StringComparison.Ordinal);
    }
}
