namespace OrleansPim.Gateway.Dav.Rfc9110Http;

/// <summary>Reads the <c>Prefer</c> header, with which a client asks for a shorter response (RFC 8144 section 2).</summary>
internal static class PreferHeader
{
    /// <summary>Whether the client prefers a minimal response. <c>Brief: t</c> is the legacy form.</summary>
    public static bool IsMinimal(HttpRequest request) =>
        Has(request, "return=minimal") || request.Headers["Brief"].ToString().Equals("t", StringComparison.OrdinalIgnoreCase);

    /// <summary>Whether the client wants a listing without the collection itself. <c>Depth: 1,noroot</c> is the legacy form.</summary>
    public static bool IsWithoutRoot(HttpRequest request) =>
        Has(request, "depth-noroot") || request.Headers["Depth"].ToString().Replace(" ", "", StringComparison.Ordinal).Equals("1,noroot", StringComparison.OrdinalIgnoreCase);

    /// <summary>Sets the <c>Preference-Applied</c> header.</summary>
    public static void Confirm(HttpResponse response, bool isMinimal, bool isWithoutRoot)
    {
        if (isMinimal || isWithoutRoot)
            response.Headers["Preference-Applied"] = (isMinimal, isWithoutRoot) switch
            {
                (true, true) => "return=minimal, depth-noroot",
                (true, false) => "return=minimal",
                _ => "depth-noroot",
            };
    }

    private static bool Has(HttpRequest request, string preference)
    {
        foreach (var line in request.Headers["Prefer"])
        {
            foreach (var part in (line ?? string.Empty).Split(','))
            {
                // Parameters after a semicolon are ignored, and the equals sign may have white space around it.
                var name = part.Split(';')[0].Replace(" ", "", StringComparison.Ordinal).Replace("\"", "", StringComparison.Ordinal);
                if (name.Equals(preference, StringComparison.OrdinalIgnoreCase))
                    return true;
            }
        }
        return false;
    }
}
