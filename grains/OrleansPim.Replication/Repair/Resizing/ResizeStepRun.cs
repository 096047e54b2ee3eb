using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Pacing;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Listing;
using OrleansPim.Replication.Repair.Scrubbing;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Resizing;

/// <summary>The step that the configuration has announced, in which one region joins or leaves.</summary>
/// <param name="regions">The regions of this process.</param>
/// <param name="configuration">The configuration register.</param>
/// <param name="known">The configuration that announces the step.</param>
/// <param name="context">The clock, ids and options.</param>
/// <remarks>
/// <para>
/// The quorums before and after one step intersect, so both may decide during it. Those of two steps may be disjoint, so the step must end all decisions under
/// the old id, also by a process that is paused (rule V4). <c>tests/models/resize.pml</c> is the model.
/// </para>
/// <para>1. The markers get the new id. Under the old one, a hole or a first write in these stores counts no longer, so no further register is created.</para>
/// <para>2. Every register in a quorum of the <i>marked</i> stores is moved. That includes each blank of a creation that has already begun.</para>
/// <para>
/// 3. Leaving regions hand over their immutable blobs, and the next voters are compared. Every head that was committed under the old id precedes this.
/// </para>
/// <para>4. The markers are read again, because the listing of a store that was wiped or rolled back meanwhile proves nothing.</para>
/// <para>Only then may the configuration end the step. An attempt may be repeated, or run in two processes at once.</para>
/// </remarks>
internal sealed class ResizeStepRun(RegionSet regions, ConfigurationRegister configuration, ClusterConfiguration known, RepairContext context)
{
    private readonly ResizeStep _step = known.Resize!.Step!;
    private BlobHandover? _handover;
    private long _moved;

    /// <summary>The version of the configuration that this instance works under.</summary>
    public long Version => known.Version;

    /// <summary>The number of registers that the latest attempt has moved.</summary>
    public long Moved => Interlocked.Read(ref _moved);

    /// <summary>The failure of an attempt whose process knows another step than its configuration.</summary>
    public static QuorumUnavailableException OtherStep() => new("This process is still reading the latest step from the configuration.");

    /// <summary>Makes one attempt at parts 1 to 4.</summary>
    /// <exception cref="ReplicationException">Too few regions work now, or a register cannot be decided.</exception>
    /// <exception cref="RegionUnavailableException">A store does not respond.</exception>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var voters = regions.Voters;
        if (voters.Next is not { } next || next.ConfigurationId != _step.ConfigurationId)
            throw OtherStep();
        Interlocked.Exchange(ref _moved, 0);
        var marked = await MarkAsync(voters.Widest, cancellationToken);
        await configuration.LookAsync(cancellationToken);
        await new RegisterMove(configuration.Voters, known.Resize!, context).RunAsync(ConfigurationRegister.Name, cancellationToken);
        await MoveAllAsync(new KeyWalk(voters.Widest, context) { Stores = marked }, cancellationToken);
        if (known.Voters.Contains(_step.Region))
            await (_handover ??= new BlobHandover(voters.Current, [.. voters.Current.Regions.Where(Stays)], context)).RunAsync(marked, cancellationToken);
        await CompareAsync(next, marked, cancellationToken);
        var findings = await configuration.LookAsync(cancellationToken);
        if (regions.Regions.Where((region, index) => marked.Contains(region) && !IsMarked(findings[index])).FirstOrDefault() is { } changed)
            throw new QuorumUnavailableException($"Region {changed.Name} failed during the step.");
    }

    private bool IsMarked(MarkerFinding finding) => finding.IsListedIn(known) && finding.Marker!.ConfigurationId >= _step.ConfigurationId;

    private bool Stays(Region region) => known.Resize!.Target.Contains(region.Name);

    // A region that is to leave may be down. The marked ones must be a quorum all the same, which the listing checks.
    private async Task<List<Region>> MarkAsync(RegionSet voters, CancellationToken cancellationToken)
    {
        var failures = await Task.WhenAll(voters.Regions.Select(region => TryMarkAsync(region, cancellationToken)));
        return failures.Where((failure, index) => failure is not null && Stays(voters.Regions[index])).FirstOrDefault() is { } first
            ? throw new QuorumUnavailableException(first)
            : [.. voters.Regions.Where((_, index) => failures[index] is null)];
    }

    // Writes the step's id into the store's marker. Returns the reason for a failure, or null on success.
    private async Task<string?> TryMarkAsync(Region region, CancellationToken cancellationToken)
    {
        if (region.Standing is { HasVote: false } standing)
            return $"Region {region.Name} has no vote: {standing.Reason}";
        try
        {
            var store = new RetryingRegionStore(region, context);
            if (await store.ReadAsync(StoreMarker.Key, cancellationToken) is not { } blob
                || StoreMarker.TryRead(blob.Content.Span, region.Seals) is not { } marker || marker.Incarnation != known.Incarnations[region.Name])
                return $"Region {region.Name} has lost its marker.";
            if (marker.ConfigurationId >= _step.ConfigurationId)
                return null;
            var bytes = (marker with { ConfigurationId = _step.ConfigurationId }).ToBytes(region.Seals.Sealer);
            return await store.TryWriteAsync(StoreMarker.Key, bytes, blob.Version, cancellationToken) is null
                ? $"Another process concurrently wrote the marker of region {region.Name}."
                : null;
        }
        catch (RegionUnavailableException exception)
        {
            return $"Region {region.Name} is not responding: {exception.Message}";
        }
    }

    private async Task MoveAllAsync(KeyWalk walk, CancellationToken cancellationToken)
    {
        var move = new RegisterMove(regions, known.Resize!, context);
        var window = RequestWindow.ForBackground();
        while (await walk.NextAsync(cancellationToken) is { } stretch)
        {
            await window.ForEachAsync([.. stretch.Keys.Where(key => BlobCatalog.MethodOf(key) == RepairMethod.Register)], context.Time, async key =>
            {
                await move.RunAsync(new RegisterName(key), cancellationToken);
                Interlocked.Increment(ref _moved);
            }, cancellationToken);
            await walk.RestAsync(cancellationToken);
        }
    }

    private async Task CompareAsync(RegionSet next, List<Region> marked, CancellationToken cancellationToken)
    {
        var comparison = new Scrub(next, [.. next.Regions.Where(marked.Contains)], context);
        await comparison.RunAsync(cancellationToken);
        if (next.Regions.FirstOrDefault(region => Stays(region) && !comparison.HasCompleted(region)) is { } incomplete)
            throw new QuorumUnavailableException($"Some data could not be copied to region {incomplete.Name}. See the log and pim scrub.");
    }
}
