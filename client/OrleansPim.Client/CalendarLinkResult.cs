using OrleansPim.Contracts.Feeds;

namespace OrleansPim.Client;

/// <summary>The result of creating a secret calendar URL.</summary>
/// <param name="Hash">The <see cref="CalendarLink.Hash"/> by which it is listed and revoked.</param>
/// <param name="Path">The URL's path at the gateway, or <see langword="null"/> after a refusal. It is shown only once, because only its hash is stored.</param>
/// <param name="Refusal">The reason for a refusal, or <see langword="null"/> if the change is committed.</param>
public sealed record CalendarLinkResult(string Hash, string? Path, RefusalReason? Refusal)
{
    /// <summary>Returns a string that omits the secret, to keep it out of logs.</summary>
    public override string ToString() => nameof(CalendarLinkResult);
}
