namespace OrleansPim.Client.Sharing;

/// <summary>Something that another person shares, as it is now.</summary>
/// <param name="Link">The link, with the owner's present names and access if the owner could be read.</param>
/// <param name="Collection">What it is in the subscriber's home once it is accepted.</param>
/// <param name="HasReminders">Whether its events come with their reminders; <see langword="null"/> if the owner cannot be read now.</param>
public sealed record ReceivedShare(ShareLink Link, CollectionInfo Collection, bool? HasReminders)
{
    /// <summary>Whether it cannot be read because it is paused until its owner confirms it.</summary>
    public bool IsPaused { get; init; }
}
