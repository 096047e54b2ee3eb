using Microsoft.Extensions.Options;
using OrleansPim.Grains.Hosting;
using OrleansPim.Silo.Settings.Validation;

namespace OrleansPim.Silo.Settings;

/// <summary>Where Orleans listens and how much the silo takes on, section <c>Pim:Silo</c>.</summary>
internal sealed class SiloEndpointOptions
{
    /// <summary>The section of the configuration.</summary>
    public const string Section = "Pim:Silo";

    /// <summary>The address that other silos and gateways reach this silo at; default <c>127.0.0.1</c>. Only the role <c>silo</c> uses another.</summary>
    [IpAddress(ErrorMessage = "Pim:Silo:Address must be an IP address.")]
    public string Address { get; set; } = "127.0.0.1";

    /// <summary>Whether a service mesh authenticates and encrypts the connections to silos, which then need no certificate; default false.</summary>
    /// <remarks>It is not in <c>Pim:Cluster</c>, where a process that was rolled back would refuse it.</remarks>
    public bool MeshProvidesMtls { get; set; }

    /// <summary>A second port of the admin listener, on which a silo with mTLS presents that certificate; 1 to 65535, default none.</summary>
    [Between(1, 65_535, ErrorMessage = "Pim:Silo:AdminTlsPort must be 1 to 65535.")]
    public int? AdminTlsPort { get; set; }

    /// <summary>For other silos; 1 to 65535, default 11111. 0 takes any free port.</summary>
    [Port(ErrorMessage = "Pim:Silo:Port must be 0 to 65535.")]
    public int Port { get; set; } = 11_111;

    /// <summary>For Orleans clients, such as a gateway in a process of its own; 1 to 65535, default 30000. 0 takes any free port.</summary>
    [Port(ErrorMessage = "Pim:Silo:GatewayPort must be 0 to 65535.")]
    public int GatewayPort { get; set; } = 30_000;

    /// <inheritdoc cref="PimGrainsOptions.MemoryBudgetBytes"/>
    [Between(1_048_576, 1_099_511_627_776, ErrorMessage = "Pim:Silo:MemoryBudgetBytes must be 1048576 (1 MiB) to 1099511627776 (1 TiB).")]
    public long? MemoryBudgetBytes { get; set; }

    /// <inheritdoc cref="PimGrainsOptions.KeptHeadsBytes"/>
    [Between(0, 1_099_511_627_776, ErrorMessage = "Pim:Silo:KeptHeadsBytes must be 0 to 1099511627776 (1 TiB).")]
    public long? KeptHeadsBytes { get; set; }

    /// <inheritdoc cref="PimGrainsOptions.OpenCapacity"/>
    [Between(1, 65_536, ErrorMessage = "Pim:Silo:OpenCapacity must be 1 to 65536.")]
    public int? OpenCapacity { get; set; }

    /// <inheritdoc cref="PimGrainsOptions.IdleTime"/>
    [Duration("00:02:00", "1.00:00:00", ErrorMessage = "Pim:Silo:IdleTime must be 00:02:00 to 1.00:00:00.")]
    public TimeSpan IdleTime { get; set; } = new PimGrainsOptions().IdleTime;
}

/// <summary>Checks <see cref="SiloEndpointOptions"/> at start.</summary>
[OptionsValidator]
internal sealed partial class SiloEndpointOptionsValidator : IValidateOptions<SiloEndpointOptions>;
