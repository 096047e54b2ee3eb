namespace OrleansPim.Silo.Runtime;

/// <summary>The script <c>k8s/scripts/pim.sh</c>, which runs a command of <c>pim</c> as a job or in the right pod.</summary>
internal static class KubernetesScript
{
    /// <summary>Returns the namespace that the manifests pass to this process; <see langword="null"/> outside Kubernetes.</summary>
    public static string? FindNamespace(IConfiguration configuration) => configuration["PIM_KUBERNETES_NAMESPACE"] is { Length: > 0 } name ? name : null;

    /// <summary>Returns the words that take the place of <c>pim</c> in a command.</summary>
    public static string In(string namespaceName) => $"k8s/scripts/pim.sh {namespaceName}";
}
