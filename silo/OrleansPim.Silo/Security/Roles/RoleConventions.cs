namespace OrleansPim.Silo.Security.Roles;

/// <summary>Declares who may use a route.</summary>
internal static class RoleConventions
{
    /// <summary>Restricts the route to operators with this role or a higher one.</summary>
    public static TBuilder Needs<TBuilder>(this TBuilder route, OperatorRole role)
        where TBuilder : IEndpointConventionBuilder => route.WithMetadata(new NeededRole(role));

    /// <summary>The same for a route that runs an admin action. A break-glass token cannot use it: that token only approves the actions of others.</summary>
    public static TBuilder NeedsToAct<TBuilder>(this TBuilder route, OperatorRole role)
        where TBuilder : IEndpointConventionBuilder => route.Needs(role).WithMetadata(ActionRoute.Mark);
}

/// <summary>Marks a route that runs an admin action other than an approval.</summary>
internal sealed class ActionRoute
{
    public static ActionRoute Mark { get; } = new();
}
