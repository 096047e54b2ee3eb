using Microsoft.AspNetCore.Http.HttpResults;
using OrleansPim.Client.Administration;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Diagnoses;
using OrleansPim.Silo.Monitoring;
using OrleansPim.Silo.Regions;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.AdminApi;

/// <summary>Serves <c>pim region compact</c>: rewrites the files of the folder regions one at a time, each only while all other regions take writes.</summary>
internal static class CompactionEndpoint
{
    private const string Status = "pim status";

    private static readonly TimeSpan CatchUpLimit = TimeSpan.FromHours(1);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    // A region with one of these diagnoses may still answer reads and have its vote.
    private static readonly DiagnosisKind[] Failing =
        [DiagnosisKind.Unreachable, DiagnosisKind.Missing, DiagnosisKind.Denied, DiagnosisKind.ReadOnly, DiagnosisKind.Full, DiagnosisKind.Malformed];

    public static void MapCompaction(this IEndpointRouteBuilder routes) => routes.MapPost("/compaction", CompactAsync).NeedsToAct(OperatorRole.Operator);

    private static Task<IResult> CompactAsync(
        FolderCompaction folders, RegionReporter reporter, TimeProvider time, AdminRequest admin, CancellationToken cancellationToken) =>
        admin.RunAsync(new ActionKind("rewrite the files of the folder regions"), async () =>
        {
            if (!folders.TryBegin())
                return Refuse("Another compaction is running or stopping, and nothing was changed. Wait until it has ended.", Status);
            try
            {
                return await CompactAllAsync(folders, reporter, time, cancellationToken);
            }
            finally
            {
                folders.End();
            }
        });

    private static async Task<IResult> CompactAllAsync(
        FolderCompaction folders, RegionReporter reporter, TimeProvider time, CancellationToken cancellationToken)
    {
        var done = new List<CompactionReport>();
        foreach (var region in folders.Regions)
        {
            var unchanged = $"Region {region} was not compacted, and no data was changed.";
            if (!await WaitForRegionsAsync(reporter, time, isFirst: done.Count == 0, cancellationToken))
                return Refuse($"{unchanged} Not all regions are writable, voting and complete.", Status);
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var compaction = folders.CompactAsync(region, stop.Token);
            var failed = await WatchOthersAsync(region, compaction, reporter, time);
            await stop.CancelAsync();
            try
            {
                done.Add(new CompactionReport(region, await compaction));
            }
            catch (RegionUnavailableException failure)
            {
                return failed is null
                    ? Refuse($"{unchanged} {failure.Message}", "pim region compact")
                    : Refuse($"{unchanged} It has to take writes again, because region {failed} has failed.", Status);
            }
        }

        return TypedResults.Ok(done);
    }

    // Returns the first other region that fails before the compaction ends.
    private static async Task<string?> WatchOthersAsync(string region, Task compaction, RegionReporter reporter, TimeProvider time)
    {
        while (await Task.WhenAny(compaction, Task.Delay(Pause, time, CancellationToken.None)) != compaction)
        {
            if (reporter.Report().Regions.FirstOrDefault(other => other.Name != region && !TakesWrites(other)) is { } failed)
                return failed.Name;
        }

        return null;
    }

    // Waits until the region that was just compacted has caught up on the writes that it missed. Before the first compaction, a failed region ends the wait.
    private static async Task<bool> WaitForRegionsAsync(RegionReporter reporter, TimeProvider time, bool isFirst, CancellationToken cancellationToken)
    {
        for (var begun = time.GetTimestamp(); time.GetElapsedTime(begun) < CatchUpLimit; await Task.Delay(Pause, time, cancellationToken))
        {
            var regions = reporter.Report().Regions;
            if (regions.All(region => TakesWrites(region) && region is { Complete: true, Rebuild: null }))
                return true;
            if (isFirst && !regions.All(TakesWrites))
                break;
        }

        return false;
    }

    private static bool TakesWrites(RegionReport region) =>
        region is { Available: true, HasVote: true } && !Array.Exists(Failing, kind => kind.Name() == region.Diagnosis?.Kind);

    private static ProblemHttpResult Refuse(string reason, string command) =>
        TypedResults.Problem($"{reason} Next step:\n  {command}", statusCode: StatusCodes.Status412PreconditionFailed);
}
