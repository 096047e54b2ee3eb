using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Rebuild;
using OrleansPim.Replication.Repair.Scrubbing;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Replacement;

/// <summary>Replaces a region's store while the service continues.</summary>
/// <remarks>
/// <para>
/// The leaving store still has all data. A paused process could decide with it and one staying region, while others decide with the newcomer and another. The
/// order of the steps prevents that (<c>tests/models/replace.pml</c>). First the newcomer is marked and all stores are compared, because one failure fewer is
/// tolerated afterwards. The configuration then records that the region leaves, and its marker is retired, so its new blobs do not count (rule V2c).
/// <see cref="RecordRelabelling"/> excludes its existing records from all further decisions. Each earlier decision is on at least one staying region, where the
/// newcomer's rebuild finds it under a fresh ballot. Last, the configuration names the newcomer. In between, a decision needs a quorum among the staying
/// regions, which is a quorum of both the old and the new regions.
/// </para>
/// <para>
/// The leaving store keeps every record, under another label. Any process that knows the newcomer can resume the replacement, and concurrent runs have the same
/// result. Once the newcomer is named, the replacement cannot be canceled.
/// </para>
/// </remarks>
internal sealed class RegionReplacement
{
    private const int SettlingAttempts = 10;
    private static readonly TimeSpan SettlingDelay = TimeSpan.FromSeconds(1);

    private readonly RegionChange _change;
    private readonly Region _newcomer;
    private readonly RegionSet _regions;
    private readonly RegionSet _next;
    private readonly Region _old;
    private readonly ConfigurationRegister _configuration;
    private readonly RegionRebuild _rebuild;
    private readonly RepairContext _context;
    private RecordRelabelling? _relabelling;
    private volatile int _stage;

    /// <summary>Prepares the replacement, without calling a store.</summary>
    /// <param name="change">Which region leaves, and which takes its place.</param>
    /// <param name="newcomer">The store that takes its place.</param>
    /// <param name="regions">The regions of this process, the one that leaves among them.</param>
    /// <param name="context">The clock, ids and options.</param>
    /// <param name="host">Lets other silos share the filling.</param>
    public RegionReplacement(RegionChange change, Region newcomer, RegionSet regions, RepairContext context, RebuildHost? host = null)
    {
        (_change, _newcomer, _regions, _context) = (change, newcomer, regions, context);
        _old = regions.Regions.Single(region => region.Name == change.Old);
        _next = regions.With(regions.Regions.Select(region => region == _old ? newcomer : region));
        _configuration = new ConfigurationRegister(_next, context.Ids, context.Time, context.Options, context.Logger);
        _rebuild = new RegionRebuild(newcomer, _next, _configuration, context, change.Old) { Leaving = _old, Host = host };
    }

    /// <summary>The progress of the replacement.</summary>
    public ReplacementStatus Status
    {
        get
        {
            var stage = (ReplacementStage)_stage;
            return new(_change, stage, _relabelling?.Done ?? 0, stage < ReplacementStage.Filling ? null : _rebuild.Progress, null)
            {
                Records = _relabelling?.Total ?? 0,
            };
        }
    }

    /// <summary>Whether the configuration may already say that the region leaves, so that the replacement must continue.</summary>
    public bool IsBegun { get; private set; }

    /// <summary>Runs or resumes the replacement.</summary>
    /// <param name="cancellationToken">Stops the replacement. A later call resumes it.</param>
    /// <exception cref="ReplicationException">The regions do not suffice now, or the configuration does not allow it.</exception>
    /// <exception cref="RegionUnavailableException">A store that is needed does not answer.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var known = await BeginAsync(cancellationToken);
        if (known.Change is not null)
        {
            Enter(ReplacementStage.Retiring);
            var retired = await RetireAsync(known, cancellationToken);
            Enter(ReplacementStage.Relabelling);
            _relabelling = new RecordRelabelling(_old, _newcomer, _next, known.Incarnations[_change.Old], retired, _context);
            await _relabelling.RunAsync(cancellationToken);
            Enter(ReplacementStage.Filling);
            known = await _rebuild.RunAsync(known, cancellationToken);
        }

