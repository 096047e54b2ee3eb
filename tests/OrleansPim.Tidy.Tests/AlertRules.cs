using System.Text.RegularExpressions;

namespace OrleansPim.Tests.Tidy;

/// <summary>Goal: no alert without a page, a proof and a figure behind it. Method: compare the rules with pages, cases and instruments.</summary>
public sealed partial class AlertRules
{
    private const string Folder = "k8s/monitoring";
    private static readonly string Rules = Repository.Read($"{Folder}/alerts.yaml");
    private static readonly string[] Bodies = Rules.Split("- alert: ")[1..];
    private static readonly string[] Pages = [.. Repository.Files(".md").Where(path => path.StartsWith($"{Folder}/runbooks/", StringComparison.Ordinal))];

    private static readonly (string Alert, string Cause)[] Causes =
        [.. Bodies.SelectMany(rule => Cause().Matches(rule), (rule, cause) => (NameOf(rule), cause.Groups[1].Value)).Distinct()];

    [Fact]
    public void There_are_at_most_40_rules_that_alert_and_at_most_15_page()
    {
        Assert.Equal(Bodies.Length, Regex.Count(Rules, @"(?m)^[^#\n]*\balert:"));
        Assert.InRange(Bodies.Length, 1, 40);
        Assert.InRange(Bodies.Count(rule => !rule.Contains("  severity: ticket\n", StringComparison.Ordinal)), 1, 15);
    }

    [Fact]
    public void Every_cause_of_every_alert_has_a_firing_and_a_silent_case()
    {
        var tests = string.Concat(((string[])["alerts", "slos", "hours"]).Select(name => Repository.Read($"{Folder}/{name}.test.yaml")));
        var cases = Case().Matches(tests).Select(match => match.Groups[1].Value).ToArray();

        Assert.Equal(Bodies.Select(NameOf), Causes.Select(one => one.Alert).Distinct());
        Assert.Distinct(Causes.Select(one => one.Cause));
        Assert.All(Causes, one =>
        {
            var isOwn = one.Alert.Equals($"Pim{one.Cause.Replace("-", "", StringComparison.Ordinal)}", StringComparison.OrdinalIgnoreCase);
            var name = isOwn ? one.Alert : $"{one.Alert}/{one.Cause}";
            Assert.Contains(cases, title => title.StartsWith($"{name} fires", StringComparison.Ordinal));
            Assert.Contains(cases, title => title.StartsWith($"{name} is silent", StringComparison.Ordinal));
        });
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
        Assert.Equal(Bodies.Select(NameOf).Order(StringComparer.Ordinal), Pages.Select(Path.GetFileNameWithoutExtension).Order(StringComparer.Ordinal));
        Assert.All(Causes.GroupBy(one => one.Alert).Where(alert => alert.Count() > 1).SelectMany(alert => alert), one => Assert.Contains(
            $"\n- `{one.Cause}`: ", Repository.Read($"{Folder}/runbooks/{one.Alert}.md").Split("## Look")[0], StringComparison.Ordinal));
        Assert.All(Pages, page => Assert.All(
            (string[])["## Look", "## Do", "## Never"], part => Assert.Contains(part, Repository.Read(page), StringComparison.Ordinal)));
    }

    [Fact]
    public void Every_alert_names_its_cluster_and_links_to_its_runbook() => Assert.All(Bodies, rule =>
    {
        Assert.Contains("{{ with $labels.namespace }}{{ . }}: {{ end }}", rule, StringComparison.Ordinal);
        var runbook = $"{NameOf(rule)}.md";
        Assert.Contains($"runbook: runbooks/{runbook}", rule, StringComparison.Ordinal);
        Assert.Matches($@"runbook_url: '.*\$externalLabels\.runbook_base .*/{runbook}'", rule);
    });

    [Fact]
    public void An_alert_inhibits_only_tickets_of_its_own_cluster_and_names_causes_that_exist()
    {
        var inhibitions = Repository.Read($"{Folder}/alertmanager.yaml").Split("- source_matchers:")[1..];

        Assert.NotEmpty(inhibitions);
        Assert.All(inhibitions, rule =>
        {
            var sides = AlertName().Matches(rule);
            Assert.Contains("  severity: ticket\n", Bodies.Single(body => NameOf(body) == sides[1].Groups[1].Value), StringComparison.Ordinal);
            Assert.All(sides, side => Assert.All(side.Groups[2].Value.Split('|'), cause => Assert.Contains((side.Groups[1].Value, cause), Causes)));
        });
        Assert.All(inhibitions, rule => Assert.Contains("equal: [namespace", rule, StringComparison.Ordinal));
    }

    [Fact]
    public void Runbook_for_missing_data_or_a_service_that_is_down_begins_with_the_doctor() => Assert.All(
        Pages.Where(page => MayMeanLoss().IsMatch(page)),
        page => Assert.Contains(
            "## Look\n\n1. Run `pim doctor`; in Kubernetes, `k8s/scripts/pim.sh NAMESPACE doctor`.", Repository.Read(page), StringComparison.Ordinal));

    [Fact]
    public void Each_cause_notifies_by_itself() =>
        Assert.Contains("\n  group_by: [namespace, alertname, cause]\n", Repository.Read($"{Folder}/alertmanager.yaml"), StringComparison.Ordinal);

    [Fact]
    public void A_page_reads_recorded_causes_in_their_own_group_or_in_a_faster_one() => Assert.All(
        Rules.Split("\n  - name: ").Where(group => !group.Contains("record: pim:cause:since\n", StringComparison.Ordinal)
            && !group.Contains("\n    interval: 5s\n", StringComparison.Ordinal)).SelectMany(group => group.Split("- alert: ")[1..]),
        rule => Assert.False(
            rule.Contains("severity: page", StringComparison.Ordinal) && rule.Contains("pim:cause", StringComparison.Ordinal), NameOf(rule)));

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

    private static string NameOf(string rule) => rule[..rule.IndexOf('\n', StringComparison.Ordinal)];

    [GeneratedRegex(@"\b(sum|min|max|avg|count|group)( ?\(| by \((?!namespace)).*")]
    private static partial Regex AcrossClusters();

    [GeneratedRegex(@"(?:  cause: |""cause"", ""|cause=""|labels\.cause "")([a-z-]+)")]
    private static partial Regex Cause();

    [GeneratedRegex(@"alertname=""(\w+)""', 'cause=~?""([a-z|-]+)")]
    private static partial Regex AlertName();

    [GeneratedRegex("Quorum|Region|Held|Lost|RestoreUnfinished|NotReady|NoPhone|Process|UnderReplicated|Integrity|Vault(Behind|Stopped|Unrestorable)")]
    private static partial Regex MayMeanLoss();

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
