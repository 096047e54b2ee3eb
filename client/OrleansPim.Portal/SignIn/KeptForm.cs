using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.SignIn;

/// <summary>A form that waits for a sign-in. The sign-in page carries it in a field, and a cookie carries it past the identity provider.</summary>
/// <remarks>Only the response to a form of this site sets the cookie. In a link, the form could be a stranger's.</remarks>
/// <param name="Subscriber">For whom it was made.</param>
/// <param name="Reason">Why it waits.</param>
/// <param name="Fields">What was entered.</param>
internal sealed record KeptForm(string? Subscriber, SignInReason Reason, Dictionary<string, string?[]> Fields)
{
    /// <summary>The longest encrypted form in a cookie. Browsers store 4,096 bytes, including the name.</summary>
    private const int MaximumCookieLength = 3_900;

    /// <summary>The address to which it was sent.</summary>
    public string? Action { get; init; }

    /// <summary>Whether an encrypted form fits into the cookie.</summary>
    public static bool FitsCookie(string kept) => kept.Length <= MaximumCookieLength;

    /// <summary>Stores an encrypted form in the cookie, if it fits.</summary>
    public static void Put(Guest guest, string kept)
    {
        if (!FitsCookie(kept))
            return;
        var options = OptionsOf(guest.Http);
        options.MaxAge = 2 * CodeFlow.Lifetime;
        guest.Http.Response.Cookies.Append(NameIn(guest.Http), kept, options);
    }

    /// <summary>Returns the encrypted form in the cookie, and deletes the cookie, if the form was sent to this address.</summary>
    public static string? Take(Guest guest, string action)
    {
        var kept = guest.Http.Request.Cookies[NameIn(guest.Http)];
        if (guest.Supplies.Envelope.Open<KeptForm>(SignInGate.KeptField, kept)?.Action != action)
            return null;
        guest.Http.Response.Cookies.Delete(NameIn(guest.Http), OptionsOf(guest.Http));
        return kept;
    }

    private static string NameIn(HttpContext http) => http.Request.IsHttps ? "__Host-pim-form" : "pim-form";

    private static CookieOptions OptionsOf(HttpContext http) => new() { HttpOnly = true, SameSite = SameSiteMode.Lax, Secure = http.Request.IsHttps };
}
