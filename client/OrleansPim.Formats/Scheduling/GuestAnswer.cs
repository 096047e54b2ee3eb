using System.Globalization;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Formats.Scheduling;

/// <summary>Reads an invitation as its guest sees it, and enters the guest's answer. Pure.</summary>
internal static class GuestAnswer
{
    /// <summary>The text of an instance's name, which is its start on the clock of the series.</summary>
    public const string InstanceFormat = "yyyyMMdd'T'HHmmss";

    /// <param name="body">The event in the guest's calendar.</param>
    /// <param name="guest">The owner of that calendar.</param>
    /// <param name="answer">The <c>PARTSTAT</c>.</param>
    /// <param name="instance">The name of one instance; <see langword="null"/> for all.</param>
    /// <param name="floating">The clock for times without a zone.</param>
    /// <returns><see langword="null"/> if the event does not invite the guest, or has no such instance.</returns>
    public static byte[]? Apply(byte[] body, CalendarUser guest, string answer, DateTime? instance, ILocalClock floating)
    {
        var isThere = instance is not { } name || new EventSeries(body, floating).Find(name) is not null;
        return isThere && ScheduledEvent.TryRead(body, guest) is { HasOwnAsGuest: true, IsOrganizedByOwn: false, Organizer: not null }
            ? ScheduleEdit.Answer(body, guest, answer, instance?.ToString(InstanceFormat, CultureInfo.InvariantCulture))
            : null;
    }

    /// <summary>Reads an iTIP request as the event that its recipient would store.</summary>
    /// <returns><see langword="null"/> if it is no valid event.</returns>
    public static EventSeries? ReadRequest(byte[] message, string recipient, ILocalClock floating)
    {
        try
        {
            var copy = GuestCopy.Write(null, ScheduledEvent.ReadMessage(message, new CalendarUser(recipient, string.Empty, null)));
            return new EventSeries(copy.Body, floating);
        }
        catch (Exception exception) when (ScheduledEvent.IsBadInput(exception))
        {
            return null;
        }
    }
}
