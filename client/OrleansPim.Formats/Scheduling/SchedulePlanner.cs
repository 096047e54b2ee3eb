namespace OrleansPim.Formats.Scheduling;

/// <summary>Decides which messages a person's change of an event causes (RFC 6638 section 3.2). Pure.</summary>
internal static class SchedulePlanner
{
    private static readonly SchedulePlan Nothing = new(null, [], null);

    /// <summary>Plans a change. Tasks, journal entries and events in which the person has no part plan nothing.</summary>
    public static SchedulePlan Plan(ScheduleChange change)
    {
        var before = ScheduledEvent.TryRead(change.Before, change.Own, change.Known);
        var after = ScheduledEvent.TryRead(change.After, change.Own, change.Known);

        // A body that cannot be read is no deletion.
        if (after is null && change.After is not null)
            return Nothing;
        try
        {
            if (before is null || after is null || before.Calendar.Uid == after.Calendar.Uid)
                return Plan(before, after, change);
            var (deletion, creation) = (Plan(before, null, change), Plan(null, after, change));
            return creation.Violation is null ? creation with { Messages = [.. deletion.Messages, .. creation.Messages] } : creation;
        }
        catch (Exception exception) when (ScheduledEvent.IsBadInput(exception))
        {
            // A person can always delete an event.
            return after is null ? Nothing : Nothing with { Violation = ScheduleViolation.BeyondLimits };
        }
    }

    /// <summary>Plans only the reply of a guest, for an upload that another person's plan has merged already.</summary>
    public static SchedulePlan PlanReply(ScheduledEvent? before, ScheduledEvent after, ScheduleChange change)
    {
        try
        {
            return new AttendeePlanner(before, after, change).Plan() with { Rewritten = null };
        }
        catch (Exception exception) when (ScheduledEvent.IsBadInput(exception))
        {
            return Nothing;
        }
    }

    /// <summary>Only copies the guests' replies from an organizer's stored event into a new body, whoever the organizer is.</summary>
    /// <remarks>Only an organizer's copy has statuses on its guests.</remarks>
    public static SchedulePlan KeepReplies(byte[]? stored, byte[]? uploaded)
    {
        if (ScheduledEvent.TryRead(stored, own: null) is not { } seen || CalendarUser.OfOrganizer(seen.Organizer) is not { } own
            || !seen.Parts.Any(part => part.Guests.Any(guest => guest.Status is not null)))
        {
            return Nothing;
        }

        try
        {
            var (before, after) = (ScheduledEvent.Read(stored!, own), ScheduledEvent.TryRead(uploaded, own));
            var entered = new EnteredAnswers(before, after, hasReadStored: false);
            if (after is null || entered.HasConflict)
                return after is null ? Nothing : Nothing with { Violation = ScheduleViolation.OutdatedCopy };
            var merged = entered.ApplyTo(KeptAnswers.OfOthers(before, after));
            var body = (NeedsMark(before, after, entered) ? AnswerMark.Set(merged) : merged).Body;
            return body.AsSpan().SequenceEqual(uploaded) ? Nothing : Nothing with { Rewritten = body };
        }
        catch (Exception exception) when (ScheduledEvent.IsBadInput(exception))
        {
            return Nothing;
        }
    }

    private static SchedulePlan Plan(ScheduledEvent? before, ScheduledEvent? after, ScheduleChange change)
    {
        if (!HasPart(before) && !HasPart(after))
            return Nothing;
        if (FindViolation(before, after) is { } violation)
            return Nothing with { Violation = violation };
        if ((after ?? before)!.HasDifferentOrganizers)
            return Nothing;
        var entered = new EnteredAnswers(before, after, change.HasReadStored);
        if (entered.HasConflict)
            return Nothing with { Violation = ScheduleViolation.OutdatedCopy };
        var merged = before is null || after is null ? after
            : change.KeepsOtherAnswers || IsDelivered(before) ? KeptAnswers.OfOthers(before, after)
            : LaterReplies.CopyInto(after, before);
        if (before is null && after is { IsOrganizedByOwn: true } && StatusMark.IsOfAnotherEvent(after) && !after.IsPast(change.Now))
            merged = StatusMark.Reset(after);
        if (before is { IsOrganizedByOwn: true } && merged is { IsOrganizedByOwn: true })
            merged = ReplyOverrides.FollowMaster(before, merged);
        merged = merged is null ? null : entered.ApplyTo(merged);
        var plan = before is { IsOrganizedByOwn: true } || after is { IsOrganizedByOwn: true }
            ? new OrganizerPlanner(before, merged, change, entered).Plan()
            : new AttendeePlanner(before, merged, change).Plan();
        if (plan.Rewritten is { } body && NeedsMark(before, after, entered))
            plan = plan with { Rewritten = AnswerMark.Set(ScheduledEvent.Read(body, change.Own)).Body };
        return ReferenceEquals(plan.Rewritten, change.After) ? plan with { Rewritten = null } : plan;
    }

    // An event gets its first AnswerMark when a writer changes another guest's answer after the service has exchanged a message about the event.
    private static bool NeedsMark(ScheduledEvent? before, ScheduledEvent? after, EnteredAnswers entered) =>
        AnswerMark.IsIn(before) || AnswerMark.IsIn(after)
        || (!entered.IsEmpty && (IsDelivered(before!) || before!.Parts.Any(part => part.Guests.Any(guest => guest.Status is not null))));

