using Google.Protobuf;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Listing;
using OrleansPim.Replication.Repair.Rebuild;
using OrleansPim.Replication.Repair.Wire;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Progress;

/// <summary>Runs the passes that fill one incarnation of a store. The silos share their key ranges through one register.</summary>
/// <remarks>
/// <para>Unlike the scrub's progress, this one decides when a store may vote. So it records only facts, and no fault of the register can add one:</para>
/// <para>1. A value counts only for the incarnation that it names. A step is recorded after the store has shown that marker again.</para>
/// <para>2. A claim proves nothing. When its owner dies or its lease ends, another silo repeats the step.</para>
/// <para>3. A value that is lost, damaged, malformed or rolled back lacks facts, so work is repeated. Running silos write back the facts that they know.</para>
/// <para>4. A forged value needs the integrity key, or a deployment without one, in which the configuration itself can be forged.</para>
/// <para>While the register cannot be written, this process continues in memory. One call at a time; <see cref="Counts"/> from any thread.</para>
/// </remarks>
internal sealed class SharedRebuild(RegionName region, StoreIncarnation incarnation, RebuildHost? host, RepairContext context)
{
    /// <summary>A pass that only lists is several times faster, so it takes this many ranges of the pass that it checks as one.</summary>
    private const int CheckedRanges = 4;

    private static readonly TimeSpan ShortestPoll = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestPoll = TimeSpan.FromSeconds(5);

    private volatile RebuildState _state = new() { Incarnation = ByteString.CopyFrom(incarnation.Value.ToByteArray()) };
    private volatile RebuildPass _counted;
    private bool _isDetached;
    private long _worker;

    /// <summary>The incarnation that is being filled.</summary>
    public StoreIncarnation Incarnation => incarnation;

    /// <summary>The number of keys in the latest filling pass, and how many of them the silos have recorded as done.</summary>
    public (long Total, long Done) Counts => Find(_state, _counted) is { } pass
        ? (Math.Max(pass.Keys, 0), pass.IsFinished ? Math.Max(pass.Keys, new PassPlan(pass).Done) : new PassPlan(pass).Done)
        : default;

    private long Now => context.Time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>The name of a region's register.</summary>
    public static RegisterName NameOf(RegionName region) => new(new BlobKey(BlobCatalog.RebuildPrefix + region.Value));

    /// <summary>Returns a pass that precedes the vote, and that some silo has planned and none has finished.</summary>
    /// <exception cref="ReplicationException">The register cannot be read now.</exception>
    public static async Task<(StoreIncarnation Incarnation, RebuildPass Pass)?> FindUnfinishedAsync(
        RegionName region, RegionSet regions, RepairContext context, CancellationToken cancellationToken) =>
        await NewRegister(region, regions, context).ReadAsync(cancellationToken) is { Incarnation.Length: 16 } state
        && state.Passes.FirstOrDefault(pass => !pass.IsFinished && pass.Pass is > 0 and < (int)RebuildPass.CatchUp) is { } unfinished
            ? (new StoreIncarnation(new Guid(state.Incarnation.Span)), (RebuildPass)unfinished.Pass)
            : null;

    /// <summary>Works on a pass until this silo and the others have finished it.</summary>
    /// <exception cref="ReplicationException">The work failed. A later call, or another silo, continues it.</exception>
    /// <exception cref="RegionUnavailableException">The store does not respond.</exception>
    public async Task RunAsync(RangeFill fill, CancellationToken cancellationToken)
    {
        var register = host is null ? null : NewRegister(region, fill.Regions, context);
        _worker = host?.BeginWorker() ?? 0;
        try
        {
            await PlanAsync(register, fill, cancellationToken);
            await WorkAsync(register, fill, cancellationToken);
        }
        catch (Exception exception) when (exception is ReplicationException or RegionUnavailableException && Find(_state, fill.Pass) is not null)
        {
            // The cause may be in this silo, so another one must get the range.
            await ChangeAsync(register, fill.Pass, Release, cancellationToken);
            throw;
        }
        finally
        {
            host?.EndWorker(_worker);
        }
    }

    private async Task PlanAsync(ProgressRegister<RebuildState>? register, RangeFill fill, CancellationToken cancellationToken)
    {
        _counted = fill.Pass.Checked() ?? fill.Pass;
        await ReadAsync(register, cancellationToken);
        if (Find(_state, fill.Pass) is not null)
            return;
        var state = _state.Clone();
        if (Find(state, _counted) is { } filled)
        {
            state.Passes.Add(PassPlan.New(fill.Pass, [.. new PassPlan(filled).Bounds.Where((_, index) => (index + 1) % CheckedRanges == 0)], filled.Keys));
        }
        else
        {
            // Silos that start together each make a survey. The first plan that is stored counts.
            var survey = new KeySurvey(context);
            var sources = ReadOrder.Of(fill.Regions, context.Time).Where(source => source.Name != region && source.Standing.HasVote);
            await survey.RunAsync(sources.OrderBy(source => source.Standing.IsForgetful || source.LacksContent), fill.Pass.Scope(), cancellationToken);
            state.Passes.Add(PassPlan.New(fill.Pass, survey.Bounds, survey.Keys));
        }

        _state = state;
    }

