using System.Net.Sockets;
using System.Text.Json;
using OrleansPim.Client;
using OrleansPim.Drills.Catalog;

namespace OrleansPim.Drills.Running.Alerts;

/// <summary>Polls a Prometheus for the pending and firing alerts of the cluster under test.</summary>
internal sealed class AlertWatch : IDisposable
{
    private const string RulePrefix = "Pim";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>How long Prometheus may take to scrape the drill's announcement. Covers a scrape interval of one minute.</summary>
    public static readonly TimeSpan ScrapeLimit = TimeSpan.FromSeconds(90);

    private readonly HttpClient _http;
    private readonly TimeProvider _time;
    private string? _namespace;

    private AlertWatch(Uri prometheus, TimeProvider time) =>
        (_http, _time) = (new HttpClient(new NodeHandler()) { BaseAddress = prometheus, Timeout = TimeSpan.FromSeconds(15) }, time);

    /// <summary>The responses so far.</summary>
    public AlertHistory History { get; private set; } = new([]);

    /// <summary>Checks that Prometheus has the rules and scrapes the cluster, and records which alerts are already active.</summary>
    /// <param name="prometheus">Its address.</param>
    /// <param name="drill">The name of the drill, which the silos already announce.</param>
    /// <param name="time">The clock.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="DrillRefusedException">This Prometheus could not alert on the drill.</exception>
    public static async Task<AlertWatch> OpenAsync(Uri prometheus, string drill, TimeProvider time, CancellationToken cancellationToken)
    {
        var watch = new AlertWatch(prometheus, time);
        try
        {
            await watch.PrepareAsync(drill, cancellationToken).ConfigureAwait(false);
            return watch;
        }
        catch
        {
            watch.Dispose();
            throw;
        }
    }

    /// <summary>Polls until stopped.</summary>
    /// <param name="now">Returns the seconds since the workload began.</param>
    /// <param name="stop">Ends the polling.</param>
    public async Task RunAsync(Func<double> now, CancellationToken stop)
    {
        History.Begin(now());
        while (!stop.IsCancellationRequested)
        {
            try
            {
                var alerts = await ListAsync(stop).ConfigureAwait(false);
                History.Add(now(), alerts);
            }
            catch (Exception exception) when (IsNoAnswer(exception))
            {
                // The history has a gap, and a long gap makes the drill inconclusive.
            }

            await Task.Delay(Interval, _time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _http.Dispose();

    private async Task PrepareAsync(string drill, CancellationToken cancellationToken)
    {
        try
        {
            var rules = await GetAsync("rules?type=alert", cancellationToken).ConfigureAwait(false);
            if (!rules.GetProperty("groups").EnumerateArray().SelectMany(group => group.GetProperty("rules").EnumerateArray())
                .Any(rule => IsOurs(Text(rule, "name"))))
            {
                throw Refusal("has no OrleansPim alert rules. Load them from k8s/monitoring, or pass --start-prometheus");
            }

            _namespace = await AwaitScrapeAsync(drill, cancellationToken).ConfigureAwait(false);
            History = new AlertHistory(await ListAsync(cancellationToken).ConfigureAwait(false));
        }
        catch (Exception exception) when (IsNoAnswer(exception) && !cancellationToken.IsCancellationRequested)
        {
            throw Refusal($"does not respond: {exception.Message.TrimEnd('.')}");
        }
    }

    // Waits for the metric that announces the drill, which proves that Prometheus scrapes this cluster, and returns its namespace label.
    // It also waits for three scrapes, because the rules' rates need samples from before the fault.
    private async Task<string?> AwaitScrapeAsync(string drill, CancellationToken cancellationToken)
    {
        var query = Uri.EscapeDataString($$"""pim_drill_running{drill="{{drill}}"} and on (job, instance) count_over_time(up[5m]) >= 3""");
        for (var begin = _time.GetTimestamp(); _time.GetElapsedTime(begin) < ScrapeLimit;)
        {
            var series = (await GetAsync($"query?query={query}", cancellationToken).ConfigureAwait(false)).GetProperty("result");
            if (series.GetArrayLength() > 0)
                return Text(series[0].GetProperty("metric"), "namespace");
            await Task.Delay(Interval, _time, cancellationToken).ConfigureAwait(false);
        }

        throw Refusal($"does not scrape this cluster: it has no pim_drill_running after {ScrapeLimit.TotalSeconds:0} s");
    }

    private async Task<List<ActiveAlert>> ListAsync(CancellationToken cancellationToken)
    {
        var alerts = new List<ActiveAlert>();
        foreach (var alert in (await GetAsync("alerts", cancellationToken).ConfigureAwait(false)).GetProperty("alerts").EnumerateArray())
        {
            var labels = alert.GetProperty("labels");
            if (Text(labels, "alertname") is { } name && IsOurs(name) && (Text(labels, "namespace") ?? _namespace) == _namespace)
            {
                var (severity, isFiring) = (Text(labels, "severity") ?? "none", Text(alert, "state") == "firing");
                alerts.Add(new ActiveAlert(AlertNames.Of(name, Text(labels, "cause")), severity, isFiring, $"{labels} {Text(alert, "activeAt")}"));
            }
        }

        return alerts;
    }

    private async Task<JsonElement> GetAsync(string route, CancellationToken cancellationToken)
    {
        var text = await _http.GetStringAsync(new Uri($"api/v1/{route}", UriKind.Relative), cancellationToken).ConfigureAwait(false);
        using var document = JsonDocument.Parse(text);
        return document.RootElement.GetProperty("data").Clone();
    }

    private DrillRefusedException Refusal(string problem) => new($"Prometheus at {_http.BaseAddress} {problem}. No fault was injected.");

    private static bool IsOurs(string? rule) => rule?.StartsWith(RulePrefix, StringComparison.Ordinal) == true;

    private static string? Text(JsonElement parent, string name) => parent.TryGetProperty(name, out var value) ? value.GetString() : null;

    // JsonElement reports a missing property as KeyNotFoundException, and a wrong type as InvalidOperationException.
    private static bool IsNoAnswer(Exception exception) =>
        exception is HttpRequestException or SocketException or OperationCanceledException
            or JsonException or KeyNotFoundException or InvalidOperationException;
}
