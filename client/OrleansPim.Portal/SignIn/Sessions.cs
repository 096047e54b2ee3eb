using System.Text.Json.Serialization;
using NodaTime;
using OrleansPim.Pages;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.SignIn;

/// <summary>Who is signed in: a cookie that counts for as long as its device does. No gateway remembers anything.</summary>
internal sealed class Sessions(PimClient client, PageSupplies supplies)
{
    /// <summary>How long somebody stays signed in.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromHours(12);

    private const string Purpose = "session";

    /// <summary>Signs a browser in with a password that was found right a moment ago.</summary>
    /// <param name="guest">Who gets the cookie.</param>
    /// <param name="id">The subscriber.</param>
    /// <param name="password">The password.</param>
    /// <param name="isTyped">Whether somebody has entered it now, or the browser remembered it.</param>
    /// <returns><see langword="null"/> if it has ended since.</returns>
    public async Task<Visit?> BeginAsync(Guest guest, SubscriberId id, string password, bool isTyped = true)
    {
        // The devices first: one that is made again in between must not lend its stamp to the password of the one before.
        var subscriber = client.Subscriber(id);
        var info = await subscriber.GetInfoAsync(ReadConsistency.Bounded, guest.Cancellation);
        var label = (await subscriber.AuthenticateAsync(password, guest.Cancellation)).Device;

        // A device with that label would act with the rights of staff.
        if (label == DeviceId.Administration || info.Devices.FirstOrDefault(one => one.Id == label) is not { } device)
            return null;
        var session = new Session(id.Value, device.Id.Value, device.CreatedAt, device.Stamp, guest.Words.Now, isTyped)
        {
            Language = Language.Find(guest.Query("lang"))?.Code ?? Read(guest)?.Language,
            Zone = (await ReaderZone.FindAsync(subscriber, info, guest.Cancellation))?.Id,
        };
        guest.Http.Response.Cookies.Append(NameOf(guest.Http), supplies.Envelope.Close(Purpose, session), OptionsOf(guest.Http));
        return new Visit(guest, subscriber, session, info);
    }

    public static void End(HttpContext http) => http.Response.Cookies.Delete(NameOf(http), OptionsOf(http));

    /// <summary>What the cookie says, whether or not it still counts.</summary>
    public Session? Read(Guest guest) => supplies.Envelope.Open<Session>(Purpose, guest.Http.Request.Cookies[NameOf(guest.Http)]);

    /// <summary>Asks the subscriber's grain whether the cookie's device still stands.</summary>
    /// <returns>No visit if nobody is signed in; and whether that is because the account was deleted.</returns>
    /// <exception cref="PimException">It cannot be told now.</exception>
    public async Task<(Visit? Visit, bool IsDeleted)> FindAsync(Guest guest)
    {
        if (Read(guest) is not { } session || guest.Words.Now >= session.Until)
            return default;
        var subscriber = client.Subscriber(SubscriberId.Parse(session.Subscriber));
        try
        {
            var info = await subscriber.GetInfoAsync(ReadConsistency.Bounded, guest.Cancellation);
            return (info.Devices.Any(session.IsOf) ? new Visit(guest, subscriber, session, info) : null, info.DeletedAt is not null);
        }
        catch (InvalidException exception) when (exception.Reason == InvalidReason.UnknownSubscriber)
        {
            return default;
        }
    }

    // Browsers take a cookie of this prefix from this very host alone, and only over HTTPS.
    private static string NameOf(HttpContext http) => http.Request.IsHttps ? "__Host-pim" : "pim";

    private static CookieOptions OptionsOf(HttpContext http) => new() { HttpOnly = true, SameSite = SameSiteMode.Strict, Secure = http.Request.IsHttps };
}

/// <summary>What a cookie says.</summary>
/// <param name="Subscriber">Whose pages they are.</param>
/// <param name="Device">The device whose password was given.</param>
/// <param name="CreatedAt">When that was made.</param>
/// <param name="Stamp">Its <see cref="DeviceInfo.Stamp"/>.</param>
/// <param name="Since">When the password was given.</param>
/// <param name="IsTyped">Whether somebody entered it then.</param>
internal sealed record Session(string Subscriber, string Device, DateTimeOffset CreatedAt, long Stamp, DateTimeOffset Since, bool IsTyped)
{
    /// <summary>The language that was chosen at the form.</summary>
    public string? Language { get; init; }

    /// <summary>The reader's zone as it was known or guessed then.</summary>
    public string? Zone { get; init; }

    [JsonIgnore]
    public DateTimeOffset Until => Since + Sessions.Lifetime;

    /// <summary>Whether this is its device, and no other of the same label. A silo of an older release tells no stamp.</summary>
    public bool IsOf(DeviceInfo device) => device.Id.Value == Device && device.CreatedAt == CreatedAt && (device.Stamp == Stamp || device.Stamp == 0 || Stamp == 0);

    /// <summary>Language and zone as the profile has them; else as they were found at signing in; else the browser's language, and UTC.</summary>
    public Words WordsOf(Guest guest, SubscriberProfile? profile) => guest.Supplies.Vocabulary.For(
        Pages.Language.Find(profile?.Language) ?? Pages.Language.Find(Language) ?? Pages.Language.Of(guest.Http.Request),
        ReaderZone.Find(profile?.TimeZone) ?? ReaderZone.Find(Zone) ?? DateTimeZone.Utc,
        guest.Words.Now);
}
