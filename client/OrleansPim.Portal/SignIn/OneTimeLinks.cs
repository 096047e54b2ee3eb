using OrleansPim.Pages;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.SignIn;

/// <summary>Finds and opens the links that work once.</summary>
internal static class OneTimeLinks
{
    /// <summary>The link whose token is in the request's path; <see langword="null"/> if it does not work.</summary>
    public static async Task<OpenLink?> FindLinkAsync(this PimClient client, Guest guest) =>
        OneTimeLink.TryParse(guest.Route("token"), out var subscriber, out var secret)
        && await client.Operator.Subscriber(subscriber).Access.FindLinkAsync(secret, guest.Cancellation) is { } link
            ? new OpenLink(subscriber, link)
            : null;

    /// <summary>Redirects to the page of a link for the account password, where the box "Remember this browser" may be ticked already.</summary>
    public static IResult Open(Guest guest, OneTimeLink link, bool remembers) =>
        new SeeOther($"{link.Path}?lang={guest.Words.Language.Code}{(remembers ? $"&{Sessions.RememberField}=on" : string.Empty)}");
}

/// <summary>A link that still works.</summary>
internal sealed record OpenLink(SubscriberId Subscriber, LinkInfo Link)
{
    /// <summary>Whether it gives a new subscriber the first password.</summary>
    public bool IsWelcome { get; init; }
}
