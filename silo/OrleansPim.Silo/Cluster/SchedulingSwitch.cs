using Microsoft.Extensions.Options;
using OrleansPim.Client.Administration;
using OrleansPim.Outbound.Scheduling;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;

namespace OrleansPim.Silo.Cluster;

/// <summary>Decides from the settings and the deployment's configuration whether scheduling is on.</summary>
/// <remarks>Thread-safe. Versions before 0.5.0 would drop an outbox. Scheduling waits for the key ring, which keeps them out.</remarks>
internal sealed class SchedulingSwitch(RegionSupervisor supervisor, IOptions<SchedulingOptions> options)
{
    private const string Setting = $"{SchedulingOptions.Section}:{nameof(SchedulingOptions.Enabled)}";

    public bool IsEnabled => IsOn(options.Value, supervisor.Configuration);

    /// <summary>Whether the operator has enabled scheduling, but the upgrade is not finalized.</summary>
    public bool IsBlocked => options.Value.Enabled == true && supervisor.Configuration is { KeyRing: null };

    /// <summary><see langword="null"/> until the configuration has been read.</summary>
    public SchedulingReport? Report => supervisor.Configuration is { } configuration ? Describe(options.Value, configuration) : null;

    private static SchedulingReport Describe(SchedulingOptions options, ClusterConfiguration configuration) => IsOn(options, configuration)
        ? new(Enabled: true, options switch
        {
            { SendMail: false } => "Scheduling is on between subscribers. Other guests get no mail.",
            { HasMailbox: false } => "Scheduling is on, with mail to other guests. No reply mailbox is set.",
            _ => "Scheduling is on, with mail to other guests and a reply mailbox.",
        })
        : new(Enabled: false, options.Enabled switch
        {
            false => $"Scheduling is off, because {Setting} is false.",
            true => $"Scheduling is off although {Setting} is true, because the upgrade is not finalized. Run pim upgrade finalize.",
            null when configuration.KeyRing is null => $"Scheduling is off. To turn it on, finalize the upgrade and set {Setting} to true.",
            null => $"Scheduling is off, which is the default after an upgrade, or a restore of an older backup. To turn it on, set {Setting} to true.",
        });

    private static bool IsOn(SchedulingOptions options, ClusterConfiguration? configuration) =>
        configuration is { KeyRing: not null } && (options.Enabled ?? configuration.IsCreatedWithKeyRing);
}
