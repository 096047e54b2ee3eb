using System.Buffers.Text;
using System.Text;

namespace OrleansPim.Contracts.Access;

/// <summary>A link that issues one password, once. It is shown only once, because only its hash is stored. The link itself is not a password.</summary>
/// <param name="Subscriber">The subscriber whose account the link gives access to.</param>
/// <param name="Secret">160 random bits, encoded as <see cref="SecretLength"/> letters and digits.</param>
/// <param name="Until">The expiry time.</param>
[GenerateSerializer, Immutable, Alias("pim.OneTimeLink")]
public sealed record OneTimeLink([property: Id(0)] SubscriberId Subscriber, [property: Id(1)] string Secret, [property: Id(2)] DateTimeOffset Until)
{
    /// <summary>The length of a secret, in characters.</summary>
    public const int SecretLength = 32;

    /// <summary>Gets the secret and the subscriber id as a single word that mail programs do not split.</summary>
    public string Token => Secret + Base64Url.EncodeToString(Encoding.ASCII.GetBytes(Subscriber.Value));

    /// <summary>Gets the path of the link's page, relative to the gateway's URL.</summary>
    public string Path => $"/add/{Token}";

    /// <summary>Parses a <see cref="Token"/>. Only the subscriber's grain can determine whether the link is valid.</summary>
    public static bool TryParse(string token, out SubscriberId subscriber, out string secret)
    {
        (subscriber, secret) = (default, token[..Math.Min(token.Length, SecretLength)]);
        var id = token.AsSpan(secret.Length);
        return Base64Url.IsValid(id, out var length) && length <= SubscriberId.MaximumLength
            && SubscriberId.TryParse(Encoding.ASCII.GetString(Base64Url.DecodeFromChars(id)), out subscriber);
    }

    /// <summary>Returns a string that omits the secret, to keep it out of logs.</summary>
    public override string ToString() => $"OneTimeLink {{ Subscriber = {Subscriber} }}";
}
