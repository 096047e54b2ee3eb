using k8s;
using k8s.Models;
using OrleansPim.Tests.Tidy;

namespace OrleansPim.Tests.Kubernetes;

/// <summary>What lies under k8s, read as strictly as an API server does: a field that does not exist is an error.</summary>
internal static class Manifests
{
    // The client library knows only the kinds that Kubernetes brings itself.
    private static readonly Dictionary<string, Type> Others = new string[]
    {
        "gateway.networking.k8s.io/v1/Gateway", "gateway.networking.k8s.io/v1/HTTPRoute", "monitoring.coreos.com/v1/PodMonitor", "monitoring.coreos.com/v1/PrometheusRule",
        "gateway.envoyproxy.io/v1alpha1/BackendTrafficPolicy",
    }.ToDictionary(kind => kind, _ => typeof(Dictionary<string, object>));

    /// <summary>Every file of objects for kustomize, except the canary's: kustomize completes those, and <c>tests/kubernetes</c> checks the result.</summary>
    public static IReadOnlyList<string> Files { get; } =
    [
        .. Repository.Files(".yaml").Where(path => path.Split('/') is ["k8s", not ("canary" or "monitoring" or "templates" or "examples"), _, ..]
            && !path.EndsWith("/kustomization.yaml", StringComparison.Ordinal)),
    ];

    /// <summary>Every object.</summary>
    public static IReadOnlyList<object> All { get; } = [.. Files.SelectMany(file => Read(Repository.Read(file)))];

    /// <summary>All objects of one kind.</summary>
    public static IEnumerable<T> Of<T>() => All.OfType<T>();

    /// <summary>One object by its name.</summary>
    public static T Named<T>(string name)
        where T : IKubernetesObject<V1ObjectMeta> => All.OfType<T>().Single(found => found.Metadata.Name == name);

    /// <summary>The field <c>spec</c> of a custom resource.</summary>
    public static Dictionary<object, object> SpecOf(string kind, string name) => Map(
        Of<Dictionary<string, object>>().Single(one => kind.Equals(one["kind"]) && name.Equals(Map(one["metadata"])["name"]))["spec"]);

    /// <summary>Casts a mapping in a custom resource.</summary>
    public static Dictionary<object, object> Map(object value) => (Dictionary<object, object>)value;

    /// <summary>Every pod that anything here starts, by the name of what starts it.</summary>
    public static IReadOnlyDictionary<string, V1PodTemplateSpec> Pods { get; } = Of<V1Deployment>().Select(one => (one.Metadata.Name, one.Spec.Template))
        .Concat(Of<V1CronJob>().Select(one => (one.Metadata.Name, one.Spec.JobTemplate.Spec.Template)))
        .ToDictionary(pod => pod.Name, pod => pod.Template);

    /// <summary>The settings in a file such as <c>k8s/base/silo.env</c>, as environment variables.</summary>
    public static IReadOnlyDictionary<string, string> Settings(string path) => Repository.Read(path).Split('\n')
        .Where(line => line.Length > 0 && line[0] != '#').Select(line => line.Split('=', 2)).ToDictionary(pair => pair[0], pair => pair[1]);

    /// <summary>What the component k8s/mutual-tls tells silos and gateways.</summary>
    public static IReadOnlyDictionary<string, string> ClusterCertificate { get; } = new Dictionary<string, string>
    {
        ["Pim__Cluster__Certificate__Path"] = "/certificates/tls.crt",
        ["Pim__Cluster__Certificate__KeyPath"] = "/certificates/tls.key",
        ["Pim__Cluster__Certificate__AuthorityPath"] = "/certificates/ca.crt",
    };

    /// <summary>Reads objects; throws on anything that such an object does not have.</summary>
    public static List<object> Read(string yaml) => KubernetesYaml.LoadAllFromString(yaml, Others, strict: true);
}
