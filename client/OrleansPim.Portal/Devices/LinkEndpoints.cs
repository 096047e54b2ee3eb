using Microsoft.Extensions.Options;
using OrleansPim.Outbound.Branding;
using OrleansPim.Outbound.Mail;
using OrleansPim.Pages;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.SignIn;

namespace OrleansPim.Portal.Devices;

/// <summary>The page of a one-time link. Only a POST redeems it, because mail programs and camera apps open links by themselves.</summary>
internal sealed class LinkEndpoints(PimClient client, Redemptions redemptions, IOptions<MailOptions> mail, IOptions<BrandOptions> brand) : IPortalArea
{
    private const string ProfilePath = "/pim.mobileconfig", ProfileParameter = "for";

    public void Map(PortalRoutes routes)
    {
        routes.GetOpen("/add/{token}", ShowAsync);
        routes.PostOpen("/add/{token}", RedeemAsync);
        routes.GetOpen(ProfilePath, guest => Task.FromResult(SendProfile(guest)));
    }

    private async Task<IResult> ShowAsync(Guest guest)
    {
        if (await client.FindLinkAsync(guest) is not { Link.Purpose: LinkPurpose.Phone or LinkPurpose.Account } open)
            return Over(guest);
        if (open.Link.Purpose == LinkPurpose.Account)
            ProviderOffer.RequirePasswords(guest);
        var isWelcome = open.Link.Purpose == LinkPurpose.Account
            && await client.Operator.Subscriber(open.Subscriber).Access.GetAsync(guest.Cancellation) is { Devices.Count: 0, SignedOut.Count: 0 };
        return guest.Show<LinkPage>(open with { IsWelcome = isWelcome });
    }

    private async Task<IResult> RedeemAsync(Guest guest)
    {
        if (!OneTimeLink.TryParse(guest.Route("token"), out var subscriber, out var secret))
            return Over(guest);
        if (!ProviderOffer.AllowsPasswords(guest) && await client.FindLinkAsync(guest) is { Link.Purpose: LinkPurpose.Account })
            throw new ProviderRequiredException();
        var result = await redemptions.RedeemAsync(guest, subscriber, secret);
        if (result.Credential is not { } credential)
            return result.Refusal == RefusalReason.LimitReached ? guest.Trouble(StatusCodes.Status409Conflict, "link.full") : Over(guest);

        // The form says which page is wanted, since a second click finds no link any more. What the password may do does not depend on it.
        if (guest.Field("purpose") == nameof(LinkPurpose.Account))
            return await redemptions.ShowAsync(guest, subscriber, credential) ?? Over(guest);
        var setup = new PhoneSetup(guest.SiteUrl(mail.Value), subscriber.Value, credential.Password, guest.Words.Now + LinkRequest.DefaultLifetime);
        if (guest.Field("photos").Length > 0)
            return guest.Show<PhotoSetupPage>(setup);
        return guest.Show<SetupPage>(new SetupChoices(setup, $"{ProfilePath}?{ProfileParameter}={guest.Supplies.Envelope.Close(ProfilePath, setup)}"));
    }

    // A GET that works more than once, because Safari may repeat the download when it passes the profile on.
    private IResult SendProfile(Guest guest)
    {
        if (guest.Supplies.Envelope.Open<PhoneSetup>(ProfilePath, guest.Query(ProfileParameter)) is not { } setup || guest.Words.Now >= setup.Until)
            return Over(guest);
        PageResult.Protect(guest.Http.Response);
        return Results.Bytes(setup.ToAppleProfile(brand.Value.OwnName), PhoneSetup.ProfileType, ProfilePath[1..]);
    }

    private static IResult Over(Guest guest) => guest.Trouble(StatusCodes.Status410Gone, "link.over");
}

/// <summary>A phone's new password, and the URL of its Apple configuration profile.</summary>
internal sealed record SetupChoices(PhoneSetup Setup, string ProfileAddress);
