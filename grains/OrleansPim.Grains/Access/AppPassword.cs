using System.Security.Cryptography;
using System.Text;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication;

namespace OrleansPim.Grains.Access;

/// <summary>A random password for one device.</summary>
/// <remarks>A fast salted hash is enough, because 160 random bits cannot be brute-forced.</remarks>
internal sealed class AppPassword
{
    /// <summary>The length of a password, in characters of five bits each.</summary>
    public const int Length = 32;

    /// <summary>Longer input is rejected without being hashed.</summary>
    private const int MaximumLength = 256;

    // Crockford's Base32, which omits easily confused letters.
    private const string Alphabet = "0123456789abcdefghjkmnpqrstvwxyz";

    private readonly byte[] _salt;

    private AppPassword(string text, byte[] salt)
    {
        Text = text;
        _salt = salt;
    }

    /// <summary>The password, to be shown once and never logged.</summary>
    public string Text { get; }

    public static AppPassword Generate(IIdSource ids)
    {
        Span<byte> random = stackalloc byte[Length];
        ids.NextId().TryWriteBytes(random);
        ids.NextId().TryWriteBytes(random[16..]);

        // GUIDs may have fixed bits, so hashing spreads the random bits over all characters.
        Span<byte> spread = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(random, spread);
        return new AppPassword(Spell(spread), ids.NextId().ToByteArray());
    }

    /// <summary>Derives the password for a redeemed link or recovery code. It needs both secret and attempt id, and is the same on a retry.</summary>
    public static AppPassword Derive(string secret, RequestId attempt, IIdSource ids) =>
        new(Spell(HMACSHA256.HashData(attempt.Value.ToByteArray(), Encoding.UTF8.GetBytes(secret))), ids.NextId().ToByteArray());

    /// <summary>Maps each random byte to one character of the alphabet.</summary>
    public static string Spell(ReadOnlySpan<byte> random)
    {
        var text = new StringBuilder(random.Length);
        foreach (var value in random)
            text.Append(Alphabet[value & 31]);
        return text.ToString();
    }

    /// <summary>Finds the device that a password belongs to, in constant time for a number of devices.</summary>
    public static StoredDevice? Find(IEnumerable<StoredDevice> devices, string? password)
    {
        if (password is null or { Length: 0 or > MaximumLength })
            return null;
        StoredDevice? found = null;
        var bytes = Encoding.UTF8.GetBytes(password);

        // The loop has no early exit, so its duration does not reveal which device matched, or whether one did.
        foreach (var device in devices)
        {
            var isMatch = CryptographicOperations.FixedTimeEquals(HMACSHA256.HashData(device.Salt.Span, bytes), device.Hash.Span);
            found = isMatch ? device : found;
        }

        return found;
    }

    /// <summary>Returns the salt and hash that are stored instead of the password.</summary>
    public (byte[] Salt, byte[] Hash) Protect() => (_salt, HMACSHA256.HashData(_salt, Encoding.UTF8.GetBytes(Text)));

    /// <summary>Omits the password, so that it cannot appear in a log.</summary>
    public override string ToString() => "AppPassword";
}
