using NodaTime;
using OrleansPim.Contracts.Identity;
using OrleansPim.Pages;
using OrleansPim.Silo.Desk.Frame;

namespace OrleansPim.Silo.Desk.Findings;

/// <summary>Counts the zones of a customer's events, and tells why some may be an hour off.</summary>
internal static class ZoneSurvey
{
    /// <summary>How many causes are shown.</summary>
    public const int MaximumFindings = 5;

    public static async Task<PageResult> ShowAsync(DeskVisit visit, TimeProvider time)
    {
        var (customer, now) = (await visit.ReadCustomerAsync(), time.GetUtcNow());
        var round = new ItemRound(visit, customer);
        var events = await round.ReadAsync(CollectionKind.Calendar, "VEVENT", (_, body) => EventZone.Of(body, now));
        List<(ZoneForm Form, DateTimeZone? Zone, int Count)> uses =
            [.. events.CountBy(one => (one.Value.Form, one.Value.Zone)).OrderByDescending(use => use.Value).Select(use => (use.Key.Form, use.Key.Zone, use.Value))];
        var home = customer.Zone ?? uses.Find(use => use.Zone is not null).Zone;
        var odd = (
            from one in events
            let verdict = one.Value.Judge(home ?? DateTimeZone.Utc)
            where verdict is not null && (home is not null || verdict.Value.Cause != ZoneCause.Elsewhere)
            select (one.Item, one.Value.Zone, verdict.Value.Cause, verdict.Value.Shift)).ToList();
        var writerOf = await round.FindWritersAsync(odd.Select(one => one.Item));
        var findings = odd.GroupBy(one => (one.Cause, one.Zone, one.Shift)).OrderByDescending(like => like.Count()).Take(MaximumFindings).Select(like => new ZoneFinding(
            like.Key.Cause, like.Key.Zone, like.Key.Shift, like.Count(), [.. like.Select(one => writerOf(one.Item)?.Span.Author).OfType<DeviceId>().Distinct()]));
        return visit.Show<ZonesPage>(customer, new Zones(home, uses, [.. findings], round.Unread));
    }
}

/// <summary>The zones of one account's events.</summary>
/// <param name="Home">The profile's zone, or else that of most events; <see langword="null"/> if there is neither.</param>
/// <param name="Uses">The number of events per zone, most frequent first.</param>
/// <param name="Findings">The possible problems, most frequent first.</param>
/// <param name="Unread">The number of events that could not be read.</param>
internal sealed record Zones(DateTimeZone? Home, IReadOnlyList<(ZoneForm Form, DateTimeZone? Zone, int Count)> Uses, IReadOnlyList<ZoneFinding> Findings, int Unread);

/// <summary>Events that may be off for one cause.</summary>
/// <param name="Cause">The cause.</param>
/// <param name="Zone">Their zone, if it has a name.</param>
/// <param name="Shift">How much later than they were typed the customer sees them.</param>
/// <param name="Count">The number of events.</param>
/// <param name="Writers">The devices that last wrote them, where known.</param>
internal sealed record ZoneFinding(ZoneCause Cause, DateTimeZone? Zone, TimeSpan Shift, int Count, IReadOnlyList<DeviceId> Writers);
