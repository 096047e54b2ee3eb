using System.Diagnostics;

namespace OrleansPim.Cli.Processes;

/// <summary>Finds the node or the cluster that was started from a folder, so that <c>pim</c> needs no options there.</summary>
/// <param name="folder">The folder.</param>
internal sealed class LocalService(string folder)
{
    private const string TokenFile = "admin.token";

    private readonly string _data = Path.Combine(folder, "data");

    private string ClusterFolder => Path.Combine(_data, "cluster");

    /// <summary>The admin API's URL. For a cluster it is that of a running silo, because gateways serve only part of the API.</summary>
    /// <returns><see langword="null"/> if nothing was started here.</returns>
    public string? FindUrl()
    {
        if (FindCluster() is { } cluster)
            return cluster.Processes.First(IsLivingSilo).Address.ToString();

        // A node whose usual port was taken listens on another one, and notes it down beside its token.
        var file = Path.Combine(_data, "admin.url");
        return File.Exists(file) ? File.ReadAllText(file).Trim() : null;
    }

    /// <summary>The file with the token for an address.</summary>
    /// <returns><see langword="null"/> if there is none.</returns>
    public string? FindToken(Uri address)
    {
        var (node, cluster) = (Path.Combine(_data, TokenFile), FindCluster());
        var ofCluster = cluster is null ? null : Path.Combine(cluster.Data, TokenFile);
        var isOfCluster = cluster?.Processes.Any(process => process.Address.Authority == address.Authority) == true;
        return (isOfCluster ? [ofCluster, node] : new[] { node, ofCluster }).FirstOrDefault(File.Exists);
    }

    /// <summary>The folder of a cluster that was started here and has no running silo; otherwise <see langword="null"/>.</summary>
    public string? FindStoppedCluster() => File.Exists(Path.Combine(ClusterFolder, TokenFile)) && FindCluster() is null ? ClusterFolder : null;

    /// <summary>The cluster's token file if any of its processes runs at this address; otherwise <see langword="null"/>.</summary>
    public string? FindTokenOfSurvivor(Uri address) => ReadClusters()
        .Where(state => state.Processes.Concat(state.Companions ?? []).Any(one => one.Address.Authority == address.Authority && IsRunning(one)))
        .Select(state => Path.Combine(state.Data, TokenFile)).FirstOrDefault(File.Exists);

    /// <summary>The admin APIs of the silos, gateways and vault process of the running cluster that has a process at this address.</summary>
    public IReadOnlyList<Uri> FindPeers(Uri address) => ReadClusters()
        .Where(state => state.Processes.Concat(state.Companions ?? []).Any(IsRunning))
        .Select(state => state.Processes.Concat(state.Companions ?? [])
            .Where(process => process.Kind is MemberKind.Silo or MemberKind.Gateway or MemberKind.Vault).Select(process => process.Address).ToList())
        .FirstOrDefault(peers => peers.Exists(peer => peer.Authority == address.Authority)) ?? [];

    // A cluster's state file remains if pim cluster up was killed.
    private ClusterState? FindCluster() => ReadClusters().FirstOrDefault(state => state.Processes.Any(IsLivingSilo));

    private IEnumerable<ClusterState> ReadClusters()
    {
        var states = Path.Combine(ClusterFolder, "clusters");
        return Directory.Exists(states)
            ? Directory.EnumerateFiles(states, "*.json").Order(StringComparer.Ordinal)
                .Select(path => new ClusterStateFile(ClusterFolder, Path.GetFileNameWithoutExtension(path)).Read())
                .OfType<ClusterState>()
            : [];
    }

    private static bool IsLivingSilo(MemberState process) => process.Kind == MemberKind.Silo && IsRunning(process);

    private static bool IsRunning(MemberState process)
    {
        try
        {
            using var living = Process.GetProcessById(process.Id);
            return !living.HasExited;
        }
        catch (Exception exception) when (exception is ArgumentException or InvalidOperationException)
        {
            return false;
        }
    }
}
