using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Scheduling;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Messages;

namespace OrleansPim.Portal.Invitations;

/// <summary>The person in whose name the events of a calendar send invitations and replies. It exists only while scheduling is enabled.</summary>
/// <param name="Visit">The reader, who may be a share recipient.</param>
/// <param name="Info">The owner's address and options.</param>
/// <param name="Share">The share through which the reader writes; <see langword="null"/> for an own calendar.</param>
internal sealed record CalendarOwner(Visit Visit, SchedulingInfo Info, ShareLink? Share)
{
    /// <summary>The owner as an organizer or guest; <see langword="null"/> without a proved address.</summary>
    public CalendarUser? User => Info.Address is { } address
        ? new(address, Share?.OwnerName ?? Visit.Info.Profile?.Name ?? string.Empty, (Share?.Owner ?? Visit.Subscriber.Id).Value)
        : null;

    /// <summary>The event that the page has parsed already.</summary>
    public (byte[] Body, CalendarObject Calendar)? Known { get; init; }

    public bool Sends => Info is { IsActive: true, SendsNothing: false };

    /// <summary>Why some or all messages are not sent, and how to change that; <see langword="null"/> if all are.</summary>
    public GuestHint? Obstacle => Info switch
    {
        { Address: null } => LinkMail.IsOffered(Visit) ? Explain("no-address", setting: "mail") : Explain("no-proof", setting: null),
        { SendsNothing: true } => Explain("switched-off", setting: "invitations"),
        { IsMailEnabled: false } => new(Visit.Words["guests.no-mail"], IsObstacle: true),
        { Proof: not AddressProof.Confirmed } => Explain("unconfirmed", setting: "confirm"),
        _ => null,
    };

    /// <summary>The owner of the reader's own calendars.</summary>
    public static CalendarOwner? Of(Visit visit) => visit.Scheduling is { } info ? new(visit, info, null) : null;

    /// <returns><see langword="null"/> if scheduling is off, or the reader cannot change the calendar.</returns>
    public static async Task<CalendarOwner?> FindAsync(Visit visit, CollectionId calendar)
    {
        if (visit.Scheduling is null || !visit.MayChange(calendar))
            return null;
        if (visit.FindShare(calendar) is not { Link: var link })
            return Of(visit);
        return new(visit, await visit.SchedulingOf(link.Owner).GetInfoAsync(visit.Cancellation), link);
    }

    /// <summary>The messages that a person's change sends, as the grain will plan them.</summary>
    /// <param name="before">The stored body; <see langword="null"/> for a new event.</param>
    /// <param name="after">The new body; <see langword="null"/> for a deletion.</param>
    /// <param name="isForced">Whether everybody is notified even if nothing has changed.</param>
    public IReadOnlyList<PlannedMessage> Plan(byte[]? before, byte[]? after, bool isForced = false) =>
        Sends && (MayHaveOrganizer(before) || MayHaveOrganizer(after)) && !IsTooLong(before) && !IsTooLong(after)
            ? SchedulePlanner.Plan(new ScheduleChange(before, after, User!, Visit.Words.Now) { IsForced = isForced, Known = Known }).Messages
            : [];

    /// <summary>The sentence that says whom a committed change notifies; <see langword="null"/> if nobody.</summary>
    public string? Confirm(byte[]? before, byte[]? after) => Confirm(Plan(before, after));

    public string? Confirm(IReadOnlyList<PlannedMessage> messages) => messages switch
    {
        [] => null,
        [{ Method: ItipMethod.Reply }] => Visit.Words["guests.replied"],
        _ when messages.Sum(message => message.Recipients.Count) > SchedulingLimits.Recipients => Visit.Words["guests.over-limit", SchedulingLimits.Recipients],
        _ => Obstacle?.Text ?? Visit.Words.Count("guests.notified", CountRecipients(messages)),
    };

    /// <summary>What the form and the page of an event say about its invitations.</summary>
    /// <param name="stored">The event; <see langword="null"/> for a new one.</param>
    public GuestHint HintFor(ScheduledEvent? stored)
    {
        var words = Visit.Words;
        if (stored is { Organizer: { } organizer, IsOrganizedByOwn: false } && User is not null)
        {
            return Share is not null && organizer.Key == Visit.Scheduling?.Address
                ? new(words["guests.writer", Share.OwnerName], IsObstacle: true)
                : new(words["guests.other-organizer", ItemTitle.Shorten(organizer.Key)], IsObstacle: false);
        }

        var usual = stored is { Organizer: null } && stored.Parts.Any(part => part.Guests.Count > 0) ? words["guests.uninvited"] : words["guests.when"];
        return Obstacle ?? new(Share is null ? usual : $"{usual} {words["guests.in-name", Share.OwnerName]}", IsObstacle: false);
    }

    public static int CountRecipients(IEnumerable<PlannedMessage> messages) => messages.SelectMany(message => message.Recipients).Distinct().Count();

    private static bool MayHaveOrganizer(byte[]? body) => body is not null && SchedulePlanner.MayHaveOrganizer(body);

    private static bool IsTooLong(byte[]? body) => body is { Length: > SchedulingLimits.BodyLength };

    private GuestHint Explain(string reason, string? setting) => Share is null
        ? new(Visit.Words[$"guests.{reason}"], IsObstacle: true) { Setting = setting }
        : new(Visit.Words[$"guests.{reason}.shared", Share.OwnerName], IsObstacle: true);
}

/// <summary>A sentence about the invitations of an event.</summary>
/// <param name="Text">The sentence.</param>
/// <param name="IsObstacle">Whether it says that something is not sent.</param>
internal sealed record GuestHint(string Text, bool IsObstacle)
{
    /// <summary>The id of the element in the settings where the reader can remove the obstacle, if there is one.</summary>
    public string? Setting { get; init; }
}
