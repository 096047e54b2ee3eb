using System.Diagnostics;
using OrleansPim.TestKit.Programs;
using OrleansPim.Tests.Tidy;
using YamlDotNet.RepresentationModel;

namespace OrleansPim.Tests.Silo.Monitoring.Alerts;

/// <summary>Goal: each alert fires when it should, and only then. Method: Prometheus' own tool runs the cases.</summary>
/// <remarks>The tool evaluates every rule at every step of every case, which takes minutes. So each case gets only the rules that its alerts read.</remarks>
[Trait("Category", "Slow")]
[Trait("Category", "Background")]
public sealed class AlertTests
{
    private const string RuleFile = "alerts.yaml";

    [Theory, InlineData("alerts.test.yaml"), InlineData("slos.test.yaml"), InlineData("hours.test.yaml")]
    public async Task Alerts_pass_their_cases(string file)
    {
        var isInstalled = Environment.GetEnvironmentVariable("PATH")!.Split(Path.PathSeparator).Any(place => File.Exists(Path.Combine(place, "promtool")));
        Assert.SkipUnless(isInstalled, "The program promtool is not installed (Debian package prometheus).");
        using var folder = new TemporaryFolder();
        var start = new ProcessStartInfo("promtool", ["test", "rules", .. Split(file, folder.Path)]) { RedirectStandardOutput = true };

        // Fewer garbage collections save a third of the time.
        start.Environment["GOGC"] = "800";
        var (exitCode, output) = await ShortProgram.RunAsync(start, TestContext.Current.CancellationToken);

        Assert.True(exitCode == 0, output);
    }

    /// <summary>Writes each case into a folder of its own, with its rules.</summary>
    /// <returns>The files of the cases.</returns>
    private static List<string> Split(string file, string root)
    {
        var suite = Read(file);
        var paths = new List<string>();
        foreach (var test in ItemsOf(suite, "tests"))
        {
            var folder = Directory.CreateDirectory(Path.Combine(root, $"{paths.Count}")).FullName;
            suite.Children["tests"] = new YamlSequenceNode(test);
            paths.Add(Path.Combine(folder, file));
            Write(suite, paths[^1]);
            Write(RulesFor(test), Path.Combine(folder, RuleFile));
        }

        Assert.NotEmpty(paths);
        return paths;
    }

    private static YamlMappingNode RulesFor(YamlMappingNode test)
    {
        var file = Read(RuleFile);

        // An expression may read any rule.
        if (test.Children.ContainsKey("promql_expr_test"))
            return file;

        var groups = ItemsOf(file, "groups");
        var rules = groups.SelectMany(group => ItemsOf(group, "rules")).ToLookup(NameOf);
        var needed = new HashSet<string>();
        foreach (var check in ItemsOf(test, "alert_rule_test"))
            AddWithInputs($"{check["alertname"]}", rules, needed);
        foreach (var group in groups)
            group.Children["rules"] = new YamlSequenceNode(ItemsOf(group, "rules").Where(rule => needed.Contains(NameOf(rule))));
        return file;
    }

    private static void AddWithInputs(string name, ILookup<string, YamlMappingNode> rules, HashSet<string> needed)
    {
        Assert.True(rules.Contains(name), $"{RuleFile} has no rule {name}.");
        if (!needed.Add(name))
            return;

        // The whole rule counts, because an annotation can contain a query too.
        var text = string.Concat(rules[name]);
        foreach (var input in rules.Where(other => text.Contains(other.Key, StringComparison.Ordinal)))
            AddWithInputs(input.Key, rules, needed);
    }

    private static string NameOf(YamlMappingNode rule) => $"{(rule.Children.TryGetValue("alert", out var alert) ? alert : rule["record"])}";

    private static List<YamlMappingNode> ItemsOf(YamlMappingNode node, string key) => [.. ((YamlSequenceNode)node[key]).Cast<YamlMappingNode>()];

    private static YamlMappingNode Read(string file)
    {
        var stream = new YamlStream();
        stream.Load(new StringReader(Repository.Read($"k8s/monitoring/{file}")));
        return (YamlMappingNode)stream.Documents[0].RootNode;
    }

    private static void Write(YamlMappingNode root, string path)
    {
        using var writer = new StreamWriter(path);
        new YamlStream(new YamlDocument(root)).Save(writer, assignAnchors: false);
    }
}
