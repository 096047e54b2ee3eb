using System.Security.Cryptography;
using System.Text.Json;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Identity;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.Desk.Frame;

/// <summary>Turns a form into an <see cref="AdminAction"/> and runs it once, however often the form is sent.</summary>
internal sealed class DeskActions(AdminActions actions, LastPresses presses, TimeProvider time)
{
    public const string ReasonField = "reason";

    /// <summary>The maximum length of a reason, in characters. All admin actions shown to one customer must fit into one register.</summary>
    public const int MaximumReasonLength = 200;

    private static readonly TimeSpan ActionTimeout = TimeSpan.FromMinutes(10);

    public async Task<IResult> RunAsync(DeskVisit visit, DeskOrder order)
    {
        var reason = visit.Field(ReasonField);
        if (visit.Field("request").Length == 0)
            return visit.Show(Trouble.Unreadable);
        if (reason.Length is 0 or > MaximumReasonLength || !AuditText.IsPlain(reason))
            return visit.Show(Trouble.NoReason with { Value = MaximumReasonLength });

        // At a double click the browser aborts the first request, and the second one waits for its answer. So the action outlives its request.
        using var limit = new CancellationTokenSource(ActionTimeout, time);
        var (detached, id) = (new DeskVisit(visit.Http) { Stop = limit.Token }, IdOf(visit));
        return await presses.RunOnceAsync($"{Caller.Of(visit.Http).Name} {visit.Id}", id, async () =>
        {
            if (order.RunForAnyAccount is { } run)
                return await actions.RunAsync(ActionOf(kind: null), () => run(detached, id), detached.Stop);
            var press = new Press(detached, await detached.ReadCustomerAsync(), id);
            if (press.Customer.Info.DeletedAt is not null && !order.IsForDeleted)
                return detached.Show(Trouble.Conflict("deleted"));
            var plan = await order.Prepare(press);
            if (plan.Refusal is { } refusal)
                return refusal;
            return await actions.RunAsync(ActionOf(plan.Kind), plan.Run!, detached.Stop);
        });

        AdminAction ActionOf(ActionKind? kind) =>
            AdminAction.Of(visit.Http, kind ?? order.Describe(visit), [visit.Route("id")], reason) with { IsReasonTold = true };
    }

    // A form may have two buttons, and its reason may be corrected before it is tried again.
    private static RequestId IdOf(DeskVisit visit)
    {
        var fields = visit.Form.Where(field => field.Key is not (ReasonField or DeskDoor.TokenField))
            .Select(field => $"{field.Key}={field.Value}").Order(StringComparer.Ordinal);
        string[] all = [Caller.Of(visit.Http).Name, visit.Here, .. fields];
        return new RequestId(new Guid(SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(all)).AsSpan(0, 16)));
    }
}
