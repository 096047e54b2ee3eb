using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Access;

/// <summary>Creates and verifies recovery codes: printed single-use codes, each of which yields a new account password. Pure.</summary>
internal static class RecoveryCodes
{
    /// <summary>The number of codes in a set.</summary>
    public const int Count = 10;

    /// <summary>The length of a code, in characters of five bits each.</summary>
    public const int Length = 20;

    private const int GroupLength = 5;
    private const int HashLength = 16;

    /// <summary>Derives the ledger's request id from an attempt id. The attempt id is as secret as the codes, and is never stored.</summary>
    public static RequestId RequestOf(RequestId attempt) =>
        new(new Guid(HMACSHA256.HashData(attempt.Value.ToByteArray(), "recovery codes"u8).AsSpan(0, HashLength)));

    /// <summary>Replaces all codes with a new set. Returns no codes if the device does not own the account.</summary>
    /// <remarks>
    /// The codes are derived from the attempt id and the entry's sequence. So a retry returns the same codes, and replaying an attempt that the ledger
    /// has forgotten cannot revive old codes.
    /// </remarks>
    /// <exception cref="InvalidException">The codes that this attempt created are no longer valid.</exception>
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

    /// <summary>The number of valid, unused codes.</summary>
    /// <remarks>An older version revokes a device, or changes the e-mail address, without removing the dependent codes. So both are checked here.</remarks>
    public static int Left(SubscriberState state) =>
        (MakerOf(state) is { } maker && !state.Devices.ContainsKey(maker.Value)) || !state.HasMailStamp(state.Access().RecoveryMailStamp)
            ? 0
            : state.Access().RecoveryCodes.Count;

    /// <summary>The device that created the codes; <see langword="null"/> if there are no codes, or an older version created them.</summary>
    public static DeviceId? MakerOf(SubscriberState state) =>
        state.Access() is { RecoveryCodes.Count: > 0 } access && access.RecoveryMakerSalt == access.RecoverySalt ? new DeviceId(access.RecoveryMaker) : null;

    /// <summary>Whether revoking a device also revokes the codes. If their creator is unknown, any device that has owned the account does.</summary>
    public static bool EndWith(SubscriberState state, StoredDevice device) =>
        MakerOf(state) is { } maker ? maker.Value == device.Id : device.ToInfo().Owns();

    /// <summary>Normalizes a typed code: ignores case and separators, and maps O to 0, and I and L to 1.</summary>
    public static string Read(string typed) =>
        string.Concat(typed.ToLowerInvariant().Where(char.IsLetterOrDigit).Select(letter => letter switch { 'o' => '0', 'i' or 'l' => '1', _ => letter }));

    /// <summary>The stored hash of a valid, unused code; <see langword="null"/> for any other text.</summary>
    public static ByteString? Find(SubscriberState state, string code) =>
        Left(state) > 0 && Hash(state.Access().RecoverySalt, code) is var hash && state.Access().RecoveryCodes.Contains(hash) ? hash : null;

    private static ByteString Hash(ByteString salt, string code) => ByteString.CopyFrom(HMACSHA256.HashData(salt.Span, Encoding.UTF8.GetBytes(code)).AsSpan(0, HashLength));
}
