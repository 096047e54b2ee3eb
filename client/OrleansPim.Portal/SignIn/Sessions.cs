using OrleansPim.Client.SignIn;
using OrleansPim.Gateway.Requests;
using OrleansPim.Pages;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.SignIn;

/// <summary>Issues and checks session cookies. A cookie is valid only while its device is, and until a sign-out. Gateways store no sessions.</summary>
/// <remarks>
/// A remembered browser has a second, lasting cookie, which counts only while the ledger lists the browser. It keeps its own device, so an owner's password
/// that is entered for one action does not give the browser an owner's rights for months.
/// </remarks>
internal sealed class Sessions(PimClient client, PageSupplies supplies) : IKnownCallers
{
    /// <summary>The box that asks to remember the browser.</summary>
    public const string RememberField = "remember";

    private static readonly Cookie SessionCookie = new("pim", "session", Session.Lifetime);
    private static readonly Cookie BrowserCookie = new("pim-browser", "browser", RememberedBrowser.Lifetime);

    /// <summary>Signs a browser in with a password that was found right a moment ago.</summary>
    /// <param name="guest">Who gets the cookie.</param>
    /// <param name="id">The subscriber.</param>
    /// <param name="password">The password.</param>
    /// <param name="isTyped">Whether somebody has entered it now, or the browser remembered it.</param>
    /// <returns><see langword="null"/> if the password has been revoked since.</returns>
    public async Task<Visit?> BeginAsync(Guest guest, SubscriberId id, string password, bool isTyped = true)
    {
        // The devices are read before the password is checked. Otherwise a device recreated in between would lend its new stamp to the old password.
        var info = await client.Operator.Subscriber(id).GetInfoAsync(ReadConsistency.Bounded, guest.Cancellation);
        var label = (await client.CheckPasswordAsync(id, password, isForPerson: true, guest.Cancellation)).Device;

        // A device with that label would act with the rights of staff.
        return label != DeviceId.Administration && info.Devices.FirstOrDefault(one => one.Id == label) is { } device
            ? await BeginAsync(guest, info, device, isTyped)
            : null;
    }

    /// <summary>Signs a browser in as the device that a sign-in link has named. That counts as its password until the e-mail address changes.</summary>
    /// <returns><see langword="null"/> if the device has ended since.</returns>
    public async Task<Visit?> BeginAsync(Guest guest, SubscriberId id, DeviceInfo owner, long mailStamp)
    {
        var info = await client.Operator.Subscriber(id).GetInfoAsync(ReadConsistency.Linearizable, guest.Cancellation);
        return info.Devices.Any(device => device.Id == owner.Id && device.Stamp == owner.Stamp)
            ? await BeginAsync(guest, info, owner, isTyped: true, mailStamp)
            : null;
    }

    /// <summary>Signs a browser in that the identity provider has authenticated. It is never remembered, so the provider is asked every 12 hours.</summary>
    /// <returns><see langword="null"/> if the device has ended since.</returns>
    public async Task<Visit?> BeginAsync(Guest guest, SubscriberId id, DeviceInfo device, DateTimeOffset authenticatedAt, string? language)
    {
        var info = await client.Operator.Subscriber(id).GetInfoAsync(ReadConsistency.Linearizable, guest.Cancellation);
        var session = new Session(id.Value, device.Id.Value, device.CreatedAt, device.Stamp, StartOf(guest, info, device), IsTyped: true)
        {
            AuthenticatedAt = authenticatedAt < guest.Words.Now ? authenticatedAt : guest.Words.Now,
            Language = language,
            Zone = (await ReaderZone.FindAsync(client.Operator.Subscriber(id), info, guest.Cancellation))?.Id,
        };
        if (!info.Devices.Any(session.IsOf))
            return null;

        // Always deleted: the browser may have another account's cookie, which it does not send with a request from the provider's site.
        BrowserCookie.Delete(guest.Http);
        Write(guest, SessionCookie, session);
        return new Visit(guest, ClientOf(session), session, info);
    }

    /// <summary>Deletes the cookies, and then ends them in the ledger, so that no copy of them works either.</summary>
    /// <remarks>The device's other sessions end too, except those of other remembered browsers.</remarks>
    /// <exception cref="PimException">The cookies are deleted, but their copies may still work.</exception>
    public async Task EndAsync(Guest guest)
    {
        SessionCookie.Delete(guest.Http);
        BrowserCookie.Delete(guest.Http);
        if (ReadUnexpired(guest, SessionCookie) is { } session)
            await EndSessionsOfDeviceAsync(guest, session);
        if ((Read(guest, BrowserCookie) ?? Read(guest, SessionCookie)) is not { Browser: { } browser } remembered)
            return;
        var subscriber = ClientForSignOut(remembered);
        if ((await FindInfoAsync(subscriber, CancellationToken.None))?.SignIn is not null)
            await subscriber.Access.ForgetBrowserAsync(new RequestId(browser), new DeviceId(remembered.Device), CancellationToken.None);
    }

