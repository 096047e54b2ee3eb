using System.Collections.Concurrent;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Encryption;
using OrleansPim.Replication.Repair.Listing;
using OrleansPim.Replication.Repair.Progress;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Rebuild;

/// <summary>Refills a store that lost data, under a new incarnation, and restores its vote (rule V3).</summary>
/// <remarks>
/// <para>Safety follows from the order of the steps. <see cref="StoreRenewal"/> performs the first and the last.</para>
/// <para>
/// 1. The store gets a marker with an incarnation that the configuration does not list. From then on no process counts its votes, even after a restart.
/// </para>
/// <para>
/// 2. For each register, a quorum of the other stores promises a fresh ballot and confirms the chosen value. That ballot is above the ballot of every leader
/// that this store helped to elect, so the promises that the store lost no longer matter.
/// </para>
/// <para>3. Only then is the record written to the store, and verified.</para>
/// <para>4. The configuration is changed to list the new incarnation.</para>
/// <para>A value that is committed between steps 2 and 4 is on a quorum of the others, so the store merely lags, as any replica may.</para>
/// <para>Step 2 can lose the race against a busy leader. Such registers are postponed, and each pass ends by retrying them until none is left.</para>
/// <para>
/// Content carries no vote, so it is copied after step 4. The admission marks the incarnation as lacking content, and only a pass that has seen every
/// acknowledged blob removes the mark. <c>tests/models/rebuild.pml</c> shows that this loses nothing which a later vote would have kept.
/// </para>
/// <para>
/// The silos share each pass (<see cref="SharedRebuild"/>). A rebuild is resumable: it reuses the marker of an interrupted one, and skips blobs that are
/// already stored intact. One call at a time; <see cref="Progress"/> from any thread.
/// </para>
/// </remarks>
internal sealed class RegionRebuild(
    Region target,
    RegionSet regions,
    ConfigurationRegister configuration,
    RepairContext context,
    RegionName? place = null)
{
    private readonly StoreRenewal _renewal = new(target.Name, place ?? target.Name, configuration, context);
    private readonly ConversionRestart _restart = new(target, configuration, context);
    private readonly ConcurrentDictionary<BlobKey, bool> _unavailable = [];
    private readonly DateTimeOffset _startedAt = context.Time.GetUtcNow();
    private readonly long _began = context.Time.GetTimestamp();
    private volatile SharedRebuild? _shared;
    private volatile Func<long>? _unrecorded;

    /// <inheritdoc cref="BlobRefill.Leaving"/>
    public Region? Leaving { get; init; }

    /// <summary>Lets this process share the work with other silos; <see langword="null"/> if it does not.</summary>
    public RebuildHost? Host { get; init; }

    /// <summary>The progress of the current stage, by all silos.</summary>
    public RebuildProgress Progress
    {
        get
        {
            // Blobs that were created after the count are copied too, so the number done may exceed the total.
            var (total, done) = _shared?.Counts ?? default;
            done += _unrecorded?.Invoke() ?? 0;
            return new RebuildProgress(Math.Max(done, total), done, _startedAt);
        }
    }

    /// <summary>Fills the store with everything except content, and admits it. <see cref="CatchUpAsync"/> must follow, in any process.</summary>
    /// <param name="known">The configuration, which lists the store's previous incarnation.</param>
    /// <param name="cancellationToken">Stops the rebuild. A later call resumes it.</param>
    /// <returns>The configuration that lists the new incarnation.</returns>
    /// <exception cref="ReplicationException">The other stores have no quorum now.</exception>
    /// <exception cref="RegionUnavailableException">The store does not respond.</exception>
    public async Task<ClusterConfiguration> RunAsync(ClusterConfiguration known, CancellationToken cancellationToken)
    {
        // A region that joins in a resize replaces no lost replica, so an early vote gains nothing. It gets its content before its admission.
        if (known.IsSpare(target.Name))
            return await _renewal.AdmitAsync(await FillStoreAsync(known, cancellationToken), lacksContent: false, known, cancellationToken);
        var incarnation = await FillStoreAsync(known, [RebuildPass.FillLedgers, RebuildPass.CheckLedgers], cancellationToken);
        var admitted = await _renewal.AdmitAsync(incarnation, await HasContentAsync(cancellationToken), known, cancellationToken);
        target.LacksContent = admitted.LacksContent(target.Name);
        RepairLog.RebuildEnds(context.Logger, target.Name, Progress.Done, context.Time.GetUtcNow() - _startedAt);
        return admitted;
    }

    /// <summary>Performs only step 1, which takes the store's vote away in all processes.</summary>
    /// <inheritdoc cref="RunAsync"/>
    public Task BeginAsync(ClusterConfiguration known, CancellationToken cancellationToken) => _renewal.BeginAsync(target, known, cancellationToken);

    /// <summary>Performs steps 1 to 3, and copies all content too. The store still has no vote afterwards.</summary>
    /// <returns>The incarnation that may be admitted.</returns>
    /// <inheritdoc cref="RunAsync"/>
    public Task<StoreIncarnation> FillStoreAsync(ClusterConfiguration known, CancellationToken cancellationToken) =>
        FillStoreAsync(known, [RebuildPass.FillAll, RebuildPass.CheckAll], cancellationToken);

    /// <summary>Takes part in a pass that another process has started, if there is one. It starts no pass, and admits no store.</summary>
    /// <inheritdoc cref="RunAsync"/>
    public async Task HelpAsync(ClusterConfiguration known, CancellationToken cancellationToken)
    {
        if (await SharedRebuild.FindUnfinishedAsync(target.Name, regions, context, cancellationToken) is not var (incarnation, pass)
            || await _renewal.TryJoinAsync(target, incarnation, known, cancellationToken) is not { } renewed)
            return;
        var fill = NewFill(pass, renewed, await NewViewAsync(renewed, known, cancellationToken), cancellationToken);
        await SharedFor(incarnation).RunAsync(fill, cancellationToken);
    }

    /// <summary>Copies what the store lacks after its admission: the blobs that were created since the last listing, and the content.</summary>
    /// <exception cref="ReplicationException">The other stores do not suffice now. A later call resumes it.</exception>
    /// <exception cref="RegionUnavailableException">The store does not respond.</exception>
    public async Task CatchUpAsync(CancellationToken cancellationToken)
    {
        var shared = SharedFor(target.Standing.Incarnation);
        var lacksContent = configuration.Known?.LacksContent(target.Name) == true;
        RebuildPass[] passes = lacksContent
            ? [RebuildPass.CatchUp, RebuildPass.CopyBodies, RebuildPass.FillContent, RebuildPass.CheckContent]
            : [RebuildPass.CatchUp, RebuildPass.CheckContent];
        foreach (var pass in passes)
        {
            var fill = NewFill(pass, target, regions, cancellationToken);
            await shared.RunAsync(fill, cancellationToken);
        }

        if (lacksContent)
        {
            await _renewal.CompleteAsync(shared.Incarnation, cancellationToken);
            RepairLog.ContentCopied(context.Logger, target.Name, Progress.Done, context.Time.GetUtcNow() - _startedAt);
        }

        target.Figures.Missed.ForgetUntil(_began);
        foreach (var key in _unavailable.Keys)
            target.MissWrite(key, context.Time.GetTimestamp());
    }

    private async Task<StoreIncarnation> FillStoreAsync(ClusterConfiguration known, RebuildPass[] passes, CancellationToken cancellationToken)
    {
        var renewed = await _renewal.BeginAsync(target, known, cancellationToken);
        var incarnation = renewed.Standing.Incarnation;
        RepairLog.RebuildBegins(context.Logger, target.Name, incarnation);
        var view = await NewViewAsync(renewed, known, cancellationToken);
        foreach (var pass in passes)
        {
            var fill = NewFill(pass, renewed, view, cancellationToken);
            await SharedFor(incarnation).RunAsync(fill, cancellationToken);
        }

        // A replacement region has no vote on the configuration before its admission, but gets a copy. If another store is lost right after the admission, two
        // stores still have the configuration.
        if (_renewal.IsOfNewcomer)
        {
            var fill = NewFill(passes[^1], renewed, view, cancellationToken);
            await fill.FillOneToEndAsync(ConfigurationRegister.Name.Key, cancellationToken);
        }

        return incarnation;
    }

    private SharedRebuild SharedFor(StoreIncarnation incarnation) =>
        _shared is { } shared && shared.Incarnation == incarnation ? shared : _shared = new SharedRebuild(target.Name, incarnation, Host, context);

    private RangeFill NewFill(RebuildPass pass, Region store, RegionSet view, CancellationToken cancellationToken)
    {
        var fill = new RangeFill(pass, store, view, Leaving, context, cancellationToken)
        {
            Sources = regions,
            Host = Host,
            Restart = _restart,
            OnUnavailable = NoteUnavailable,
            IsDismissed = () => !_renewal.IsOfNewcomer && configuration.Known?.Incarnations.ContainsKey(target.Name) == false,
        };
        _unrecorded = () => fill.Unrecorded;
        return fill;
    }

    private void NoteUnavailable(BlobKey key)
    {
        if (_unavailable.Count < MissedWrites.MaximumCount)
            _unavailable[key] = true;
        target.MissWrite(key, context.Time.GetTimestamp());
    }

    private async Task<bool> HasContentAsync(CancellationToken cancellationToken) =>
        await new KeyWalk(regions, context) { Range = RebuildPasses.Content }.NextAsync(cancellationToken) is { } first
        && (first.Keys.Count > 0 || first.Last != RebuildPasses.Content.Last);

    // Only in this view do stores under rebuild vote, under their new incarnations. Rule V2b needs responses from all N stores, so without them a register with
    // records on fewer than a quorum could never be finished. Other quarantined stores get new markers too, or two rebuilds would wait for each other.
    private async Task<RegionSet> NewViewAsync(Region renewed, ClusterConfiguration known, CancellationToken cancellationToken)
    {
        var view = new List<Region>();
        foreach (var region in regions.Regions)
        {
            var isForgetful = region != target && region.Standing.IsQuarantined && known.MayVote(region.Name);
            view.Add(region == target ? renewed
                : region.Standing.IsWithheld ? NewVotingView(region)
                : isForgetful ? await TryRenewAsync(region, known, cancellationToken) : region);
        }

        return regions.With(view);
    }

    // An operator suspended this store's vote, but it lost no data, so its records count in the rebuild's view.
    private static Region NewVotingView(Region region)
    {
        var view = region.NewView();
        view.Judge(RegionStanding.Voting(region.Standing.Incarnation));
        return view;
    }

    private async Task<Region> TryRenewAsync(Region region, ClusterConfiguration known, CancellationToken cancellationToken)
    {
        try
        {
            return await _renewal.BeginAsync(region, known, cancellationToken);
        }
        catch (Exception exception) when (exception is ReplicationException or RegionUnavailableException)
        {
            // That store's own rebuild will report the failure.
            return region;
        }
    }
}
