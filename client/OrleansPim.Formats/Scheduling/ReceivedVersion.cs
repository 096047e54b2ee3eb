using System.Globalization;

namespace OrleansPim.Formats.Scheduling;

/// <summary>The <c>SEQUENCE</c> and <c>DTSTAMP</c> that order an organizer's messages (RFC 5546 section 2.1.5).</summary>
/// <remarks>A guest's client may rewrite both properties, so the guest's copy keeps the organizer's values in a property of its own.</remarks>
internal readonly record struct ReceivedVersion(int Sequence, DateTime? Stamp)
{
    public const string Property = "X-PIM-RECEIVED";

    public static ReceivedVersion OfMessage(EventPart part) => new(part.Sequence, part.Stamp);

    /// <summary>The version of a guest's component.</summary>
    /// <returns><see langword="null"/> without the property. Such a component holds no message back, because subscribers' messages arrive in order.</returns>
    public static ReceivedVersion? OfCopy(EventPart part) =>
        part.Component.Find(Property)?.Value.Trim().Split('/', 3) is [var number, var time]
        && int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var sequence)
            ? new ReceivedVersion(sequence, ICalendarDate.TryParse(time, null, out var stamp) ? stamp.Local : null)
            : null;

    /// <summary>Whether a guest's upload lacks a message that the stored copy has. One whose client drops the property is never behind.</summary>
    public static bool IsBehind(ScheduledEvent uploaded, ScheduledEvent stored)
    {
        var exceptions = ReceivedExceptions.Of(uploaded);
        return stored.Parts.Any(part => uploaded.PartAt(part.Key) is { } seen && OfCopy(seen) is { } version && OfCopy(part) is { } known
            && (seen.Key == part.Key
                ? version.Stamp < known.Stamp || (version.Stamp == known.Stamp && version.Sequence < known.Sequence)
                : (version.Stamp < known.Stamp || (version.Stamp == known.Stamp && part.IsCancelled && exceptions is not null)) && Lacks(part.Key!.Value)));

        // The guest may have removed an override. The master has a sequence of its own, and a cancelled instance leaves its stamp as it is.
        bool Lacks(DateTime key) => exceptions?.IsRemoved(key) != true && uploaded.HasInstance(key);
    }

    /// <summary>Whether this message is older than a component. Two messages may share a second; the later delivery then wins.</summary>
    public bool IsOlderThan(EventPart copy) =>
        OfCopy(copy) is { } known && (Sequence < known.Sequence || (Sequence == known.Sequence && Stamp < known.Stamp));

    /// <summary>Whether this invitation was sent after a cancellation. It then wins with any sequence, which a restore may have lowered.</summary>
    public bool Revives(EventPart copy) => copy.IsCancelled && Stamp > OfCopy(copy)?.Stamp;

    public override string ToString() => $"{Sequence}/{(Stamp is { } stamp ? MessageWriter.TextOf(stamp) : null)}";
}
