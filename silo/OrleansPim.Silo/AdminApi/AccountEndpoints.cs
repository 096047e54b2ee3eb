using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.AdminApi;

/// <summary>Deletes accounts and brings them back, for operators.</summary>
internal static class AccountEndpoints
{
    private static readonly ActionKind Return =
        new("bring the deleted account back", AuditRule.LogAndNotify, ApprovalRule.OverLimitUnlessOwner) { Category = AccountOrderKinds.ReturnAccount };

    public static void MapAccounts(this IEndpointRouteBuilder routes)
    {
        routes.MapDelete("/subscribers/{id}", DeleteAsync).NeedsToAct(OperatorRole.Support);
        routes.MapPost("/subscribers/{id}/return", ReturnAsync).NeedsToAct(OperatorRole.Support);
    }

    private static Task<IResult> DeleteAsync(string id, PimClient client, AdminRequest admin, CancellationToken cancellationToken) =>
        admin.RunAsync(new ActionKind("delete the account", AuditRule.LogAndNotify, ApprovalRule.Always), [id], async () =>
        {
            var deletion = await client.Subscriber(SubscriberId.Parse(id)).DeleteAccountAsync(cancellationToken);
            return TypedResults.Ok(new AccountDeleted(id, deletion.At, deletion.GoneAt));
        });

    private static Task<IResult> ReturnAsync(string id, PimClient client, AdminRequest admin, CancellationToken cancellationToken) =>
        admin.RunAsync(Return, [id], async () =>
        {
            await client.Subscriber(SubscriberId.Parse(id)).ReturnAccountAsync(cancellationToken);
            return TypedResults.NoContent();
        });
}
