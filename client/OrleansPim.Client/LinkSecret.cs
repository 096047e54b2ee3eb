using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using OrleansPim.Contracts.Feeds;

namespace OrleansPim.Client;

/// <summary>The secret of a calendar's public URL (link). It leaves the front end only as part of that URL.</summary>
/// <param name="Subscriber">The calendar's owner.</param>
/// <param name="Secret">32 unguessable letters and digits.</param>
internal sealed record LinkSecret(SubscriberId Subscriber, string Secret)
{
    /// <summary>See <see cref="CalendarLink.Hash"/>.</summary>
    public string Hash => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Secret)));

    /// <summary>The link's URL path at the gateway.</summary>
    public string Path => $"/feed/{Secret}{Base64Url.EncodeToString(Encoding.ASCII.GetBytes(Subscriber.Value))}/calendar.ics";

    /// <summary>The id of the request that creates the link. The ledger stores this id, so it must not reveal the secret.</summary>
    public RequestId Request => new(new Guid(Convert.FromHexString(Hash).AsSpan(0, 16)));

    /// <summary>Derives the secret deterministically, so that a repeated request creates only one link. Different options yield a different secret.</summary>
    /// <param name="subscriber">The calendar's owner.</param>
    /// <param name="attempt">128 random bits, which are stored nowhere.</param>
    /// <param name="wish">All options that were chosen for the link.</param>
    public static LinkSecret Derive(SubscriberId subscriber, RequestId attempt, string wish) => new(
        subscriber, Convert.ToHexStringLower(HMACSHA256.HashData(attempt.Value.ToByteArray(), Encoding.UTF8.GetBytes(wish)))[..OneTimeLink.SecretLength]);

    /// <returns><see langword="null"/> if the path does not have the format of a link.</returns>
    public static LinkSecret? Find(string path) =>
        path.Split('/') is ["", "feed", var token, "calendar.ics"] && OneTimeLink.TryParse(token, out var subscriber, out var secret)
            ? new(subscriber, secret)
            : null;

    /// <summary>Omits the secret, so that it never appears in a log.</summary>
    public override string ToString() => nameof(LinkSecret);
}
