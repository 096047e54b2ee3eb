namespace OrleansPim.Contracts.Feeds;

/// <summary>The settings of a <see cref="Feed"/>.</summary>
[GenerateSerializer, Immutable, Alias("pim.FeedSettings")]
public sealed record FeedSettings
{
    /// <summary>
    /// Gets the refresh interval of an external calendar, in minutes: 15 to 10,080. The default is an hour, or up to a day if the calendar requests it.
    /// </summary>
    [Id(0)]
    public int? Minutes { get; init; }

    /// <summary>Gets a value indicating whether the reminders of an external calendar are kept.</summary>
    [Id(1)]
    public bool KeepsReminders { get; init; }

    /// <summary>Gets the number of days before a birthday on which a reminder rings at 09:00: 0 to 28. By default there is no reminder.</summary>
    [Id(2)]
    public int? ReminderDays { get; init; }

    /// <summary>Gets the names of the address books that the birthday calendar excludes, at most 50.</summary>
    [Id(3)]
    public IReadOnlyList<string> SkippedBooks { get; init; } = [];

    /// <summary>Gets a value indicating whether all settings are within their ranges.</summary>
    public bool IsValid => Minutes is null or (>= 15 and <= 10_080) && ReminderDays is null or (>= 0 and <= 28)
        && SkippedBooks is { Count: <= 50 } && SkippedBooks.All(ItemName.IsValid);
}
