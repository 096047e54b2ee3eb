using System.Globalization;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Pages;
using OrleansPim.Silo.AdminApi;
using OrleansPim.Silo.Desk.Frame;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Subscribers.Accounts;

namespace OrleansPim.Silo.Desk.Orders;

/// <summary>The desk after a theft: securing the account, who may use single sign-on, and what has changed.</summary>
internal static partial class SecuringOrders
{
    private static readonly ActionKind Block = AccountActions.Access(ActionHistory.BlockText, AccountOrderKinds.Secure);
    private static readonly ActionKind Refuse = AccountActions.Access(ActionHistory.RefuseText, AccountOrderKinds.Secure);
    private static readonly ActionKind Unblock = new("allow single sign-on again", AuditRule.LogAndNotify, ApprovalRule.OverLimit);
    private static readonly ActionKind Admit = new("admit a refused single sign-on identity", AuditRule.LogAndNotify, ApprovalRule.OverLimit);

    public static void MapSecuringOrders(this IEndpointRouteBuilder desk)
    {
        desk.MapGet("/{id}/security", ShowAsync);
        desk.MapOrderForAnyAccount("/{id}/secure", AccountActions.Secure, (visit, id) => SecureAsync(visit, id, first: null));
        desk.MapOrderForAnyAccount("/{id}/provider/block", Block, (visit, id) => SecureAsync(visit, id, new BlockProvider(IsBlocked: true)));
        desk.MapOrder("/{id}/provider/refuse", _ => Refuse, PrepareRefusal);
        desk.MapOrder("/{id}/provider/unblock", _ => Unblock, press => Allow(press, new BlockProvider(IsBlocked: false)));
        desk.MapOrder("/{id}/provider/admit/{key}", _ => Admit, PrepareAdmission);
    }

    /// <summary>An identity as a part of a path.</summary>
    public static string NameOf(RefusedIdentity identity) => identity.Key.ToString("x16", CultureInfo.InvariantCulture);

    private static async Task<PageResult> ShowAsync(DeskVisit visit)
    {
        var customer = await visit.ReadCustomerAsync();
        return visit.Show<SecurityPage>(customer, new SecurityView(await ReadChangesAsync(visit, customer)));
    }

    // The page's actions must stay available without the history. Until the upgrade is finalized, the silo may not know the call.
    private static async Task<IReadOnlyList<AccessChange>?> ReadChangesAsync(DeskVisit visit, Customer customer)
    {
        if (customer.Info.DeletedAt is not null || customer.Access.Provider is null)
            return null;
        try
        {
            return await visit.Subscriber.Access.GetChangesAsync(visit.Stop);
        }
        catch (PimException exception)
        {
            var logger = visit.Get<ILogger<SecurityView>>();
            LogChangesUnread(logger, exception);
            return null;
        }
    }

    // The provider is closed first, so that securing ends the sessions that began until then.
    private static async Task<IResult> SecureAsync(DeskVisit visit, RequestId requestId, AccountChange? first)
    {
        var (id, control) = (visit.Subscriber.Id, visit.Get<AccountControl>());
        if (first is not null)
            await control.ChangeAsync(id, first, visit.Stop);
        await control.SecureAsync(id, requestId, visit.Stop);
        if ((await visit.Subscriber.GetStandingAsync(visit.Stop)).Hold is not null)
            return visit.Show(new Trouble("secured-held", StatusCodes.Status202Accepted));
        var customer = await visit.ReadCustomerAsync();
        var words = visit.WordsFor(customer);
        var text = customer switch
        {
            { Info.DeletedAt: not null } => "desk.secured.deleted",
            { Access.Provider: null } => "desk.secured.partly",
            _ => "desk.secured.text",
        };
        return visit.Tell(new Done(words["desk.secured"], words[text]));
    }

    private static Plan PrepareRefusal(Press press) => press.Customer.Access.Provider is { IsLinked: true }
        ? new Plan(() => SecureAsync(press.Visit, press.Id, new RefuseIdentity()))
        : press.Refuse(Trouble.Conflict("no-identity"));

    private static Plan PrepareAdmission(Press press) =>
        press.Customer.Access.Provider?.Refused.FirstOrDefault(one => NameOf(one) == press.Visit.Route("key")) is { } identity
            ? Allow(press, new AdmitIdentity(identity.Key))
            : press.Refuse(Trouble.Conflict("no-identity"));

    private static Plan Allow(Press press, AccountChange change) => new(async () =>
    {
        await press.Visit.Get<AccountControl>().ChangeAsync(press.Customer.Info.Id, change, press.Visit.Stop);
        return press.Tell(new Done(press.Words["desk.provider.allowed"], press.Words["desk.provider.allowed.text"]));
    });

    [LoggerMessage(5192, LogLevel.Warning, "The desk's security review could not read an account's changes.")]
    private static partial void LogChangesUnread(ILogger logger, Exception exception);
}

/// <summary>What the security page shows.</summary>
/// <param name="Changes">Newest first; <see langword="null"/> if they cannot be read now.</param>
internal sealed record SecurityView(IReadOnlyList<AccessChange>? Changes);
