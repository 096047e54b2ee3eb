using Microsoft.AspNetCore.Http.HttpResults;
using OrleansPim.Client.Administration;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Approvals;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.AdminApi;

/// <summary>The routes for two-person approval of admin actions that affect many subscribers or cannot be undone.</summary>
internal static class ApprovalEndpoints
{
    public static void MapApprovals(this IEndpointRouteBuilder routes)
    {
        routes.MapGet("/approvals", ListAsync).Needs(OperatorRole.Viewer);
        routes.MapGet("/approvals/{approval}/subscribers", ListSubscribersAsync).Needs(OperatorRole.Operator);

        // The only action that a break-glass token may run.
        routes.MapPost("/approvals/{approval}", ApproveAsync).Needs(OperatorRole.Owner);
    }

    private static async Task<Ok<IReadOnlyList<ApprovalFigures>>> ListAsync(ApprovalStore approvals, CancellationToken cancellationToken) =>
        TypedResults.Ok<IReadOnlyList<ApprovalFigures>>([.. (await approvals.ListAsync(cancellationToken)).Select(Describe)]);

    private static async Task<Results<Ok<ApprovalSubscribers>, ProblemHttpResult>> ListSubscribersAsync(
        string approval, ApprovalStore approvals, ListedSubscribers subscribers, CancellationToken cancellationToken) =>
        await FindAsync(approvals, approval, cancellationToken) is { } request
            ? TypedResults.Ok(await subscribers.ReadAsync(request, cancellationToken))
            : Unknown(approval);

    private static Task<IResult> ApproveAsync(
        string approval, HttpContext http, ApprovalStore approvals, ListedSubscribers subscribers, AdminRequest admin, CancellationToken cancellationToken) =>
        admin.RunAsync(new ActionKind($"approve order {approval}"), async () =>
        {
            var caller = Caller.Of(http);
            if (caller == Caller.WithNodeToken)
            {
                return TypedResults.Problem(
                    "Approval requires a named owner with a personal token. The node's own token does not identify an operator.",
                    statusCode: StatusCodes.Status403Forbidden);
            }

            if (await FindAsync(approvals, approval, cancellationToken) is not { } request)
                return Unknown(approval);
            if (await subscribers.ReadAsync(request, cancellationToken) is { Unnamed: > 0 } list)
            {
                return TypedResults.Problem(
                    $"The action's subscriber list is incomplete ({list.Subscribers.Count} of {request.List?.Digest.Count}), so it cannot be reviewed. "
                    + $"Ask {request.By} to run the command again and let it finish.",
                    statusCode: StatusCodes.Status412PreconditionFailed);
            }

            return await approvals.ApproveAsync(approval, caller.Name, cancellationToken) is { } approved
                ? TypedResults.Ok(Describe(approved))
                : TypedResults.Problem(
                    "You cannot approve your own admin action. Another operator with the role owner must approve it.",
                    statusCode: StatusCodes.Status403Forbidden);
        });

    private static async Task<ApprovalRequest?> FindAsync(ApprovalStore approvals, string id, CancellationToken cancellationToken) =>
        (await approvals.ListAsync(cancellationToken)).FirstOrDefault(one => one.Id == id);

    private static ProblemHttpResult Unknown(string id) => TypedResults.Problem(
        $"No admin action {id} is waiting for approval. The request may have expired; "
        + "ask the operator to run the command again.", statusCode: StatusCodes.Status404NotFound);

    private static ApprovalFigures Describe(ApprovalRequest request) => new(
        request.Id, request.By, request.What, request.Whom, request.Why, request.At, request.EndsAt, request.ApprovedBy)
    {
        FirstApprovedBy = request.FirstApprovedBy,
        Subscribers = request.List?.Digest.Count,
        SomeSubscribers = request.List?.Some ?? [],
    };
}
