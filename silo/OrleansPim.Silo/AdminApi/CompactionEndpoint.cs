using Microsoft.AspNetCore.Http.HttpResults;
using OrleansPim.Client.Administration;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Monitoring;
using OrleansPim.Silo.Regions;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.AdminApi;

/// <summary>Serves <c>pim region compact</c>: rewrites the files of the folder regions one at a time, each only while all regions are complete.</summary>
internal static class CompactionEndpoint
{
    private static readonly TimeSpan CatchUpLimit = TimeSpan.FromHours(1);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    public static void MapCompaction(this IEndpointRouteBuilder routes) => routes.MapPost("/compaction", CompactAsync).NeedsToAct(OperatorRole.Operator);

    private static Task<IResult> CompactAsync(
        FolderCompaction folders, RegionReporter reporter, TimeProvider time, AdminRequest admin, CancellationToken cancellationToken) =>
        admin.RunAsync(new ActionKind("rewrite the files of the folder regions"), async () =>
        {
            var done = new List<CompactionReport>();
            foreach (var region in folders.Regions)
            {
                if (!await WaitForRegionsAsync(reporter, time, isFirst: done.Count == 0, cancellationToken))
                    return Refuse(region, "Not all regions are available, voting and complete.", "pim status");
                try
                {
                    done.Add(new CompactionReport(region, await folders.CompactAsync(region, cancellationToken)));
                }
                catch (RegionUnavailableException failure)
                {
                    return Refuse(region, failure.Message, "pim region compact");
                }
            }

            return (IResult)TypedResults.Ok(done);
        });

    // The region that was just compacted has missed writes. A region that fails before the first compaction is not waited for.
    private static async Task<bool> WaitForRegionsAsync(RegionReporter reporter, TimeProvider time, bool isFirst, CancellationToken cancellationToken)
    {
        for (var begun = time.GetTimestamp(); time.GetElapsedTime(begun) < CatchUpLimit; await Task.Delay(Pause, time, cancellationToken))
        {
            var regions = reporter.Report().Regions;
            if (regions.All(region => region is { Available: true, HasVote: true, Complete: true, Rebuild: null }))
                return true;
            if (isFirst && regions.Any(region => !region.Available || !region.HasVote))
                break;
        }

        return false;
    }

    private static ProblemHttpResult Refuse(string region, string cause, string command) => TypedResults.Problem(
        $"Region {region} was not compacted, and no data was changed. {cause} Next step:\n  {command}", statusCode: StatusCodes.Status412PreconditionFailed);
}
