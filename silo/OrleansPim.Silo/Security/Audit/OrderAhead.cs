namespace OrleansPim.Silo.Security.Audit;

/// <summary>The order for which a route only prepares; declared beside the route.</summary>
/// <param name="Order">What will be ordered next. Who needs a second person for it is told so now, and not after the work.</param>
internal sealed record OrderAhead(OrderText Order);
