using System.Text.RegularExpressions;

namespace OrleansPim.Tests.Tidy;

/// <summary>Goal: no alert without a page, a proof and a figure behind it. Method: compare the rules with pages, cases and instruments.</summary>
public sealed partial class AlertRules
{
    private const string Folder = "k8s/monitoring";
    private static readonly string Rules = Repository.Read($"{Folder}/alerts.yaml");
    private static readonly string[] Alerts = [.. Alert().Matches(Rules).Select(match => match.Groups[1].Value).Distinct()];

    private static readonly string[] Pages = [.. Repository.Files(".md").Where(path => path.StartsWith($"{Folder}/runbooks/", StringComparison.Ordinal))];

    // The title of a runbook lists its alerts.
    private static readonly Dictionary<string, string> RunbookOf = Pages
        .SelectMany(page => Repository.Read(page).Split('\n')[0]["# ".Length..].Split(", "), (page, alert) => (alert, Path.GetFileName(page))).ToDictionary();

    [Fact]
    public void Every_alert_has_a_firing_and_a_silent_case()
    {
        var tests = string.Concat(((string[])["alerts", "slos", "hours"]).Select(name => Repository.Read($"{Folder}/{name}.test.yaml")));
        var cases = Case().Matches(tests).Select(match => match.Groups[1].Value).ToArray();

        Assert.NotEmpty(Alerts);
        Assert.All(Alerts, alert => Assert.Contains(cases, name => name.StartsWith($"{alert} fires", StringComparison.Ordinal)));
        Assert.All(Alerts, alert => Assert.Contains(cases, name => name.StartsWith($"{alert} is silent", StringComparison.Ordinal)));
    }

    [Theory, InlineData("alerts"), InlineData("slos"), InlineData("hours")]
    public void Cases_evaluate_all_rule_groups_in_a_fixed_order(string cases)
    {
        const string Group = "  - name: ";
        var groups = Rules.Split('\n').Where(line => line.StartsWith(Group, StringComparison.Ordinal)).Select(line => $"  - {line[Group.Length..]}\n");

        Assert.Contains($"group_eval_order:\n{string.Concat(groups)}\n", Repository.Read($"{Folder}/{cases}.test.yaml"), StringComparison.Ordinal);
    }

    [Fact]
    public void Every_alert_has_a_page_and_every_page_an_alert()
    {
        Assert.Equal(Alerts.Order(StringComparer.Ordinal), RunbookOf.Keys.Order(StringComparer.Ordinal));
        Assert.All(Pages, page => Assert.Equal(Path.GetFileName(page), RunbookOf[Path.GetFileNameWithoutExtension(page)]));
        Assert.All(Pages, page => Assert.All(
            (string[])["## Look", "## Do", "## Never"], part => Assert.Contains(part, Repository.Read(page), StringComparison.Ordinal)));
    }

    [Fact]
    public void Every_alert_names_its_cluster_and_links_to_its_runbook() => Assert.All(Rules.Split("- alert: ").Skip(1), rule =>
    {
        Assert.Contains("{{ with $labels.namespace }}{{ . }}: {{ end }}", rule, StringComparison.Ordinal);
        var runbook = RunbookOf[rule[..rule.IndexOf('\n', StringComparison.Ordinal)]];
        Assert.Contains($"runbook: runbooks/{runbook}", rule, StringComparison.Ordinal);
        Assert.Matches($@"runbook_url: '.*\$externalLabels\.runbook_base .*/{runbook}'", rule);
    });

    [Fact]
    public void An_alert_inhibits_only_alerts_of_its_own_runbook_and_cluster()
    {
        var inhibitions = Repository.Read($"{Folder}/alertmanager.yaml").Split("- source_matchers:")[1..];

        Assert.NotEmpty(inhibitions);
        Assert.All(inhibitions, rule => Assert.Single(AlertName().Matches(rule).Select(match => RunbookOf[match.Groups[1].Value]).Distinct()));
        Assert.All(inhibitions, rule => Assert.Contains("equal: [namespace", rule, StringComparison.Ordinal));
    }

    [Fact]
    public void No_rule_adds_up_clusters() => Assert.Empty(AcrossClusters().Matches(Rules).Select(match => match.Value));

    [Fact]
    public void The_Prometheus_operator_reads_the_same_rules()
    {
        var made = string.Join('\n', Rules.Split('\n').Select(line => line.Length > 0 ? $"  {line}" : line));

        Assert.True(Repository.Read($"{Folder}/rules.yaml").EndsWith($"\nspec:\n{made}", StringComparison.Ordinal), $"Run {Folder}/new-rules.sh: the rules have changed since.");
    }

    [Fact]
    public void Every_figure_that_a_rule_uses_is_measured()
    {
        var measured = Repository.Sources
            .Where(source => !source.Path.StartsWith("tests/", StringComparison.Ordinal))
            .SelectMany(source => Instrument().Matches(Repository.Read(source.Path)))
            .Select(match => match.Groups[1].Value.Replace('.', '_'))
            .ToHashSet();

        var used = Figure().Matches(Rules).Select(match => match.Value).Distinct();

        // The exporter appends an instrument's unit, unless the name already ends with it.
        Assert.All(used, figure => Assert.True(
            measured.Contains(UnitOrTotal().Replace(figure, string.Empty)) || measured.Any(name => figure == $"{name}_total"), $"Nothing measures {figure}."));
    }

    [GeneratedRegex(@"\b(sum|min|max|avg|count|group)( ?\(| by \((?!namespace)).*")]
    private static partial Regex AcrossClusters();

    [GeneratedRegex(@"- alert: (\w+)")]
    private static partial Regex Alert();

    [GeneratedRegex(@"alertname=""(\w+)")]
    private static partial Regex AlertName();

    [GeneratedRegex(@"^  - name: (.+)$", RegexOptions.Multiline)]
    private static partial Regex Case();

    [GeneratedRegex("""
        "(pim\.[a-z_.]+)"
        """)]
    private static partial Regex Instrument();

    [GeneratedRegex(@"\bpim_[a-z_]+")]
    private static partial Regex Figure();

    [GeneratedRegex("(_seconds|_bytes)?(_total|_bucket|_count|_sum)?$")]
    private static partial Regex UnitOrTotal();
}
