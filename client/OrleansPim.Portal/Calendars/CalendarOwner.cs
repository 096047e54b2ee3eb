using OrleansPim.Client.Invitations;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Scheduling;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Messages;

namespace OrleansPim.Portal.Calendars;

/// <summary>The person in whose name the events of a calendar send invitations and replies. It exists only while scheduling is enabled.</summary>
/// <param name="Visit">The reader, who may be a share recipient.</param>
/// <param name="Info">The person's addresses and options.</param>
/// <param name="Share">The share through which the reader acts for the calendar's owner; <see langword="null"/> if the person is the reader.</param>
internal sealed record CalendarOwner(Visit Visit, SchedulingInfo Info, ShareLink? Share)
{
    /// <summary>The person as an organizer or guest; <see langword="null"/> without a proved address.</summary>
    public CalendarUser? User => Info.ToUser(Share?.Owner ?? Visit.Subscriber.Id, Share?.OwnerName ?? Visit.Info.Profile?.Name);

    /// <summary>The calendar's owner, if the person is the reader and writes through a share. The owner's outbox sends the messages.</summary>
    public CalendarOwner? Host { get; private init; }

    /// <summary>The event that the page has parsed already.</summary>
    public (byte[] Body, CalendarObject Calendar)? Known { get; init; }

    public bool Sends => Info is { IsActive: true, SendsNothing: false } && Host is not { Info.SendsNothing: true };

    /// <summary>Why some or all messages are not sent, and how to change that; <see langword="null"/> if all are.</summary>
    public GuestHint? Obstacle => Info switch
    {
        _ when Host is { Info.SendsNothing: true } => Host.Explain("switched-off", setting: null),
        { Address: null } => LinkMail.IsOffered(Visit) ? Explain("no-address", setting: "mail") : Explain("no-proof", setting: null),
        { SendsNothing: true } => Explain("switched-off", setting: "invitations"),
        { IsMailEnabled: false } => new(Visit.Words["guests.no-mail"], IsObstacle: true),
        { Proof: not AddressProof.Confirmed } => Explain("unconfirmed", setting: "confirm"),
        _ => null,
    };

    /// <summary>Whether several people may change the calendar.</summary>
    private bool IsShared { get; init; }

    /// <summary>The reader as a sender in this owner's shared calendar; <see langword="null"/> if they cannot send from it in their own name.</summary>
    private CalendarOwner? Member => Share is not null && Info.HasIdentities && Visit.Scheduling is { Address: not null } own
        ? new(Visit, own, null) { Host = this, IsShared = true }
        : null;

    /// <summary>The owner of the reader's own calendars.</summary>
    public static CalendarOwner? Of(Visit visit) => visit.Scheduling is { } info ? new(visit, info, null) : null;

    /// <summary>Finds the person who organizes the reader's new events in a calendar. <see cref="For"/> finds that of a stored one.</summary>
    /// <returns><see langword="null"/> if scheduling is off, or the reader cannot change the calendar.</returns>
    public static async Task<CalendarOwner?> FindAsync(Visit visit, CollectionId calendar)
    {
        if (visit.Scheduling is null || !visit.MayChange(calendar))
            return null;
        if (visit.FindShare(calendar) is not { Link: var link })
        {
            var isShared = visit.Info.Shares?.Grants.Any(grant => grant.Collection == calendar && grant.Access != ShareAccess.Read) ?? false;
            return Of(visit)! with { IsShared = isShared };
        }

        var owner = new CalendarOwner(visit, await visit.SchedulingOf(link.Owner).GetInfoAsync(visit.Cancellation), link) { IsShared = true };
        return owner.Member ?? owner;
    }

    /// <summary>The person for whom the reader changes or answers an event of the same calendar.</summary>
    /// <param name="before">The stored body; <see langword="null"/> for a new event.</param>
    /// <param name="after">The new body; <see langword="null"/> for a deletion.</param>
    public CalendarOwner For(byte[]? before, byte[]? after)
    {
        var owner = Host ?? this;
        if (owner.Member is not { } member || !(MayHaveOrganizer(before) || MayHaveOrganizer(after)))
            return this;
        var (main, second) = new CalendarPeople(owner.User, member.User, Keeper: null).Choose(before, after);
        return ((second ?? main)?.Subscriber == member.User!.Subscriber ? member : owner) with { Known = Known };
    }

