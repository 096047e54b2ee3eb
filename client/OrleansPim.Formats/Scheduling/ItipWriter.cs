using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Fields;

namespace OrleansPim.Formats.Scheduling;

/// <summary>Writes the iTIP message that one recipient gets (RFC 5546 section 3.2). Pure.</summary>
internal static class ItipWriter
{
    /// <summary>The most components of a reply, which keeps it within the lines that a reader accepts.</summary>
    private const int MaximumAnswers = 1_000;

    /// <summary>The most characters of a title or a location in a reply or a cancellation, which repeats them for every instance.</summary>
    private const int MaximumRepeatedLength = 500;

    /// <param name="message">From a plan.</param>
    /// <param name="recipient">One of its recipients.</param>
    /// <param name="sender">The person whose change was planned.</param>
    /// <param name="stamp">The <c>DTSTAMP</c>.</param>
    /// <param name="organizerAddress">Replaces the organizer's address, except in a reply, where the organizer is the recipient.</param>
    /// <exception cref="ContentFormatException">The source is damaged, or the message would be far larger than any item. A retry cannot help.</exception>
    public static byte[] Render(PlannedMessage message, string recipient, CalendarUser sender, DateTimeOffset stamp, string? organizerAddress)
    {
        try
        {
            return Write(message, recipient, sender, stamp, organizerAddress);
        }
        catch (Exception exception) when (exception is not ContentFormatException && ScheduledEvent.IsBadInput(exception))
        {
            throw new ContentFormatException("The message is too large, or has a date at the end of the calendar.");
        }
    }

    /// <summary>Whether a request goes to a guest who has answered, or to whom an earlier message was sent or is on its way.</summary>
    public static bool IsUpdateFor(PlannedMessage message, string recipient) =>
        message.Method == ItipMethod.Request && ScheduledEvent.TryRead(message.Source, own: null) is { } source
        && source.Parts.Any(part => part.Find(recipient) is { Status: ['1' or '2', ..] } or { Answer: not Guest.NeedsAction });

    /// <summary>A recipient's address as the event spells it.</summary>
    public static string SpellRecipient(byte[] rendered, PlannedMessage message, string recipient) =>
        (message.Method == ItipMethod.Reply ? ScheduledEvent.ReadMessage(rendered, own: null).Organizer
            : (message.Method == ItipMethod.Cancel ? CancelSource.Read(message.Source, own: null).Before : ScheduledEvent.Read(message.Source, own: null))
            .Parts.Select(part => part.Find(recipient)).FirstOrDefault(guest => guest is not null))?.Spelling ?? recipient;

    /// <summary>The address under which a message leaves: that of the sender, or in a reply the further one that was invited.</summary>
    public static string FindSender(byte[] rendered, PlannedMessage message, CalendarUser sender) =>
        message.Method == ItipMethod.Reply && sender.Further.Count > 0 && ItipMessage.TryRead(rendered)?.Attendees is [var own] ? own.Address : sender.Address;

    private static byte[] Write(PlannedMessage message, string recipient, CalendarUser sender, DateTimeOffset stamp, string? organizerAddress)
    {
        var (guest, time) = (CalendarAddress.Normalize(recipient) ?? string.Empty, MessageWriter.TextOf(stamp.UtcDateTime));
        if (message.Method == ItipMethod.Reply)
            return StampReply(ScheduledEvent.ReadMessage(message.Source, sender), sender, time);
        var (current, next) = message.Method == ItipMethod.Cancel
            ? CancelSource.Read(message.Source, sender)
            : (ScheduledEvent.Read(message.Source, sender), null);
        var organizer = OrganizerOf(current, sender, organizerAddress);
        var changes = message.Recipients.Zip(message.Changes).FirstOrDefault(pair => pair.First == guest).Second;
        var writer = new MessageWriter();
        writer.Begin(message.Method == ItipMethod.Cancel ? "CANCEL" : "REQUEST", current);
        if (message.Method == ItipMethod.Cancel)
            WriteCancellations(writer, current, next, guest, [organizer, $"DTSTAMP:{time}", "STATUS:CANCELLED", .. ChangeMark.LinesOf(changes)]);
        else
            WriteInvitations(writer, current, guest, [organizer, $"DTSTAMP:{time}", .. ChangeMark.LinesOf(changes)]);
        return writer.End();
    }

