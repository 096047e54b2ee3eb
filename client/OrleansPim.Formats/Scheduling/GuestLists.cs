using OrleansPim.Formats.Editing;

namespace OrleansPim.Formats.Scheduling;

/// <summary>Plans and applies quiet updates, which refresh the guest list and its answers in subscribers' copies of an event without any mail. Pure.</summary>
internal static class GuestLists
{
    /// <summary>The longest event that gets quiet updates, in bytes. They count towards no limit of their sender.</summary>
    public const int MaximumUpdateLength = 64 * 1024;

    /// <summary>The quiet update for an organizer's change; <see langword="null"/> if the lists are the same, or no guest may have a copy.</summary>
    /// <param name="before">The stored event.</param>
    /// <param name="after">The event to store.</param>
    /// <param name="requested">The guests who get the whole event anyway.</param>
    /// <param name="answerer">The guest who has changed the own answer with this upload, if any. That guest's copy follows.</param>
    public static PlannedMessage? PlanUpdate(ScheduledEvent before, ScheduledEvent after, IEnumerable<string> requested, string? answerer)
    {
        if (after.Body.Length > MaximumUpdateLength
            || after.Parts.All(part => before.PartAt(part.Key) is not { } old || EntriesOf(old).SetEquals(EntriesOf(part))))
        {
            return null;
        }

        // These statuses say that the invitation went by mail, or did not arrive.
        var recipients = after.Parts.SelectMany(part => part.Guests.Where(guest => guest.IsValid && after.Invites(part, guest.Key)))
            .Where(guest => guest.Status is not ("1.1" or ['3' or '5', ..]) && guest.Key != after.OwnAddress)
            .Select(guest => guest.Key).Except(requested.Where(guest => guest != answerer), StringComparer.Ordinal).ToList();
        return recipients.Count == 0 ? null : new(ItipMethod.Update, after.Body, recipients)
        {
            Changes = recipients.ConvertAll(guest => guest == answerer ? ChangedFacts.OwnAnswer : ChangedFacts.None),
        };
    }

    /// <summary>Takes the other guests and their answers from a quiet update, and the own answer only if the guest has given it.</summary>
    public static IncomingResult Apply(ScheduledEvent stored, ScheduledEvent message)
    {
        var changesOnlyAnswers = true;
        var result = stored.Edit(edit =>
        {
            foreach (var part in stored.Parts)
            {
                if (message.PartAt(part.Key) is { } source && !ReceivedVersion.OfMessage(source).IsOlderThan(part))
                    changesOnlyAnswers &= Follow(edit, part, source, stored.OwnAddress);
            }
        });
        return IncomingResult.Of(stored, result, changesOnlyAnswers);
    }

    /// <returns>Whether the list has the same people in the same roles, and the same own answer.</returns>
    private static bool Follow(BodyEdit edit, EventPart part, EventPart source, string? own)
    {
        var isSame = true;
        foreach (var guest in part.Guests.Where(guest => guest.IsValid && guest.Key != own))
        {
            if (source.Find(guest.Key) is not { } known)
                edit.Remove(guest.Line);
            else
                guest.Set(edit, KeptAnswers.AnswerFor(guest, known), (RoleOf(guest) == RoleOf(known) ? guest : known).Copy("ROLE"));
            isSame &= source.Find(guest.Key) is { } other && RoleOf(other) == RoleOf(guest);
        }

        foreach (var added in source.Guests.Where(guest => guest.IsValid && guest.Key != own && part.Find(guest.Key) is null).DistinctBy(guest => guest.Key))
        {
            edit.Add(part.Component, $"{MessageWriter.PublicHeaderOf(added)}:mailto:{added.Key}");
            isSame = false;
        }

        if (!ChangeMark.Read(source).HasFlag(ChangedFacts.OwnAnswer) || source.Find(own) is not { } given)
            return isSame;
        foreach (var line in part.LinesOf(own))
            line.Set(edit, KeptAnswers.AnswerFor(line, given));
        return isSame && part.Find(own)?.Answer == given.Answer;
    }

    private static string RoleOf(Guest guest) => guest.Line.Parameter("ROLE")?.ToUpperInvariant() ?? "REQ-PARTICIPANT";

    private static HashSet<(string, string, string)> EntriesOf(EventPart part) =>
        [.. part.Guests.Where(guest => guest.IsValid).Select(guest => (guest.Key, RoleOf(guest), guest.Answer))];
}
