namespace OrleansPim.Cli.Processes;

/// <summary>The configuration of a local cluster.</summary>
/// <param name="Program">The node's program.</param>
/// <param name="Folder">The data folder. Clusters with the same folder share its regions.</param>
/// <param name="Name">The cluster's name.</param>
/// <param name="Silos">How many silos.</param>
/// <param name="Gateways">How many gateways.</param>
/// <param name="AnyPort">Whether to use arbitrary free ports instead of the default ones.</param>
/// <param name="Restarts">Whether a process that ends is started again, as an orchestrator does.</param>
internal sealed record ClusterPlan(string Program, string Folder, string Name, int Silos, int Gateways, bool AnyPort, bool Restarts)
{
    /// <summary>Additional settings for every node.</summary>
    public IReadOnlyList<(string Name, string Value)> Settings { get; init; } = [];

    /// <summary>Azurite's program, to store the regions in Azurite processes; <see langword="null"/> for folders.</summary>
    public string? Azurite { get; init; }

    /// <summary>The program of SeaweedFS. With it, the regions are mixed: one each in Azurite, SeaweedFS and a folder.</summary>
    public string? Weed { get; init; }

    /// <summary>The regions, if another cluster started them.</summary>
    public IReadOnlyList<ILocalRegion>? RunningRegions { get; init; }

    /// <summary>Whether gateways get the silos' addresses instead of the regions, as in Kubernetes.</summary>
    public bool GatewaysHaveNoRegions { get; init; }

    /// <summary>Whether new regions are left unsealed, unfinalized and unencrypted, so that older versions can join.</summary>
    public bool IsUnfinalized { get; init; }

    /// <summary>Whether a vault process backs the cluster up.</summary>
    public bool HasVault { get; init; }

    /// <summary>The executable of the Prometheus that monitors the cluster; <see langword="null"/> for none.</summary>
    public string? Prometheus { get; init; }

    /// <summary>The regions.</summary>
    public static IReadOnlyList<string> Regions { get; } = ["alpha", "beta", "gamma"];

    /// <summary>The folder of the log files.</summary>
    public string Logs => Path.Combine(Folder, "logs", Name);

    /// <summary>The folder for the files of Prometheus and Grafana.</summary>
    public string Monitoring => Path.Combine(Folder, "monitoring", Name);

    /// <summary>The folder in which every cluster on these regions lists its scrape targets, so that one Prometheus finds them all.</summary>
    public string Targets => Path.Combine(Folder, "targets");
}
