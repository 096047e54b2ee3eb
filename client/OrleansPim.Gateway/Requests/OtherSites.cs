namespace OrleansPim.Gateway.Requests;

/// <summary>Keeps web pages of others from using the password that a browser remembers.</summary>
/// <remarks>
/// A browser asks us first before it sends another site's PUT or JSON, and gets no leave. A POST without a media type it simply sends. Since all
/// current browsers say whose page it is, and programs that are none say nothing, no token is needed.
/// </remarks>
internal static class OtherSites
{
    private const string Header = "Sec-Fetch-Site";

    /// <exception cref="HttpRefusal">The page of another site wants to change something.</exception>
    public static void Refuse(HttpRequest request)
    {
        if (HttpMethods.IsPost(request.Method) && request.Headers[Header].ToString() is not ("" or "same-origin" or "none"))
            throw HttpRefusal.Forbidden("Cross-site requests cannot change data.");
    }
}
