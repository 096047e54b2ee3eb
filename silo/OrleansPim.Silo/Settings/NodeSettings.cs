using Microsoft.Extensions.Options;
using OrleansPim.Gateway;
using OrleansPim.Grains.Hosting;
using OrleansPim.Outbound.Webhooks;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings.Certificates;
using OrleansPim.Silo.Settings.Secrets;

namespace OrleansPim.Silo.Settings;

/// <summary>The checked settings of a node, read before anything of it is built.</summary>
/// <param name="Node">The data folder and the regions.</param>
/// <param name="Replication">How long regions may take, and how they are watched.</param>
/// <param name="Silo">Where Orleans listens.</param>
/// <param name="Cluster">Which cluster a silo or gateway belongs to.</param>
/// <param name="Gateway">Where phones reach the node.</param>
/// <param name="Administration">Where operators reach it.</param>
/// <param name="Traces">Where traces go.</param>
/// <param name="Demo">The demo subscriber that the first start creates.</param>
/// <param name="Vault">The backup settings.</param>
internal sealed record NodeSettings(
    NodeOptions Node,
    ReplicationOptions Replication,
    SiloEndpointOptions Silo,
    ClusterNameOptions Cluster,
    GatewayEndpointOptions Gateway,
    AdministrationOptions Administration,
    TracesOptions Traces,
    DemoOptions Demo,
    VaultOptions Vault)
{
    /// <summary>The regions of a node whose settings name none.</summary>
    public static readonly IReadOnlyList<string> DefaultRegions = ["alpha", "beta", "gamma"];

    private static readonly string PlaceholderKey = Convert.ToBase64String(new byte[SecretFile.SecretLength]);

    private const string SilosSetting = $"{GatewayEndpointOptions.Section}:Silos";

    /// <summary>Which faults may be injected.</summary>
    public FaultOptions Faults { get; init; } = new();

    /// <summary>Where change notifications go.</summary>
    public WebhookOptions Webhook { get; init; } = new();

    /// <summary>Whether the regions' folders come from the data folder's record, so that a printed command must name them.</summary>
    public bool HasRecordedRegions { get; init; }

    /// <summary>The version that this process reports and writes into ledger entries.</summary>
    public string Version =>
        Faults.Release == ReleaseDefect.None ? new PimGrainsOptions().WriterRelease : $"drill+{Faults.Release.ToString().ToLowerInvariant()}";

    /// <summary>Reads and checks them all.</summary>
    /// <exception cref="StartRefusedException">At least one is wrong; the message names each, one on a line.</exception>
    public static NodeSettings Read(IConfiguration configuration)
    {
        CheckSilos(configuration);

        // The key of sync tokens is made later, with the data folder; here only the other settings of the gateway are checked.
        using var services = new ServiceCollection()
            .AddNodeOptions(configuration)
            .AddPimGateway(gateway => gateway.SyncTokenKey = gateway.SyncTokenKey is { Length: > 0 } key ? key : PlaceholderKey)
            .BuildServiceProvider();
        var unknown = UnknownSettings.Find(SettingNames.Of(services.GetServices<SettingSection>()), configuration);
        Check(services, unknown.Refusals);
        var settings = new NodeSettings(
            Get<NodeOptions>(services), Get<ReplicationOptions>(services), Get<SiloEndpointOptions>(services), Get<ClusterNameOptions>(services),
            Get<GatewayEndpointOptions>(services), Get<AdministrationOptions>(services), Get<TracesOptions>(services),
            Get<DemoOptions>(services), Get<VaultOptions>(services))
        {
            Ignored = unknown.Ignored,
            Faults = Get<FaultOptions>(services),
            Webhook = Get<WebhookOptions>(services),
        };
        if (settings.KeepsVault && settings.Vault.IsFolder)
            VaultPath.Of(settings.Node, settings.Vault);
        settings.CheckCertificates();
        NetworkExposure.Check(settings);
        if (settings.Gateway.Proxies.Count > 0 && bool.TryParse(configuration["ForwardedHeaders_Enabled"], out var believesAll) && believesAll)
        {
            throw new StartRefusedException(
                NodeExitCode.WrongSetting, "Pim:Gateway:Proxies is set, but ASPNETCORE_FORWARDEDHEADERS_ENABLED trusts forwarded headers from any client. "
                    + "Remove that variable.");
        }

        return settings.Ports().Where(one => one.Port != 0).GroupBy(one => one.Port).FirstOrDefault(same => same.Count() > 1) is { } twice
            ? throw new StartRefusedException(
                NodeExitCode.WrongSetting, $"{string.Join(" and ", twice.Select(one => one.Setting))} have the same port; each needs its own.")
            : settings;
    }

    /// <summary>The names of a newer version's settings, which this process ignores.</summary>
    public IReadOnlyList<string> Ignored { get; private init; } = [];

    /// <summary>Whether this process keeps a vault.</summary>
    public bool KeepsVault => Node.Role == NodeRole.Vault || (Node.Role == NodeRole.All && Vault.Enabled);

    /// <summary>Whether this process prunes its vault on a schedule. By default a single node prunes a folder, which it could delete anyway.</summary>
    /// <remarks>An ignored setting of the vault turns that default off, because it may be meant to keep data.</remarks>
    public bool PrunesVault => Vault.AutomaticPruning ?? (Node.Role == NodeRole.All && Vault.IsFolder && !IgnoresVaultSetting);

    private bool IgnoresVaultSetting => Ignored.Any(name => name.StartsWith($"{VaultOptions.Section}:", StringComparison.OrdinalIgnoreCase));

    /// <summary>Whether this process uses the regions. A gateway with configured silo addresses does not.</summary>
    public bool KnowsRegions => Node.Role != NodeRole.Gateway || Gateway.Silos.Count == 0;

    /// <summary>Whether the settings let a gateway find silos without the regions.</summary>
    public static bool NamesSilos(IConfiguration configuration) =>
        nameof(NodeRole.Gateway).Equals(configuration[$"{NodeOptions.Section}:Role"], StringComparison.OrdinalIgnoreCase)
        && configuration.GetSection(SilosSetting).GetChildren().Any();

    private static void Check(IServiceProvider services, IReadOnlyList<string> unknown)
    {
        try
        {
#pragma warning disable SYSLIB0066 // The settings are read synchronously, before a host exists, and no validator of theirs is asynchronous.
            services.GetRequiredService<IStartupValidator>().Validate();
#pragma warning restore SYSLIB0066
        }
        catch (Exception exception) when (SettingFailures.From(exception) is { } failures)
        {
            throw new StartRefusedException(NodeExitCode.WrongSetting, string.Join(Environment.NewLine, [.. unknown, .. failures]), exception);
        }

        if (unknown.Count > 0)
            throw new StartRefusedException(NodeExitCode.WrongSetting, string.Join(Environment.NewLine, unknown));
    }

    // A gateway with silo addresses must not also have region settings, which would expose the regions' credentials needlessly.
    private static void CheckSilos(IConfiguration configuration)
    {
        if (configuration[SilosSetting] is { Length: > 0 })
            throw new StartRefusedException(NodeExitCode.WrongSetting, $"{SilosSetting} is a list: set {SilosSetting}:0, {SilosSetting}:1 and so on.");
        if (NamesSilos(configuration) && configuration.GetSection($"{NodeOptions.Section}:Regions").GetChildren().Any())
        {
            throw new StartRefusedException(
                NodeExitCode.WrongSetting, $"{SilosSetting} and Pim:Regions are both set, but a gateway uses only one of them to find silos. "
                    + "Remove Pim:Regions: this gateway needs no regions or region credentials.");
        }
    }

    /// <summary>Whether silos and gateways use mutual TLS.</summary>
    public bool UsesClusterTls => Node.Role is NodeRole.Silo or NodeRole.Gateway && Cluster.Certificate.IsSet;

    /// <summary>The admin listener's second URL; <see langword="null"/> if it has none. Jobs share a silo's settings, but not its certificate.</summary>
    public string? AdminTlsUrl =>
        Node.Role == NodeRole.Silo && UsesClusterTls && Silo.AdminTlsPort is { } port ? $"https://{new Uri(Administration.Url).Host}:{port}" : null;

    /// <summary>The certificates that this process needs.</summary>
    public IEnumerable<CertificateUse> Certificates
    {
        get
        {
            if (Node.Role.ServesPhones() && Gateway.Certificate.IsSet)
                yield return new CertificateUse(CertificateUse.Phones, $"{GatewayEndpointOptions.Section}:Certificate", Gateway.Certificate);
            if (!Node.Role.RunsOnce() && Administration.Certificate.IsSet)
                yield return new CertificateUse(CertificateUse.Administration, $"{AdministrationOptions.Section}:Certificate", Administration.Certificate);
            if (UsesClusterTls)
                yield return new CertificateUse(CertificateUse.Cluster, $"{ClusterNameOptions.Section}:Certificate", Cluster.Certificate);
        }
    }

    private void CheckCertificates()
    {
        foreach (var (listens, section, url, files) in new[]
        {
            (Node.Role.ServesPhones(), GatewayEndpointOptions.Section, Gateway.Url, Gateway.Certificate),
            (!Node.Role.RunsOnce(), AdministrationOptions.Section, Administration.Url, Administration.Certificate),
        })
        {
            var isHttps = new Uri(url).Scheme == Uri.UriSchemeHttps;
            if (listens && isHttps != files.IsSet)
            {
                throw new StartRefusedException(NodeExitCode.WrongSetting, isHttps
                    ? $"{section}:Url begins with https://, which needs {section}:Certificate:Path."
                    : $"{section}:Certificate is set, but {section}:Url begins with http://: change it to https://.");
            }
        }

        if (Node.Role == NodeRole.All && Cluster.Certificate.IsSet)
        {
            throw new StartRefusedException(
                NodeExitCode.WrongSetting, $"{ClusterNameOptions.Section}:Certificate is only for the roles silo and gateway; a node with the role all is "
                    + "reachable only from its own machine.");
        }

        if (UsesClusterTls && string.IsNullOrEmpty(Cluster.Certificate.AuthorityPath))
        {
            throw new StartRefusedException(
                NodeExitCode.WrongSetting, $"{ClusterNameOptions.Section}:Certificate:AuthorityPath is missing: "
                    + "it names the CA that must have issued the certificates of other silos and gateways.");
        }

        foreach (var use in Certificates)
        {
            try
            {
                CertificateFiles.Read(use.Files).Load();
            }
            catch (CertificateException exception)
            {
                throw new StartRefusedException(NodeExitCode.WrongSetting, $"{use.Setting}: {exception.Message}", exception);
            }
        }
    }

    private IEnumerable<(string Setting, int Port)> Ports()
    {
        if (Node.Role.ServesPhones())
            yield return ("Pim:Gateway:Url", new Uri(Gateway.Url).Port);
        if (!Node.Role.RunsOnce())
            yield return ("Pim:Admin:Url", new Uri(Administration.Url).Port);
        if (AdminTlsUrl is { } url)
            yield return ("Pim:Silo:AdminTlsPort", new Uri(url).Port);
        if (Node.Role.HoldsLedgers())
        {
            yield return ("Pim:Silo:Port", Silo.Port);
            yield return ("Pim:Silo:GatewayPort", Silo.GatewayPort);
        }
    }

    private static T Get<T>(IServiceProvider services)
        where T : class => services.GetRequiredService<IOptions<T>>().Value;
}
