using Microsoft.AspNetCore.Http.HttpResults;
using OrleansPim.Replication;
using OrleansPim.Silo.Security.Approvals;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.Security.Audit;

/// <summary>Notes down who orders what, before it is done, and asks for a second person where one is needed.</summary>
internal sealed class OrderFilter(
    AuditWriter notes, ApprovalStore approvals, AccountLimit limit, AuditMeter meter, IIdSource ids, TimeProvider time) : IEndpointFilter
{
    /// <summary>The member of a refusal that names what waits for a second person.</summary>
    public const string ApprovalMember = "approval";

    private readonly OrderReader _reader = new(ids, time);

    /// <inheritdoc/>
    public async ValueTask<object?> InvokeAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var (http, metadata) = (context.HttpContext, context.HttpContext.GetEndpoint()?.Metadata);
        var ahead = metadata?.GetMetadata<OrderAhead>();

        // What cannot be read comes here as well, already refused, and is done by nobody.
        if (http.Response.StatusCode >= StatusCodes.Status400BadRequest
            || (ahead?.Order ?? metadata?.GetMetadata<OrderText>()) is not { } text || text.IsRehearsed(context))
        {
            return await next(context);
        }

        var order = _reader.Read(context, text);
        var (asked, isClaimed) = await AskAsync(context, text, order);
        if (asked is not null)
        {
            var instead = order with
            {
                Id = ids.NextId(),
                What = $"ask for a second person ({asked.Id}) to {order.What}",
                IsTold = false,
                Approval = asked.Id,
                Undone = isClaimed ? order.Id : null,
            };
            await notes.AddAsync(instead, http.RequestAborted);
            return Refuse(asked);
        }

        if (isClaimed)
            await notes.TellAsync(order, http.RequestAborted);
        else if (ahead is null)
            await (text.IsRoutine ? notes.AddRoutineAsync(order, http.RequestAborted) : notes.AddAsync(order, http.RequestAborted));
        if (order.IsTold)
            meter.AddAccounts(order.For.Count);
        return await next(context);
    }

    // Also tells whether the order is in the trail already.
    private async Task<(ApprovalRequest? Asked, bool IsClaimed)> AskAsync(EndpointFilterInvocationContext context, OrderText text, Order order)
    {
        var stop = context.HttpContext.RequestAborted;
        var (whom, list) = OrderReader.ReadAddressees(context.HttpContext.Request, order);
        if (text.IsGrave?.Invoke(new HandlerArguments(context)) == true)
            return (await approvals.AskAsync(order, whom, list, stop), false);
        if (!text.IsTold || !(AccountLimit.IsFor(order.Role) || text.HurtsMany))
            return (null, false);

        // The last part of a long list is short, and is not to be done before the others.
        var isClaimed = !(list?.Digest.Count > limit.Maximum || await limit.IsExceededAsync(order, isClaimed: false, stop));
        if (isClaimed)
        {
            // Others may have come at the same moment, here or elsewhere: whoever is noted down later has counted the earlier ones.
            await notes.ClaimAsync(order, stop);
            if (!await limit.IsExceededAsync(order, isClaimed, stop))
                return (null, isClaimed);
        }

        meter.AddBeyondLimit();
        var asked = order.Role == OperatorRole.Support || !text.IsForLists
            ? await approvals.AskForMoreAsync(order with { What = $"help more than {limit.Maximum} subscribers within an hour" }, whom: null, list: null, stop)
            : await approvals.AskForMoreAsync(order, whom, list, stop);
        return (asked, isClaimed);
    }

    private static ProblemHttpResult Refuse(ApprovalRequest asked)
    {
        var who = asked.NeedsTwoOthers
            ? "This needs two owners, since nobody knows who has the node's own token; with a token of yours it needs one. Ask both"
            : $"This needs a second person, an owner other than {asked.By}. Ask one";
        var cause = asked.Other is { } other ? $"Order {other} was not approved for exactly these subscribers. " : "";
        return TypedResults.Problem(
            $"{cause}{who} to give the command: pim approve {asked.Id}. Then give the same order again, within {ApprovalList.Validity.TotalMinutes:0} minutes.",
            statusCode: StatusCodes.Status412PreconditionFailed,
            extensions: [new(ApprovalMember, asked.Id)]);
    }
}
