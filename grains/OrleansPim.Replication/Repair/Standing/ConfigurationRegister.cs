using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Encryption;
using OrleansPim.Replication.Repair.Replacement;
using OrleansPim.Replication.Repair.Witness;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Standing;

/// <summary>The register that holds the <see cref="ClusterConfiguration"/>.</summary>
/// <remarks>
/// <para>
/// The configuration lists the incarnations that may vote, so it cannot define its own voters. On this register, a store votes under the incarnation in its own
/// marker. That keeps rule V3 in each case:
/// </para>
/// <para>1. A wiped store has no marker, and so no vote.</para>
/// <para>
/// 2. A store with a new marker has no valid record of this register until a leader fills the hole by rule B4. Until then it is the one missing record that the
/// protocol's model allows.
/// </para>
/// <para>3. A rolled-back store is detected by the <see cref="Witness"/>, and this process's distrust of its incarnation applies here too.</para>
/// <para>
/// 4. A store of another deployment, of an ended incarnation, or of a replacement region that is not admitted yet is excluded by <see cref="CheckMarker"/>.
/// </para>
/// <para>
/// 5. After a resize, this register has other voters than a new or paused process assumes. The markers then have a later configuration id, and any record
/// with that id names the voters (<see cref="DeploymentEvidence.Marked"/>).
/// </para>
/// <para>
/// Invariant: the version of <see cref="Known"/> never decreases. A read that returns less than was known or witnessed before it began fails as corrupt.
/// </para>
/// <para>Thread-safe.</para>
/// </remarks>
internal sealed class ConfigurationRegister
{
    /// <summary>The minimum time between two repairs, so that a store that keeps no writes does not keep the register busy.</summary>
    private static readonly TimeSpan HealingGap = TimeSpan.FromMinutes(1);

    private readonly RegionSet _voters;
    private readonly ReplicaClock _clock;
    private readonly IIdSource _ids;
    private readonly Func<QuorumRegister> _newRegister;
    private readonly Lock _gate = new();
    private ClusterConfiguration? _known;
    private volatile IReadOnlyList<StoreMarker> _markers = [];
    private volatile bool _hasHole;
    private long? _healedAt;
    private volatile DeploymentEvidence _evidence = DeploymentEvidence.None;

    public ConfigurationRegister(RegionSet regions, IIdSource ids, TimeProvider time, RegisterOptions options, ILogger logger)
    {
        // The same stores with separate standings. The views share the set of distrusted incarnations, so a rolled-back store loses its vote here at the same
        // moment (case 3). Otherwise it could roll the configuration back too.
        _voters = regions.With(regions.Regions.Select(region => region.NewView()));
        _voters.Learn(regions.Version);
        _ids = ids;
        _clock = new ReplicaClock(time, options.ReplicaTimeout);
        Witness = new StoreWitness(_clock, time, ids, logger);
        _newRegister = () => new QuorumRegister(Name, _voters, ids, time, options, logger);
    }

    /// <summary>The register's key in every store.</summary>
    public static RegisterName Name { get; } = new(StoreBlobs.Configuration);

    /// <summary>The newest configuration that this process has seen; <see langword="null"/> before the first.</summary>
    public ClusterConfiguration? Known => Volatile.Read(ref _known);

    /// <summary>The rollback detection for the stores.</summary>
    public StoreWitness Witness { get; }

    /// <summary>What the stores revealed about the deployment before its configuration was known.</summary>
    public DeploymentEvidence Evidence => _evidence;

    /// <summary>Decides about the key ring, with the markers of the latest inspection.</summary>
    public KeyRingChanges KeyChanges => new(_voters.Seals, _markers);

    /// <summary>The stores, with their standings on this register.</summary>
    public RegionSet Voters => _voters;

    /// <summary>A configuration with later voters than <see cref="Known"/>, which the markers confirm (case 5); otherwise <see langword="null"/>.</summary>
    public ClusterConfiguration? Later => _evidence.Marked is { } marked && marked.NewestId > (Known?.NewestId ?? 0) ? marked : null;

