using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.Dav.Rfc4918WebDav;

/// <summary>Reads the <c>Depth</c> header (RFC 4918 section 10.2).</summary>
internal static class DepthHeader
{
    /// <param name="request">The request.</param>
    /// <param name="missing">The depth to use if the header is absent.</param>
    /// <exception cref="HttpRefusal">The header is not 0, 1 or infinity.</exception>
    public static Depth Read(HttpRequest request, Depth missing) => request.Headers["Depth"].ToString().Trim().ToLowerInvariant() switch
    {
        "" => missing,
        "0" => Depth.Zero,
        "1" or "1,noroot" => Depth.One,
        "infinity" => Depth.Infinity,
        _ => throw HttpRefusal.BadRequest("Depth is 0, 1 or infinity."),
    };
}

/// <summary>How far below a resource a request reaches.</summary>
internal enum Depth
{
    Zero = 0,
    One = 1,
    Infinity = 2,
}
