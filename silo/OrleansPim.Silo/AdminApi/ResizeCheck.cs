using OrleansPim.Client.Administration;
using OrleansPim.Silo.Processes;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.AdminApi;

/// <summary>Finds the processes that would stop serving at the first step of a resize.</summary>
/// <remarks>The safety of the data does not depend on this check, which sees only the silos and gateways of one cluster.</remarks>
/// <param name="list">The cluster's processes.</param>
/// <param name="role">The role of this process.</param>
/// <param name="time">The clock.</param>
internal sealed class ResizeCheck(IProcessListGrain list, NodeRole role, TimeProvider time)
{
    /// <summary>A new list is complete after 10 s, and <c>pim</c> waits 30 s for the response.</summary>
    private const int MaximumPauses = 15;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>Returns the refusal; <see langword="null"/> if all processes list five regions.</summary>
    public async Task<string?> FindObstacleAsync(CancellationToken cancellationToken)
    {
        if (await AwaitListAsync(cancellationToken) is not { } seen)
            return "The list of processes is incomplete, because a silo has restarted. Try again in a minute.";
        var live = seen.Where(one => !one.HasEnded && one.Silence.TotalSeconds <= ProcessFigures.MaximumSilence);
        var unprepared = live.Select(one => one.Process).Where(process => process.Regions is null or 3).ToList();
        if (unprepared.Count == 0)
            return null;
        var names = unprepared.Select(process => $"the {process.Role} at {process.Administration ?? process.Host}");
        return $"These processes list only three regions, and would stop serving: {string.Join(", ", names)}. "
            + "List all five regions in their settings, and restart them one at a time.";
    }

    // The restarts that precede a resize also restart the list. A single node has no other process to wait for.
    private async Task<IReadOnlyList<ProcessSighting>?> AwaitListAsync(CancellationToken cancellationToken)
    {
        if (role == NodeRole.All)
            return await list.GetAsync(cancellationToken);
        var seen = await list.GetCompleteAsync(cancellationToken);
        for (var pauses = 0; seen is null && pauses < MaximumPauses; pauses++)
        {
            await Task.Delay(Pause, time, cancellationToken);
            seen = await list.GetCompleteAsync(cancellationToken);
        }

        return seen;
    }
}
