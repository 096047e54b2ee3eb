using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Fields;

namespace OrleansPim.Formats.Scheduling;

/// <summary>Applies an authorized <c>REQUEST</c> or <c>ADD</c> to a guest's copy. Each method returns the copy itself if the message changes nothing.</summary>
internal static class RequestReceiver
{
    public static ScheduledEvent Apply(ScheduledEvent stored, ScheduledEvent message, bool addsInstances)
    {
        var asked = WithoutResetAnswers(stored, message);
        var result = message.Master is null ? ReplaceInstances(asked, message, addsInstances)
            : IsOutdated(stored, message, message.Master) ? asked
            : ReplaceAll(asked, message);
        result = result == asked ? stored : GuestInstances.KeepClass(stored, result);
        return result == stored || LinesOf(result).SetEquals(LinesOf(stored)) ? stored : result;
    }

    /// <summary>Gives the component of an <c>ADD</c> the <c>RECURRENCE-ID</c> of the instance that it adds (RFC 5546 section 3.2.4).</summary>
    public static ScheduledEvent AsInstances(ScheduledEvent message)
    {
        var edit = new BodyEdit(message.Body);
        foreach (var part in message.Parts.Where(part => part.Key is null))
        {
            part.Component.Lines.FindAll(RuleEdit.IsOfSeries).ForEach(edit.Remove);
            edit.Add(part.Component, MessageWriter.LineOf("RECURRENCE-ID", part.Timing.Start ?? throw new ContentFormatException("An ADD has no DTSTART.")));
        }

        return ScheduledEvent.ReadMessage(edit.ToArray(), message.Own);
    }

    /// <summary>Resets the guest's answers only if the request says that the organizer asks again. Any other request may just predate the reply.</summary>
    private static ScheduledEvent WithoutResetAnswers(ScheduledEvent stored, ScheduledEvent message) =>
        !ChangeMark.Read(message.Parts[0]).HasFlag(ChangedFacts.Answer) ? stored : stored.Edit(edit =>
        {
            var asked = stored.Parts.Where(part => message.PartAt(part.Key)?.Find(message.OwnAddress)?.Answer == Guest.NeedsAction);
            foreach (var own in asked.SelectMany(part => part.LinesOf(stored.OwnAddress)))
                own.Set(edit, ("PARTSTAT", Guest.NeedsAction));
        });

    private static bool IsOutdated(ScheduledEvent stored, ScheduledEvent message, EventPart master)
    {
        var version = ReceivedVersion.OfMessage(master);
        if (stored.Parts.All(version.Revives))
            return false;
        if (stored.Master is { } known && ReceivedVersion.OfCopy(known)?.Sequence is { } sequence && sequence != version.Sequence)
            return version.Sequence < sequence;
        var pairs = stored.Parts.Where(part => message.PartAt(part.Key) is not null)
            .Select(part => (Copy: part, Version: ReceivedVersion.OfMessage(message.PartAt(part.Key)!))).ToList();
        return pairs.Exists(pair => pair.Version.IsOlderThan(pair.Copy) && !pair.Version.Revives(pair.Copy))
            && !pairs.Exists(pair => pair.Version.Sequence > ReceivedVersion.OfCopy(pair.Copy)?.Sequence);
    }

    /// <summary>Replaces the set of instances. An answer for one instance stays, because its reply may not have reached the organizer yet.</summary>
    private static ScheduledEvent ReplaceAll(ScheduledEvent stored, ScheduledEvent message)
    {
        var copy = GuestCopy.Write(stored, message);
        var answered = KeptAnswers.WithAnsweredInstances(stored, copy, guest => guest.Key == stored.OwnAddress);
        var complete = AddedOverrides.Add(answered, GuestInstances.FindPersonalized(stored, copy));
        var written = complete == copy ? copy : GuestCopy.Write(stored, complete);
        return GuestInstances.KeepDeletions(stored, written.Edit(edit =>
        {
            // An override that stays only for its settings has the answer of the series, which new instances may have reset.
            foreach (var own in written.Parts.Where(part => answered.PartOf(part.Key) is null).SelectMany(part => part.LinesOf(stored.OwnAddress)))
                own.Set(edit, KeptAnswers.AnswerFor(own, copy.Master!.Find(own.Key)!));
        }));
    }

    private static ScheduledEvent ReplaceInstances(ScheduledEvent stored, ScheduledEvent message, bool addsInstances)
    {
        var parts = message.Overrides.Values.Where(IsCurrent).ToDictionary(part => part.Key!.Value);
        if (parts.Count == 0)
            return stored;
        var writer = new MessageWriter();
        var root = stored.Calendar.Root;
        writer.WriteZones(message, [.. root.Components.Where(zone => zone.Name == "VTIMEZONE").Select(zone => LineText.Of(zone.Find("TZID")))]);
        var zones = writer.ToArray();
        var instances = GuestCopy.WriteParts(stored, message, parts.Values);
        return stored.Edit(edit =>
        {
            // A cancelled master would hide the instances to which the guest is invited again.
            foreach (var part in stored.Parts.Where(part => part.Key is { } key ? parts.ContainsKey(key) : part.IsCancelled))
                edit.Remove(part.Component);
            edit.AddBefore(root.Components[0].Begin, zones);
            edit.AddBefore(root.End!, instances);
            foreach (var key in parts.Keys.Where(key => addsInstances && stored.Master is { IsCancelled: false } && !stored.HasInstance(key)))
                edit.Add(stored.Master!.Component, MessageWriter.LineOf("RDATE", stored.DateOf(key)));
        });

        bool IsCurrent(EventPart part) => (stored.PartOf(part.Key) ?? stored.Master) is not { } copy
            || (ReceivedVersion.OfMessage(part) is var version && (!version.IsOlderThan(copy) || version.Revives(copy)));
    }

    /// <summary>The content of a copy, without the order of its lines and parameters, and without the stamps that a client rewrites.</summary>
    private static HashSet<(DateTime?, string)> LinesOf(ScheduledEvent copy) =>
    [
        .. copy.Parts.SelectMany(part => part.Component.Lines.Where(line => line.Name is not ("DTSTAMP" or "LAST-MODIFIED")).Select(line =>
        {
            var parameters = line.Parameters.Select(parameter => $"{parameter.Name}={string.Join(',', parameter.Values)}").Order(StringComparer.Ordinal);
            return (part.Key, $"{line.Name}\n{string.Join('\n', parameters)}\n{line.Value}");
        })),
    ];
}