    /// <summary>Writes a guest's reply (RFC 5546 section 3.2.3). Without a stamp it is the source of a planned message.</summary>
    public static byte[] WriteReply(ScheduledEvent scheduled, string guest, IReadOnlyList<InstanceAnswer> answers, DateTime? stamp)
    {
        var writer = new MessageWriter();
        writer.Begin("REPLY", answers.Select(answer => answer.Event).Prepend(scheduled).Distinct());
        List<string> common = stamp is { } time ? [$"DTSTAMP:{MessageWriter.TextOf(time)}"] : [];
        if (scheduled.Organizer is { IsValid: true } organizer)
            common.Add($"{NamedHeader("ORGANIZER", organizer)}:mailto:{(scheduled.IsOrganizedByOwn ? organizer.Key : organizer.Spelling)}");
        foreach (var one in answers.Take(MaximumAnswers))
        {
            var part = one.Event.PartOf(one.Key) ?? one.Event.Master!;
            var person = part.Find(guest);
            List<string> lines = [.. common, $"{NamedHeader("ATTENDEE", person).With($"PARTSTAT={one.Answer}")}:mailto:{person?.Spelling ?? guest}"];
            if (one.SequenceOfMoved is null && ReceivedVersion.OfCopy(part) is { } received)
                lines.Add($"{ReceivedVersion.Property}:{received}");
            WriteOutline(writer, one.Event, one.Key, one.SequenceOfMoved ?? part.Sequence, lines, hasTimes: one.SequenceOfMoved is null);
        }

        return writer.End();
    }

    private static byte[] StampReply(ScheduledEvent reply, CalendarUser sender, string time)
    {
        var edit = new BodyEdit(reply.Body);
        foreach (var part in reply.Parts)
        {
            edit.Set(part.Component, "DTSTAMP", time);
            foreach (var guest in part.Guests)
            {
                // A reply uses the invited address only if that is still confirmed as the sender's.
                var address = sender.Receives(CalendarAddress.Normalize(guest.Spelling)) ? guest.Spelling : sender.Address;
                var header = MessageWriter.WithName(LineHeader.Of(guest.Line), guest.Line.Parameter("CN") is null ? sender.Name : string.Empty);
                edit.Replace(guest.Line, $"mailto:{address}", header);
            }
        }

        return edit.ToArray();
    }

    private static string OrganizerOf(ScheduledEvent scheduled, CalendarUser sender, string? replacement)
    {
        var address = CalendarAddress.Normalize(replacement ?? string.Empty) ?? scheduled.OwnAddress ?? scheduled.Organizer?.Key;
        var header = NamedHeader("ORGANIZER", scheduled.Organizer);
        var keepsName = replacement is null && scheduled.Organizer?.Line.Parameter("CN") is not null;
        return $"{(keepsName ? header : MessageWriter.WithName(header, sender.Name))}:mailto:{address}";
    }

    private static LineHeader NamedHeader(string name, Guest? person) =>
        MessageWriter.WithName(LineHeader.Of(name), person is null ? string.Empty : Participant.Of(person.Line).Name);

