namespace OrleansPim.Client.Invitations;

/// <summary>The busy time of one person.</summary>
/// <param name="Address">The address, as it was asked for.</param>
/// <param name="Status">Whether the busy time was found.</param>
/// <param name="Periods">The periods, earliest first; null unless the status is known.</param>
public sealed record PersonBusyTime(string Address, BusyStatus Status, IReadOnlyList<BusyPeriod>? Periods)
{
    /// <summary>The most people in one request.</summary>
    public const int MaximumPeople = 50;

    /// <summary>The longest range, in days.</summary>
    public const int MaximumDays = 366;
}