    /// <summary>Keeps a session after it has changed the address, which ends a browser that a sign-in link had remembered.</summary>
    /// <returns>Whether the browser was remembered in that way.</returns>
    public bool DetachMailBrowser(Visit visit)
    {
        if (Read(visit, BrowserCookie) is not { MailStamp: not 0, Browser: { } browser } || browser != visit.Session.Browser)
            return false;
        BrowserCookie.Delete(visit.Http);
        Write(visit, SessionCookie, visit.Session with { Browser = null });
        return true;
    }

    /// <summary>The same visit with the credential of the session's password alone, which outlives its remembered browser.</summary>
    public Visit WithoutBrowser(Visit visit) => new(visit, ClientOf(visit.Session with { Browser = null }), visit.Session, visit.Info);

    /// <summary>What the cookies say, whether or not they still count.</summary>
    public Session? Read(Guest guest) => Read(guest, SessionCookie) ?? Read(guest, BrowserCookie);

    /// <inheritdoc/>
    SubscriberId? IKnownCallers.Find(HttpContext http)
    {
        var session = Read(http, SessionCookie) ?? Read(http, BrowserCookie);
        return SubscriberId.TryParse(session?.Subscriber, out var subscriber) ? subscriber : null;
    }

    /// <summary>Asks the subscriber's grain whether a cookie's device, and its remembered browser, are still valid.</summary>
    /// <returns>The visit, or why there is none.</returns>
    /// <exception cref="PimException">The session cannot be checked now.</exception>
    public async Task<(Visit? Visit, SessionEnd End)> FindAsync(Guest guest)
    {
        var end = SessionEnd.Other;
        foreach (var cookie in (Cookie[])[SessionCookie, BrowserCookie])
        {
            if (ReadUnexpired(guest, cookie) is not { } session || (session.AuthenticatedAt is null && !ProviderOffer.AllowsPasswords(guest)))
                continue;
            var subscriber = ClientOf(session);
            var info = await FindInfoAsync(subscriber, guest.Cancellation);
            if (info is not null && Stands(cookie, session, info))
                return (new Visit(guest, subscriber, session, info), SessionEnd.Other);

            // A revoked credential reads nothing, so the service looks up the reason.
            info ??= await FindInfoAsync(client.Operator.Subscriber(subscriber.Id), guest.Cancellation);
            if (info is null)
                continue;
            if (info.DeletedAt is not null)
                end = SessionEnd.AccountDeleted;
            else if (end == SessionEnd.Other && info.SignIn?.HasMailStamp(session.MailStamp) is false)
                end = SessionEnd.AddressChanged;
        }

        return (null, end);
    }

    private static bool Stands(Cookie cookie, Session session, SubscriberInfo info)
    {
        if (info.Devices.FirstOrDefault(session.IsOf) is not { } device || info.SignIn?.HasMailStamp(session.MailStamp) is false)
            return false;
        if (session.FindBrowser(info) is not null)
            return true;

        // An older silo lists no browsers. A session then counts as an ordinary one, and the lasting cookie does not count.
        var isOrdinary = cookie == SessionCookie && (session.Browser is null || info.SignIn is null);
        var isSignedOut = session.Since < device.SessionsValidFrom;
        return isOrdinary && !isSignedOut;
    }

    // The last sign-out may have passed a gateway whose clock is ahead.
    private static DateTimeOffset StartOf(Guest guest, SubscriberInfo info, DeviceInfo device)
    {
        var signedOut = info.Devices.FirstOrDefault(one => one.Id == device.Id)?.SessionsValidFrom;
        return signedOut > guest.Words.Now ? signedOut.Value : guest.Words.Now;
    }

    private static async Task<SubscriberInfo?> FindInfoAsync(SubscriberClient subscriber, CancellationToken cancellationToken)
    {
        try
        {
            return await subscriber.GetInfoAsync(ReadConsistency.Bounded, cancellationToken);
        }
        catch (InvalidException exception) when (exception.Reason is InvalidReason.UnknownSubscriber or InvalidReason.CredentialRevoked)
        {
            return null;
        }
    }

