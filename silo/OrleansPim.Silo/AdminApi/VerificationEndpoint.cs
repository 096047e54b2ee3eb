using Microsoft.AspNetCore.Http.HttpResults;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.Verification;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Stores;
using OrleansPim.Replication.Verification;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.AdminApi;

/// <summary>Reads one subscriber whole, for operators.</summary>
internal static class VerificationEndpoint
{
    public static void MapVerification(this IEndpointRouteBuilder routes)
    {
        routes.MapGet("/subscribers/{id}/verification", VerifyAsync).Needs(OperatorRole.Support);
        routes.MapGet("/subscribers/{id}/garbage", FindGarbageAsync).Needs(OperatorRole.Operator);
        routes.MapPost("/subscribers/{id}/garbage", CollectGarbageAsync).NeedsToAct(OperatorRole.Operator);
    }

    private static Task<IResult> CollectGarbageAsync(
        string id, double? grace, SubscriberGarbage garbage, PimClient client, HttpContext http, AdminRequest admin, CancellationToken cancellationToken)
    {
        // With a short grace period, data that an operator has just made unreachable is deleted for good. The log shows the period as it was typed.
        var approval = grace < SubscriberGarbage.DefaultGrace.TotalSeconds ? ApprovalRule.Always : ApprovalRule.Never;
        return admin.RunAsync(new ActionKind($"collect garbage {http.Request.Query["grace"]}", AuditRule.LogHourly, approval), [id], async () =>
        {
            var subscriber = SubscriberId.Parse(id);
            if (grace is not (null or (>= 0 and <= CollectionReport.MaximumGrace)))
                throw new InvalidException(InvalidReason.Limit, $"The grace period must be 0 to {CollectionReport.MaximumGrace} seconds.");

            // What only the lost changes name looks like garbage, and is all that could bring them back with their head.
            var standing = await client.Subscriber(subscriber).GetStandingAsync(cancellationToken);
            if (standing.Hold is { } hold)
                throw new UnavailableException(
                    $"The subscriber is on hold ({hold.Reason}). Garbage is not collected, because it may help to recover the missing data.");
            if (standing.IsLeaving)
                await client.Subscriber(subscriber).DeleteAccountAsync(cancellationToken);
            RegionTraffic.AttributeTo(TrafficCause.Gc);
            var collected = await garbage.CollectAsync(
                subscriber, standing.Sequence ?? 0, grace is { } seconds ? TimeSpan.FromSeconds(seconds) : SubscriberGarbage.DefaultGrace, cancellationToken);
            return TypedResults.Ok(new CollectionReport(
                subscriber.Value,
                collected.Condemned,
                collected.Deleted.Copies,
                collected.Deleted.Bytes,
                collected.Waiting,
                [.. collected.Failures.Select(failure => $"{failure.Key}: {failure.Value}")]));
        });
    }

    private static async Task<Ok<GarbageReport>> FindGarbageAsync(string id, SubscriberGarbage garbage, CancellationToken cancellationToken)
    {
        RegionTraffic.AttributeTo(TrafficCause.Gc);
        var subscriber = SubscriberId.Parse(id);
        var found = await garbage.FindAsync(subscriber, cancellationToken);
        return TypedResults.Ok(new GarbageReport(
            subscriber.Value,
            [.. found.GroupBy(blob => blob.Key.Value.Split('/')[0]).Select(kind => new GarbageKind(kind.Key, kind.Count(), kind.Sum(blob => blob.Value)))]));
    }

    private static async Task<Ok<VerificationReport>> VerifyAsync(
        string id, SubscriberVerification verification, CancellationToken cancellationToken)
    {
        RegionTraffic.AttributeTo(TrafficCause.Scrub);
        var subscriber = SubscriberId.Parse(id);
        var findings = await verification.RunAsync(subscriber, cancellationToken);
        return TypedResults.Ok(new VerificationReport(
            subscriber.Value,
            findings.ProblemCount == 0,
            findings.Entries,
            [.. findings.Blobs.Select(kind => new VerifiedKind(kind.Key, kind.Value.Blobs, kind.Value.Bytes, ReplicasOf(findings, kind.Key)))],
            findings.ProblemCount,
            findings.Problems));
    }

    private static List<VerifiedReplicas> ReplicasOf(VerificationFindings findings, string kind) =>
    [
        .. from replica in findings.Replicas
           where replica.Key.Kind == kind
           group replica by replica.Key.Region into region
           let counts = region.ToDictionary(replica => replica.Key.Finding, replica => replica.Value)
           select new VerifiedReplicas(
               region.Key,
               counts.GetValueOrDefault(ReplicaFinding.Intact),
               counts.GetValueOrDefault(ReplicaFinding.Missing),
               counts.GetValueOrDefault(ReplicaFinding.Damaged),
               counts.GetValueOrDefault(ReplicaFinding.Behind),
               counts.GetValueOrDefault(ReplicaFinding.Unavailable)),
    ];
}
