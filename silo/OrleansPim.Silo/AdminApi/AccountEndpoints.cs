using Microsoft.AspNetCore.Http.HttpResults;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Identity;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.AdminApi;

/// <summary>Deletes accounts and brings them back, for operators.</summary>
internal static class AccountEndpoints
{
    public static void MapAccounts(this IEndpointRouteBuilder routes)
    {
        routes.MapDelete("/subscribers/{id}", DeleteAsync)
            .Needs(OperatorRole.Support, new OrderText("delete the account") { IsTold = true, IsGrave = OrderText.Always });
        routes.MapPost("/subscribers/{id}/return", ReturnAsync).Needs(OperatorRole.Support, AccountOrders.ReturnAccount);
    }

    private static async Task<Ok<AccountDeleted>> DeleteAsync(string id, PimClient client, CancellationToken cancellationToken)
    {
        var deletion = await client.Subscriber(SubscriberId.Parse(id)).DeleteAccountAsync(cancellationToken);
        return TypedResults.Ok(new AccountDeleted(id, deletion.At, deletion.GoneAt));
    }

    private static async Task<NoContent> ReturnAsync(string id, PimClient client, CancellationToken cancellationToken)
    {
        await client.Subscriber(SubscriberId.Parse(id)).ReturnAccountAsync(cancellationToken);
        return TypedResults.NoContent();
    }
}
