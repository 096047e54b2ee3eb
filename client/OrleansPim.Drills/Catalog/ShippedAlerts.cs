using System.Text.RegularExpressions;

namespace OrleansPim.Drills.Catalog;

/// <summary>The alerts of <c>k8s/monitoring/alerts.yaml</c>, embedded at build time.</summary>
internal static partial class ShippedAlerts
{
    /// <summary>The name of every cause of every alert, as <see cref="AlertNames"/> writes it.</summary>
    public static IReadOnlyList<string> Names { get; } = [.. ReadRules().Split("- alert: ").Skip(1).SelectMany(NamesOf).Distinct()];

    private static IEnumerable<string> NamesOf(string rule)
    {
        var alert = rule.Split('\n')[0].TrimEnd();
        return Cause().Matches(rule).Select(match => AlertNames.Of(alert, match.Groups["cause"].Value));
    }

    private static string ReadRules()
    {
        using var stream = typeof(ShippedAlerts).Assembly.GetManifestResourceStream("alerts.yaml")!;
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }

    // A rule names a cause as a fixed label, in its summary, or in label_replace.
    [GeneratedRegex("(?:  cause: |labels\\.cause \"|\"cause\", \")(?<cause>[a-z-]+)")]
    private static partial Regex Cause();
}
