using OrleansPim.Gateway.Requests.Checks;

namespace OrleansPim.Gateway.JsonApi.Checks;

/// <summary>Chooses the check of a route of the JSON API, and reads the request's target without the handlers' code.</summary>
internal static class JsonChecks
{
    /// <summary>Returns what creates the check of a route.</summary>
    /// <param name="method">The HTTP method.</param>
    /// <param name="pattern">The route's pattern.</param>
    /// <returns><see langword="null"/> for a route whose response makes no client delete or overwrite an item.</returns>
    public static Func<CheckedRequest, ResponseCheck>? Select(string method, string pattern) => (method, pattern.Split("{id}")[^1]) switch
    {
        ("GET" or "HEAD", "/collections") => request => new CollectionsCheck(request),
        ("GET" or "HEAD", "/items") => request => new ItemPageCheck(request),
        ("GET" or "HEAD", "/changes") => request => new ChangePageCheck(request),
        ("GET" or "HEAD", "/multiget") => request => new FoundItemsCheck(request),
        ("GET" or "HEAD", "/content") => request => new ContentCheck(request, BodyForm.Stored),
        ("PUT", "/content") => request => new UploadCheck(request),
        ("POST", "/changes") => request => new BatchCheck(request),
        _ => null,
    };

    /// <summary>Reads the target. That of a route without parameters has only its owner, and that of a malformed request matches no call.</summary>
    public static CheckedTarget? ReadTarget(HttpContext http)
    {
        if (!SubscriberId.TryParse(http.GetRouteValue("id") as string, out var owner))
            return null;
        var query = http.Request.Query;
        var collection = CollectionId.TryParse($"{query["kind"]}/{query["collection"]}", out var id) ? id : default;
        var isItem = http.Request.Path.Value?.TrimEnd('/').EndsWith("/content", StringComparison.OrdinalIgnoreCase) == true;
        return new CheckedTarget(owner, collection, isItem ? new ItemName(query["name"].ToString()) : null);
    }
}
