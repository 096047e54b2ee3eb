using OrleansPim.Pages;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Invitations;

/// <summary>Creates, replaces and removes the address to which invitations are forwarded.</summary>
internal sealed class ForwardingEndpoints : IPortalArea
{
    public const string Address = "/invitations/forwarding";

    public void Map(PortalRoutes routes) => routes.Post(Address, ChangeAsync);

    private static async Task<IResult> ChangeAsync(Visit visit)
    {
        var id = ItemWriter.RequestIdOf(visit);
        if (visit.Scheduling is null || !Enum.TryParse<ForwardingAction>(visit.Field("change"), out var action) || !Enum.IsDefined(action)
            || await visit.SchedulingOf().ChangeAsync(id, visit.Author, new ChangeForwarding(action), visit.Cancellation) is not null)
        {
            return visit.Trouble(StatusCodes.Status409Conflict, "trouble.refused");
        }

        // A message would appear at the top of the page, far from the new address.
        return action == ForwardingAction.Remove
            ? visit.Done("/settings", visit.Words["forwarding.removed"], undo: null)
            : new SeeOther("/settings#forwarding");
    }
}