    /// <summary>Supplies the markers that count for stores which are silent in the next inspection.</summary>
    public void RememberMarkers(IReadOnlyList<StoreMarker> markers) => _markers = markers;

    /// <summary>Inspects the markers and witness records of all stores, and updates their votes on this register.</summary>
    /// <returns>One finding for each region, in the order of the regions.</returns>
    public async Task<IReadOnlyList<MarkerFinding>> LookAsync(CancellationToken cancellationToken)
    {
        var findings = await Witness.LookAsync(_voters, Known, cancellationToken);
        var deployment = Known?.Deployment ?? FindDeployment(findings);
        var known = Known;
        if (known is null || findings.Any(finding => finding.Marker?.ConfigurationId > known.NewestId))
        {
            var checkedFindings = findings.Select(finding => CheckMarker(finding, deployment)).ToList();
            _evidence = await DeploymentEvidence.GatherAsync(_voters, checkedFindings, deployment, _clock, cancellationToken);

            // Whether the stores were compared with enough others depends on the voters.
            if ((Later ?? (known is null ? _evidence.FindFirstVoters(_voters) : null)) is { } shown && _voters.Learn(shown))
                findings = await Witness.LookAsync(_voters, Known, cancellationToken);
        }

        // A silent store keeps its last marker. Otherwise an admission would not wrap the key for it and the admitted store, although the two are a quorum.
        var silent = _voters.Regions.Where((_, index) => findings[index] is { State: MarkerState.Unavailable } or { IsProven: false, Claim: not null })
            .Select(region => region.Name).ToList();
        _markers =
        [
            .. findings.Where(finding => finding.State is MarkerState.Found or MarkerState.Behind).Select(finding => finding.Marker!),
            .. _markers.Where(marker => marker.Secret is not null && silent.Contains(marker.Region)),
        ];
        if (known is not null)
            _voters.Seals.DataKeys.Open(known.Keys, known.SecretsIn(_markers));
        for (var index = 0; index < findings.Count; index++)
            _voters.Regions[index].Judge(StandingOf(CheckMarker(findings[index], deployment)));
        return findings;
    }

    /// <summary>Reads the configuration. Call <see cref="LookAsync"/> first.</summary>
    /// <returns>The configuration; <see langword="null"/> if none was ever written.</returns>
    /// <exception cref="ReplicationException">The configuration cannot be determined.</exception>
    public async Task<ClusterConfiguration?> ReadAsync(CancellationToken cancellationToken)
    {
        var (known, witnessed) = (Known, Witness.Book.Versions);
        var seenKeys = _voters.Seals.Keys.Seen;
        await using var register = Open();
        var configuration = Validate(await register.ReadAsync(cancellationToken), known, witnessed);
        _voters.Seals.Keys.Settle(seenKeys);
        _hasHole = register.HasHole && configuration is not null;
        return configuration;
    }

    /// <summary>Repairs a replica that the last read found damaged or missing. The scrub does not cover this register. One call at a time.</summary>
    /// <exception cref="ReplicationException">The other stores have no quorum now.</exception>
    public async Task HealIfDueAsync(CancellationToken cancellationToken)
    {
        if (!_hasHole || (_healedAt is { } last && _clock.ElapsedSince(last) < HealingGap))
            return;
        _healedAt = _clock.Timestamp;
        await using var register = Open();
        await register.HealAsync(_clock.ReplicaTimeout, cancellationToken);
    }

    /// <summary>Copies the configuration into a store that has a new marker. Call <see cref="LookAsync"/> first.</summary>
    /// <remarks>This must precede the store's admission. Otherwise the loss of one more store would leave too few copies of the configuration.</remarks>
    /// <exception cref="ReplicationException">The other stores have no quorum now, or this store did not accept the record.</exception>
    public async Task RefillAsync(RegionName name, CancellationToken cancellationToken)
    {
        await using var register = Open();
        await register.HealAsync(_clock.ReplicaTimeout, cancellationToken);

        // A region that has yet to join gets its record from the resize.
        if (register.Voters.Regions.FirstOrDefault(voter => voter.Name == name) is not { } region)
            return;
        var answer = await ReplicaReader.ReadAsync(region, Name, _voters.ConfigurationId, _clock, cancellationToken);
        if (answer.Kind != AnswerKind.Record)
            throw new QuorumUnavailableException($"Region {name} did not store the configuration: it {answer.Failure}.");
    }

