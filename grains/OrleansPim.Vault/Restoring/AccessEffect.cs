using OrleansPim.Contracts.Sharing;
using OrleansPim.Grains.Access;
using OrleansPim.Grains.Feeds;
using OrleansPim.Grains.State;

namespace OrleansPim.Vault.Restoring;

/// <summary>One way into an account that a full restore closes, because its revocation may be among the lost changes.</summary>
/// <param name="Kind">What is closed.</param>
/// <param name="Subscriber">Whose it is.</param>
/// <param name="Detail">Which one, in one line for an operator. It has no secret and no text of the subscriber.</param>
internal sealed record AccessEffect(AccessEffectKind Kind, string Subscriber, string Detail)
{
    /// <summary>What a new epoch closes. Pure.</summary>
    /// <param name="subscriber">Whose state it is.</param>
    /// <param name="state">The state before the new epoch.</param>
    /// <param name="time">When the epoch begins.</param>
    public static IReadOnlyList<AccessEffect> Find(string subscriber, SubscriberState state, DateTimeOffset time)
    {
        if (state.Stored.Deletion is not null)
            return [];
        var shares = state.Stored.Grants
            .Where(grant => (ShareState)grant.State is ShareState.Invited or ShareState.Accepted && StoredShares.Judge(state, grant) == ShareStanding.Open)
            .Select(grant => New(AccessEffectKind.PausedShare, $"{grant.Key.ToId().Kind} {Uri.EscapeDataString(grant.Key.Name)} with {grant.With}"));
        var calendarLinks = state.Stored.CalendarLinks.Where(link => StoredFeeds.Open(state, link) is not null)
            .Select((link, index) => New(AccessEffectKind.EndedSecretLink,
                $"{index + 1}: calendar {Uri.EscapeDataString(link.Calendar)}, created by {link.By}"));
        var links = LinkDecider.Open(state, time).Concat(MailedLinks.Open(state, time))
            .Select((link, index) => New(AccessEffectKind.EndedOneTimeLink, $"{index + 1}: created by {link.ToInfo().By}"));
        AccessEffect[] lockedOut = state.Devices.Count == 0 ? [New(AccessEffectKind.LockedOut, "no device")] : [];
        return [.. shares, .. calendarLinks, .. links, .. lockedOut];

        AccessEffect New(AccessEffectKind kind, string detail) => new(kind, subscriber, detail);
    }
}

/// <summary>What a full restore closes. The names are written into its report.</summary>
internal enum AccessEffectKind
{
    PausedShare,
    EndedSecretLink,
    EndedOneTimeLink,
    LockedOut,
}