        Enter(ReplacementStage.Admitting);
        _newcomer.Judge(RegionStanding.Voting(known.Incarnations[_change.New]));
        await SettleAsync(cancellationToken);
        Enter(ReplacementStage.Done);
    }

    /// <summary>Takes part in the filling that another process has started, or copies the content of a newcomer that is named already.</summary>
    /// <inheritdoc cref="RunAsync"/>
    public async Task HelpAsync(ClusterConfiguration known, CancellationToken cancellationToken)
    {
        if (known.Change is not null)
        {
            await _rebuild.HelpAsync(known, cancellationToken);
            return;
        }

        await _configuration.LookAsync(cancellationToken);
        if (await _configuration.ReadAsync(cancellationToken) is not { } now || !now.LacksContent(_change.New))
            return;
        _newcomer.Judge(RegionStanding.Voting(now.Incarnations[_change.New]));
        await _rebuild.CatchUpAsync(cancellationToken);
    }

    /// <summary>Cancels the replacement. The leaving region votes again, after a rebuild if its marker is already retired.</summary>
    /// <exception cref="ReplicationException">It is done already, or too few regions answer now.</exception>
    public async Task GiveUpAsync(CancellationToken cancellationToken)
    {
        // This uses the old set of regions: until its marker is retired, the leaving region still votes on the configuration, and a quorum needs it if
        // another region is lost. Afterwards it has no vote. Neither has the newcomer, until the configuration lists it.
        var configuration = new ConfigurationRegister(_regions, _context.Ids, _context.Time, _context.Options, _context.Logger);
        await configuration.LookAsync(cancellationToken);
        await configuration.ChangeAsync(
            before => before?.Change == _change
                ? before! with { Change = null }
                : throw new QuorumUnavailableException($"Region {_change.Old} is not being replaced by region {_change.New}."),
            cancellationToken);
    }

    // The replacement is done once the configuration lists the newcomer, and the newcomer has all content. Any other failure here is left to the processes
    // whose settings list the newcomer, which repair it like any store.
    private async Task SettleAsync(CancellationToken cancellationToken)
    {
        var promotion = new NewcomerPromotion(_next, _configuration, _context);
        for (var attempt = 1; attempt <= SettlingAttempts; attempt++)
        {
            try
            {
                await promotion.PromoteAsync(_newcomer, cancellationToken);
                if (_configuration.Known!.LacksContent(_change.New))
                    Enter(ReplacementStage.Copying);
                await _rebuild.CatchUpAsync(cancellationToken);
                return;
            }
            catch (Exception exception) when (exception is ReplicationException or RegionUnavailableException
                || (exception is OperationCanceledException && !cancellationToken.IsCancellationRequested))
            {
                if (attempt == SettlingAttempts && _configuration.Known!.LacksContent(_change.New))
                    throw;
                RepairLog.NotPromoted(_context.Logger, _newcomer.Name, exception.Message);
                await _context.Clock.DelayAsync(SettlingDelay, cancellationToken);
            }
        }
    }

    private void Enter(ReplacementStage stage)
    {
        _stage = (int)stage;
        RepairLog.Replacing(_context.Logger, _change.Old, _change.New, stage);
    }

    private async Task<ClusterConfiguration> BeginAsync(CancellationToken cancellationToken)
    {
        Enter(ReplacementStage.Comparing);
        await _configuration.LookAsync(cancellationToken);
        var before = await _configuration.ReadAsync(cancellationToken);
        if (before is not null && !IsUnderWay(before))
        {
            if (IsBegun)
            {
                IsBegun = false;
                throw new QuorumUnavailableException($"Region {_change.Old} is not, or is no longer, being replaced by {_change.New}.");
            }

            // This check changes nothing, and only refuses early. Marking the newcomer gives it no vote, but detects a store that refuses writes before the old
            // store is retired.
            _ = Begin(before);
            await _rebuild.BeginAsync(before, cancellationToken);
            await CompareAsync(cancellationToken);
        }

        // From here on, the replacement may have begun even if the response is lost. A replacement that was just canceled does not begin again.
        IsBegun = true;
        var wasUnderWay = before is not null && IsUnderWay(before);
        return await _configuration.ChangeAsync(
            now => wasUnderWay && now is not null && !IsUnderWay(now)
                ? throw new QuorumUnavailableException($"The replacement of region {_change.Old} by {_change.New} was abandoned.")
                : Begin(now),
            cancellationToken);
    }

    private bool IsUnderWay(ClusterConfiguration known) =>
        known.Change == _change || (known.Incarnations.ContainsKey(_change.New) && !known.Incarnations.ContainsKey(_change.Old));

    // The leaving region is the one tolerated loss, so data that lacks a replica now would be left with a single copy.
    private async Task CompareAsync(CancellationToken cancellationToken)
    {
        if (_regions.Regions.FirstOrDefault(region => !region.Standing.HasVote) is { } missing)
            throw new QuorumUnavailableException($"Region {missing.Name} has no vote: {missing.Standing.Reason}");
        var comparison = new Scrub(_regions, _regions.Regions, _context);
        await comparison.RunAsync(cancellationToken);
        if (!_regions.Regions.All(comparison.HasCompleted))
            throw new QuorumUnavailableException(
                "Some under-replicated data could not be copied to every region, or a region stopped responding during the scrub. See the log and pim scrub.");
        if (comparison.FindLastCopy(_old) is { } last)
            throw new CorruptReplicasException(
                $"Region {_change.Old} has the only remaining copy of {last}, and the other regions cannot confirm that it is the latest. "
                + "Resolve this first; pim impact explains how.");
    }

    private ClusterConfiguration Begin(ClusterConfiguration? before)
    {
        if (before is null)
            throw new CorruptReplicasException("The configuration is missing.");
        if (IsUnderWay(before))
            return before;
        if (before.Change is { } other)
            throw new QuorumUnavailableException($"Region {other.Old} is being replaced by region {other.New}. Only one replacement can run at a time.");
        if (before.Resize is not null)
            throw new QuorumUnavailableException("The number of regions is changing. Wait until that has finished.");
        if (before.Incarnations.ContainsKey(_change.New) || !before.Incarnations.ContainsKey(_change.Old))
            throw new QuorumUnavailableException(
                $"Region {_change.New} cannot replace {_change.Old}: the regions are {string.Join(", ", before.Incarnations.Keys)}.");
        if (before.Incarnations.Keys.Where(before.LacksContent).ToList() is [var incomplete, ..])
            throw new QuorumUnavailableException($"Region {incomplete} is being rebuilt. Wait until that is complete.");
        return before with { Change = _change };
    }

    private async Task<StoreIncarnation> RetireAsync(ClusterConfiguration known, CancellationToken cancellationToken)
    {
        var leaving = new RetryingRegionStore(_old, _context);
        var incarnation = known.Incarnations[_change.Old];
        if (await leaving.ReadAsync(StoreMarker.Key, cancellationToken) is not { } found || StoreMarker.TryRead(found.Content.Span, _old.Seals) is not { } marker
            || marker.Deployment != known.Deployment || marker.Region != _change.Old)
            throw new CorruptReplicasException(
                $"The store of region {_change.Old} has lost its marker. Abandon the replacement and let the region be rebuilt.");
        if (marker.Role == MarkerRole.Retired && marker.Replaces == incarnation)
            return marker.Incarnation;
        if (marker.Incarnation != incarnation)
            throw new QuorumUnavailableException(
                $"Region {_change.Old} has started another incarnation. Abandon the replacement and let the region be rebuilt.");
        var retired = new StoreMarker(known.Deployment, _change.Old, new StoreIncarnation(_context.Ids.NextId()), incarnation, known.Version) { Role = MarkerRole.Retired };
        if (await leaving.TryWriteAsync(StoreMarker.Key, retired.ToBytes(_old.Seals.Sealer), found.Version, cancellationToken) is null)
            throw new QuorumUnavailableException($"Another process concurrently wrote the marker of region {_change.Old}.");
        return retired.Incarnation;
    }
}