    /// <summary>Changes the configuration. Call <see cref="LookAsync"/> first.</summary>
    /// <param name="change">
    /// A pure function from the current configuration to the new one. If it returns its argument, nothing is written. If it returns a higher version, the
    /// versions in between are skipped.
    /// </param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>The resulting configuration.</returns>
    /// <exception cref="ReplicationException">The change failed, or its outcome is unknown.</exception>
    public Task<ClusterConfiguration> ChangeAsync(Func<ClusterConfiguration?, ClusterConfiguration> change, CancellationToken cancellationToken) =>
        ChangeAsync(change, outranked: 0, cancellationToken);

    /// <summary>
    /// Changes the configuration after a loss, when an unreachable region may hold one under a ballot that no reachable store remembers (rule B6).
    /// </summary>
    /// <param name="change">A pure function from the current configuration to the new one.</param>
    /// <param name="outranked">The change outranks every value that was chosen under a version below this one.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <inheritdoc cref="ChangeAsync(Func{ClusterConfiguration?, ClusterConfiguration}, CancellationToken)"/>
    public Task<ClusterConfiguration> ChangeAsync(
        Func<ClusterConfiguration?, ClusterConfiguration> change, long outranked, CancellationToken cancellationToken) =>
        ChangeAsync(change, outranked, fillsAll: true, cancellationToken);

    /// <summary>Changes the configuration, and waits only for a quorum. Use it if one store cannot take the record, and no store is admitted.</summary>
    /// <inheritdoc cref="ChangeAsync(Func{ClusterConfiguration?, ClusterConfiguration}, long, CancellationToken)"/>
    public Task<ClusterConfiguration> ChangeOnQuorumAsync(
        Func<ClusterConfiguration?, ClusterConfiguration> change, long outranked, CancellationToken cancellationToken) =>
        ChangeAsync(change, outranked, fillsAll: false, cancellationToken);

    private async Task<ClusterConfiguration> ChangeAsync(
        Func<ClusterConfiguration?, ClusterConfiguration> change, long outranked, bool fillsAll, CancellationToken cancellationToken)
    {
        _voters.Learn(outranked);
        var (known, witnessed) = (Known, Witness.Book.Versions);
        await using var register = Open();
        var before = Validate(await register.AcquireAsync(cancellationToken), known, witnessed);
        var after = change(before);
        if (!ReferenceEquals(before, after))
        {
            // The record that announces a seal stage is itself written under that stage. So a process that cannot read sealed records cannot continue with a
            // configuration that requires them.
            _voters.Seals.Raise(after.SealStage);

            // The key is wrapped again in the same write, so that a newly admitted store's secret can open the key ring at once.
            after = KeyChanges.Rewrap(after, before);
            after = KeyRingChanges.ReconvertForNewVoters(after, before);
            var bytes = after.ToBytes();
            after = after with { Version = await register.WriteAboveAsync(bytes, _ids.NextId(), after.Version, cancellationToken) };
            Remember(after);
        }

        // A store that was just admitted may have no record yet. Fill it now rather than with the next change.
        if (fillsAll && !await register.FlushAsync(_clock.ReplicaTimeout))
        {
            await register.RepairAsync(cancellationToken);
            await register.FlushAsync(_clock.ReplicaTimeout);
        }

        return after;
    }

    // Rule V1: if the settings name a different number of regions than the deployment has, even a read is refused. It would use the wrong quorum, and could
    // settle an older value over a newer one.
    private QuorumRegister Open() => Known is null && _voters.ConfigurationId == ClusterConfiguration.FirstId
        && _evidence.FindOthers(_voters.Quorum) is { } others
        ? throw new QuorumUnavailableException(
            $"The deployment has {others.Count} regions, but this process is configured with {_voters.Quorum.Replicas}. {SettingsCheck.OtherNumber}")
        : _newRegister();

