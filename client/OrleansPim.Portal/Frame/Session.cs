using System.Text.Json.Serialization;
using NodaTime;
using OrleansPim.Pages;

namespace OrleansPim.Portal.Frame;

/// <summary>The content of a session cookie.</summary>
/// <param name="Subscriber">The subscriber id.</param>
/// <param name="Device">The device whose password was given.</param>
/// <param name="CreatedAt">When that device was created.</param>
/// <param name="Stamp">Its <see cref="DeviceInfo.Stamp"/>.</param>
/// <param name="Since">When the password was given.</param>
/// <param name="IsTyped">Whether the password was typed at sign-in.</param>
internal sealed record Session(string Subscriber, string Device, DateTimeOffset CreatedAt, long Stamp, DateTimeOffset Since, bool IsTyped)
{
    /// <summary>How long somebody stays signed in.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromHours(12);

    /// <summary>How long ago a password may have been entered for a change of devices or of the account.</summary>
    public static readonly TimeSpan Freshness = TimeSpan.FromMinutes(10);

    /// <summary>The language that was chosen at the form.</summary>
    public string? Language { get; init; }

    /// <summary>The reader's time zone as it was known or guessed at sign-in.</summary>
    public string? Zone { get; init; }

    /// <summary>The id of the remembered browser, whose revocation ends this session too.</summary>
    public Guid? Browser { get; init; }

    /// <inheritdoc cref="CallerCredential.MailStamp"/>
    public long MailStamp { get; init; }

    /// <summary>When the identity provider authenticated the person; <see langword="null"/> if the session began in another way.</summary>
    public DateTimeOffset? AuthenticatedAt { get; init; }

    /// <summary>When it ends, unless the browser is remembered.</summary>
    [JsonIgnore]
    public DateTimeOffset Until => Since + Lifetime;

    public CallerCredential ToCredential() => new(SubscriberId.Parse(Subscriber), new DeviceId(Device), Stamp)
    {
        Browser = Browser is { } browser ? new RequestId(browser) : null,
        MailStamp = MailStamp,
    };

    /// <summary>Whether the person has proved their identity within <see cref="Freshness"/>.</summary>
    public bool IsFreshAt(DateTimeOffset now) => IsTyped && now - (AuthenticatedAt ?? Since) < Freshness;

    public RememberedBrowser? FindBrowser(SubscriberInfo info) => info.SignIn?.Browsers.FirstOrDefault(browser => browser.Id.Value == Browser);

    /// <summary>Whether a device is the session's, and not another with the same label. Stamp 0, from a silo of an older release, matches any.</summary>
    public bool IsOf(DeviceInfo device) =>
        device.Id.Value == Device && device.CreatedAt == CreatedAt && (device.Stamp == Stamp || device.Stamp == 0 || Stamp == 0);

    /// <summary>Language and zone as the profile has them; else as they were found at signing in; else the browser's language, and UTC.</summary>
    public Words WordsOf(Guest guest, SubscriberProfile? profile)
    {
        var language = Pages.Language.Find(profile?.Language) ?? Pages.Language.Find(Language) ?? Pages.Language.Of(guest.Http.Request);
        var zone = ReaderZone.Find(profile?.TimeZone) ?? ReaderZone.Find(Zone) ?? DateTimeZone.Utc;
        return guest.Supplies.Vocabulary.For(language, RegionalFormat.Of(guest.Http.Request, language), zone, guest.Words.Now);
    }
}
