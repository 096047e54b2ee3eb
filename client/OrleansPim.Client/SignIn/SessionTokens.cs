using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;

namespace OrleansPim.Client.SignIn;

/// <summary>Converts between a sign-in and the string that a phone or browser keeps.</summary>
/// <remarks>A credential is no secret: the other devices of the account can read its parts. So the string carries a MAC.</remarks>
internal sealed class SessionTokens(CallPolicy policy)
{
    private const int MaximumLength = 1024, MacLength = HMACSHA256.HashSizeInBytes;

    private static readonly TimeSpan LongestLifetime = TimeSpan.FromDays(3_653);

    // The prefix keeps a sync position from passing as a session if both keys are the same. A new layout needs a new prefix.
    private readonly byte[] _key = Encoding.UTF8.GetBytes("session 1\n" + (policy.Options.SessionKey ?? throw new InvalidOperationException(
        "Sessions are signed. Set OrleansPim:SessionKey to a secret of at least 32 characters, the same on every instance of this front end.")));

    /// <inheritdoc cref="ISignedInClient.CreateSession"/>
    public string Create(CallerCredential credential, bool isForPerson, TimeSpan lifetime)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(lifetime, TimeSpan.Zero);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(lifetime, LongestLifetime);
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        writer.Write((policy.Time.GetUtcNow() + lifetime).ToUnixTimeMilliseconds());
        writer.Write(credential.Subscriber.Value);
        writer.Write(credential.Device.Value);
        writer.Write(credential.Stamp);
        writer.Write(credential.MailStamp);
        writer.Write(credential.Browser?.Value.ToString("N") ?? string.Empty);
        writer.Write(isForPerson);
        writer.Write(HMACSHA256.HashData(_key, bytes.ToArray()));
        return Base64Url.EncodeToString(bytes.ToArray());
    }

    /// <summary>Returns the caller of a session; <see langword="null"/> unless it is authentic and unexpired.</summary>
    public CallerBinding? Read(string? session)
    {
        if (session is not { Length: <= MaximumLength } || !Base64Url.IsValid(session, out var length) || length <= MacLength)
            return null;
        var bytes = Base64Url.DecodeFromChars(session);
        if (!CryptographicOperations.FixedTimeEquals(HMACSHA256.HashData(_key, bytes.AsSpan(..^MacLength)), bytes.AsSpan(^MacLength..)))
            return null;
        using var reader = new BinaryReader(new MemoryStream(bytes));
        if (reader.ReadInt64() <= policy.Time.GetUtcNow().ToUnixTimeMilliseconds())
            return null;
        var credential = new CallerCredential(SubscriberId.Parse(reader.ReadString()), new DeviceId(reader.ReadString()), reader.ReadInt64())
        {
            MailStamp = reader.ReadInt64(),
            Browser = reader.ReadString() is { Length: > 0 } browser ? new RequestId(Guid.Parse(browser)) : null,
        };
        return new CallerBinding(credential, reader.ReadBoolean());
    }
}
