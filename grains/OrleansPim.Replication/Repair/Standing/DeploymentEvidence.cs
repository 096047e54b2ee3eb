using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Witness;

namespace OrleansPim.Replication.Repair.Standing;

/// <summary>What the stores show of a deployment to a process that does not know its configuration, or its latest voters, yet.</summary>
/// <param name="Shown">The region list found in each store that has one.</param>
/// <remarks>
/// The configuration is a register itself, and is read and written by a quorum of the regions of the settings. With fewer regions than there are that
/// quorum is too small: it may miss the newest value, and revive an older one under a higher ballot. The number of regions never changes under one
/// configuration id, so any record of that id, however old, shows whether this process may use the register.
/// </remarks>
internal sealed record DeploymentEvidence(IReadOnlyList<IReadOnlyCollection<RegionName>> Shown)
{
    /// <summary>No evidence.</summary>
    public static DeploymentEvidence None { get; } = new([]);

    /// <summary>The newest configuration in any store whose id a marker confirms; <see langword="null"/> if the number of regions has never changed.</summary>
    /// <remarks>It may be unchosen or outdated, but its ids and voters are true (<see cref="RegionResize.IdAfter"/>).</remarks>
    public ClusterConfiguration? Marked { get; init; }

    /// <summary>Reads each store separately, without deciding or writing anything.</summary>
    /// <param name="voters">The regions.</param>
    /// <param name="findings">Their marker findings, in the same order.</param>
    /// <param name="deployment">The id of their deployment; <see langword="null"/> if no marker has one.</param>
    /// <param name="clock">Provides the timeout.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public static async Task<DeploymentEvidence> GatherAsync(
        RegionSet voters, IReadOnlyList<MarkerFinding> findings, Guid? deployment, ReplicaClock clock, CancellationToken cancellationToken)
    {
        var records = await Task.WhenAll(voters.Regions.Select((region, index) => ReadAsync(region, findings[index], clock, cancellationToken)));
        var configurations = records.Select(ConfigurationIn).ToList();
        var shown = configurations.Select((configuration, index) => configuration?.Voters ?? RegionsIn(findings[index].Witness.Record, deployment));
        var ids = findings.Where(finding => finding.State == MarkerState.Found).Select(finding => finding.Marker!.ConfigurationId).ToHashSet();
        ids.Remove(ClusterConfiguration.FirstId);
        return new([.. shown.OfType<IReadOnlyCollection<RegionName>>()])
        {
            Marked = configurations.Zip(records).OrderByDescending(pair => pair.Second?.Accepted ?? AcceptedAt.Nothing)
                .Select(pair => Confirm(pair.First, ids)).FirstOrDefault(configuration => configuration is not null),
        };
    }

    /// <summary>The voters of a deployment that has fewer regions than the settings, and never had more; <see langword="null"/> if nothing says so.</summary>
    public ClusterConfiguration? FindFirstVoters(RegionSet configured) => FindOthers(new Quorum(configured.Regions.Count)) is { Count: 3 } names
        ? new ClusterConfiguration(Guid.Empty, ClusterConfiguration.FirstId, names.ToDictionary(name => name, _ => default(StoreIncarnation)))
        : null;

    /// <summary>Returns the deployment's regions if their number differs from this process's; <see langword="null"/> without such evidence.</summary>
    /// <remarks>A single store that contradicts a quorum of others is ignored.</remarks>
    public IReadOnlyCollection<RegionName>? FindOthers(Quorum quorum) =>
        Shown.Count(regions => regions.Count == quorum.Replicas) >= quorum.Size ? null : Shown.FirstOrDefault(regions => regions.Count != quorum.Replicas);

    // Even a store that could not be checked for a rollback is read: what it shows may be old, but it is true.
    private static async Task<RegisterRecord?> ReadAsync(Region region, MarkerFinding finding, ReplicaClock clock, CancellationToken cancellationToken)
    {
        if (finding is not { State: MarkerState.Found, Marker: { } marker })
            return null;
        var view = region.NewIncarnation(region.Store);
        view.Judge(RegionStanding.Voting(marker.Incarnation));
        var answer = await ReplicaReader.ReadAsync(view, ConfigurationRegister.Name, long.MaxValue, clock, cancellationToken);
        return answer.Kind == AnswerKind.Record ? answer.Record : null;
    }

    // A step counts only once a marker has its id, because the record may be a proposal that is never chosen.
    private static ClusterConfiguration? Confirm(ClusterConfiguration? configuration, HashSet<long> ids) => configuration switch
    {
        not null when ids.Contains(configuration.NewestId) => configuration,
        { Resize: { } resize } when ids.Contains(configuration.ConfigurationId) => configuration with { Resize = resize with { Step = null } },
        _ => null,
    };

    private static ClusterConfiguration? ConfigurationIn(RegisterRecord? record)
    {
        try
        {
            return record is null ? null : ClusterConfiguration.Read(record.Payload) with { Version = record.Accepted.Version };
        }
        catch (CorruptReplicasException)
        {
            // The normal read of the register reports this damage.
            return null;
        }
    }

    private static List<RegionName>? RegionsIn(WitnessRecord? record, Guid? deployment) =>
        record is null || record.Deployment != (deployment ?? record.Deployment) ? null : [.. record.Incarnations.Keys];
}
