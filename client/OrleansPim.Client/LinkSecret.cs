using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using OrleansPim.Contracts.Feeds;

namespace OrleansPim.Client;

/// <summary>The secret of a link to a calendar. It never leaves the front end but in the link.</summary>
/// <param name="Subscriber">Whose calendar it is.</param>
/// <param name="Secret">32 letters and digits that nobody can guess.</param>
internal sealed record LinkSecret(SubscriberId Subscriber, string Secret)
{
    /// <summary>See <see cref="CalendarLink.Hash"/>.</summary>
    public string Hash => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Secret)));

    /// <summary>Its address at the gateway.</summary>
    public string Path => $"/feed/{Secret}{Base64Url.EncodeToString(Encoding.ASCII.GetBytes(Subscriber.Value))}/calendar.ics";

    /// <summary>The id of the request that makes it: the ledger keeps that, so it must not lead to the secret.</summary>
    public RequestId Request => new(new Guid(Convert.FromHexString(Hash).AsSpan(0, 16)));

    /// <summary>The same secret for the same wish, so that asking twice makes one link; another one if any part of the wish is another.</summary>
    /// <param name="subscriber">Whose calendar it is.</param>
    /// <param name="attempt">128 random bits, which are stored nowhere.</param>
    /// <param name="wish">All that was chosen.</param>
    public static LinkSecret Derive(SubscriberId subscriber, RequestId attempt, string wish) => new(
        subscriber, Convert.ToHexStringLower(HMACSHA256.HashData(attempt.Value.ToByteArray(), Encoding.UTF8.GetBytes(wish)))[..OneTimeLink.SecretLength]);

    /// <returns><see langword="null"/> if no link has such an address.</returns>
    public static LinkSecret? Find(string path) =>
        path.Split('/') is ["", "feed", var token, "calendar.ics"] && OneTimeLink.TryParse(token, out var subscriber, out var secret)
            ? new(subscriber, secret)
            : null;

    /// <summary>Without the secret, so that no log shows it.</summary>
    public override string ToString() => nameof(LinkSecret);
}