    // Until the configuration is known, the deployment is the only one in the markers, or that of a quorum. Otherwise a store of another deployment, named by
    // wrong settings, could import its configuration, or receive this one.
    private Guid? FindDeployment(IReadOnlyList<MarkerFinding> findings)
    {
        var deployments = findings.Where(finding => finding.Marker is not null).CountBy(finding => finding.Marker!.Deployment).ToList();
        return deployments.Count == 1 ? deployments[0].Key
            : deployments.Where(group => group.Value >= _voters.Quorum.Size).Select(group => (Guid?)group.Key).FirstOrDefault();
    }

    // Case 4. A copy of an ended incarnation could undo an acknowledged admission, and so regain its vote on all the registers that it lacks. A replacement
    // region that is not admitted yet could form a quorum with one region while the leaving region forms one with another.
    private MarkerFinding CheckMarker(MarkerFinding finding, Guid? deployment)
    {
        if (finding is not { State: MarkerState.Found, Marker: { } marker })
            return finding;
        if (marker.Deployment != deployment)
            return new MarkerFinding(MarkerState.Unusable, marker, "The store belongs to a different deployment than the other stores.");
        var known = Known;
        if (marker.Role == MarkerRole.Newcomer && !(known is not null && NewcomerPromotion.IsNamed(marker, known)))
            return new MarkerFinding(MarkerState.Unusable, marker, NewcomerPromotion.NotNamed);

        // A region that a resize has removed still has the marker of a member.
        if (Later is { Resize: null } later && !later.Incarnations.ContainsKey(marker.Region) && marker.Since <= later.Version)
            return new MarkerFinding(MarkerState.Unusable, marker, "The store's region has left the deployment.");
        return known is null || marker.MayLiveUnder(known)
            ? finding
            : new MarkerFinding(MarkerState.Unusable, marker, "The store's marker has an incarnation that ended before the known configuration.");
    }

    // Checks the invariant. Both bounds were sampled before the read began, and a version is recorded only after it was chosen. So a linearizable read cannot
    // return less.
    private ClusterConfiguration? Validate(RegisterValue? value, ClusterConfiguration? known, ImmutableDictionary<Guid, long> witnessed)
    {
        if ((value?.Version ?? 0) < (known?.Version ?? 0))
            throw new CorruptReplicasException($"The configuration was rolled back from version {known!.Version} to {value?.Version ?? 0}.");
        if (value is null)
            return witnessed.IsEmpty
                ? null
                : throw new CorruptReplicasException("The configuration is missing, although a region has recorded that it existed.");
        var read = ClusterConfiguration.Read(value.Payload) with { Version = value.Version };
        if (read.Version < witnessed.GetValueOrDefault(read.Deployment))
            throw new CorruptReplicasException(
                $"The configuration was rolled back to version {read.Version}: a region has recorded version {witnessed[read.Deployment]}.");
        Remember(read);
        return read;
    }

    // Reads overlap, and an older one may finish last, so only a higher version replaces the known one.
    private void Remember(ClusterConfiguration configuration)
    {
        _voters.Seals.Raise(configuration.SealStage);
        _voters.Seals.DataKeys.Open(configuration.Keys, configuration.SecretsIn(_markers));
        _voters.Seals.Learn(configuration.Keys);
        _voters.Learn(configuration.Version);
        lock (_gate)
        {
            if (_known is not null && configuration.Version <= _known.Version)
                return;
            _voters.Learn(configuration);
            Volatile.Write(ref _known, configuration);
        }
    }

    private static RegionStanding StandingOf(MarkerFinding finding) => finding is { State: MarkerState.Found, IsProven: true, Marker: { } marker }
        ? RegionStanding.Voting(marker.Incarnation) with { IsRenewed = true }
        : new RegionStanding(false, false, default, finding.Reason);
}
