using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Accounts;
using OrleansPim.Replication.Regions;
using OrleansPim.Silo.AdminApi;
using OrleansPim.Silo.Desk.Frame;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Subscribers.Accounts;

namespace OrleansPim.Silo.Desk.Orders;

/// <summary>Returns a deleted account. Unless the form keeps its devices, it is also secured, because a thief may have deleted it.</summary>
internal static class ReturnOrder
{
    public const string DevicesField = "devices";

    public const string KeepDevices = "keep";

    public static void MapReturnOrder(this IEndpointRouteBuilder desk) => desk.MapOrder("/{id}/return", new DeskOrder(Describe, PrepareAsync)
    {
        IsForDeleted = true,
    });

    /// <summary>Whether the account is deleted, and can still return.</summary>
    public static bool IsPossible(SubscriberInfo account, DateTimeOffset now) => !account.IsErased && account.DeletedAt + AccountRemoval.Grace > now;

    private static bool KeepsDevices(DeskVisit visit) => visit.Field(DevicesField) == KeepDevices;

    private static ActionKind Describe(DeskVisit visit)
    {
        var text = AccountActions.Return.Description;
        return AccountActions.Access(KeepsDevices(visit) ? text : $"{text}, and secure it", AccountOrderKinds.ReturnAccount);
    }

    private static Task<Plan> PrepareAsync(Press press) => Task.FromResult(Prepare(press));

    private static Plan Prepare(Press press)
    {
        var (visit, words) = (press.Visit, press.Words);
        if (press.Customer.Info.DeletedAt is null)
            return press.Refuse(Trouble.Conflict("nothing"));
        if (!IsPossible(press.Customer.Info, words.Now))
            return press.Refuse(Trouble.Conflict("erased"));
        if (KeepsDevices(visit))
        {
            return new Plan(async () =>
            {
                await visit.Subscriber.ReturnAccountAsync(visit.Stop);
                return press.Tell(new Done(words["desk.return.done"], words["desk.back.follows"]));
            });
        }

        if (!visit.Get<RegionSet>().Allows(Features.CompleteSecuring))
            return press.Refuse(Trouble.Conflict("return-upgrade"));
        return new Plan(() => ReturnSecuredAsync(press));
    }

    // Securing comes first, so that the return admits no former device. After a failure the account is still deleted, and both steps can be repeated.
    private static async Task<IResult> ReturnSecuredAsync(Press press)
    {
        var visit = press.Visit;
        await visit.Get<AccountControl>().SecureAsync(press.Customer.Info.Id, requestId: null, visit.Stop);
        await visit.Subscriber.ReturnAccountAsync(visit.Stop);
        return press.Tell(new Done(press.Words["desk.return.done"], press.Words["desk.secured.text"]));
    }
}
