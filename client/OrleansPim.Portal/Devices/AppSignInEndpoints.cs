using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Options;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Outbound.Mail;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.Devices;

/// <summary>Nextcloud's login flow v2: an app opens a consent page in the browser, and polls until it gets a password.</summary>
/// <remarks>
/// The password reaches only photos, unless the app is DAVx5, to which Nextcloud's app hands contacts and calendars over. The page then asks for all data.
/// No gateway remembers anything. The app keeps a random token, and the page's address holds only a hash of it. The consent creates an ordinary one-time
/// link, which <see cref="IAppSignInGrain"/> keeps under that hash, and the poll redeems the link.
/// </remarks>
internal sealed class AppSignInEndpoints(PimClient client, IOptions<MailOptions> mail) : IPortalArea
{
    /// <summary>The box that allows the app to delete and replace photos.</summary>
    public const string DeleteField = "may-delete";

    /// <summary>The field by which a form says that its page has asked for all data. A page of 0.6.0 never has.</summary>
    public const string AllDataField = "all-data";

    private const string Begin = "/index.php/login/v2", Poll = Begin + "/poll", Page = "/devices/app/", Purpose = "app sign-in";
    private const int TokenLength = 64;

    /// <summary>How long the consent page works. The apps poll for as long.</summary>
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(20);

    /// <summary>The prefix of the texts that say what an app with this scope gets.</summary>
    public static string TextsOf(DeviceScope scope) => scope == DeviceScope.Everything ? "app.sync" : "app";

    public void Map(PortalRoutes routes)
    {
        routes.PostOpen(Begin, guest => Task.FromResult(Start(guest)));
        routes.PostOpen(Poll, PollAsync);
        routes.Get(Page + "{request}", visit => Task.FromResult(Ask(visit)));
        routes.Post(Page + "{request}", Need.Password, AllowAsync);
    }

    private static IResult Send(Guest guest, JsonObject body)
    {
        guest.Http.Response.Headers.CacheControl = "no-store";
        return Results.Text(body.ToJsonString(), "application/json; charset=utf-8");
    }

    private static Guid Derive(string use, string token) => new(SHA256.HashData(Encoding.UTF8.GetBytes($"{use} {token}")).AsSpan(0, 16));

    private static AppRequest? Open(Visit visit) =>
        visit.Supplies.Envelope.Open<AppRequest>(Purpose, visit.Route("request")) is { } request && visit.Words.Now < request.Until ? request : null;

    private static IResult Ask(Visit visit)
    {
        if (Open(visit) is not { } request)
            return Over(visit);
        var scope = request.IsForAllData ? DeviceScope.Everything : DeviceScope.AddPhotos;
        return visit.Show<AppConsentPage>(new DeviceNameForm(request.Name, null) { Scope = scope });
    }

    private static DeviceScope ReadScope(Visit visit, AppRequest request)
    {
        if (request.IsForAllData && visit.Field(AllDataField).Length > 0)
            return DeviceScope.Everything;
        return visit.Field(DeleteField).Length > 0 ? DeviceScope.EditPhotos : DeviceScope.AddPhotos;
    }

    private static IResult Over(Visit visit) => visit.Trouble(StatusCodes.Status410Gone, "app.over");

    // The apps put the name of the device into this header. Anybody can choose it, so the page offers it only as a name to edit.
    private static string NameOf(Guest guest)
    {
        var name = new StringBuilder();
        foreach (var letter in guest.Http.Request.Headers.UserAgent.ToString().Replace("Mozilla/5.0 ", null, StringComparison.Ordinal).EnumerateRunes())
        {
            if (name.Length + letter.Utf16SequenceLength > LinkRequest.MaximumNameLength)
                break;
            if (Rune.GetUnicodeCategory(letter) is not (UnicodeCategory.Control or UnicodeCategory.Format))
                name.Append(letter);
        }

        return name.ToString().Trim();
    }

    private IResult Start(Guest guest)
    {
        var (token, site) = (RandomNumberGenerator.GetHexString(TokenLength, lowercase: true), guest.SiteUrl(mail.Value));
        var asked = new AppRequest(Derive("sign-in", token), NameOf(guest), guest.Words.Now + Lifetime, KnownClients.IsDavx5(guest.Http.Request));
        var request = guest.Supplies.Envelope.Close(Purpose, asked);
        return Send(guest, new JsonObject
        {
            ["poll"] = new JsonObject { ["token"] = token, ["endpoint"] = new Uri(site, Poll).AbsoluteUri },
            ["login"] = new Uri(site, Page + request).AbsoluteUri,
        });
    }

    private async Task<IResult> AllowAsync(Visit visit)
    {
        if (Open(visit) is not { } request)
            return Over(visit);
        var name = visit.Field("name").Trim();
        var scope = ReadScope(visit, request);
        var texts = TextsOf(scope);
        if (DeviceNameForm.Refuse(visit, name) is { } form)
            return visit.Show<AppConsentPage>(form with { Scope = scope }, StatusCodes.Status422UnprocessableEntity);
        var result = await DeviceEndpoints.MakeLinkAsync(visit, new LinkRequest(LinkPurpose.Phone, visit.Device) { Name = name, Scope = scope });
        if (result.Link is not { } link)
            return DeviceEndpoints.Refuse(visit, result.Refusal);
        return await client.CallAppSignInAsync(request.Id, (grain, token) => grain.GrantAsync(request.Id, link, token), visit.Cancellation)
            ? visit.Done("/devices", visit.Words[$"{texts}.allowed", name], undo: null, visit.Words[$"{texts}.allowed.text"])
            : Over(visit);
    }

    // The iOS app sends the token in the query. The same token gets the same password for some minutes, because the response may get lost.
    private async Task<IResult> PollAsync(Guest guest)
    {
        var token = guest.Field("token") is { Length: > 0 } sent ? sent : guest.Query("token");
        var id = Derive("sign-in", token);
        if (token.Length != TokenLength || await client.CallAppSignInAsync(id, (grain, stop) => grain.FindAsync(id, stop), guest.Cancellation) is not { } link)
            return Results.NotFound();
        var result = await client.Operator.Subscriber(link.Subscriber).Access
            .RedeemAsync(link.Secret, new RequestId(Derive("attempt", token)), guest.Cancellation);
        return result.Credential is not { } credential ? Results.NotFound() : Send(guest, new JsonObject
        {
            ["server"] = guest.SiteUrl(mail.Value).GetLeftPart(UriPartial.Authority),
            ["loginName"] = link.Subscriber.Value,
            ["appPassword"] = credential.Password,
        });
    }
}

/// <summary>An app's request to sign in, which the address of the consent page carries.</summary>
/// <param name="Id">A hash of the app's token.</param>
/// <param name="Name">What the app calls itself.</param>
/// <param name="Until">When the page expires.</param>
/// <param name="IsForAllData">Whether the app syncs contacts and calendars.</param>
internal sealed record AppRequest(Guid Id, string Name, DateTimeOffset Until, bool IsForAllData = false);
