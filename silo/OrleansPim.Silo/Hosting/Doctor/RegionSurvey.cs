using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication;
using OrleansPim.Replication.Recovery;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Regions;
using OrleansPim.Silo.Regions.Start;
using OrleansPim.Silo.Settings;
using OrleansPim.Stores.Sqlite;

namespace OrleansPim.Silo.Hosting.Doctor;

/// <summary>Judges the regions with the code of a starting node, on views that change nothing.</summary>
/// <remarks>It reads a few fixed blobs and single entries of listings, so its cost does not depend on the number of subscribers.</remarks>
internal sealed class RegionSurvey(NodeSettings settings, ConfiguredRegions configured, IIdSource ids, TimeProvider time)
{
    // A probe is repeated, because the first request to a distant store also connects and fetches a token, and may time out.
    private const int Probes = 3;

    /// <summary>Returns the situation, with what the regions show added to the other evidence.</summary>
    public async Task<Situation> RunAsync(FolderSurvey folder, VaultEvidence vault, CancellationToken cancellationToken)
    {
        var probed = await Task.WhenAll(settings.Node.Regions.Select(region => ProbeAsync(region, cancellationToken)));
        var situation = new Situation(probed, folder.Evidence, vault)
        {
            LostKeys = settings.Replication.LostRecordKeys.Count,
            HasKeysInSettings = settings.Replication.RecordKeys.Count > 0,
        };
        if (situation.Those(RegionCondition.Unconfirmed).Count > 0)
            situation = await InspectAsync(situation, folder, cancellationToken);
        var inVault = situation.Vault.IsForeign ? [] : situation.Vault.Regions;
        var recorded = folder.Memory?.Places?.Select(ListedRegion.Parse).ToList() ?? inVault;
        var namesNoPlace = settings.Node.Role == NodeRole.Doctor && settings.Node.Regions.All(HasDefaultFolder);
        situation = situation with
        {
            Elsewhere = [.. FindElsewhere(situation, recorded, inVault)],
            ArePlacesLocked = namesNoPlace && recorded.Count == 0 && vault.IsLocked,
        };

        // A changed order of the regions is always a fault. A changed set may be a replacement or a resize, so the regions' records decide if they exist.
        var names = settings.Node.Regions.Select(region => region.Name).ToList();
        return situation.SettingsFault is null && folder.Memory is { } memory && !memory.Regions.SequenceEqual(names)
            && !(situation.HasDeployment && !memory.Regions.ToHashSet().SetEquals(names))
                ? situation with { SettingsFault = StartDecision.DescribeOtherRegions(memory, names), ExpectedRegions = memory.Regions }
                : situation;
    }

    private static bool HasDefaultFolder(RegionOptions region) => region.IsFolder && string.IsNullOrEmpty(region.Path);

    // A shell without the node's settings looks in the default folders, and finds nothing there. A region that is really lost counts too, or its
    // replacement would be created on the system disk.
    private IEnumerable<(int Index, ListedRegion Region)> FindElsewhere(
        Situation situation, IReadOnlyList<ListedRegion> recorded, IReadOnlyList<ListedRegion> inVault)
    {
        foreach (var (index, region) in settings.Node.Regions.Index())
        {
            var isNamedByOperator = !HasDefaultFolder(region) && !settings.HasRecordedRegions;
            if (isNamedByOperator || situation.Regions[index].Condition != RegionCondition.Lost)
                continue;

            // The vault's list is the newer one if the regions were moved under a version that records no places.
            var intact = inVault.FirstOrDefault(one => one.Name == region.Name && one.IsFolderWithRegion);
            var place = recorded.FirstOrDefault(one => one.Name == region.Name);
            if (intact is not null && !situation.HasQuorum)
                yield return (index, intact);
            else if (place is { HasOwnPlace: true } && HasDefaultFolder(region))
                yield return (index, place);
        }
    }

    // A node has its folder regions open already. On a network file system, a second opening in its process would end its locks.
    private IRegionStore StoreOf(RegionOptions region) => !region.IsFolder ? configured.Clouds[new RegionName(region.Name)]
        : settings.Node.Role == NodeRole.All ? configured.Set.Regions.Single(one => one.Name.Value == region.Name).Store
        : new SqliteRegionReader(settings.Node.PathOf(region));

    private async Task<RegionEvidence> ProbeAsync(RegionOptions region, CancellationToken cancellationToken)
    {
        var store = StoreFinding.Unreadable;
        for (var probe = 0; probe < Probes && store == StoreFinding.Unreadable; probe++)
            store = await StoreProbe.LookAsync(StoreOf(region), time, cancellationToken);
        var (condition, detail) = store switch
        {
            StoreFinding.Missing when region.IsFolder && RegionVolumes.FindObstacle(settings.Node, region) is { } obstacle =>
                (RegionCondition.Unreachable, obstacle),
            StoreFinding.Missing or StoreFinding.Empty => (RegionCondition.Lost, string.Empty),
            StoreFinding.Unreadable => (RegionCondition.Unreachable, await FindFailureAsync(region, cancellationToken)),
            _ => (RegionCondition.Unconfirmed, string.Empty),
        };
        return new(region.Name, region.IsFolder ? settings.Node.PathOf(region) : null, condition, store == StoreFinding.Inhabited, detail)
        {
            IsDeleted = store == StoreFinding.Missing,
        };
    }