    private async Task<Visit?> BeginAsync(Guest guest, SubscriberInfo info, DeviceInfo device, bool isTyped, long mailStamp = 0)
    {
        ProviderOffer.RequirePasswords(guest);
        var subscriber = client.Bind(new CallerCredential(info.Id, device.Id, device.Stamp) { MailStamp = mailStamp }, isForPerson: true);
        var remembered = ReadUnexpired(guest, BrowserCookie);
        var session = new Session(info.Id.Value, device.Id.Value, device.CreatedAt, device.Stamp, StartOf(guest, info, device), isTyped)
        {
            MailStamp = mailStamp,
            Language = Language.Find(guest.Query("lang"))?.Code ?? Read(guest)?.Language,
            Zone = (await ReaderZone.FindAsync(subscriber, info, guest.Cancellation))?.Id,
            Browser = remembered is not null && remembered.Subscriber == info.Id.Value && Stands(BrowserCookie, remembered, info) ? remembered.Browser : null,
        };
        if (guest.Field(RememberField).Length > 0 && info.SignIn is { IsRememberingOff: false })
        {
            // Two clicks remember one browser, and another device's password cannot bring a revoked id back.
            var browser = ItemWriter.RequestIdOf(guest.Request, FormattableString.Invariant($"browser {device.Stamp}"));
            if (session.Browser is { } former && former != browser.Value)
                await subscriber.Access.ForgetBrowserAsync(new RequestId(former), device.Id, guest.Cancellation);
            var name = BrowserName.Of(guest.Http.Request.Headers.UserAgent.ToString());
            if (!await subscriber.Access.RememberBrowserAsync(browser, device.Id, device.Stamp, name, guest.Cancellation))
                return null;
            session = session with { Browser = browser.Value };
            Write(guest, BrowserCookie, session with { IsTyped = false });
        }
        else if (session.Browser is null && remembered is not null)
        {
            BrowserCookie.Delete(guest.Http);
        }

        Write(guest, SessionCookie, session);
        return new Visit(guest, ClientOf(session), session, info);
    }

    // Not cancellable, since a second click aborts the request.
    private async Task EndSessionsOfDeviceAsync(Guest guest, Session session)
    {
        var subscriber = ClientForSignOut(session);
        var info = await FindInfoAsync(subscriber, CancellationToken.None);

        // The copy of an ended cookie must not end the sessions that have begun since.
        if (info is not { SignIn.CanEndSessions: true } || !Stands(SessionCookie, session, info))
            return;
        var device = info.Devices.First(session.IsOf);
        var latest = session.Since > guest.Words.Now ? session.Since : guest.Words.Now;
        await subscriber.Access.EndSessionsAsync(device.Id, device.Stamp, latest.AddMilliseconds(1), CancellationToken.None);
    }

    // The operator's client, because the account may refuse the credential for now.
    private SubscriberClient ClientForSignOut(Session session) => client.Operator.Subscriber(SubscriberId.Parse(session.Subscriber));

    private SignedInClient ClientOf(Session session) => client.Bind(session.ToCredential(), isForPerson: true);

    private Session? Read(Guest guest, Cookie cookie) => Read(guest.Http, cookie);

    private Session? Read(HttpContext http, Cookie cookie) => supplies.Envelope.Open<Session>(cookie.Purpose, http.Request.Cookies[cookie.NameIn(http)]);

    private Session? ReadUnexpired(Guest guest, Cookie cookie) =>
        Read(guest, cookie) is { } session && guest.Words.Now < session.Since + cookie.Validity ? session : null;

    private void Write(Guest guest, Cookie cookie, Session session)
    {
        var options = Cookie.OptionsOf(guest.Http);
        options.MaxAge = cookie == BrowserCookie ? cookie.Validity : null;
        guest.Http.Response.Cookies.Append(cookie.NameIn(guest.Http), supplies.Envelope.Close(cookie.Purpose, session), options);
    }

    private sealed record Cookie(string Name, string Purpose, TimeSpan Validity)
    {
        public static CookieOptions OptionsOf(HttpContext http) => new() { HttpOnly = true, SameSite = SameSiteMode.Strict, Secure = http.Request.IsHttps };

        // Browsers take a cookie of this prefix from this very host alone, and only over HTTPS.
        public string NameIn(HttpContext http) => http.Request.IsHttps ? $"__Host-{Name}" : Name;

        public void Delete(HttpContext http) => http.Response.Cookies.Delete(NameIn(http), OptionsOf(http));
    }
}
