using System.Xml;
using System.Xml.Linq;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Client.Queries;

/// <summary>Reads the stored properties of a calendar that decide when its events are, and whether they make its owner busy.</summary>
internal static class CalendarProperties
{
    private const string TimeZone = "{urn:ietf:params:xml:ns:caldav}calendar-timezone";
    private const string Transparency = "{urn:ietf:params:xml:ns:caldav}schedule-calendar-transp";

    /// <summary>Whether a calendar is part of the subscriber's busy time. Shared calendars and feeds never are.</summary>
    public static bool CountsAsBusy(CollectionInfo calendar) => calendar is { Id.Kind: CollectionKind.Calendar, Origin: null }
        && calendar.Properties.GetValueOrDefault(Transparency)?.Contains("transparent", StringComparison.Ordinal) != true;

    /// <summary>The clock of a calendar's own time zone; <see langword="null"/> if it has none.</summary>
    public static ILocalClock? FindClock(CollectionInfo? calendar, StepBudget budget) =>
        calendar?.Properties.GetValueOrDefault(TimeZone) is { } value ? ClockSet.ReadFloating(TextOf(value).Trim(), budget) : null;

    /// <summary>The clock for days and for times without a zone: the calendar's, else the profile's, else UTC.</summary>
    public static ILocalClock ClockOf(CollectionInfo? calendar, SubscriberProfile? profile, StepBudget budget) =>
        FindClock(calendar, budget) ?? (profile?.TimeZone is { } zone ? DatabaseClock.Find(zone) : null) ?? DatabaseClock.Utc;

    // A property with attributes is stored as one XML element.
    private static string TextOf(string value)
    {
        if (!value.StartsWith('<'))
            return value;
        try
        {
            using var reader = XmlReader.Create(new StringReader(value));
            return XElement.Load(reader).Value;
        }
        catch (XmlException)
        {
            return value;
        }
    }
}
