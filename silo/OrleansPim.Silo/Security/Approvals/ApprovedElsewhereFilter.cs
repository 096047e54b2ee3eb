using OrleansPim.Replication;
using OrleansPim.Silo.Security.Audit;

namespace OrleansPim.Silo.Security.Approvals;

/// <summary>Has the vault's own process do what needs two people only once that was approved at a silo.</summary>
/// <remarks>It only reads the regions, in which orders and approvals are noted down, so it can ask nobody itself.</remarks>
internal sealed class ApprovedElsewhereFilter(ApprovalStore approvals, IIdSource ids, TimeProvider time) : IEndpointFilter
{
    private readonly OrderReader _reader = new(ids, time);

    /// <inheritdoc/>
    public async ValueTask<object?> InvokeAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var http = context.HttpContext;
        if (http.Response.StatusCode < StatusCodes.Status400BadRequest && http.GetEndpoint()?.Metadata.GetMetadata<OrderText>() is { IsGrave: { } isGrave } text
            && !text.IsRehearsed(context) && isGrave(new HandlerArguments(context)))
        {
            var order = _reader.Read(context, text);
            var (whom, list) = OrderReader.ReadAddressees(http.Request, order);
            if (!await approvals.IsApprovedAsync(order, whom, list, http.RequestAborted))
            {
                return TypedResults.Problem(
                    "This needs a second person, and the vault's process can ask nobody. Give the same order to a silo first (pim --url), have it approved, and then give it here again.",
                    statusCode: StatusCodes.Status412PreconditionFailed);
            }
        }

        return await next(context);
    }
}
