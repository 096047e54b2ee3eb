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
    private static readonly string[] Phases = ["Pending", "Running", "Succeeded", "Failed"];

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Running_silos_gateways_and_the_vault_are_found_with_their_cluster_even_if_they_are_not_ready()
    {
        Assert.SkipUnless(Environment.GetEnvironmentVariable("PATH")!.Split(':').Any(folder => File.Exists(Path.Combine(folder, "promtool"))), "promtool is not on the PATH (prometheus).");
        Assert.Contains(Discovery, Configuration, StringComparison.Ordinal);
        using var folder = new TemporaryFolder();
        var targets = string.Concat(
            from pod in Manifests.Pods
            where pod.Value.Metadata.Labels.Contains(new("app.kubernetes.io/part-of", "orleanspim"))
            from container in pod.Value.Spec.Containers.Concat(pod.Value.Spec.InitContainers ?? [])
            from port in container.Ports ?? []
            from phase in Phases
            from suffix in pod.Key is "orleanspim-silo" or "orleanspim-gateway" ? ["", "-canary"] : (string[])[""]
            select $$"""
                  - targets: ["{{pod.Key}}:{{port.ContainerPort}}"]
                    labels:
                      __meta_kubernetes_namespace: orleanspim-east
                      __meta_kubernetes_pod_container_port_name: {{port.Name}}
                      __meta_kubernetes_pod_label_app_kubernetes_io_name: {{pod.Value.Metadata.Labels["app.kubernetes.io/name"]}}{{suffix}}
                      __meta_kubernetes_pod_name: {{pod.Key}}{{suffix}}-{{phase}}
                      __meta_kubernetes_pod_phase: {{phase}}
                      __meta_kubernetes_pod_ready: "false"

            """);

        // There is no Kubernetes to ask, so the pods of the manifests stand in the place of its answer.
        File.WriteAllText(Path.Combine(folder.Path, "prometheus.yaml"), Configuration.Replace(Discovery, $"    static_configs:\n{targets}", StringComparison.Ordinal));
        File.WriteAllText(Path.Combine(folder.Path, "alerts.yaml"), Repository.Read("k8s/monitoring/alerts.yaml"));
        var judged = await RunAsync(folder, "config", "prometheus.yaml");
        var found = await RunAsync(folder, "service-discovery", "--timeout=5s", "prometheus.yaml", "orleanspim");

        Assert.Contains("SUCCESS", judged, StringComparison.Ordinal);
        using var answer = JsonDocument.Parse(found);
        var scraped = answer.RootElement.EnumerateArray().Select(target => target.GetProperty("labels"))
            .Where(labels => labels.TryGetProperty("job", out _)).ToList();
        Assert.Equal(
            [
                "orleanspim-gateway orleanspim-gateway-Running 8081", "orleanspim-gateway orleanspim-gateway-canary-Running 8081",
                "orleanspim-silo orleanspim-collector-Running 8081", "orleanspim-silo orleanspim-silo-Running 8081",
                "orleanspim-silo orleanspim-silo-canary-Running 8081", "orleanspim-vault orleanspim-vault-Running 8081",
            ],
            scraped.Select(labels => $"{labels.GetProperty("job")} {labels.GetProperty("instance")} {$"{labels.GetProperty("__address__")}".Split(':')[1]}")
                .Order(StringComparer.Ordinal));
        Assert.All(scraped, labels => Assert.Equal("orleanspim-east east", $"{labels.GetProperty("namespace")} {labels.GetProperty("cluster")}"));
    }

    [Fact]
    public void The_operator_names_and_finds_them_in_the_same_way()
    {
        var monitor = Repository.Read("k8s/monitoring/pods.yaml");

        Assert.Contains("app.kubernetes.io/part-of: orleanspim\n", monitor, StringComparison.Ordinal);
        Assert.Contains("- port: admin\n", monitor, StringComparison.Ordinal);
        Assert.Contains("targetlabel: cluster", string.Join('\n', RulesIn(monitor)), StringComparison.OrdinalIgnoreCase);

        // The first rule selects the port, which the operator does with a field of its own.
        Assert.Equal(RulesIn(Configuration).Skip(1), RulesIn(monitor), StringComparer.OrdinalIgnoreCase);
    }

    // The operator writes sourceLabels where Prometheus writes source_labels.
    private static IEnumerable<string> RulesIn(string text) => Rule().Matches(text)
        .Select(match => string.Join(' ', match.Value.Replace("_label", "label", StringComparison.Ordinal).Split('\n', StringSplitOptions.TrimEntries)));

    private static async Task<string> RunAsync(TemporaryFolder folder, params string[] arguments)
    {
        var start = new ProcessStartInfo("promtool", ["check", .. arguments]) { WorkingDirectory = folder.Path, RedirectStandardOutput = true };
        var (code, output) = await ShortProgram.RunAsync(start, TestContext.Current.CancellationToken);
        Assert.True(code == 0, output);
        return output;
    }

    [GeneratedRegex(@"source_?[lL]abels: \[__meta_\w+\](?:\n +\w+: .+)+")]
    private static partial Regex Rule();
}
