using Microsoft.AspNetCore.Mvc;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Subscribers;

namespace OrleansPim.Silo.AdminApi;

/// <summary>Lets operators end the listing pauses of a list of subscribers, in place of their owners.</summary>
internal static class ResumeListingsEndpoint
{
    private static readonly ActionKind Resume =
        new("resume the listings, so that devices delete what the account lacks", AuditRule.LogAndNotify, ApprovalRule.Always);

    public static void MapResumeListings(this IEndpointRouteBuilder routes) =>
        routes.MapPost("/resume-listings", ResumeAsync).NeedsToAct(OperatorRole.Operator);

    private static Task<IResult> ResumeAsync(
        [FromBody] string[] ids, bool? dryRun, SubscriberRound round, PimClient client, AdminRequest admin, CancellationToken cancellationToken)
    {
        var isDryRun = dryRun == true;
        return admin.RunAsync(Resume, ids, isDryRun, async () => await SubscriberListEndpoints.TreatAsync(
            ids, round, (id, stop) => ResumeOneAsync(client, id, isDryRun, stop), SubscriberListEndpoints.MaximumParallel, cancellationToken));
    }

    private static async Task<ResumedListings?> ResumeOneAsync(PimClient client, string id, bool isDryRun, CancellationToken cancellationToken)
    {
        var subscriber = client.Operator.Subscriber(SubscriberId.Parse(id));
        var info = await subscriber.GetInfoAsync(ReadConsistency.Linearizable, cancellationToken);
        if (info.ListingPause is not { } pause)
            return null;
        var isResumed = isDryRun || await subscriber.Access.ResumeListingsAsync(pause.Since, DeviceId.Administration, cancellationToken);
        return isResumed ? new ResumedListings(id, pause.Since) : throw new ConflictException("The listings have just been paused again.");
    }
}
