using OrleansPim.Formats.Editing;

namespace OrleansPim.Formats.Scheduling;

/// <summary>Converts between a <c>REQUEST</c> that waits in an inbox and the guest's copy that later messages are applied to. Pure.</summary>
internal static class WaitingInvitation
{
    /// <returns><see langword="null"/> if the request is not valid for this guest.</returns>
    public static byte[]? ToCopy(byte[] request, string sender, CalendarUser own) => ItipReceiver.Apply(null, request, sender, own, isQuiet: false).Body;

    /// <param name="copy">The body of an <see cref="IncomingResult"/>.</param>
    /// <param name="own">The guest.</param>
    /// <returns><see langword="null"/> if every instance is cancelled.</returns>
    public static byte[]? ToRequest(byte[] copy, CalendarUser own)
    {
        var stored = ScheduledEvent.Read(copy, own);
        if (!stored.Parts.Any(stored.IsActive))
            return null;
        var edit = new BodyEdit(copy);
        edit.AddBefore(stored.Calendar.Root.Components[0].Begin, [.. "METHOD:REQUEST\r\n"u8]);
        return edit.ToArray();
    }
}
