using OrleansPim.Contracts.Identity;
using OrleansPim.Pages;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.Desk.Frame;

/// <summary>How a form becomes an order; declared beside the route.</summary>
/// <param name="Describe">Names the action; called once <paramref name="Prepare"/> has accepted the form.</param>
/// <param name="Prepare">Looks whether it can be done, and changes nothing: what is refused here is not noted down, and no customer is told of it.</param>
internal sealed record DeskOrder(Func<DeskVisit, ActionKind> Describe, Func<Press, Task<Plan>> Prepare);

/// <summary>A form that was sent.</summary>
/// <param name="Visit">The request.</param>
/// <param name="Customer">Whom it is about, as of now.</param>
/// <param name="Id">The same whenever this person sends the same form.</param>
internal sealed record Press(DeskVisit Visit, Customer Customer, RequestId Id)
{
    public Words Words { get; } = Visit.WordsFor(Customer);

    public Plan Refuse(Trouble trouble) => new(null, Visit.Show(trouble));

    /// <summary>The answer once it is done.</summary>
    public IResult Tell(Done done) => Visit.Tell(done);
}

/// <summary>What is done once the order is noted down; or the answer, where there is nothing to order.</summary>
internal sealed record Plan(Func<Task<IResult>>? Run, IResult? Refusal = null);

/// <summary>Declares orders of the desk.</summary>
internal static class DeskOrderRoutes
{
    /// <summary>Maps an order whose reason the customer reads.</summary>
    public static void MapOrder(this IEndpointRouteBuilder desk, string pattern, Func<DeskVisit, ActionKind> describe, Func<Press, Task<Plan>> prepare)
    {
        var order = new DeskOrder(describe, prepare);
        desk.MapPost(pattern, (DeskVisit visit, DeskActions actions) => actions.RunAsync(visit, order)).WithMetadata(ActionRoute.Mark, order);
    }

    /// <summary>The same where all that has to be looked at is known of the customer.</summary>
    public static void MapOrder(this IEndpointRouteBuilder desk, string pattern, Func<DeskVisit, ActionKind> describe, Func<Press, Plan> prepare) =>
        desk.MapOrder(pattern, describe, press => Task.FromResult(prepare(press)));
}
