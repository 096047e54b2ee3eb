namespace OrleansPim.Pages;

/// <summary>Detects cross-site request forgery (CSRF).</summary>
public static class FormOrigin
{
    /// <summary>Whether a request that changes something comes from the page of another site.</summary>
    /// <remarks>It checks <c>Sec-Fetch-Site</c>, or <c>Origin</c> for old browsers and plain HTTP. Non-browser clients send neither, and pass.</remarks>
    public static bool IsForeign(HttpRequest request)
    {
        if (HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method))
            return false;
        if (request.Headers["Sec-Fetch-Site"].ToString() is { Length: > 0 } site)
            return site is not ("same-origin" or "none");
        return request.Headers.Origin.ToString() is { Length: > 0 } origin
            && !(Uri.TryCreate(origin, UriKind.Absolute, out var address) && address.Authority.Equals(request.Host.Value, StringComparison.OrdinalIgnoreCase));
    }
}