    // A copy that the service has delivered gets the answers of the other guests from the organizer.
    private static bool IsDelivered(ScheduledEvent copy) => copy is { IsOrganizedByOwn: false, IsDelivered: true };

    private static bool HasPart(ScheduledEvent? version) => version?.Organizer is not null
        && (version.HasOwnAsGuest || version.Parts.Any(part => part.Organizers.Any(organizer => organizer.Key == version.OwnAddress)));

    private static ScheduleViolation? FindViolation(ScheduledEvent? before, ScheduledEvent? after)
    {
        // An event that was stored with different organizers stays editable.
        if (after is null || before is { HasDifferentOrganizers: true })
            return null;
        if (after.HasDifferentOrganizers)
            return ScheduleViolation.DifferentOrganizers;
        if (before is null || !HasPart(before))
            return null;
        if (before.Organizer!.Key == after.Organizer?.Key)
            return !before.IsOrganizedByOwn && ReceivedVersion.IsBehind(after, before) ? ScheduleViolation.OutdatedCopy : null;

        // Clients remove the organizer together with the last guest.
        var isAllowed = before.IsOrganizedByOwn
            && (after.Organizer is null || before.Parts.All(part => part.Guests.All(guest => guest.Key == before.OwnAddress)));
        return isAllowed ? null : ScheduleViolation.OrganizerChanged;
    }
}

/// <summary>A person's change of one item.</summary>
/// <param name="Before">The stored body; <see langword="null"/> if absent. One that cannot be parsed counts as absent.</param>
/// <param name="After">The new body; <see langword="null"/> for a deletion.</param>
/// <param name="Own">The person for whom the change is planned, whom <see cref="CalendarPeople"/> chooses.</param>
/// <param name="Now">An event that has ended by then, both before and after the change, sends nothing.</param>
internal sealed record ScheduleChange(byte[]? Before, byte[]? After, CalendarUser Own, DateTimeOffset Now)
{
    /// <summary>Whether the answers that the writer has not changed are taken from the stored body, as <c>If-Schedule-Tag-Match</c> asks.</summary>
    public bool KeepsOtherAnswers { get; init; }

    /// <summary>Whether the writer has named the ETag of the stored body, and so knows its replies.</summary>
    public bool HasReadStored { get; init; }

    /// <summary>The proved address of the person who makes the change in a shared calendar, if any.</summary>
    public string? Writer { get; init; }

    /// <summary>Whether a guest's change may send a reply (<c>Schedule-Reply</c>).</summary>
    public bool SendsReply { get; init; } = true;

    /// <summary>Whether to notify every guest, with a higher <c>SEQUENCE</c>, even if nothing has changed.</summary>
    public bool IsForced { get; init; }

    /// <summary>Whether a new event continues one that ends for its guests, as in a move or a split. It then invites although it has answers.</summary>
    public bool IsSuccessor { get; init; }

    /// <summary>One of the two bodies, if the caller has parsed it already.</summary>
    public (byte[] Body, CalendarObject Calendar)? Known { get; init; }
}

/// <summary>What a change causes.</summary>
/// <param name="Rewritten">The body to store; <see langword="null"/> to store the new body as it is.</param>
/// <param name="Messages">In the order of delivery. One recipient can get a cancellation and then a request.</param>
/// <param name="Violation">Why the change must be refused, if it must.</param>
internal sealed record SchedulePlan(byte[]? Rewritten, IReadOnlyList<PlannedMessage> Messages, ScheduleViolation? Violation)
{
    /// <summary>The raw values of people who should get a message but have no mail address. <see cref="ScheduleEdit.SetStatus"/> accepts them.</summary>
    public IReadOnlyList<string> InvalidAddresses { get; init; } = [];

    /// <summary>The quiet update for the guests who get no request, if the list of guests has changed.</summary>
    public PlannedMessage? Update { get; init; }
}

/// <summary>One message for several recipients, which <see cref="ItipWriter.Render"/> writes for each of them.</summary>
/// <param name="Method">The kind of message.</param>
/// <param name="Source">Opaque, and stored in the outbox. It may contain what a recipient must not see.</param>
/// <param name="Recipients">Normalized and distinct, and never the sender.</param>
internal sealed record PlannedMessage(ItipMethod Method, byte[] Source, IReadOnlyList<string> Recipients)
{
    /// <summary>What a request changes, in the order of <see cref="Recipients"/>; empty if that is unknown.</summary>
    public IReadOnlyList<ChangedFacts> Changes { get; init; } = [];
}

/// <summary>The kind of a planned message. The numbers are stored.</summary>
internal enum ItipMethod
{
    Request = 1,
    Cancel = 2,
    Reply = 3,

    /// <summary>The quiet update of the other guests and their answers, rendered as <c>METHOD:REQUEST</c>.</summary>
    Update = 4,
}

/// <summary>Why a change is refused.</summary>
internal enum ScheduleViolation
{
    /// <summary>The components name different organizers (RFC 6638 section 3.2.4.2).</summary>
    DifferentOrganizers = 1,

    /// <summary>The organizer of an event with guests was replaced (RFC 6638 sections 3.2.4.3 and 3.2.4.4).</summary>
    OrganizerChanged = 2,

    /// <summary>The required rewrite would exceed the limits of an item, or a date is at the very end of the calendar.</summary>
    BeyondLimits = 3,

    /// <summary>The upload would take back a message that its writer has not seen: the organizer's, or a reply for an answer that it changes.</summary>
    OutdatedCopy = 4,
}
