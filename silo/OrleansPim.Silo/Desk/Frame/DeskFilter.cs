using System.Security.Cryptography;
using System.Text.Json;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.Desk.Frame;

/// <summary>Brings a form to the administration's <see cref="OrderFilter"/> once, with its reason, and says of a held customer that they are.</summary>
internal sealed class DeskFilter(LastPresses presses, TimeProvider time) : IEndpointFilter
{
    public const string ReasonField = "reason";

    /// <summary>The longest reason, in characters: all that a customer is told has to fit into one register.</summary>
    public const int MaximumReasonLength = 200;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    /// <inheritdoc/>
    public async ValueTask<object?> InvokeAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var visit = new DeskVisit(context.HttpContext);
        try
        {
            return visit.Http.GetEndpoint()?.Metadata.GetMetadata<DeskOrder>() is { } order ? await OrderAsync(visit, order, () => next(context)) : await next(context);
        }
        catch (PimException exception) when (exception is UnavailableException or CorruptException && visit.Id is not null)
        {
            if ((await visit.Subscriber.GetStandingAsync(visit.Stop)).Hold is null)
                throw;
            return visit.Show(Trouble.Held with { Value = visit.Id });
        }
    }

    private async Task<object?> OrderAsync(DeskVisit visit, DeskOrder order, Func<ValueTask<object?>> next)
    {
        var (http, reason) = (visit.Http, visit.Field(ReasonField));
        if (visit.Field("request").Length == 0)
            return visit.Show(Trouble.Unreadable);
        if (reason.Length is 0 or > MaximumReasonLength || reason.Any(char.IsControl))
            return visit.Show(Trouble.NoReason with { Value = MaximumReasonLength });
        http.Request.Headers[OrderReader.ReasonHeader] = Uri.EscapeDataString(reason);

        // At a double click the browser gives up the first request, for whose answer the second one waits.
        var aborted = http.RequestAborted;
        using var limit = new CancellationTokenSource(Patience, time);
        http.RequestAborted = limit.Token;
        try
        {
            var id = IdOf(visit);
            return await presses.RunOnceAsync($"{Caller.Of(http).Name} {visit.Id}", id, async () =>
            {
                var press = new Press(visit, await visit.ReadCustomerAsync(), id);
                var plan = press.Customer.Info.DeletedAt is null ? await order.Prepare(press) : press.Refuse(Trouble.Conflict("deleted"));
                http.Features.Set(plan);
                return plan.Refusal ?? await next();
            });
        }
        finally
        {
            http.RequestAborted = aborted;
        }
    }

    // A form may have two buttons, and its reason may be corrected before it is tried again.
    private static RequestId IdOf(DeskVisit visit)
    {
        var fields = visit.Form.Where(field => field.Key is not (ReasonField or DeskDoor.TokenField)).Select(field => $"{field.Key}={field.Value}").Order(StringComparer.Ordinal);
        string[] all = [Caller.Of(visit.Http).Name, visit.Here, .. fields];
        return new RequestId(new Guid(SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(all)).AsSpan(0, 16)));
    }
}
