using OrleansPim.Contracts.Errors;

namespace OrleansPim.Silo.Desk.Frame;

/// <summary>Shows that a subscriber is on hold or deleted, where that is why a page or an action has failed.</summary>
internal sealed class HoldFilter : IEndpointFilter
{
    /// <inheritdoc/>
    public async ValueTask<object?> InvokeAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var visit = new DeskVisit(context.HttpContext);
        try
        {
            return await next(context);
        }
        catch (InvalidException exception) when (exception.Reason == InvalidReason.AccountDeleted)
        {
            return visit.Show(Trouble.Conflict("deleted"));
        }
        catch (PimException exception) when (exception is UnavailableException or CorruptException && visit.Id is not null)
        {
            if ((await visit.Subscriber.GetStandingAsync(visit.Stop)).Hold is null)
                throw;
            return visit.Show(Trouble.Held with { Value = visit.Id });
        }
    }
}
