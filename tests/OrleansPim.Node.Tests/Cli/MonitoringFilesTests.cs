using System.Text.Json.Nodes;
using OrleansPim.Cli.Processes;
using OrleansPim.Tests.Silo;
using OrleansPim.Tests.Tidy;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: <c>pim</c> gives Prometheus and Grafana exactly the shipped rules and dashboards. Method: write the files and compare them.</summary>
public sealed class MonitoringFilesTests
{
    private const string Shipped = "k8s/monitoring/";

    [Fact]
    public void Prometheus_gets_every_shipped_rule_file_unchanged_and_no_file_of_another_version()
    {
        using var folder = new TemporaryFolder();
        var rules = Directory.CreateDirectory(Path.Combine(folder.Path, "rules")).FullName;
        File.WriteAllText(Path.Combine(rules, "older.yaml"), "groups: []");

        NewPrometheus(folder).WriteFiles();

        AssertCopies(Repository.Files(".yaml").Where(path => IsIn(Shipped, path) && Repository.Read(path).Split('\n').Contains("groups:")), rules);
    }

    [Fact]
    public void Grafana_gets_every_shipped_dashboard_and_the_local_Prometheus_and_listens_on_loopback()
    {
        using var folder = new TemporaryFolder();
        var grafana = new GrafanaFiles(folder.Path);

        grafana.Write(NewPrometheus(folder));

        JsonNode Provisioned(string kind) => JsonNode.Parse(File.ReadAllText(Path.Combine(folder.Path, "provisioning", kind, "orleanspim.yaml")))!;
        Assert.Equal("http://127.0.0.1:9190", (string?)Provisioned("datasources")["datasources"]![0]!["url"]);
        var dashboards = (string)Provisioned("dashboards")["providers"]![0]!["options"]!["path"]!;
        AssertCopies(Repository.Files(".json").Where(path => IsIn(Shipped + "dashboards/", path)), dashboards);
        var configuration = grafana.Command.Split('\'')[1];
        Assert.Contains("http_addr = 127.0.0.1", File.ReadAllLines(configuration));
    }

    [Fact]
    public async Task Drill_that_needs_Prometheus_says_how_to_install_it()
    {
        using var folder = new TemporaryFolder();

        var result = await CommandLine.RunInAsync(folder.Path, new() { ["PATH"] = folder.Path }, "drill", "run", "silo-kill", "--start", "--start-prometheus");

        Assert.Equal(1, result.ExitCode);
        Assert.Contains("prometheus is not on the PATH. Install it", result.Error, StringComparison.Ordinal);
        Assert.Empty(Directory.EnumerateFileSystemEntries(folder.Path));
    }

    private static LocalPrometheus NewPrometheus(TemporaryFolder folder) => new("prometheus", folder.Path, Path.Combine(folder.Path, "targets"), 5, 9_190);

    private static bool IsIn(string folder, string path) => path == folder + Path.GetFileName(path);

    private static void AssertCopies(IEnumerable<string> shipped, string folder)
    {
        var expected = shipped.ToDictionary(path => Path.GetFileName(path), Repository.Read);
        Assert.NotEmpty(expected);
        Assert.Equal(expected, Directory.EnumerateFiles(folder).ToDictionary(path => Path.GetFileName(path), File.ReadAllText));
    }
}
