using System.Net;

namespace OrleansPim.Gateway.Feeds;

/// <summary>The cookies of one fetch. Each goes back only to the host and port that set it, whatever its <c>Domain</c> says.</summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class SiteCookies
{
    private readonly Dictionary<string, CookieContainer> _sites = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Keeps the cookies that a redirect sets.</summary>
    public void Keep(Uri address, HttpResponseMessage response)
    {
        if (!response.Headers.NonValidated.TryGetValues("Set-Cookie", out var headers))
            return;
        if (!_sites.TryGetValue(address.Authority, out var cookies))
            _sites.Add(address.Authority, cookies = new CookieContainer());
        foreach (var header in headers)
        {
            try
            {
                cookies.SetCookies(address, header);
            }
            catch (CookieException)
            {
                // Browsers ignore a malformed cookie too, and the site may not need it.
            }
        }
    }

    /// <summary>Adds the cookies that belong to the request's address.</summary>
    public void AddTo(HttpRequestMessage request)
    {
        if (_sites.GetValueOrDefault(request.RequestUri!.Authority)?.GetCookieHeader(request.RequestUri) is { Length: > 0 } header)
            request.Headers.TryAddWithoutValidation("Cookie", header);
    }
}
