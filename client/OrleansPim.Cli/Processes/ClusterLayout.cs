using OrleansPim.Cli.Monitoring;
using OrleansPim.Clustering.Hosting;

namespace OrleansPim.Cli.Processes;

/// <summary>The processes of a local cluster, with their ports and settings; starts none of them.</summary>
internal sealed class ClusterLayout
{
    private const int ScrapeSeconds = 5;

    /// <summary>Lays a cluster out.</summary>
    public ClusterLayout(ClusterPlan plan)
    {
        var ports = new ClusterPorts(plan.AnyPort);
        var settings = new List<(string Name, string Value)> { ("Pim__DataPath", plan.Folder), ("Pim__Cluster__Id", plan.Name) };
        var regions = new List<ClusterMember>();
        for (var index = 0; index < ClusterPlan.Regions.Count; index++)
        {
            settings.Add(($"Pim__Regions__{index}__Name", ClusterPlan.Regions[index]));
            if (plan.Azurite is null)
                continue;
            var running = plan.RunningAzurites.Count > 0;
            var azurite = new LocalAzurite(plan, index, running ? plan.RunningAzurites[index] : ports.Azurite(index));
            settings.AddRange(azurite.Settings());
            if (!running)
                regions.Add(azurite.NewMember());
        }

        settings.AddRange(plan.Settings);

        (Settings, Regions) = (settings, regions);
        Vaults = plan.HasVault ? [NewVault(plan, ports)] : [];
        Silos = [.. Enumerable.Range(0, plan.Silos).Select(index => NewSilo(plan, ports, index))];
        Gateways = [.. Enumerable.Range(0, plan.Gateways).Select(index => NewGateway(plan, ports, index))];
        if (plan.Prometheus is { } program)
        {
            Prometheus = new LocalPrometheus(program, Path.Combine(plan.Monitoring, "prometheus"), plan.Targets, ScrapeSeconds, ports.Prometheus())
            {
                RunbookServer = Gateways[0].Address,
            };
        }

        Monitors = Prometheus is null ? [] : [Prometheus.NewMember(Path.Combine(plan.Logs, "prometheus.log"))];
    }

    /// <summary>What every node is told.</summary>
    public IReadOnlyList<(string Name, string Value)> Settings { get; }

    /// <summary>The regions that are processes; none if they are folders.</summary>
    public IReadOnlyList<ClusterMember> Regions { get; }

    /// <summary>The silos.</summary>
    public IReadOnlyList<ClusterMember> Silos { get; }

    /// <summary>The gateways.</summary>
    public IReadOnlyList<ClusterMember> Gateways { get; }

    /// <summary>The vault process, if the plan has one.</summary>
    public IReadOnlyList<ClusterMember> Vaults { get; }

    /// <summary>The configuration of Prometheus; <see langword="null"/> if the plan has none.</summary>
    public LocalPrometheus? Prometheus { get; }

    /// <summary>The process of Prometheus, if the plan has one.</summary>
    public IReadOnlyList<ClusterMember> Monitors { get; }

    /// <summary>The processes that serve phones.</summary>
    public IReadOnlyList<ClusterMember> Serving => [.. Regions, .. Silos, .. Gateways];

    /// <summary>The processes that back up and monitor the others.</summary>
    public IReadOnlyList<ClusterMember> Companions => [.. Vaults, .. Monitors];

    /// <summary>All, in the order in which they start.</summary>
    public IReadOnlyList<ClusterMember> All => [.. Serving, .. Companions];

    private ClusterMember NewVault(ClusterPlan plan, ClusterPorts ports)
    {
        var administration = $"http://127.0.0.1:{ports.VaultAdministration()}";
        return NewNode(plan, "vault", MemberKind.Vault, new Uri(administration), phones: null, [("Pim__Role", "vault"), ("Pim__Admin__Url", administration)]);
    }

    private ClusterMember NewSilo(ClusterPlan plan, ClusterPorts ports, int index)
    {
        var administration = $"http://127.0.0.1:{ports.SiloAdministration(index)}";
        var grains = ports.SiloGateway(index);
        return NewNode(plan, $"silo-{index}", MemberKind.Silo, new Uri(administration), phones: null,
        [
            ("Pim__Role", "silo"), ("Pim__Admin__Url", administration),
            ("Pim__Silo__Port", $"{ports.Silo(index)}"), ("Pim__Silo__GatewayPort", $"{grains}"),
            .. Vaults.Select(vault => ("Pim__Vault__Url", vault.Address.GetLeftPart(UriPartial.Authority))),
        ],
        $"127.0.0.1:{grains}");
    }

    private ClusterMember NewGateway(ClusterPlan plan, ClusterPorts ports, int index)
    {
        var (phones, administration) = ($"http://127.0.0.1:{ports.Gateway(index)}", $"http://127.0.0.1:{ports.GatewayAdministration(index)}");
        return NewNode(plan, $"gateway-{index}", MemberKind.Gateway, new Uri(administration), new Uri(phones),
            [("Pim__Role", "gateway"), ("Pim__Gateway__Url", phones), ("Pim__Admin__Url", administration)]);
    }

    private ClusterMember NewNode(
        ClusterPlan plan, string name, MemberKind kind, Uri administration, Uri? phones, IEnumerable<(string Name, string Value)> settings, string? grains = null) =>
        new(name, kind, ["dotnet", plan.Program], [.. Settings, .. settings], Path.Combine(plan.Logs, name + ".log"))
        {
            Address = administration,
            Phones = phones,
            Grains = grains,
        };
}

/// <summary>Which ports the processes of a local cluster listen on.</summary>
/// <param name="anyPort">Whether any free ones will do.</param>
internal sealed class ClusterPorts(bool anyPort)
{
    /// <summary>Where phones reach a gateway.</summary>
    public int Gateway(int index) => Choose(8_080 + 10 * index);

    /// <summary>Where operators reach a gateway.</summary>
    public int GatewayAdministration(int index) => Choose(8_081 + 10 * index);

    /// <summary>Where operators reach a silo.</summary>
    public int SiloAdministration(int index) => Choose(8_181 + 10 * index);

    /// <summary>Where silos reach a silo.</summary>
    public int Silo(int index) => Choose(11_111 + index);

    /// <summary>Where gateways reach a silo.</summary>
    public int SiloGateway(int index) => Choose(30_000 + index);

    /// <summary>Where a region's Azurite listens.</summary>
    public int Azurite(int index) => Choose(10_000 + index);

    /// <summary>The vault process's admin port.</summary>
    public int VaultAdministration() => Choose(8_281);

    /// <summary>The port of Prometheus. Installing its package often starts a system service on the usual port, 9090.</summary>
    public int Prometheus() => Choose(9_190);

    private int Choose(int usual) => anyPort ? FreePort.Take() : usual;
}
