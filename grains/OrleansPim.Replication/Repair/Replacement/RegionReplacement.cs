using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Rebuild;
using OrleansPim.Replication.Repair.Scrubbing;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Replacement;

/// <summary>Puts another store in the place of a region's, while everybody goes on.</summary>
/// <remarks>
/// <para>
/// The store that leaves is alive and holds everything: a process that sleeps through the change may still decide with it and one of those that
/// stay, while others decide with the newcomer and another. So the order is the safety argument, and <c>tests/models/replace.pml</c> is
/// its model. The newcomer is marked and all stores are compared first, for from then on one less may fail. The configuration says that the region leaves, and its marker is
/// retired: whatever is made there from then on where nothing was does not count (rule V2c). Every record in it is relabelled
/// (<see cref="RecordRelabelling"/>), so the store never again takes part in a decision, whoever asks it. What it took part in before
/// lies on at least one of those that stay; a quorum of those promises a fresh ballot for every register, finds it, and holds
/// it before the newcomer gets the record: that is a rebuild. Last, the configuration names the newcomer. So a decision
/// in between needs a quorum of the old regions and of the new ones: of those that stay.
/// </para>
/// <para>
/// Nothing is destroyed: the store that leaves keeps every record, under another label. Resumable at every step by ordering it again, in any
/// process that knows the newcomer; two processes that do it at once do the same. Once the newcomer is named there is no way back.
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

    /// <summary>Prepares it; no store is called yet.</summary>
    /// <param name="change">Which region leaves, and which takes its place.</param>
    /// <param name="newcomer">The store that takes its place.</param>
    /// <param name="regions">The regions of this process, the one that leaves among them.</param>
    /// <param name="context">What the parts of repair share.</param>
    /// <param name="host">Lets other silos share the filling.</param>
    public RegionReplacement(RegionChange change, Region newcomer, RegionSet regions, RepairContext context, RebuildHost? host = null)
    {
        (_change, _newcomer, _regions, _context) = (change, newcomer, regions, context);
        _old = regions.Regions.Single(region => region.Name == change.Old);
        _next = regions.With(regions.Regions.Select(region => region == _old ? newcomer : region));
        _configuration = new ConfigurationRegister(_next, context.Ids, context.Time, context.Options, context.Logger);
        _rebuild = new RegionRebuild(newcomer, _next, _configuration, context, change.Old) { Leaving = _old, Host = host };
    }

    /// <summary>How far it is.</summary>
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

    /// <summary>Whether the configuration may say that the region leaves, so that it has to be gone on with.</summary>
    public bool IsBegun { get; private set; }

    /// <summary>Does it, or goes on with it.</summary>
    /// <param name="cancellationToken">Stops it; a later call goes on from there.</param>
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

    /// <summary>Gives it up: the region that was to leave votes again, or, if its marker is retired already, is rebuilt as any other.</summary>
    /// <exception cref="ReplicationException">It is done already, or too few regions answer now.</exception>
    public async Task GiveUpAsync(CancellationToken cancellationToken)
    {
        // The region that is to leave is asked as well. While its marker is not retired it counts as before, and with another lost nothing is decided
        // without it; afterwards it has no vote here, nor has the newcomer before it is named.
        var configuration = new ConfigurationRegister(_regions, _context.Ids, _context.Time, _context.Options, _context.Logger);
        await configuration.LookAsync(cancellationToken);
        await configuration.ChangeAsync(
            before => before?.Change == _change
                ? before! with { Change = null }
                : throw new QuorumUnavailableException($"Region {_change.Old} is not being replaced by region {_change.New}."),
            cancellationToken);
    }

    // It is done once the configuration names the newcomer, and that has all content. Anything else that fails now is left to the processes whose settings
    // list the newcomer, as with any store.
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

            // Pure, and only to refuse early. Then the newcomer is marked, which gives it no vote: a store that takes no writes must be found out
            // before the other one is given away.
            _ = Begin(before);
            await _rebuild.BeginAsync(before, cancellationToken);
            await CompareAsync(cancellationToken);
        }

        // From here on it may have been begun, also where nobody hears of it. What was given up a moment ago is not begun once more.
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

    // One region leaves, and that is the one loss that is provided for: what lacks a replica now would be one loss from being lost.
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
