using System.Security.Cryptography;
using System.Text;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Calendars;

/// <summary>Lists an event once that is in a shared calendar and in another one, as it is after an invitation between partners. Pure.</summary>
/// <remarks>Copies count as one only where they agree in time, cancellation, title and place, so that a difference stays visible.</remarks>
internal static class SameEvents
{
    /// <summary>Removes the further copies from a list.</summary>
    public static List<T> Once<T>(List<T> entries, Func<T, (ItemDigest Item, EventInstance Instance)> of)
    {
        var shared = entries.Select(of).Where(one => IsShared(one.Item)).Select(one => IdentityOf(one.Item).Uid).ToHashSet();
        if (shared.Count == 0)
            return entries;
        var hidden = entries.Select(of).Index().Where(one => shared.Contains(IdentityOf(one.Item.Item).Uid))
            .GroupBy(one => KeyOf(one.Item.Item, one.Item.Instance)).Where(copies => copies.Any(one => IsShared(one.Item.Item)))
            .SelectMany(copies =>
            {
                var best = copies.Select(one => one.Item).OrderBy(one => RankOf(one.Item, one.Instance))
                    .ThenBy(one => one.Item.Collection.Name, StringComparer.Ordinal).First();
                return copies.Where(one => one.Item.Item.Collection != best.Item.Collection && SaysNoMore(one.Item.Instance, best.Instance))
                    .Select(one => one.Index);
            }).ToHashSet();
        return [.. entries.Where((_, index) => !hidden.Contains(index))];
    }

    private static bool SaysNoMore(EventInstance copy, EventInstance listed) =>
        (copy.Title == listed.Title || copy is { IsPrivate: true, Title: ReadersView.Busy }) && (copy.Place.Length == 0 || copy.Place == listed.Place);

    private static (Guid, DateTime, DateTime, bool) KeyOf(ItemDigest item, EventInstance instance) =>
        (IdentityOf(item).Uid, instance.Start.Value, instance.End.Value, instance.IsCancelled);

    // The reader answers an invitation in their own copy. Any other copy no longer follows the shared calendar, but says more than "Busy".
    private static int RankOf(ItemDigest item, EventInstance instance) =>
        IsShared(item) ? (instance.IsPrivate ? 3 : 1) : IdentityOf(item).HasOrganizer ? 0 : 2;

    private static bool IsShared(ItemDigest item) => ShareId.Of(item.Collection) is not null;

    private static EventIdentity IdentityOf(ItemDigest item) => item is EventDigest single ? single.Identity : ((SeriesDigest)item).Identity;
}

/// <summary>The values that identify the copies of one event in several calendars.</summary>
/// <param name="Uid">A hash of its UID.</param>
/// <param name="HasOrganizer">Whether it has an organizer.</param>
internal readonly record struct EventIdentity(Guid Uid, bool HasOrganizer)
{
    public static EventIdentity Of(EventSeries series) =>
        new(new Guid(SHA256.HashData(Encoding.UTF8.GetBytes(series.Calendar.Uid)).AsSpan(0, 16)), series.Main.Find("ORGANIZER") is not null);
}
