using OrleansPim.Formats.Scheduling;
using OrleansPim.Grains.State;

namespace OrleansPim.Grains.Scheduling;

/// <summary>Keeps the invitations that guests have opened, and bounds the work for the others: parsing an event takes many times its length.</summary>
/// <remarks>Not thread-safe: all calls on the grain's scheduler.</remarks>
internal sealed class OpenedInvitations(TimeProvider time)
{
    /// <summary>The most bytes of events that are parsed in a minute: one of 80 KiB for each of 200 guests.</summary>
    public const int BytesPerMinute = 16 * SchedulingLimits.BodyLength;

    private const int MaximumKept = 16;

    private readonly List<(GuestToken Token, ItemTag Tag, CalendarUser? Own, GuestInvitation Invitation)> _kept = [];
    private readonly KeyedCounter<bool> _parsed = new(TimeSpan.FromMinutes(1), capacity: 1, time);

    /// <exception cref="UnavailableException">The minute's work is used up.</exception>
    public async Task<GuestInvitation> GetAsync(GuestToken token, CalendarEvent stored, CalendarUser? own, Func<Task<GuestInvitation>> render)
    {
        if (_kept.Find(one => (one.Token, one.Tag, one.Own) == (token, stored.Tag, own)).Invitation is { } known)
            return known;
        if (_parsed.CountOf(true) >= BytesPerMinute)
            throw new UnavailableException("This organizer's invitations were opened too often. Try again in a minute.");
        _parsed.Add(true, stored.Item.Length);
        var invitation = await render();
        _kept.RemoveAll(one => one.Token == token);
        _kept.Add((token, stored.Tag, own, invitation));
        while (_kept.Count > MaximumKept || (_kept.Count > 1 && _kept.Sum(one => one.Invitation.Message?.Length ?? 0) > SchedulingLimits.BodyLength))
            _kept.RemoveAt(0);
        return invitation;
    }
}
