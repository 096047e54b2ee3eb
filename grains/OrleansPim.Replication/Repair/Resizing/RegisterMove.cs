using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Rebuild;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Resizing;

/// <summary>Moves registers from the current voters to the next ones: a quorum of the next voters accepts the chosen value under their id.</summary>
/// <remarks>
/// That quorum shares a region with every quorum of the current voters. So it finds every chosen value, and its records end all decisions under the old id
/// (rule V4). Without a value, its promises do. Thread-safe.
/// </remarks>
internal sealed class RegisterMove
{
    private readonly RegionSet _next;
    private readonly RepairContext _context;
    private readonly BoundedRetry _retry;
    private readonly bool _isCancelled;
    private volatile BlobRefill? _joining;

    /// <summary>Prepares the moves, without calling a store.</summary>
    /// <param name="regions">The regions.</param>
    /// <param name="resize">The resize, with a step in progress.</param>
    /// <param name="context">The clock, ids and options.</param>
    /// <exception cref="QuorumUnavailableException">The regions are not at that step.</exception>
    public RegisterMove(RegionSet regions, RegionResize resize, RepairContext context)
    {
        var ((current, next), step) = (regions.Voters, resize.Step!);
        _retry = new BoundedRetry(context);
        _isCancelled = !resize.Target.Contains(step.Region);
        (_next, _context) = (next?.ConfigurationId == step.ConfigurationId ? next : throw ResizeStepRun.OtherStep(), context);
        if (_next.Regions.Except(current.Regions).FirstOrDefault() is { Standing.HasVote: true } joining)
            _joining = new BlobRefill(joining, regions, context, RepairReason.Scrub);
    }

    /// <summary>Moves one register, and waits for a pause of its leader if necessary.</summary>
    /// <exception cref="ReplicationException">The register cannot be decided now.</exception>
    public async Task RunAsync(RegisterName name, CancellationToken cancellationToken)
    {
        while (!await IsMovedAsync(name, cancellationToken) && !await TryMoveAsync(name, cancellationToken))
            await _context.Clock.DelayAsync(_context.Options.LaneDelay, cancellationToken);
    }

    // A quorum must agree on one value under the new id. The id alone proves too little, because the records might be from different failed attempts.
    private async Task<bool> IsMovedAsync(RegisterName name, CancellationToken cancellationToken)
    {
        var answers = await Task.WhenAll(_next.Regions.Select(
            region => ReplicaReader.ReadAsync(region, name, _next.ConfigurationId, _context.Clock, cancellationToken)));
        return answers.Where(answer => answer.Kind == AnswerKind.Record && answer.Record!.ConfigurationId == _next.ConfigurationId)
            .CountBy(answer => answer.Record!.Accepted).Any(same => same.Value >= _next.Quorum.Size);
    }

    private async Task<bool> TryMoveAsync(RegisterName name, CancellationToken cancellationToken)
    {
        try
        {
            await FillJoiningAsync(name, cancellationToken);
            await using var register = new QuorumRegister(name, _next, _context.Ids, _context.Time, _context.Options, _context.Logger);
            await _retry.RunAsync(() => register.RepairAsync(cancellationToken), cancellationToken);
            await register.FlushAsync(_context.Clock.Patience);
            return true;
        }
        catch (QuorumUnavailableException exception) when (exception.IsLostRace)
        {
            return false;
        }
    }

    // A hole is no vote. If the register moved before the joining region had it, the failure of one other region would make it unavailable.
    private async Task FillJoiningAsync(RegisterName name, CancellationToken cancellationToken)
    {
        try
        {
            if (_joining is { } joining)
                await joining.FillBlobAsync(name.Key, cancellationToken);
        }
        catch (RegionUnavailableException) when (_isCancelled)
        {
            // The region leaves again in a later step, so the others, which are a quorum, must not wait for it.
            _joining = null;
        }
    }
}
