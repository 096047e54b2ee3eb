using System.Text;
using System.Text.RegularExpressions;
using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.ForeignFiles;

namespace OrleansPim.Formats.Scheduling;

/// <summary>One event of a calendar file that arrived by mail, as the message that its organizer would have sent to the subscriber. Pure.</summary>
/// <param name="Body">The iTIP message; empty if the file cannot be read.</param>
/// <param name="Message">What it says; <see langword="null"/> if it cannot be read.</param>
/// <param name="AddsGuest">Whether the subscriber was added as a guest, because the file names only a mailing list or an unknown address.</param>
internal sealed record ForwardedInvitation(byte[] Body, ItipMessage? Message, bool AddsGuest)
{
    private static readonly ForwardedInvitation Unreadable = new([], null, AddsGuest: false);

    /// <param name="file">The file in UTF-8. Untrusted.</param>
    /// <param name="own">The subscriber.</param>
    /// <param name="secret">The forwarding address. Its token and those of other subscribers are removed, because other people may read the event.</param>
    /// <param name="maximum">The most events to return.</param>
    /// <returns>At least one element.</returns>
    public static List<ForwardedInvitation> Read(byte[] file, CalendarUser own, string secret, int maximum)
    {
        List<ForwardedInvitation> read = [];
        try
        {
            // As in an import, careless lines are corrected, and each event gets only its own time zones, within a bound.
            var events = ReadCalendars(file, TokensLike(secret))
                .SelectMany(calendar => CalendarFile.Split(calendar.Text).Select(body => TryWrite(body, calendar.Method, own)));
            foreach (var invitation in events.OfType<ForwardedInvitation>().Take(maximum))
                read.Add(invitation);
            return read.Count > 0 ? read : [Unreadable];
        }
        catch (Exception exception) when (ScheduledEvent.IsBadInput(exception))
        {
            return [.. read, Unreadable];
        }
    }

    /// <summary>Whether the guest's copy is newer. Unlike a subscriber's messages, mails may be forwarded in any order, also after an import.</summary>
    public bool IsOlderThan(ScheduledEvent copy)
    {
        var message = ScheduledEvent.ReadMessage(Body, copy.Own).RelativeTo(copy);
        return message.Parts.All(part => (copy.PartOf(part.Key) ?? copy.Master) is { } known && ReceivedVersion.OfMessage(part) is var version
            && (ReceivedVersion.OfCopy(known) is null ? version.Sequence < known.Sequence : version.IsOlderThan(known) && !version.Revives(known)));
    }

    private static Regex TokensLike(string address)
    {
        var (start, end) = (address.LastIndexOf('+') + 1, address.LastIndexOf('@'));
        return new Regex(
            $"{Regex.Escape(address[start..end])}|(?<={Regex.Escape(address[..start])})[0-9a-f]{{{end - start}}}(?={Regex.Escape(address[end..])})",
            RegexOptions.IgnoreCase | RegexOptions.CultureInvariant);
    }

    // A file may contain several calendars, such as one for each flight of a booking, and other text around them.
    private static IEnumerable<(byte[] Text, string Method)> ReadCalendars(byte[] file, Regex tokens)
    {
        var text = Encoding.UTF8.GetString(file).TrimStart('\uFEFF').Replace("\r\n", "\n", StringComparison.Ordinal)
            .Replace("\n ", string.Empty, StringComparison.Ordinal).Replace("\n\t", string.Empty, StringComparison.Ordinal);
        var (writer, method) = ((MessageWriter?)null, string.Empty);
        foreach (var line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            if (writer is null && line.StartsWith("BEGIN:VCALENDAR", StringComparison.OrdinalIgnoreCase))
                (writer, method) = (new MessageWriter(), string.Empty);
            if (writer is null)
                continue;
            if (line.StartsWith("END:VCALENDAR", StringComparison.OrdinalIgnoreCase))
            {
                yield return (writer.End(), method);
                writer = null;
                continue;
            }

            if (method.Length == 0 && line.Length > "METHOD:".Length && line[.."METHOD:".Length].ToUpperInvariant() is "METHOD:" or "METHOD;")
                method = line[(line.LastIndexOf(':') + 1)..].Trim().ToUpperInvariant();

            // Outlook lists the recipients of a forwarded meeting as guests, so an ATTENDEE with a forwarding address is dropped.
            if (!line.StartsWith("ATTENDEE", StringComparison.OrdinalIgnoreCase) || !tokens.IsMatch(line))
                writer.Write(tokens.Replace(line, string.Empty));
        }

        if (writer is not null)
            throw new ContentFormatException("A calendar has no END line.");
    }

    // Booking services and Outlook's "Forward as iCalendar" publish an event instead of requesting it.
    private static string MethodOf(string stated, List<Component> parts) => stated switch
    {
        "" or "PUBLISH" or "REQUEST" => parts.TrueForAll(IsCancelled) ? "CANCEL" : "REQUEST",
        "CANCEL" or "ADD" => stated,
        _ => "REPLY",
    };

    private static bool IsCancelled(Component part) => LineText.Of(part.Find("STATUS")).Equals("CANCELLED", StringComparison.OrdinalIgnoreCase);

    /// <returns><see langword="null"/> for a program's private component.</returns>
    private static ForwardedInvitation? TryWrite(byte[] source, string method, CalendarUser own)
    {
        try
        {
            var root = ComponentReader.Read(source);
            var parts = root.Components.FindAll(part => part.Name is not ("VTIMEZONE" or ['X', '-', ..]));
            if (parts.Count == 0)
                return null;
            var writer = new MessageWriter();
            writer.Begin(MethodOf(method, parts));
            foreach (var zone in root.Components.Where(zone => zone.Name == "VTIMEZONE"))
                writer.Write(zone);
            foreach (var part in parts)
                writer.Write(part, hasChildren: false);
            var message = ScheduledEvent.ReadMessage(writer.End(), own);
            var edit = new BodyEdit(message.Body);
            var addsGuest = !message.HasOwnAsGuest;
            foreach (var part in message.Parts.Where(_ => addsGuest))
                edit.Add(part.Component, $"ATTENDEE;PARTSTAT={Guest.NeedsAction};RSVP=TRUE:mailto:{own.Address}");
            var body = edit.ToArray();
            return new ForwardedInvitation(body, ItipMessage.TryRead(body), addsGuest);
        }
        catch (Exception exception) when (ScheduledEvent.IsBadInput(exception))
        {
            return Unreadable;
        }
    }
}
