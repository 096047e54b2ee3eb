using System.Globalization;
using OrleansPim.Silo.Monitoring.Metrics;

namespace OrleansPim.Silo.StatusPage;

/// <summary>Draws the node's history as an SVG line chart, with a text alternative for screen readers.</summary>
/// <remarks>Pure.</remarks>
internal sealed record LineChart(string Id, string Title, string Unit, params ChartLine[] Lines)
{
    private const int Width = 400;
    private const int Height = 170;
    private const int Left = 44;
    private const int Right = 392;
    private const int Top = 12;
    private const int Bottom = 142;
    private const int GridLines = 4;

    /// <summary>Draws it.</summary>
    public Markup Draw(StatusView view)
    {
        var top = NiceTop(view.History.SelectMany(sample => Lines.Select(line => line.Value(sample) ?? 0)).DefaultIfEmpty(0).Max());
        return Markup.Of($"""
            <figure class="chart">
            <figcaption id="{Id}-title">{Title} <span class="unit">({Unit})</span></figcaption>
            <svg viewBox="0 0 {Width} {Height}" role="img" aria-labelledby="{Id}-title {Id}-words">
            {Grid(top)}
            {Lines.Select(line => DrawLine(line, view, top))}
            </svg>
            <p class="words" id="{Id}-words">{Lines.Select(line => Describe(line, view))}</p>
            </figure>
            """);
    }

    private static Markup Grid(double top)
    {
        var rows = Enumerable.Range(0, GridLines + 1).Select(row =>
        {
            var y = Bottom - (Bottom - Top) * row / GridLines;
            return Markup.Of($"""
                <line class="grid" x1="{Left}" x2="{Right}" y1="{y}" y2="{y}"/><text class="axis" x="{Left - 5}" y="{y + 4}" text-anchor="end">{Number(top * row / GridLines)}</text>
                """);
        });
        return Markup.Of($"""
            {rows}<text class="axis" x="{Left}" y="{Height - 8}">{Ages.Duration(NodeHistory.Length)} ago</text><text class="axis" x="{Right}" y="{Height - 8}" text-anchor="end">now</text>
            """);
    }

    // The line connects the measured values across idle periods. A single value is repeated, because a line of one point is invisible.
    private static Markup DrawLine(ChartLine line, StatusView view, double top)
    {
        var points = view.History.Where(sample => line.Value(sample) is not null)
            .Select(sample => Point(view.Now - sample.At, line.Value(sample)!.Value / top)).ToList();
        if (points is [var only])
            points.Add(only);
        return points.Count == 0 ? Markup.None : Markup.Of($"""<polyline class="line {line.Style}" points="{string.Join(' ', points)}"/>""");
    }

    private static string Point(TimeSpan age, double height)
    {
        var x = Right - (Right - Left) * Math.Clamp(age / NodeHistory.Length, 0, 1);
        return string.Create(CultureInfo.InvariantCulture, $"{x:0.#},{Bottom - (Bottom - Top) * height:0.#}");
    }

    private static Markup Describe(ChartLine line, StatusView view)
    {
        var values = view.History.Select(line.Value).OfType<double>().ToList();
        var words = values.Count == 0 ? "no data yet" : $"latest {Number(values[^1])}, peak {Number(values.Max())}";
        return Markup.Of($"""<span class="key {line.Style}">{line.Name}: {words}.</span> """);
    }

    // Rounds up to 1, 2, 4, 8, 10, 20 and so on, so that the four grid lines get short labels.
    private static double NiceTop(double highest)
    {
        if (highest <= 0)
            return 1;
        var magnitude = Math.Pow(10, Math.Floor(Math.Log10(highest)));
        var steps = (highest / magnitude) switch { <= 1 => 1, <= 2 => 2, <= 4 => 4, <= 8 => 8, _ => 10 };
        return magnitude * steps;
    }

    private static string Number(double value) => value switch
    {
        >= 100 => value.ToString("0", CultureInfo.InvariantCulture),
        >= 10 => value.ToString("0.#", CultureInfo.InvariantCulture),
        _ => value.ToString("0.##", CultureInfo.InvariantCulture),
    };
}

/// <summary>One line of a chart.</summary>
/// <param name="Name">What it shows.</param>
/// <param name="Style">Its class in the style sheet.</param>
/// <param name="Value">Its value in one sample; <see langword="null"/> if nothing was measured.</param>
internal sealed record ChartLine(string Name, string Style, Func<NodeSample, double?> Value);