    private async Task<string> FindFailureAsync(RegionOptions region, CancellationToken cancellationToken)
    {
        try
        {
            await StoreOf(region).ListAsync(string.Empty, null, 1, cancellationToken).AsTask().WaitAsync(StoreProbe.Timeout, time, cancellationToken);
            return "It responds only some of the time.";
        }
        catch (Exception exception) when (exception is RegionUnavailableException or TimeoutException)
        {
            return exception.Message;
        }
    }

    private async Task<Situation> InspectAsync(Situation probed, FolderSurvey folder, CancellationToken cancellationToken)
    {
        var (options, logger) = (new RegisterOptions(), NullLogger.Instance);
        settings.Replication.Apply(options);
        var regions = NewViews(folder.NewSeals());
        var supervisor = new RegionSupervisor(regions, ids, time, options, new SupervisorOptions { RebuildsByItself = false, KeepsKeyRing = false }, logger);
        var recoverer = new RegionRecoverer(regions, supervisor, ids, time, options, logger, cancellationToken);
        var register = new ConfigurationRegister(NewViews(folder.NewSeals()), ids, time, options, logger);
        var findings = await register.LookAsync(cancellationToken);
        await supervisor.InspectAsync(cancellationToken);

        var known = supervisor.Configuration;
        var held = findings.Where((_, index) => supervisor.CausesKeyHold(regions.Regions[index].Name)).FirstOrDefault()?.OtherKey;
        var key = held ?? supervisor.MissingKey;
        var expected = (register.Later ?? known)?.Incarnations.Keys ?? register.Evidence.FindOthers(regions.Quorum) ?? [];
        return probed with
        {
            Regions = [.. probed.Regions.Select((region, index) => Judge(region, findings[index], regions.Regions[index].Standing, supervisor))],
            Vault = probed.Vault with { IsForeign = known is not null && probed.Vault.Deployment is { } owner && owner != known.Deployment },
            HasDeployment = supervisor.KnowsDeployment,
            HasQuorum = supervisor.HasQuorum,
            MissingKey = key?.ToString(),
            IsKeyHold = held is not null,
            SettingsFault = supervisor.SettingsFault,
            ExpectedRegions = InOrderOfSettings([.. expected.Select(name => name.Value)]),
            RecoveryRefusal = supervisor.HasQuorum || key is not null ? null : (await recoverer.PlanAsync(cancellationToken)).Refusal,
            IsRolledBack = recoverer.See() is { } now && folder.Sighting?.IsAheadOf(now, regions.Quorum.Size) == true,
            Recovery = regions.Recovery is { IsFromVault: false } recovery ? RecoveryReporter.Describe(recovery.Cause) : null,
            IsRestoring = regions.Restore is not null,
            IsInFirstPhase = regions.Restore is { Cause: RecoveryCause.Restored },
            HasExhaustedVault = regions.Restore is { Outlook.Lacking: > 0 },
            IsRotating = known?.KeyRing is { IsRotating: true },
            TotalLossAt = known?.TotalLossAt,
            IsNewStartUnfinished = known is { TotalLossAt: not null } && !probed.HasSubscribers
                && folder.Sighting is { } seen && seen.Deployment != known.Deployment,
        };
    }

    private RegionSet NewViews(RecordSeals seals) =>
        new([.. settings.Node.Regions.Select(region => new Region(new RegionName(region.Name), new DryRunRegionStore(StoreOf(region)), seals))]);

    private List<string> InOrderOfSettings(List<string> names) =>
        [.. settings.Node.Regions.Select(region => region.Name).Where(names.Contains).Union(names.Order(StringComparer.Ordinal))];

    private RegionEvidence Judge(RegionEvidence region, MarkerFinding finding, RegionStanding standing, RegionSupervisor supervisor)
    {
        var name = new RegionName(region.Name);
        var (condition, detail) = region.Condition switch
        {
            _ when supervisor.Configuration is { } known && (!known.MayVote(name) || known.IsSpare(name)) => (RegionCondition.Unused, string.Empty),
            RegionCondition.Unreachable => (region.Condition, region.Detail),
            _ when standing.HasVote => (RegionCondition.Intact, string.Empty),
            _ when finding.State == MarkerState.Unavailable => (RegionCondition.Unreachable, finding.Reason),
            _ when supervisor.HasQuorum && (standing.IsWithheld || (standing.IsQuarantined && !settings.Replication.RebuildsByItself && !region.IsDeleted)) =>
                (RegionCondition.Quarantined, standing.IsWithheld ? $"{finding.OtherKey}" : string.Empty),
            RegionCondition.Lost => (region.Condition, region.Detail),
            _ when finding is { OtherKey: { } key, IsProven: false } => (RegionCondition.UnknownKey, $"{key}"),
            _ when supervisor.HasQuorum => (RegionCondition.Old, standing.Reason),
            _ when finding.State != MarkerState.Found => (RegionCondition.Old, finding.Reason),
            _ => (region.Condition, region.Detail),
        };
        return region with { Condition = condition, Detail = detail };
    }
}
