using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Access;

/// <summary>Codes on paper, of which each gives the account a new password of its own, once. Pure.</summary>
internal static class RecoveryCodes
{
    /// <summary>How many are made at once.</summary>
    public const int Count = 10;

    /// <summary>The length of one, in characters of five bits each.</summary>
    public const int Length = 20;

    private const int GroupLength = 5;
    private const int HashLength = 16;

    /// <summary>The ledger's id for an attempt, which is itself as secret as the codes and is never stored.</summary>
    public static RequestId RequestOf(RequestId attempt) =>
        new(new Guid(HMACSHA256.HashData(attempt.Value.ToByteArray(), "recovery codes"u8).AsSpan(0, HashLength)));

    /// <summary>Makes new codes in place of all earlier ones; none if the device does not own the account.</summary>
    /// <remarks>
    /// They follow from the attempt and its entry. So a second click shows the same codes, and an attempt that the ledger has forgotten never revives any.
    /// </remarks>
    /// <exception cref="InvalidException">The attempt made codes that have ended since.</exception>
    public static Decision<IReadOnlyList<string>> Decide(SubscriberState state, DeviceId by, RequestId attempt, long mailStamp = 0)
    {
        if (!state.FindDevice(by).Owns())
            return Decision<IReadOnlyList<string>>.Nothing([]);
        var done = state.Requests.Find(RequestOf(attempt))?.Sequence;
        var origin = Encoding.ASCII.GetBytes(FormattableString.Invariant($"{attempt.Value:N}/{done ?? state.Sequence + 1}"));
        var seed = HMACSHA256.HashData(state.Devices[by.Value].Hash.Span, origin);
        var salt = ByteString.CopyFrom(SHA256.HashData(seed).AsSpan(0, HashLength));
        var codes = Enumerable.Range(0, Count).Select(index => AppPassword.Spell(HMACSHA256.HashData(seed, new[] { (byte)index }).AsSpan(0, Length))).ToList();
        IReadOnlyList<string> printed = codes.Select(code => string.Join('-', code.Chunk(GroupLength).Select(group => new string(group)))).ToArray();
        if (done is not null)
        {
            return state.Access().RecoverySalt == salt && Left(state) > 0
                ? Decision<IReadOnlyList<string>>.Nothing(printed)
                : throw new InvalidException(InvalidReason.RequestId, "The recovery codes that this request created have since been replaced or revoked.");
        }

        return AccessEntry.Commit(state, printed, access =>
        {
            (access.RecoverySalt, access.RecoveryMaker, access.RecoveryMakerSalt, access.RecoveryMailStamp) = (salt, by.Value, salt, mailStamp);
            access.RecoveryCodes.Clear();
            access.RecoveryCodes.AddRange(codes.Select(code => Hash(salt, code)));
        });
    }

    /// <summary>How many work.</summary>
    /// <remarks>An older release revokes a device, or changes the address, without removing the codes that derive from it.</remarks>
    public static int Left(SubscriberState state) =>
        (MakerOf(state) is { } maker && !state.Devices.ContainsKey(maker.Value)) || !state.HasMailStamp(state.Access().RecoveryMailStamp)
            ? 0
            : state.Access().RecoveryCodes.Count;

    /// <summary>The device that made them; <see langword="null"/> if there are none, or an older release made them.</summary>
    public static DeviceId? MakerOf(SubscriberState state) =>
        state.Access() is { RecoveryCodes.Count: > 0 } access && access.RecoveryMakerSalt == access.RecoverySalt ? new DeviceId(access.RecoveryMaker) : null;

    /// <summary>Whether they are revoked with a device. If their maker is unknown, that is every device that has ever owned the account.</summary>
    public static bool EndWith(SubscriberState state, StoredDevice device) =>
        MakerOf(state) is { } maker ? maker.Value == device.Id : device.ToInfo().Owns();

    /// <summary>A code as it was made, from what somebody typed off paper: in any case, with any gaps, and with the letters that look like digits.</summary>
    public static string Read(string typed) =>
        string.Concat(typed.ToLowerInvariant().Where(char.IsLetterOrDigit).Select(letter => letter switch { 'o' => '0', 'i' or 'l' => '1', _ => letter }));

    /// <summary>What is stored of a code that has not been used; <see langword="null"/> if it is none.</summary>
    public static ByteString? Find(SubscriberState state, string code) =>
        Left(state) > 0 && Hash(state.Access().RecoverySalt, code) is var hash && state.Access().RecoveryCodes.Contains(hash) ? hash : null;

    private static ByteString Hash(ByteString salt, string code) => ByteString.CopyFrom(HMACSHA256.HashData(salt.Span, Encoding.UTF8.GetBytes(code)).AsSpan(0, HashLength));
}
