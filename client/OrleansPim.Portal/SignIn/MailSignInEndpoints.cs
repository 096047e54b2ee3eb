using OrleansPim.Pages;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Messages;

namespace OrleansPim.Portal.SignIn;

/// <summary>Signing in by a mailed link. Opening the link does not use it up, because mail programs open links by themselves.</summary>
internal sealed class MailSignInEndpoints(PimClient client, Sessions sessions, LinkMail mail, SignInMailer mailer) : IPortalArea
{
    public const string Address = "/sign-in/mail";

    public void Map(PortalRoutes routes)
    {
        routes.GetOpen(Address, guest => Task.FromResult(ShowForm(guest)));
        routes.PostOpen(Address, guest => Task.FromResult(RequestLink(guest)));
        routes.GetOpen(LinkMail.SignInPath + "{token}", async guest =>
            await client.FindLinkAsync(guest) is { Link.Purpose: LinkPurpose.SignIn } open ? guest.Show<SignInLinkPage>(open) : Over(guest));
        routes.PostOpen(LinkMail.SignInPath + "{token}", SignInAsync);
    }

    private static IResult Over(Guest guest) => guest.Trouble(StatusCodes.Status410Gone, "mail-link.over");

    private static IResult NotOffered(Guest guest) => guest.Trouble(StatusCodes.Status404NotFound, "mail-link.off");

    private IResult ShowForm(Guest guest)
    {
        ProviderOffer.RequirePasswords(guest);
        return mail.IsConfigured
            ? guest.Show<MailLinkPage>(new MailLinkForm(sessions.Read(guest)?.Subscriber ?? string.Empty, Error: null))
            : NotOffered(guest);
    }

    private IResult RequestLink(Guest guest)
    {
        ProviderOffer.RequirePasswords(guest);
        if (!mail.IsConfigured)
            return NotOffered(guest);
        var user = guest.Field("user").Trim().ToLowerInvariant();
        if (user.Length == 0)
            return guest.Show<MailLinkPage>(new MailLinkForm(user, guest.Words["mail-link.empty"]), StatusCodes.Status422UnprocessableEntity);
        return mailer.TryAccept(guest.Http.Connection.RemoteIpAddress, user, guest.Words.Language)
            ? new SeeOther($"{Address}?sent=1&lang={guest.Words.Language.Code}#done")
            : guest.Show<MailLinkPage>(new MailLinkForm(user, guest.Words["mail-link.paused"]), StatusCodes.Status429TooManyRequests);
    }

    private async Task<IResult> SignInAsync(Guest guest)
    {
        ProviderOffer.RequirePasswords(guest);
        if (!OneTimeLink.TryParse(guest.Route("token"), out var id, out var secret)
            || await client.Operator.Subscriber(id).Access.SignInByLinkAsync(secret, guest.Request, guest.Cancellation) is not { } signIn)
        {
            return Over(guest);
        }

        var subscriber = client.Operator.Subscriber(id);
        if (signIn.Owner is { } owner)
        {
            subscriber = client.Bind(new CallerCredential(id, owner.Id, owner.Stamp) { MailStamp = signIn.MailStamp }, isForPerson: true);
            if (guest.Field("renew").Length == 0)
                return await sessions.BeginAsync(guest, id, owner, signIn.MailStamp) is { } visit ? SignInEndpoints.GoOn(visit) : Over(guest);
        }

        // A silo before 0.5.0 may name no owner. There is then no password to bind a session to, so the subscriber gets a new one too.
        var request = new LinkRequest(LinkPurpose.Account, signIn.Owner?.Id ?? DeviceId.Administration);
        return (await subscriber.Access.MakeLinkAsync(request, guest.Cancellation)).Link is { } link
            ? OneTimeLinks.Open(guest, link, remembers: guest.Field(Sessions.RememberField).Length > 0)
            : Over(guest);
    }
}

/// <summary>What the form that requests a sign-in link shows.</summary>
internal sealed record MailLinkForm(string User, string? Error);
