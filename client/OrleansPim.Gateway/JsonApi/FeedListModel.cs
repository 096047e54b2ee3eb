namespace OrleansPim.Gateway.JsonApi;

/// <summary>The subscriber's secret URLs and feeds, each oldest first.</summary>
/// <param name="Links">The secret URLs that are not revoked.</param>
/// <param name="Calendars">The external calendars, and the birthday calendar if it was ever on.</param>
internal sealed record FeedListModel(IReadOnlyList<LinkModel> Links, IReadOnlyList<FeedModel> Calendars);

/// <summary>A secret URL, without its secret.</summary>
/// <param name="Id">Identifies it.</param>
/// <param name="Collection">The calendar that it shows.</param>
/// <param name="Comment">Who it is for.</param>
/// <param name="ShowsDetails">Whether it shows event details, or only times.</param>
/// <param name="IsOpen">Whether it works. It does not while its calendar is deleted, or after a data loss.</param>
/// <param name="CreatedAt">When it was created.</param>
/// <param name="CreatedBy">The name of the device that created it.</param>
/// <param name="UsedAt">When it was read last, to within a day; null if never.</param>
internal sealed record LinkModel(
    string Id, string Collection, string Comment, bool ShowsDetails, bool IsOpen, DateTimeOffset CreatedAt, string CreatedBy, DateTimeOffset? UsedAt);

/// <summary>A secret URL to create.</summary>
/// <param name="RequestId">A random UUID. A retry with the same id and body gets the same URL.</param>
/// <param name="Collection">One of the subscriber's own calendars.</param>
/// <param name="Comment">Who it is for: one line of up to 80 characters.</param>
/// <param name="ShowsDetails">Whether it shows event details. By default it shows only times.</param>
internal sealed record NewLinkModel(Guid RequestId, string Collection, string Comment, bool ShowsDetails = false);

/// <summary>A secret URL that was created.</summary>
/// <param name="Id">Identifies it.</param>
/// <param name="Path">The path of the URL at this server. No other operation returns it.</param>
internal sealed record CreatedLinkModel(string Id, string Path);

/// <summary>An external calendar or the birthday calendar.</summary>
/// <param name="Collection">Under this name its events are read and synced, while it is on.</param>
/// <param name="Host">The host of an external calendar. The rest of its URL may be secret, and is never returned.</param>
/// <param name="IsOn">Whether it is among the subscriber's calendars.</param>
/// <param name="DisplayName">The name that apps show, or null.</param>
/// <param name="Color">The color, or null.</param>
/// <param name="Settings">Its settings.</param>
/// <param name="FetchedAt">When an external calendar was fetched last, to within a day; null if that is not known.</param>
internal sealed record FeedModel(
    string Collection, string? Host, bool IsOn, string? DisplayName, string? Color, FeedSettingsModel Settings, DateTimeOffset? FetchedAt);

/// <summary>The settings of an external calendar or the birthday calendar.</summary>
/// <param name="Minutes">The refresh interval: 15 to 10,080. The default is an hour, or up to a day if the calendar requests it.</param>
/// <param name="KeepsReminders">Whether the reminders of an external calendar are kept.</param>
/// <param name="ReminderDays">The days before a birthday on which a reminder rings: 0 to 28. By default there is none.</param>
/// <param name="SkippedBooks">The address books that the birthday calendar leaves out, at most 50.</param>
internal sealed record FeedSettingsModel(
    int? Minutes = null, bool KeepsReminders = false, int? ReminderDays = null, IReadOnlyList<string>? SkippedBooks = null);

/// <summary>An external calendar to add.</summary>
/// <param name="RequestId">A random UUID. A retry with the same id takes effect once.</param>
/// <param name="Url">An https or webcal URL.</param>
/// <param name="User">The user name, if the site asks for one.</param>
/// <param name="Password">The password, if the site asks for one.</param>
/// <param name="DisplayName">The name that apps show; by default the calendar's own.</param>
/// <param name="Color">#RRGGBB or #RRGGBBAA.</param>
internal sealed record NewFeedModel(Guid RequestId, string Url, string? User = null, string? Password = null, string? DisplayName = null, string? Color = null);

/// <summary>A change of a feed. An omitted member stays as it is. The birthday calendar exists once it was switched on.</summary>
/// <param name="IsOn">Whether it is among the subscriber's calendars.</param>
/// <param name="DisplayName">The name that apps show. An empty string removes it.</param>
/// <param name="Color">#RRGGBB or #RRGGBBAA. An empty string removes it.</param>
/// <param name="Settings">The settings, which replace all existing ones.</param>
internal sealed record FeedChangeModel(bool? IsOn = null, string? DisplayName = null, string? Color = null, FeedSettingsModel? Settings = null);
