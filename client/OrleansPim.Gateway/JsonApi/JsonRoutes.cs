using OrleansPim.Gateway.Requests.Limits;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Maps the operations of one tag. Each gets its id, its summary, its limits and the problems that its kind of request can have.</summary>
internal sealed class JsonRoutes(RouteGroupBuilder group, string tag)
{
    /// <summary>Maps a read for both GET and HEAD (RFC 9110 section 9.1). The OpenAPI document describes only GET.</summary>
    public static RouteHandlerBuilder MapRead(RouteGroupBuilder group, string pattern, Delegate handler)
    {
        group.MapMethods(pattern, [HttpMethods.Head], handler).ExcludeFromDescription();
        return group.MapGet(pattern, handler);
    }

    public RouteHandlerBuilder Get(string pattern, string name, Delegate handler, string summary, params int[] problems) =>
        Describe(MapRead(group, pattern, handler), name, summary, problems);

    /// <summary>Maps a change without a body.</summary>
    public RouteHandlerBuilder Map(string method, string pattern, string name, Delegate handler, string summary, params int[] problems) =>
        Describe(group.MapMethods(pattern, [method], handler), name, summary, problems);

    /// <summary>Maps a change whose handler reads a body of at most <see cref="JsonApiLimits.SettingBytes"/>.</summary>
    public RouteHandlerBuilder Map<TBody>(string method, string pattern, string name, Delegate handler, string summary, params int[] problems)
        where TBody : notnull =>
        Map(method, pattern, name, handler, summary, [.. problems, StatusCodes.Status413PayloadTooLarge, StatusCodes.Status415UnsupportedMediaType])
            .Accepts<TBody>("application/json").WithMetadata(new RouteLimits(JsonApiLimits.SettingBytes));

    private RouteHandlerBuilder Describe(RouteHandlerBuilder route, string name, string summary, int[] problems) =>
        problems.Aggregate(route.WithName(name).WithTags(tag).WithSummary(summary), (described, status) => described.ProducesProblem(status));
}
