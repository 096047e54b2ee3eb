using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Replication;
using OrleansPim.Silo.Security.Approvals;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.Security.Audit;

/// <summary>Reads from a request who orders what, why and for whom.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class OrderReader(IIdSource ids, TimeProvider time)
{
    /// <summary>The header that says why, percent-encoded.</summary>
    public const string ReasonHeader = "Pim-Reason";

    /// <summary>Reads the order.</summary>
    /// <exception cref="InvalidException">The list or the reason is too long, or the role asks for a reason and there is none.</exception>
    public Order Read(EndpointFilterInvocationContext context, OrderText text)
    {
        var (request, caller) = (context.HttpContext.Request, Caller.Of(context.HttpContext));
        var named = SubscribersOf(context);
        var subscribers = text.IsRoutine ? [] : named.Where(id => SubscriberId.TryParse(id, out _)).Distinct().ToList();
        var what = named.Count == 0 && text.ForEverybody is { } everybody ? everybody : text.Of(request);
        return new Order(ids.NextId(), time.GetUtcNow(), caller.Name, caller.Role, what, Order.LineOf(request), ReasonOf(caller, request), subscribers)
        {
            IsTold = text.IsTold,
            IsReasonTold = text.IsReasonTold,
            Kind = text.Kind,
            Device = request.RouteValues["device"] is string device && DeviceId.IsValid(device) ? device : null,
            HurtsMany = text.HurtsMany,
        };
    }

    /// <summary>Reads for whom it may be approved: one subscriber, a list, or neither.</summary>
    /// <remarks>Whoever approves reads what will happen and to whom, and that is what is compared. A long list takes several requests, and each names the whole.</remarks>
    /// <exception cref="InvalidException">The request has another list than it says.</exception>
    public static (string? Whom, ApprovedList? List) ReadAddressees(HttpRequest request, Order order)
    {
        var part = ListDigest.Of(order.For);
        var parts = request.Headers[ListDigest.Header].ToString() is { Length: > 0 } header ? ListDigest.ReadParts(header) : [part];
        if (!parts.Contains(part))
            throw new InvalidException(InvalidReason.Limit, $"The header {ListDigest.Header} does not name the list of this request: give the whole list again.");
        return parts.Count == 1 && order.For.Count < 2
            ? (order.For is [var one] ? one : null, null)
            : (null, new ApprovedList(ListDigest.OfParts(parts), [.. order.For.Take(ApprovedList.ShownCount)]));
    }

    private static IReadOnlyList<string> SubscribersOf(EndpointFilterInvocationContext context)
    {
        IReadOnlyList<string> subscribers = context.Arguments.OfType<string[]>().FirstOrDefault()
            ?? context.Arguments.OfType<RecoveryRequest>().FirstOrDefault()?.Subscribers
            ?? (context.HttpContext.Request.RouteValues["id"] is string id ? [id] : []);
        return subscribers.Count <= SubscriberList.MaximumLimit
            ? subscribers
            : throw new InvalidException(InvalidReason.Limit, $"A list has at most {SubscriberList.MaximumLimit} subscribers.");
    }

    private static string? ReasonOf(Caller caller, HttpRequest request)
    {
        var reason = Uri.UnescapeDataString(request.Headers[ReasonHeader].ToString()).Trim();
        if (reason.Length > Order.MaximumLength)
            throw new InvalidException(InvalidReason.Limit, $"A reason has at most {Order.MaximumLength} characters.");
        if (reason.Length == 0 && caller.Role == OperatorRole.Support)
            throw new InvalidException(InvalidReason.Limit, $"Say why, with pim --reason TEXT or the header {ReasonHeader}: the role support asks for it.");
        return reason.Length == 0 ? null : reason;
    }
}
