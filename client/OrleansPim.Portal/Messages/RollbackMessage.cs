using OrleansPim.Pages;

namespace OrleansPim.Portal.Messages;

/// <summary>The message about a rollback of the account, or a pause of its listings. It counts shares and links, and names none. Pure.</summary>
/// <param name="words">The subscriber's language and time zone.</param>
/// <param name="info">The current state of the account.</param>
/// <param name="pages">The gateway's URL, if it is known.</param>
internal sealed class RollbackMessage(Words words, SubscriberInfo info, Uri? pages) : OwnerMessage(words)
{
    public override string Subject => info.Rollback is null ? Words["pause.title"] : Words["rollback.title"];

    public override string Text => string.Join(
        '\n',
        new[]
        {
            info.Rollback is { } rollback ? Words["rollback.text", MomentOf(rollback.Since)] : null,
            info.ListingPause is { } pause ? Explain(Words, pause) : null,
            PausedShares(info) is > 0 and var shares ? Words.Count("rollback.shares", shares) : null,
            EndedLinks(info) is > 0 and var links ? Words.Count("rollback.links", links) : null,
            pages?.AbsoluteUri,
        }.OfType<string>());

    protected override string Uid => info is { Rollback: null, ListingPause: { } pause }
        ? FormattableString.Invariant($"paused-{pause.Since.ToUnixTimeMilliseconds()}")
        : $"restored-{info.Epoch:N}";

    /// <summary>Why listings are paused, and what to do.</summary>
    public static string Explain(Words words, ListingPause pause)
    {
        var cause = pause.Listings.HasFlag(PausedListings.Items) ? words["pause.items"] : words["pause.photos"];
        return $"{cause} {words["pause.save"]}";
    }

    /// <summary>How many shares wait for the owner's confirmation.</summary>
    public static int PausedShares(SubscriberInfo info) =>
        info.Shares?.Grants.Count(grant => grant is { Standing: ShareStanding.Paused, State: ShareState.Invited or ShareState.Accepted }) ?? 0;

    /// <summary>How many secret links do not work.</summary>
    public static int EndedLinks(SubscriberInfo info) => info.Feeds?.Links.Count(link => !link.IsOpen) ?? 0;

    // An empty collection may have lost all its items in the rollback.
    protected override bool MayBeWiped(CollectionId collection) => !info.Collections.Any(one => one.Id == collection && one.ItemCount > 0);
}