    /// <summary>Writes the components that name the guest; the others become exceptions of the master (RFC 6638 section 3.2.6).</summary>
    private static void WriteInvitations(MessageWriter writer, ScheduledEvent scheduled, string guest, List<string> common)
    {
        foreach (var part in scheduled.Overrides.Values.Prepend(scheduled.Master).OfType<EventPart>().Where(part => scheduled.Invites(part, guest)))
        {
            writer.Write("BEGIN:VEVENT");
            foreach (var line in part.Component.Lines.Where(IsCopied))
                writer.Write(line);
            writer.Write($"SEQUENCE:{part.Sequence}");
            common.ForEach(writer.Write);
            foreach (var other in part.Guests.Where(other => other.IsValid).DistinctBy(other => other.Key))
            {
                // Outlook sends no reply unless one is asked for.
                var header = MessageWriter.PublicHeaderOf(other);
                writer.Write(other.Key == guest && other.Line.Parameter("RSVP") is null ? header.With("RSVP=TRUE") : header, other.Key);
            }

            var hidden = part.Key is null ? scheduled.Overrides.Where(one => !scheduled.Invites(one.Value, guest)).Select(one => one.Key) : [];
            foreach (var key in hidden.Where(key => !scheduled.Excluded.Contains(key)))
                writer.Write(MessageWriter.LineOf("EXDATE", scheduled.DateOf(key)));
            writer.Write("END:VEVENT");
        }

        static bool IsCopied(ContentLine line) =>
            line.Name is not ("ORGANIZER" or "ATTENDEE" or "DTSTAMP" or "SEQUENCE" or "REQUEST-STATUS") && !MessageWriter.IsPrivate(line);
    }

    private static void WriteCancellations(MessageWriter writer, ScheduledEvent before, ScheduledEvent? after, string guest, List<string> common)
    {
        // A forced message repeats the cancellation of an event that is cancelled already.
        var keys = new GuestChanges(before, after).Of(guest).Cancelled;
        if (keys.Count == 0)
            keys = before.Master?.Find(guest) is null ? [.. before.Overrides.Where(one => one.Value.Find(guest) is not null).Select(one => one.Key)] : [null];
        foreach (var key in keys)
        {
            var sequence = key is null
                ? Math.Max(before.Sequence + 1L, after?.Sequence ?? 0)
                : Math.Max(before.SequenceAt(key) + 1L, after?.SequenceAt(key) ?? 0);
            var attendee = $"{NamedHeader("ATTENDEE", before.PartAt(key)!.Find(guest))}:mailto:{guest}";
            WriteOutline(writer, before, key, (int)Math.Min(sequence, int.MaxValue), [.. common, attendee]);
        }
    }

    /// <summary>Writes a component that identifies an instance, with the times and texts that mail programs need to show it.</summary>
    private static void WriteOutline(MessageWriter writer, ScheduledEvent scheduled, DateTime? key, int sequence, List<string> more, bool hasTimes = true)
    {
        var part = scheduled.PartOf(key) ?? scheduled.Master!;
        var start = part.Key == key ? part.Timing.Start!.Value : scheduled.DateOf(key!.Value);
        writer.Write("BEGIN:VEVENT");
        writer.Write($"UID:{scheduled.Calendar.Uid}");
        writer.Write($"SEQUENCE:{sequence}");
        if (part.Key is not null)
            writer.Write(part.Component.Find("RECURRENCE-ID")!);
        else if (key is not null)
            writer.Write(MessageWriter.LineOf("RECURRENCE-ID", start));
        if (hasTimes)
            writer.Write(MessageWriter.LineOf("DTSTART", start));
        if (hasTimes && part.Timing.At(start.Local).End is { } end && end != start)
            writer.Write(MessageWriter.LineOf("DTEND", end));
        foreach (var rule in part.Component.Lines.Where(line => key is null && line.Name is "RRULE" or "EXRULE"))
            writer.Write(rule);
        foreach (var name in (string[])["SUMMARY", "LOCATION"])
        {
            if (part.Component.Find(name)?.Text is { Length: > 0 } text)
                writer.Write($"{name}:{LineText.Escape(text[..Math.Min(text.Length, MaximumRepeatedLength)])}");
        }

        more.ForEach(writer.Write);
        writer.Write("END:VEVENT");
    }
}
