using k8s.Models;

namespace OrleansPim.Tests.Kubernetes;

/// <summary>Goal: each selector takes exactly the pods that it is meant for. Method: evaluate it on the labels of all pod templates.</summary>
public sealed class SelectorTests
{
    private static readonly string[] Silos = ["orleanspim-collector", "orleanspim-silo"];

    [Fact]
    public void Collector_counts_as_a_silo_for_neither_the_deployment_nor_the_budget_nor_a_service()
    {
        V1LabelSelector[] selectors =
        [
            Manifests.Named<V1Deployment>("orleanspim-silo").Spec.Selector,
            Manifests.Named<V1PodDisruptionBudget>("orleanspim-silo").Spec.Selector,
            new() { MatchLabels = Manifests.Named<V1Service>("orleanspim-silo").Spec.Selector },
            new() { MatchLabels = Manifests.Named<V1Service>("orleanspim-admin").Spec.Selector },
        ];

        Assert.All(selectors, selector => Assert.Equal(["orleanspim-silo"], Select(selector)));
    }

    [Fact]
    public void Collector_has_the_network_access_of_a_silo()
    {
        var silo = Manifests.Named<V1NetworkPolicy>("orleanspim-silo").Spec;

        Assert.Equal(Silos, Select(silo.PodSelector));
        Assert.Equal(Silos, Select(silo.Ingress[0].FromProperty[0].PodSelector));
        Assert.Equal(Silos, Select(silo.Egress[0].To[0].PodSelector));
        Assert.Equal(Silos, Select(Manifests.Named<V1NetworkPolicy>("orleanspim-gateway").Spec.Egress[0].To[0].PodSelector));
        Assert.Equal(Silos, Select(Manifests.Named<V1NetworkPolicy>("orleanspim-vault").Spec.Ingress[0].FromProperty[1].PodSelector));
    }

    [Fact]
    public void Outbound_component_opens_mail_and_public_https_for_silos_and_gateways()
    {
        var policy = Manifests.Named<V1NetworkPolicy>("orleanspim-outbound").Spec;

        Assert.Equal(["orleanspim-collector", "orleanspim-gateway", "orleanspim-silo"], Select(policy.PodSelector));
        Assert.Equal(["587", "465", "993", "443"], policy.Egress.SelectMany(rule => rule.Ports).Select(port => port.Port.Value));
        Assert.Contains("10.0.0.0/8", policy.Egress[1].To[0].IpBlock.Except);
    }

    private static IEnumerable<string> Select(V1LabelSelector selector) =>
        Manifests.Pods.Where(pod => Matches(selector, pod.Value.Metadata.Labels)).Select(pod => pod.Key).Order(StringComparer.Ordinal);

    private static bool Matches(V1LabelSelector selector, IDictionary<string, string> labels) => (selector.MatchLabels?.All(labels.Contains) ?? true)
        && (selector.MatchExpressions ?? [])
            .All(term => term.OperatorProperty == "In" && labels.TryGetValue(term.Key, out var value) && term.Values.Contains(value));
}
