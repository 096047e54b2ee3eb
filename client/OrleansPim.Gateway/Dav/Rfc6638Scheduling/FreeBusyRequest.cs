using OrleansPim.Client.Invitations;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Formats.Scheduling;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.Dav.Rfc6638Scheduling;

/// <summary>A validated request for other people's busy time (RFC 5546 section 3.3.2).</summary>
/// <param name="Uid">The UID, as it is written.</param>
/// <param name="Organizer">The asker's address, as it is written.</param>
/// <param name="Range">The time of interest.</param>
/// <param name="Attendees">The people, without repetitions of a written address.</param>
internal sealed record FreeBusyRequest(string Uid, string Organizer, TimeRange Range, IReadOnlyList<Guest> Attendees)
{
    /// <summary>The longest request, in bytes.</summary>
    public const int MaximumLength = 64 * 1024;

    /// <summary>The most people in one request.</summary>
    public const int MaximumAttendees = PersonBusyTime.MaximumPeople;

    /// <summary>The longest range, in days.</summary>
    public const int MaximumDays = PersonBusyTime.MaximumDays;

    /// <summary>The offsets from UTC, in hours, between which a day may begin. Thunderbird asks for days without naming its time zone.</summary>
    private const int EarliestZone = 14, LatestZone = -12;

    /// <exception cref="HttpRefusal">403 with a precondition of RFC 6638 section 5.2.</exception>
    public static FreeBusyRequest Read(ReadOnlyMemory<byte> body, CalendarUser asker)
    {
        var query = ReadQuery(body);
        if (query.Count("ORGANIZER") != 1 || CalendarAddress.Of(query.Find("ORGANIZER")!, asker) != asker.Address)
            throw HttpRefusal.Refused(Preconditions.ValidOrganizer, "The ORGANIZER must be your own address.");
        var attendees = query.Lines.Where(line => line.Name == "ATTENDEE").DistinctBy(line => line.Value.Trim()).ToList();
        if (attendees.Count == 0)
            throw Invalid("The request must have an ATTENDEE.");
        if (attendees.Count > MaximumAttendees)
            throw HttpRefusal.Refused(Preconditions.MaximumAttendees, $"A request for busy time is limited to {MaximumAttendees} attendees.");
        var range = new TimeRange(ReadTime(query, "DTSTART", EarliestZone), ReadTime(query, "DTEND", LatestZone));
        if (range.End <= range.Start)
            throw Invalid("DTEND must be after DTSTART.");
        if (range.End - range.Start > TimeSpan.FromDays(MaximumDays))
            throw HttpRefusal.Refused(Preconditions.NumberOfMatches, $"A request for busy time is limited to {MaximumDays} days.");
        if (query.Find("UID")?.Value.Trim() is not { Length: > 0 and <= CalendarObject.MaximumUidLength } uid)
            throw Invalid($"The request must have a UID of 1 to {CalendarObject.MaximumUidLength} characters.");
        return new FreeBusyRequest(uid, query.Find("ORGANIZER")!.Value.Trim(), range, attendees.ConvertAll(line => Guest.Of(line, asker)));
    }

    private static Component ReadQuery(ReadOnlyMemory<byte> body)
    {
        Component root;
        try
        {
            root = ComponentReader.Read(body);
        }
        catch (ContentFormatException exception)
        {
            throw HttpRefusal.Refused(Preconditions.ValidData(CollectionKind.Calendar), exception.Message);
        }

        return root.Name == "VCALENDAR" && "REQUEST".Equals(root.Find("METHOD")?.Value.Trim(), StringComparison.OrdinalIgnoreCase)
            && root.Components.Where(component => component.Name != "VTIMEZONE").ToList() is [{ Name: "VFREEBUSY" } query]
            ? query
            : throw Invalid("The outbox accepts only METHOD:REQUEST with one VFREEBUSY. To invite guests, store the event in a calendar.");
    }

    private static DateTime ReadTime(Component query, string name, int hoursOfZone) =>
        query.Find(name) is not { } line || !ICalendarDate.TryParse(line, out var date) || !(date.IsUtc || date is { IsDate: true, Local.Year: > 1 })
            ? throw Invalid($"{name} must be a time in UTC, or a date.")
            : date.IsDate ? date.Local.AddHours(-hoursOfZone) : date.Local;

    private static HttpRefusal Invalid(string message) => HttpRefusal.Refused(Preconditions.ValidSchedulingMessage, message);
}
