namespace OrleansPim.Cli.Processes;

/// <summary>A process that Prometheus scrapes, with the labels that it would have in Kubernetes.</summary>
/// <param name="Address">Its admin address.</param>
/// <param name="Job">Its role, as the rules expect it.</param>
/// <param name="Instance">Its name, which takes the place of the pod's.</param>
/// <param name="Namespace">Its cluster's name: the rules treat each namespace as one cluster.</param>
internal sealed record ScrapeTarget(Uri Address, string Job, string Instance, string Namespace)
{
    /// <summary>The job of a node that has all roles.</summary>
    public const string NodeJob = "orleanspim";

    /// <summary>The silos, the gateways and the vault process of a local cluster.</summary>
    public static IReadOnlyList<ScrapeTarget> Of(ClusterState state) =>
    [
        .. state.Processes.Concat(state.Companions ?? []).Where(process => process.Kind is MemberKind.Silo or MemberKind.Gateway or MemberKind.Vault)
            .Select(process => new ScrapeTarget(process.Address, $"{NodeJob}-{process.Kind.ToString().ToLowerInvariant()}", process.Name, state.Cluster)),
    ];

    /// <summary>Writes a file for Prometheus's file-based service discovery.</summary>
    public static void Write(string path, IEnumerable<ScrapeTarget> targets) => ShippedFiles.WriteJson(path, targets.Select(target => new
    {
        Targets = new[] { target.Address.Authority },
        Labels = new Dictionary<string, string>
        {
            ["__scheme__"] = target.Address.Scheme,
            ["job"] = target.Job,
            ["instance"] = target.Instance,
            ["namespace"] = target.Namespace,
            ["cluster"] = target.Namespace,
        },
    }));
}