    private async Task WorkAsync(ProgressRegister<RebuildState>? register, RangeFill fill, CancellationToken cancellationToken)
    {
        var (step, idleSince) = (default(PassStep), context.Clock.Timestamp);
        while (Find(_state, fill.Pass) is { IsFinished: false } pass)
        {
            if (step is not null || FindFree(pass) is not null)
            {
                var claimed = await RecordAndClaimAsync(register, fill.Pass, step, cancellationToken);
                var room = PassPlan.MaximumPostponed - Find(_state, fill.Pass)!.Postponed.Count;
                step = claimed is { } keys ? await fill.StepAsync(keys, room, cancellationToken) : null;
                idleSince = context.Clock.Timestamp;
            }
            else if (new PassPlan(pass).Unfinished.Any())
            {
                var poll = Math.Clamp(context.Clock.ElapsedSince(idleSince).Ticks / 8, ShortestPoll.Ticks, LongestPoll.Ticks);
                await context.Clock.DelayAsync(TimeSpan.FromTicks(poll), cancellationToken);
                await fill.ConfirmAsync(cancellationToken);
                await ReadAsync(register, cancellationToken);
            }
            else
            {
                await FinishAsync(register, fill, pass, cancellationToken);
            }
        }
    }

    private async Task<KeyRange?> RecordAndClaimAsync(
        ProgressRegister<RebuildState>? register, RebuildPass which, PassStep? step, CancellationToken cancellationToken)
    {
        KeyRange? claimed = null;
        await ChangeAsync(register, which, Change, cancellationToken);
        return claimed;

        void Change(PassState pass)
        {
            if (step is not null)
                new PassPlan(pass).Record(step);
            Release(pass);
            var free = FindFree(pass);
            claimed = free?.Remaining;
            if (free is { Range: var range })
                (range.Owner, range.Worker, range.ClaimedAt) = (host?.Self ?? string.Empty, _worker, Now);
            pass.IsFinished |= pass.Postponed.Count == 0 && !new PassPlan(pass).Unfinished.Any();
        }
    }

    // Every silo retries the postponed registers, so the one that is nearest to the regions can hit a leader's pause.
    private async Task FinishAsync(ProgressRegister<RebuildState>? register, RangeFill fill, PassState seen, CancellationToken cancellationToken)
    {
        await fill.FillPostponedAsync(seen.Postponed.Select(key => new BlobKey(key)), cancellationToken);
        await ChangeAsync(
            register,
            fill.Pass,
            pass => pass.IsFinished |= !new PassPlan(pass).Unfinished.Any() && !pass.Postponed.Except(seen.Postponed).Any(),
            cancellationToken);
    }

    private (KeyRange Remaining, PassRange Range)? FindFree(PassState pass) =>
        new PassPlan(pass).Unfinished.Where(one => !IsTaken(one.Range)).Take(1).ToList() is [var free] ? free : null;

    private bool IsTaken(PassRange range) => range.Owner.Length > 0 && !IsOwn(range) && !host!.HasEnded(range.Owner, range.Worker)
        && Math.Abs((double)Now - range.ClaimedAt) < SharedProgress.Lease.TotalMilliseconds;

    private bool IsOwn(PassRange range) => range.Owner == host?.Self && range.Worker == _worker;

    private void Release(PassState pass)
    {
        foreach (var range in pass.Ranges.Where(IsOwn))
            (range.Owner, range.Worker, range.ClaimedAt) = (string.Empty, 0, 0);
    }

    private async Task ReadAsync(ProgressRegister<RebuildState>? register, CancellationToken cancellationToken)
    {
        try
        {
            if (register is not null)
                _state = MergeInto(await register.ReadAsync(cancellationToken));
        }
        catch (ReplicationException)
        {
            // The next change reports a lasting failure. Until then, the claims in memory expire.
        }
    }

    private async Task ChangeAsync(ProgressRegister<RebuildState>? register, RebuildPass pass, Action<PassState> change, CancellationToken cancellationToken)
    {
        try
        {
            if (register is not null)
            {
                // Without the retries, silos that lose their races would all take the same range.
                _state = await (_isDetached ? StoreAsync() : new BoundedRetry(context).RunAsync(StoreAsync, cancellationToken));
                _isDetached = false;
                return;
            }
        }
        catch (ReplicationException exception)
        {
            if (!_isDetached)
                RepairLog.RebuildNotShared(context.Logger, region, exception.Message);
            _isDetached = true;
        }

        _state = Apply(stored: null);

        async ValueTask<RebuildState> StoreAsync() => await register.ChangeAsync(Apply, cancellationToken);

        RebuildState Apply(RebuildState? stored)
        {
            var state = MergeInto(stored);
            change(Find(state, pass)!);
            return state;
        }
    }

    private RebuildState MergeInto(RebuildState? stored)
    {
        var known = _state.Clone();
        if (stored is null || stored.Incarnation != known.Incarnation || !IsWellFormed(stored))
            return known;
        foreach (var pass in known.Passes)
        {
            if (Find(stored, (RebuildPass)pass.Pass) is { } same)
                new PassPlan(same).Merge(pass);
            else
                stored.Passes.Add(pass);
        }

        return stored;
    }

    private static bool IsWellFormed(RebuildState state) => state.Passes.All(pass => new PassPlan(pass).IsWellFormed);

    private static PassState? Find(RebuildState state, RebuildPass pass) => state.Passes.FirstOrDefault(one => one.Pass == (int)pass);

    private static ProgressRegister<RebuildState> NewRegister(RegionName region, RegionSet regions, RepairContext context) =>
        new(NameOf(region), RebuildState.Parser, static state => state.ToByteArray(), regions, context);
}
