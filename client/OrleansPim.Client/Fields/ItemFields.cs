using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Formats.Scheduling;

namespace OrleansPim.Client.Fields;

/// <summary>The usual fields of an item, for programs without a vCard or iCalendar parser. They are read-only: a change stores a whole body.</summary>
/// <param name="Contact">The fields of a contact, or null.</param>
/// <param name="Event">The fields of an event or a task, or null. For a series, they have the times of its first instance.</param>
public sealed record ItemFields(ContactData? Contact, EventData? Event)
{
    /// <summary>Reads the fields of a body. Thread-safe.</summary>
    /// <param name="kind">The kind of the item's collection.</param>
    /// <param name="body">The whole body.</param>
    /// <returns><see langword="null"/> for a photo, a journal entry and a malformed body.</returns>
    public static ItemFields? Read(CollectionKind kind, ReadOnlyMemory<byte> body)
    {
        try
        {
            return kind == CollectionKind.AddressBook ? new(ContactData.Of(ContactFields.Of(VCard.Read(body))), null)
                : kind == CollectionKind.Calendar && CalendarObject.Read(body) is { ComponentName: "VEVENT" or "VTODO" } calendar
                    ? new(null, EventData.Of(new EventSeries(calendar, DatabaseClock.Utc)))
                : null;
        }
        catch (Exception exception) when (ScheduledEvent.IsBadInput(exception))
        {
            return null;
        }
    }
}
