using System.Globalization;

namespace OrleansPim.Drills.Targets;

/// <summary>One scrape of a process's <c>/metrics</c>.</summary>
/// <param name="text">The answer, in Prometheus' text format.</param>
internal sealed class MetricSamples(string text)
{
    /// <summary>The exporter repeats its last answer for 300 ms.</summary>
    private static readonly TimeSpan CacheTime = TimeSpan.FromMilliseconds(350);

    private readonly string[] _lines = text.Split('\n');

    /// <summary>Scrapes values that are no older than this call.</summary>
    /// <exception cref="HttpRequestException">The process does not answer.</exception>
    public static async Task<MetricSamples> ReadAsync(HttpClient http, Uri administration, TimeProvider time, CancellationToken cancellationToken)
    {
        await Task.Delay(CacheTime, time, cancellationToken).ConfigureAwait(false);
        return new MetricSamples(await http.GetStringAsync(new Uri(administration, "/metrics"), cancellationToken).ConfigureAwait(false));
    }

    /// <summary>The sum of a metric's series; 0 if there are none.</summary>
    /// <param name="name">The metric.</param>
    /// <param name="labels">Only series with all of these count, each written as <c>op="read"</c>.</param>
    public double Sum(string name, params string[] labels) => _lines
        .Where(line => line.Length > name.Length && line.StartsWith(name, StringComparison.Ordinal) && line[name.Length] is ' ' or '{')
        .Where(line => labels.All(label => line.Contains(label, StringComparison.Ordinal)))
        .Select(line => line[Math.Max(line.LastIndexOf('}') + 1, name.Length)..].Split(' ', StringSplitOptions.RemoveEmptyEntries)[0])
        .Sum(value => double.Parse(value, CultureInfo.InvariantCulture));
}
