using System.Text.Json;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.TestKit;

namespace OrleansPim.ClusterTests.Operators;

/// <summary>Reads the first row of the overview dashboard from a real Prometheus, with the panels' own queries and mappings.</summary>
/// <remarks>A reading has lines such as <c>served: Yes</c>, <c>risk: No</c>, <c>do: no-quorum PimNoQuorum</c> and <c>region: alpha healthy</c>.</remarks>
internal sealed class FirstRow(PrometheusProcess prometheus) : IAsyncDisposable
{
    /// <summary>The reading of a node without a fault.</summary>
    public static readonly string[] Healthy =
        ["served: Yes", "risk: No", "do: nothing", "region: alpha healthy", "region: beta healthy", "region: gamma healthy"];

    private static readonly JsonElement[] Panels = ReadPanels();

    /// <summary>Starts a Prometheus that scrapes a node.</summary>
    public static async Task<FirstRow> StartAsync(NodeProcess node) =>
        new(await PrometheusProcess.StartNewAsync(node.AdministrationAddress, Path.Combine(Checkout.Monitoring, "alerts.yaml")));

    /// <summary>Runs a drill, and asserts that the row showed these lines during it, and shows phones served from healthy regions afterwards.</summary>
    /// <param name="node">The drilled node.</param>
    /// <param name="drill">Runs the drill.</param>
    /// <param name="patterns">A regular expression for each line.</param>
    public static async Task<T> AssertNamesFaultAsync<T>(NodeProcess node, Func<Task<T>> drill, params string[] patterns)
    {
        await using var row = await StartAsync(node);
        var running = drill();
        var seen = new SortedSet<string>(StringComparer.Ordinal);
        while (!running.IsCompleted)
        {
            seen.UnionWith(await row.ReadAsync());
            await Task.WhenAny(running, Task.Delay(TimeSpan.FromSeconds(1), TestContext.Current.CancellationToken));
        }

        var result = await running;
        Assert.All(patterns, pattern => Assert.Matches($"(?m)^{pattern}$", string.Join('\n', seen)));
        await row.AwaitAsync("the row has recovered", lines =>
        {
            var isServing = Healthy.Where(line => line.Split(':')[0] is "served" or "region").All(lines.Contains);
            var namesFault = lines.Exists(line => line.Split(' ', '-') is ["do:", "region", ..] or ["do:", "no", "quorum", ..]);
            return isServing && !namesFault;
        });
        return result;
    }

    /// <summary>Waits for a reading.</summary>
    public async Task AwaitAsync(string what, Func<List<string>, bool> holds)
    {
        List<string> lines = [];
        await Eventually.HoldsAsync(what, async () => holds(lines = await ReadAsync()), () => string.Join('\n', lines));
    }

    /// <summary>Reads the row now, or as it will be at a later time if no further scrape arrives.</summary>
    public async Task<List<string>> ReadAsync(DateTimeOffset? time = null)
    {
        async Task<IReadOnlyList<(string Labels, double Value)>> QueryAsync(int panel) =>
            await prometheus.TryQueryAsync(Dashboard.ExpressionOf(Panels[panel].GetProperty("targets")[0]), time);

        return
        [
            .. (await QueryAsync(0)).Select(series => $"served: {TextOf(Panels[0], series.Value)}"),
            .. (await QueryAsync(1)).Select(series => $"risk: {TextOf(Panels[1], series.Value)}"),
            .. (await QueryAsync(2)).Select(series => $"do: {Join(series.Labels, "kind", "runbook")}").Order(StringComparer.Ordinal),
            .. (await QueryAsync(3)).Select(series => $"region: {Join(series.Labels, "region", "kind", "runbook")}").Order(StringComparer.Ordinal),
        ];
    }

    public ValueTask DisposeAsync() => prometheus.DisposeAsync();

    private static JsonElement[] ReadPanels()
    {
        using var dashboard = JsonDocument.Parse(File.ReadAllText(Path.Combine(Checkout.Monitoring, "dashboards", "overview.json")));
        return [.. dashboard.RootElement.GetProperty("panels").EnumerateArray().Take(4).Select(panel => panel.Clone())];
    }

    private static string? TextOf(JsonElement panel, double value)
    {
        var texts = panel.GetProperty("fieldConfig").GetProperty("defaults").GetProperty("mappings")[0].GetProperty("options");
        return texts.GetProperty(FormattableString.Invariant($"{value}")).GetProperty("text").GetString();
    }

    private static string Join(string labels, params string[] names)
    {
        var values = JsonSerializer.Deserialize<Dictionary<string, string>>(labels)!;
        return string.Join(' ', names.Where(values.ContainsKey).Select(name => values[name]));
    }
}
