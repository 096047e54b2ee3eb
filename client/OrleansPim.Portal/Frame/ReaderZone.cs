using System.Text;
using System.Text.RegularExpressions;
using NodaTime;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Gateway.Dav.Rfc4791CalDav;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Portal.Frame;

/// <summary>Infers a subscriber's time zone from stored data, because browsers do not report it without a script.</summary>
internal static partial class ReaderZone
{
    /// <summary>The number of events to sample.</summary>
    private const int Sample = 100;

    /// <summary>The zone of a name; <see langword="null"/> if there is none.</summary>
    public static DateTimeZone? Find(string? name) => name is null ? null : DatabaseClock.Find(name.Trim())?.Zone;

    /// <summary>Tries the profile's zone, the calendars' zones, and the commonest zone in a sample of events; <see langword="null"/> if all fail.</summary>
    public static async Task<DateTimeZone?> FindAsync(SubscriberClient subscriber, SubscriberInfo info, CancellationToken cancellationToken)
    {
        var calendars = info.Collections.Where(collection => collection.Id.Kind == CollectionKind.Calendar).OrderByDescending(collection => collection.ItemCount).ToList();
        var ofCalendars = calendars.Select(calendar => calendar.Properties.GetValueOrDefault(CalDavProperties.TimeZone.Expanded)).OfType<string>().Select(DeadPropertyCodec.TextOf);
        if ((Find(info.Profile?.TimeZone) ?? Commonest(ofCalendars)) is { } zone)
            return zone;
        if (calendars is not [{ ItemCount: > 0 } largest, ..])
            return null;
        try
        {
            var page = await subscriber.ListAsync(new ListRequest { Collection = largest.Id, Limit = Sample, WithBodies = true }, cancellationToken);
            return Commonest((page?.Items ?? []).Select(item => Encoding.UTF8.GetString(item.Body ?? [])));
        }
        catch (PimException)
        {
            // An unreadable body must not prevent a sign-in. The portal then asks the user for the zone.
            return null;
        }
    }

    private static DateTimeZone? Commonest(IEnumerable<string> texts) => texts.Select(text => Find(ZoneName().Match(text).Groups[1].Value)).OfType<DateTimeZone>()
        .CountBy(zone => zone).OrderByDescending(count => count.Value).Select(count => count.Key).FirstOrDefault();

    [GeneratedRegex(@"[;\n]TZID[:=]""?([^:;""\r\n]+)")]
    private static partial Regex ZoneName();
}
