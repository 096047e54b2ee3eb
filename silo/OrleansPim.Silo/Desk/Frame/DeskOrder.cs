using OrleansPim.Contracts.Identity;
using OrleansPim.Pages;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.Desk.Frame;

/// <summary>Route metadata that defines how a desk form becomes an admin action (an "order").</summary>
/// <param name="Describe">Names the action; called once <paramref name="Prepare"/> has accepted the form.</param>
/// <param name="Prepare">Validates the form and changes nothing. A refusal at this stage is neither audited nor shown to the customer.</param>
internal sealed record DeskOrder(Func<DeskVisit, ActionKind> Describe, Func<Press, Task<Plan>> Prepare)
{
    /// <summary>Whether a deleted account accepts the action.</summary>
    public bool IsForDeleted { get; init; }

    /// <summary>The work of an action that needs no customer data, and so also applies to an account that is deleted or on hold.</summary>
    public Func<DeskVisit, RequestId, Task<IResult>>? RunForAnyAccount { get; init; }
}

/// <summary>A submitted form (a button press).</summary>
/// <param name="Visit">The request.</param>
/// <param name="Customer">The customer's current state.</param>
/// <param name="Id">The request id, which is the same whenever this operator submits the same form.</param>
internal sealed record Press(DeskVisit Visit, Customer Customer, RequestId Id)
{
    public Words Words { get; } = Visit.WordsFor(Customer);

    public Plan Refuse(Trouble trouble) => new(null, Visit.Show(trouble));

    /// <summary>Returns the response for a completed action.</summary>
    public IResult Tell(Done done) => Visit.Tell(done);
}

/// <summary>Either the work to run once the action is in the audit log, or the response that refuses the action.</summary>
internal sealed record Plan(Func<Task<IResult>>? Run, IResult? Refusal = null)
{
    /// <summary>Replaces the route's description of the action, if that depends on the customer.</summary>
    public ActionKind? Kind { get; init; }
}

/// <summary>Maps the desk's admin actions to routes.</summary>
internal static class DeskOrderRoutes
{
    /// <summary>Maps an admin action whose reason is shown to the customer.</summary>
    public static void MapOrder(this IEndpointRouteBuilder desk, string pattern, Func<DeskVisit, ActionKind> describe, Func<Press, Task<Plan>> prepare) =>
        desk.MapOrder(pattern, new DeskOrder(describe, prepare));

    /// <summary>Maps an admin action.</summary>
    public static void MapOrder(this IEndpointRouteBuilder desk, string pattern, DeskOrder order) =>
        desk.MapPost(pattern, (DeskVisit visit, DeskActions actions) => actions.RunAsync(visit, order)).WithMetadata(ActionRoute.Mark, order);

    /// <summary>Maps an admin action that also applies to an account that is deleted or on hold.</summary>
    public static void MapOrderForAnyAccount(this IEndpointRouteBuilder desk, string pattern, ActionKind kind, Func<DeskVisit, RequestId, Task<IResult>> run) =>
        desk.MapOrder(pattern, new DeskOrder(_ => kind, press => Task.FromResult(new Plan(() => run(press.Visit, press.Id)))) { RunForAnyAccount = run });

    /// <summary>Maps an admin action whose validation needs only the customer data that is already loaded.</summary>
    public static void MapOrder(this IEndpointRouteBuilder desk, string pattern, Func<DeskVisit, ActionKind> describe, Func<Press, Plan> prepare) =>
        desk.MapOrder(pattern, describe, press => Task.FromResult(prepare(press)));
}
