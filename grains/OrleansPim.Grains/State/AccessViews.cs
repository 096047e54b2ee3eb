using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.State;

/// <summary>Reads from a state which devices and credentials may access the account, and with which rights. Pure.</summary>
internal static class AccessViews
{
    /// <summary>The stored purposes of links that stand for a remembered browser, and for a sign-in link that was just used.</summary>
    public const int BrowserPurpose = 64, UsedSignInPurpose = 65;

    /// <summary>The stamp of a <see cref="StoredSessionEnd"/> that applies to every device.</summary>
    public const long AllDevices = 0;

    private static readonly StoredAccess Nothing = new();

    /// <summary>The stored access record. Never modify it.</summary>
    public static StoredAccess Access(this SubscriberState state) => state.Stored.Access ?? Nothing;

    /// <summary>Whether the record is a remembered browser or a mailed link. These issue no password.</summary>
    public static bool IsOfPortal(this StoredLink link) => link.By.Length == 0;

    /// <summary>Finds an authorized device; <see langword="null"/> if none has that id.</summary>
    public static DeviceInfo? FindDevice(this SubscriberState state, DeviceId id) => state.Devices.TryGetValue(id.Value, out var device) ? state.Describe(device) : null;

    /// <summary>The device of one of this subscriber's credentials; <see langword="null"/> if the credential is revoked.</summary>
    public static DeviceInfo? FindDevice(this SubscriberState state, CallerCredential credential) =>
        state.Stored.Deletion is null && state.FindDevice(credential.Device) is { } device && credential.IsOf(device)
        && state.HasMailStamp(credential.MailStamp) && (credential.Browser is not { } browser || IsRemembered(state, browser))
            ? device
            : null;

    /// <summary>Describes a device with its current rights. Once an account password exists, the first device has only a phone's rights.</summary>
    public static DeviceInfo Describe(this SubscriberState state, StoredDevice device)
    {
        var info = device.ToInfo();

        // A reset ends a password with a suffix to its hash.
        if (device.Hash.Length > HMACSHA256.HashSizeInBytes)
            info = info with { IsPasswordEnded = true };
        if (info.Kind == DeviceKind.First && state.Access().HasOwnPassword)
            info = info with { Kind = DeviceKind.Phone };
        return FindSessionEnd(state.Access(), info.Stamp) is { } end ? info with { SessionsValidFrom = end } : info;
    }

    /// <summary>When staff made the password from which a device's is derived, in Unix milliseconds; <see langword="null"/> if staff made none.</summary>
    public static long? StaffOrigin(this StoredDevice device) =>
        !device.IsByStaff ? null : device.StaffOriginUnixMs > 0 ? device.StaffOriginUnixMs : device.CreatedUnixMs;

    /// <summary>A value that changes when the profile's address changes or its confirmation ends; never 0.</summary>
    public static long MailStamp(this SubscriberState state) =>
        Digest(FormattableString.Invariant($"{state.Access().MailGeneration} {state.Stored.Profile?.Email}"));

    /// <summary>Whether a credential with this mail stamp still works. One that does not derive from the mailbox has the stamp 0.</summary>
    public static bool HasMailStamp(this SubscriberState state, long stamp) => stamp == 0 || stamp == state.MailStamp();

    /// <summary>A short hash; never 0.</summary>
    public static long Digest(string text) => BinaryPrimitives.ReadInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text))) | 1;

    // Every call of a device passes here, so it allocates nothing.
    private static DateTimeOffset? FindSessionEnd(StoredAccess access, long stamp)
    {
        var latest = 0L;
        for (var index = 0; index < access.SessionEnds.Count; index++)
        {
            var end = access.SessionEnds[index];
            if (end.DeviceStamp == stamp || end.DeviceStamp == AllDevices)
                latest = Math.Max(latest, end.BeforeUnixMs);
        }

        return latest == 0 ? null : StateViews.ToTime(latest);
    }

    private static bool IsRemembered(SubscriberState state, RequestId browser) => state.Access().Links.Any(link =>
        link.IsOfPortal() && link.Purpose == BrowserPurpose && link.Epoch == state.Stored.Epoch && link.Hash == FormerEpochs.ToBytes(browser.Value)
        && state.HasMailStamp(link.MailStamp));
}