    /// <summary>The messages that a person's change sends, as the grain will plan them.</summary>
    /// <param name="before">The stored body; <see langword="null"/> for a new event.</param>
    /// <param name="after">The new body; <see langword="null"/> for a deletion.</param>
    /// <param name="isForced">Whether everybody is notified even if nothing has changed.</param>
    public IReadOnlyList<PlannedMessage> Plan(byte[]? before, byte[]? after, bool isForced = false) =>
        IsScheduled(before, after) && For(before, after) is { Sends: true } person
        && ((IsShared ? FindKeeper(ScheduledEvent.TryRead(before, person.User, Known)) : null) ?? person.User) is { } user
            ? SchedulePlanner.Plan(new ScheduleChange(before, after, user, Visit.Words.Now) { IsForced = isForced, Known = Known }).Messages
            : [];

    /// <summary>The sentence that says whom a committed change notifies, or why it cannot; <see langword="null"/> if there is nothing to say.</summary>
    public string? Confirm(byte[]? before, byte[]? after) =>
        !IsScheduled(before, after) || For(before, after) is not { } person ? null
        : person.Confirm(Plan(before, after)) is { } notified ? person.WithSender(notified, before)
        : person.WarnOfUnsent(before, after);

    /// <summary>Appends to a sentence in whose name the messages of a stored event are sent, unless that is the reader.</summary>
    public string WithSender(string text, byte[]? stored) =>
        (IsShared && ScheduledEvent.TryRead(stored, User, Known) is { } read && FindKeeper(read) is not null ? NameOf(read.Organizer!) : Share?.OwnerName)
        is { } name
            ? $"{text} {Visit.Words["guests.in-name", name]}"
            : text;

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
            var name = NameOf(organizer);
            return Share is not null && !Info.HasIdentities && organizer.Key == Visit.Scheduling?.Address
                ? new(words["guests.writer", Share.OwnerName], IsObstacle: true)
                : FindKeeper(stored) is not null ? new($"{words["guests.when.others"]} {words["guests.in-name", name]}", IsObstacle: false)
                : stored.HasOwnAsGuest ? new(words["guests.other-organizer", name], IsObstacle: false)
                : Info.HasIdentities ? new($"{words["guests.no-part"]} {words["guests.no-part.add"]}", IsObstacle: true) { Setting = "addresses" }
                : new(words["guests.no-part"], IsObstacle: true);
        }

        var usual = stored is { Organizer: null } && stored.Parts.Any(part => part.Guests.Count > 0) ? words["guests.uninvited"] : words["guests.when"];
        return Obstacle ?? new(Share is null ? usual : $"{usual} {words["guests.in-name", Share.OwnerName]}", IsObstacle: false);
    }

    /// <summary>The address of an organizer, or the user name that a phone has written in its place.</summary>
    public static string NameOf(Formats.Scheduling.Guest organizer) => ItemTitle.Shorten(CalendarAddress.WithoutScheme(organizer.Key) ?? organizer.Key);

    public static int CountRecipients(IEnumerable<PlannedMessage> messages) => messages.SelectMany(message => message.Recipients).Distinct().Count();

    private static bool MayHaveOrganizer(byte[]? body) => body is not null && OrganizerScan.MayHaveOrganizer(body);

    private static bool IsTooLong(byte[]? body) => body is { Length: > SchedulingLimits.BodyLength };

    private static bool IsScheduled(byte[]? before, byte[]? after) =>
        (MayHaveOrganizer(before) || MayHaveOrganizer(after)) && !IsTooLong(before) && !IsTooLong(after);

    // The keeper is another person who organizes this event in the shared calendar. Only the grain knows who has stored an event,
    // so this infers it from the guests' delivery statuses, which the service writes only into the organizer's copy.
    private CalendarUser? FindKeeper(ScheduledEvent? stored) => IsShared && Info.HasIdentities && stored is { IsOrganizedByOwn: false, IsDelivered: false }
        && stored.Parts.Any(StatusMark.IsIn) && !StatusMark.IsOfAnotherEvent(stored) ? CalendarUser.OfOrganizer(stored.Organizer) : null;

    private string? WarnOfUnsent(byte[]? before, byte[]? after)
    {
        var (old, next) = (ScheduledEvent.TryRead(before, User, Known), ScheduledEvent.TryRead(after, User));
        if (User is null || next is not { Organizer: not null, IsOrganizedByOwn: false } || FindKeeper(old) is not null)
            return null;
        var isUnsent = next.HasOwnAsGuest
            ? next.Parts.Any(part => old?.PartAt(part.Key) is not null && old.MeaningAt(part.Key) != part.Meaning)
            : UnsentChange.Find(before, after, User, Visit.Words.Now) is not null;
        return isUnsent ? HintFor(next).Text : null;
    }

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
