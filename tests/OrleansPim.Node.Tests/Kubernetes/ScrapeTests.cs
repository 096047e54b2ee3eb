using System.Diagnostics;
using System.Text.Json;
using System.Text.RegularExpressions;
using OrleansPim.TestKit.Programs;
using OrleansPim.Tests.Silo;
using OrleansPim.Tests.Tidy;

namespace OrleansPim.Tests.Kubernetes;

/// <summary>Goal: Prometheus scrapes whoever serves, under the names that alerts look for. Method: promtool reads the configuration and finds the pods of the manifests.</summary>
public sealed partial class ScrapeTests
{
    private const string Discovery = "    kubernetes_sd_configs:\n      - role: pod\n        selectors:\n          - role: pod\n            label: app.kubernetes.io/part-of=orleanspim\n";

    private static readonly string Configuration = Repository.Read("k8s/monitoring/prometheus.yaml");

    [Fact]
    [Trait("Category", "Integration")]
    public async Task Silos_gateways_and_the_vault_are_found_by_name_and_nobody_who_comes_and_goes()
    {
        Assert.SkipUnless(Environment.GetEnvironmentVariable("PATH")!.Split(':').Any(folder => File.Exists(Path.Combine(folder, "promtool"))), "promtool is not on the PATH (prometheus).");
        Assert.Contains(Discovery, Configuration, StringComparison.Ordinal);
        using var folder = new TemporaryFolder();
        var pods = Manifests.Pods.Where(pod => pod.Value.Metadata.Labels.TryGetValue("app.kubernetes.io/part-of", out var whole) && whole == "orleanspim");
        var targets = string.Concat(pods.SelectMany(pod => pod.Value.Spec.Containers[0].Ports.Select(port => $$"""
                  - targets: ["{{pod.Key}}:{{port.ContainerPort}}"]
                    labels:
                      __meta_kubernetes_pod_container_port_name: {{port.Name}}
                      __meta_kubernetes_pod_label_app_kubernetes_io_name: {{pod.Value.Metadata.Labels["app.kubernetes.io/name"]}}
                      __meta_kubernetes_pod_name: {{pod.Key}}-1

            """)));

        // There is no Kubernetes to ask, so the pods of the manifests stand in the place of its answer.
        File.WriteAllText(Path.Combine(folder.Path, "prometheus.yaml"), Configuration.Replace(Discovery, $"    static_configs:\n{targets}", StringComparison.Ordinal));
        File.WriteAllText(Path.Combine(folder.Path, "alerts.yaml"), Repository.Read("k8s/monitoring/alerts.yaml"));
        var judged = await RunAsync(folder, "config", "prometheus.yaml");
        var found = await RunAsync(folder, "service-discovery", "--timeout=5s", "prometheus.yaml", "orleanspim");

        Assert.Contains("SUCCESS", judged, StringComparison.Ordinal);
        using var answer = JsonDocument.Parse(found);
        Assert.Equal(
            ["orleanspim-gateway orleanspim-gateway-1 8081", "orleanspim-silo orleanspim-silo-1 8081", "orleanspim-vault orleanspim-vault-1 8081"],
            answer.RootElement.EnumerateArray().Select(target => target.GetProperty("labels")).Where(labels => labels.TryGetProperty("job", out _))
                .Select(labels => $"{labels.GetProperty("job")} {labels.GetProperty("instance")} {labels.GetProperty("__address__").GetString()!.Split(':')[1]}").Order(StringComparer.Ordinal));
    }

    [Fact]
    public void The_operator_names_and_finds_them_in_the_same_way()
    {
        var monitor = Repository.Read("k8s/monitoring/pods.yaml");

        Assert.Contains("app.kubernetes.io/part-of: orleanspim\n", monitor, StringComparison.Ordinal);
        Assert.Contains("- port: admin\n", monitor, StringComparison.Ordinal);
        var names = NamesIn(monitor).ToList();
        Assert.Equal(["job", "instance"], names.Select(name => name.Label));
        Assert.All(names, name => Assert.Contains(name, NamesIn(Configuration)));
    }

    private static IEnumerable<(string Source, string Label, string Text)> NamesIn(string text) =>
        Name().Matches(text).Select(match => (match.Groups[1].Value, match.Groups[2].Value, match.Groups[3].Value));

    private static async Task<string> RunAsync(TemporaryFolder folder, params string[] arguments)
    {
        var start = new ProcessStartInfo("promtool", ["check", .. arguments]) { WorkingDirectory = folder.Path, RedirectStandardOutput = true };
        var (code, output) = await ShortProgram.RunAsync(start, TestContext.Current.CancellationToken);
        Assert.True(code == 0, output);
        return output;
    }

    [GeneratedRegex(@"\[(__meta_\w+)\]\n\s+target_?[lL]abel: (\w+)(?:\n\s+replacement: (\S+))?")]
    private static partial Regex Name();
}
