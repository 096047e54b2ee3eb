using Microsoft.AspNetCore.Http.HttpResults;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Replication;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Audit;

namespace OrleansPim.Silo.AdminApi;

/// <summary>Admin routes that restore a subscriber's earlier state from the ledger's history.</summary>
internal static class RestoreEndpoints
{
    private static readonly ActionKind Undelete =
        new("bring back what a mass deletion took", AuditRule.LogAndNotify, ApprovalRule.OverLimitUnlessOwner) { Category = AccountOrderKinds.Restore };

    public static Task<IResult> RestoreAsync(
        string id, [AsParameters] RestoreQuery query, PimClient client, AdminRequest admin, CancellationToken cancellationToken) =>
        admin.RunAsync(query.ToKind() with { Category = AccountOrderKinds.Restore }, [id], async () =>
        {
            var subscriber = client.Operator.Subscriber(SubscriberId.Parse(id));
            var request = await query.ReadAsync(subscriber, cancellationToken);
            return TypedResults.Ok(RestoreReport.Of(subscriber.Id.Value, request.Sequence, await subscriber.RestoreAsync(request, cancellationToken)));
        });

    /// <summary>Returns the effect of a restore without running it. It needs the same role as the restore.</summary>
    public static async Task<Ok<RestoreReport>> PreviewAsync(
        string id, [AsParameters] RestoreQuery query, PimClient client, CancellationToken cancellationToken)
    {
        var subscriber = client.Operator.Subscriber(SubscriberId.Parse(id));
        var request = await query.ReadAsync(subscriber, cancellationToken);
        return TypedResults.Ok(RestoreReport.Of(id, request.Sequence, await subscriber.PreviewRestoreAsync(request, cancellationToken)));
    }

    public static Task<IResult> UndeleteAsync(
        string id, string? since, TimeProvider time, IIdSource ids, PimClient client, AdminRequest admin, CancellationToken cancellationToken) =>
        admin.RunAsync(Undelete, [id], async () =>
        {
            var subscriber = client.Operator.Subscriber(SubscriberId.Parse(id));
            var earliest = since is null ? (DateTimeOffset?)null : OrderedMoment.ReadTime(since, time);
            var info = await subscriber.GetInfoAsync(ReadConsistency.Linearizable, cancellationToken);
            var deletions = MassDeletion.ToUndo(info.MassDeletions, earliest);
            if (deletions.Count == 0)
                return TypedResults.Problem($"Subscriber {id} has no mass deletion to undo.", statusCode: StatusCodes.Status404NotFound);
            var result = await subscriber.History.UndoMassDeletionAsync(deletions, new RequestId(ids.NextId()), DeviceId.Administration, cancellationToken);
            var (before, last) = result.Span is { } span ? (span.First - 1, span.Last) : (info.Sequence, info.Sequence);
            var restored = result.Counts.Where(count => count.Kind != ItemKind.Collection).Sum(count => count.Count);
            var to = deletions.Min(deletion => deletion.Before);
            var done = new RestoreResult(before, last, restored, Removed: 0)
            {
                Kept = result.Kept,
                KeptItems = result.KeptItems,
                Numbered = result.Numbered,
                Expired = result.Expired,
            };
            return TypedResults.Ok(RestoreReport.Of(id, to, done));
        });
}
