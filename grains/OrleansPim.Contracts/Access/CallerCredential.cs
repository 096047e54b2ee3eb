using System.ComponentModel;
using System.Globalization;

namespace OrleansPim.Contracts.Access;

/// <summary>The credential that a front end has authenticated for a request. The grain refuses a call if this credential is revoked by then.</summary>
/// <remarks>
/// It is sent in the <see cref="CallContext"/>. A silo of version 0.5.0 checks it only for changes, and an older one ignores it.
/// The credential is no secret, and does not protect a silo from its clients. Thread-safe.
/// </remarks>
/// <param name="Subscriber">The authenticated subscriber. For a change through a share, this is the recipient.</param>
/// <param name="Device">The device whose password was checked.</param>
/// <param name="Stamp">The <see cref="AuthenticationResult.Stamp"/> of that check. With 0, any device with the same label is accepted.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CallerCredential(SubscriberId Subscriber, DeviceId Device, long Stamp)
{
    /// <summary>Gets the <see cref="RememberedBrowser.Id"/> whose revocation also ends this credential, or <see langword="null"/>.</summary>
    public RequestId? Browser { get; init; }

    /// <summary>
    /// Gets the <see cref="LinkSignIn.MailStamp"/> if a sign-in link began the session, and otherwise 0. The credential then ends with the confirmed address,
    /// and so do the links, recovery codes and remembered browsers that it creates.
    /// </summary>
    public long MailStamp { get; init; }

    /// <summary>Creates the exception for a credential that has been revoked.</summary>
    public static InvalidException Revoked() => new(InvalidReason.CredentialRevoked, "This device or browser has been signed out. Sign in again.");

    /// <summary>Determines whether this is a device's credential, and not that of an earlier one with the same label. Stamp 0 matches any.</summary>
    public bool IsOf(DeviceInfo device) => device.Id == Device && (device.Stamp == Stamp || Stamp == 0 || device.Stamp == 0);

    /// <summary>Determines whether the credential is valid according to its subscriber's information.</summary>
    public bool IsValidIn(SubscriberInfo info) => info.Id == Subscriber && info.DeletedAt is null && info.Devices.Any(IsOf)
        && info.SignIn?.HasMailStamp(MailStamp) is not false
        && (Browser is null || info.SignIn is null || info.SignIn.Browsers.Any(browser => browser.Id == Browser));

    internal string Format() =>
        string.Create(CultureInfo.InvariantCulture, $"{Subscriber.Value}\n{Device.Value}\n{Stamp}\n{Browser?.Value:N}\n{MailStamp}");

    // A later version may append fields.
    internal static CallerCredential? Parse(string? text)
    {
        if (text?.Split('\n') is not [var name, var device, var number, var browser, .. var rest] || !SubscriberId.TryParse(name, out var subscriber)
            || !long.TryParse(number, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var stamp)
            || !long.TryParse(rest.FirstOrDefault("0"), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var mailStamp))
        {
            return null;
        }

        var credential = new CallerCredential(subscriber, new DeviceId(device), stamp) { MailStamp = mailStamp };
        return browser.Length == 0 ? credential : Guid.TryParse(browser, out var id) ? credential with { Browser = new RequestId(id) } : null;
    }
}
