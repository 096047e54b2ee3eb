using OrleansPim.Silo.Security.Audit;

namespace OrleansPim.Silo.Security.Roles;

/// <summary>Declares who may use a route.</summary>
internal static class RoleConventions
{
    /// <summary>Lets only people with this role or a higher one use the route.</summary>
    public static TBuilder Needs<TBuilder>(this TBuilder route, OperatorRole role)
        where TBuilder : IEndpointConventionBuilder => route.WithMetadata(new NeededRole(role));

    /// <summary>The same for a route that changes something.</summary>
    /// <param name="route">The route.</param>
    /// <param name="role">The least role that may use it.</param>
    /// <param name="order">What whoever uses it orders: it is noted down before it is done.</param>
    public static TBuilder Needs<TBuilder>(this TBuilder route, OperatorRole role, OrderText order)
        where TBuilder : IEndpointConventionBuilder => route.Needs(role).WithMetadata(order);
}
