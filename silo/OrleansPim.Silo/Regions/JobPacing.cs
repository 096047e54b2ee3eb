using Microsoft.Extensions.Options;
using OrleansPim.Replication;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Pacing;
using OrleansPim.Replication.Register;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Regions;

/// <summary>Decides whether this process waits for busy regions. A full restore, a repair and a recovery do; a process that serves phones must not.</summary>
internal sealed class JobPacing(NodeSettings settings, IOptions<PersonOptions> options, IOptions<FaultOptions> faults, IIdSource ids, TimeProvider time)
{
    private static readonly TimeSpan ShortestTimeout = new LedgerOptions().BlobTimeout;

    /// <summary>The paces of the regions; <see langword="null"/> if this process does not wait.</summary>
    public RegionPacing? Regions { get; } = settings.Node.Role == NodeRole.Restore
        && options.Value is { Repair: true } or { Recover: true } or { Subscriber: "" }
        ? new RegionPacing(time, ids, settings.Replication.ReplicaTimeout > ShortestTimeout ? settings.Replication.ReplicaTimeout : ShortestTimeout)
        : null;

    /// <summary>The throttling that a drill adds to the paced stores.</summary>
    public InjectedThrottling Drill { get; } = new(faults.Value.ThrottledPercent, ids);

    /// <summary>Returns the options that fit this process's stores.</summary>
    public RegisterOptions Apply(RegisterOptions register) => Regions is null ? register : RegionPacing.Paced(register);

    /// <inheritdoc cref="Apply(RegisterOptions)"/>
    public LedgerOptions Apply(LedgerOptions ledger) => Regions is null ? ledger : RegionPacing.Paced(ledger);
}
