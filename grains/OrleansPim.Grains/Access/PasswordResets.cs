using System.Security.Cryptography;
using Google.Protobuf;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Access;

/// <summary>Extends the redemption of staff's link for a forgotten password, so that the same entry ends the old passwords. Pure.</summary>
/// <remarks>Phones keep syncing: also those that an old password has added, and the one that may have the initial password.</remarks>
internal static class PasswordResets
{
    /// <summary>The label of the password from an account link that staff have seen. It may be followed by a number.</summary>
    public const string Label = "browser";

    private const int SuffixLength = 8;

    /// <inheritdoc cref="RedemptionDecider.Decide"/>
    public static Decision<AddDeviceResult> Decide(SubscriberState state, string secret, AppPassword password, DateTimeOffset time, bool securesAll)
    {
        var redemption = RedemptionDecider.Decide(state, secret, password, time, securesAll);
        var link = LinkDecider.Find(state, secret, time);
        var isReset = link is { Purpose: (int)LinkPurpose.Account, SecuresAccount: false } && link.By == DeviceId.Administration.Value;
        if (!isReset || redemption.Content is null)
            return redemption;
        var result = redemption.Answer(0);
        var ended = state.Devices.Values.Where(IsFromReset).Select(device => new Mutation { DeviceRevoked = new DeviceRevoked { Id = device.Id } });
        List<Mutation> mutations = [.. redemption.Mutations, .. ended];

        // A new account password has replaced the old one already, and has its notice.
        var added = mutations.Select(mutation => mutation.DeviceAdded?.Device).OfType<StoredDevice>().First();
        if (added.Kind == (int)DeviceKind.Account)
            return AccessEntry.Commit(result, mutations);
        mutations.AddRange(state.Devices.Values.Where(device => device.Kind == (int)DeviceKind.Account).Select(device => Invalidate(device, added)));
        var notified = MailedLinks.IsUnverified(state) ? null : StoredProfiles.Of(state).Email;
        return AccessEntry.Commit(result with { NoticeEmail = notified }, mutations);
    }

    private static bool IsFromReset(StoredDevice device) =>
        device is { IsByStaff: true, Name.Length: 0 } && device.AddedBy == DeviceId.Administration.Value
        && device.Id.StartsWith(Label, StringComparison.Ordinal);

    // The new password does not own the account, so a revocation would take the recovery codes and the confirmed address from the owner. The device therefore
    // stays. Its hash gets a suffix, so that no password matches it, and the former hash is not lost. Its new stamp ends its sessions, browsers and links.
    private static Mutation Invalidate(StoredDevice owner, StoredDevice added)
    {
        byte[] hash = [.. owner.Hash.Span[..HMACSHA256.HashSizeInBytes], .. added.Hash.Span[..SuffixLength]];
        return DeviceDecider.Return(new StoredDevice(owner) { Hash = ByteString.CopyFrom(hash) });
    }
}
