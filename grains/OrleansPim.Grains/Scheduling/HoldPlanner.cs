using System.Text;
using OrleansPim.Formats.Scheduling;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Scheduling;

/// <summary>Decides which changes of one request have their messages held, and which leave a trace (see <see cref="EventTraces"/>).</summary>
/// <param name="context">The activation.</param>
/// <param name="request">The request.</param>
/// <param name="state">The state that the request is prepared against.</param>
internal sealed class HoldPlanner(SchedulingContext context, ChangeRequest request, SubscriberState state)
{
    /// <summary>The room for a request's held jobs in its entry, and the room of a job without its texts, in bytes.</summary>
    private const int EntryBytes = 20 * 1024, JobBytes = 300;

    /// <summary>The most jobs that wait briefly. Only many devices together exceed <see cref="SchedulingLimits.HeldJobs"/>.</summary>
    private const int MaximumBrief = SchedulingLimits.HeldJobs + 100;

    private readonly List<(string Uid, StoredHold Hold)> _held = [.. HeldJobs.Brief(state.Scheduling).Select(job => (job.Uid, job.Hold))];
    private long _entryBytes;
    private long _bodyBytes;

    /// <summary>Returns a planned change with its hold, if it has one.</summary>
    public async Task<PreparedEvent> HoldAsync(PreparedEvent planned, CancellationToken cancellationToken)
    {
        if (planned is not { Scheduled: { } change, Plan.Violation: null })
            return planned;
        if (planned.Change.HeldDeletion is not null)
            planned = planned with { Plan = await PlanReturnAsync(planned.Change, change, cancellationToken) };

        // A single change from the web portal is never held: the portal has told the user that guests will be notified.
        if (context.Wait <= TimeSpan.Zero || state.Scheduling.Options is { SendsNothing: true } || EventChange.IsClick(request)
            || (change.Before is not null && planned.Plan.Messages.Count == 0)
            || EventOutline.Of(change.Before ?? change.After, change.Own, change.Now) is not { } outline)
        {
            return planned;
        }

        var (hold, isInferred) = (NewHold(planned.Change, outline), request.Changes[planned.Change.Index] is PutItem { Scheduling.IsInferred: true });
        planned = change.After is null ? planned with { Hold = hold, Trace = TraceOf(hold, change, isEnd: true) }
            : change.Before is null ? OfCreation(planned with { Trace = TraceOf(hold, change, isEnd: false) }, change, outline, hold, isInferred)
            : OfEdit(planned, change, hold, isInferred);

        // The trace has the same Likeness object, so this sets its digest too.
        hold.Likeness.Whole = change.Before is null || change.After is null ? EventTraces.DigestOfWhole(outline, planned.Plan) : 0;
        return Bound(planned);
    }

    private static StoredTrace TraceOf(StoredHold hold, ScheduleChange change, bool isEnd) =>
        new() { Likeness = hold.Likeness, Writer = HeldJobs.WriterOf(hold.Device), UnixMs = change.Now.ToUnixTimeMilliseconds(), IsEnd = isEnd };

    private static int CountRecipients(SchedulePlan plan) => plan.Messages.Sum(message => message.Recipients.Count);

    private StoredHold NewHold(EventChange change, EventOutline outline) => new()
    {
        Kind = HoldKind.Deletion,
        Device = request.Device.Value,
        Calendar = request.Changes[change.Index].Collection.ToKey(),
        ItemSequence = change.Before?.Item.Sequence ?? 0,
        IsReply = outline.IsGuest,
        IsOld = outline.IsCreatedEarlier,
        Title = outline.Title,
        Day = outline.Day.DayNumber,
        OverUnixMs = outline.OverAt?.ToUnixTimeMilliseconds() ?? 0,
        Likeness = EventTraces.LikenessOf(change.Uid, outline),
    };

    // The deletion was never sent, so the event is compared with its deleted version. For a share's recipient, only if both are in the same calendar.
    private async Task<SchedulePlan> PlanReturnAsync(EventChange returned, ScheduleChange change, CancellationToken cancellationToken)
    {
        var deletion = HeldJobs.FindDeletion(state, returned.Uid)!;
        var mayCompare = request.Device.Person() is null || deletion.Hold.Calendar.ToId() == request.Changes[returned.Index].Collection;
        var stored = mayCompare ? await context.Bodies.TryReadPlanAsync(deletion, cancellationToken) : null;
        var deleted = stored is null || stored.Sender != change.Own.Address ? null
            : stored.Messages is [{ Method: (int)ItipMethod.Cancel } cancellation, ..]
                ? CancelSource.Read(cancellation.Source.ToByteArray(), change.Own).Before.Body
            : stored.Declined.ToByteArray();
        return deleted is { Length: > 0 } && SchedulePlanner.Plan(change with { Before = deleted, IsForced = false }) is { Violation: null } plan
            ? plan
            : SchedulePlanner.Plan(change with { IsForced = true });
    }

    private PreparedEvent OfCreation(PreparedEvent planned, ScheduleChange change, EventOutline outline, StoredHold hold, bool isInferred)
    {
        hold.Kind = HoldKind.Copy;
        var mayBeCopy = !outline.IsGuest && planned.Change.HeldDeletion is null && CountRecipients(planned.Plan) < outline.Guests.Count;
        if (mayBeCopy && SchedulePlanner.Plan(change with { IsSuccessor = true }) is { Violation: null } whole
            && CountRecipients(whole) > CountRecipients(planned.Plan))
        {
            if (EventTraces.FindPredecessors(state.Scheduling, hold, change.Now.ToUnixTimeMilliseconds()).FirstOrDefault() is { } end)
                return planned with { Plan = end.Likeness.Content == hold.Likeness.Content ? whole : PlanWithoutAnswers(change) ?? whole, Hold = hold };
            if (isInferred && planned.Plan.Messages.Count == 0)
                return planned with { Plan = whole, Hold = hold };
        }

        // The second part of a split need not wait for a deletion.
        hold.HasCopiedAnswers = !outline.IsGuest && planned.Plan.Rewritten is { } reset && MoveEdit.RestoreAnswers(reset, change.After!, change.Own) != reset
            && !(EventTraces.FindPredecessors(state.Scheduling, hold, change.Now.ToUnixTimeMilliseconds()).FirstOrDefault()?.Likeness is { } ended
                && ended.Title == hold.Likeness.Title && ended.Content != hold.Likeness.Content);
        hold.Kind = outline.IsCreatedEarlier ? HoldKind.Import : outline.IsGuest || outline.IsWrittenEarlier ? HoldKind.Addition : HoldKind.Invitation;
        return isInferred && planned.Plan.Messages.Count > 0 ? planned with { Hold = hold } : planned;
    }

    // For a copy with another time or title: the guests' answers no longer apply, so they are reset.
    private static SchedulePlan? PlanWithoutAnswers(ScheduleChange change)
    {
        var body = StatusMark.Reset(ScheduledEvent.Read(change.After!, change.Own)).Body;
        return SchedulePlanner.Plan(change with { After = body }) is { Violation: null } plan ? plan with { Rewritten = plan.Rewritten ?? body } : null;
    }

    // An edit is held if the same device's creation of the event is still held, because a client may import a series in several steps.
    private PreparedEvent OfEdit(PreparedEvent planned, ScheduleChange change, StoredHold hold, bool isInferred)
    {
        var ends = !hold.IsReply
            && (planned.Plan.Messages[0].Method == ItipMethod.Cancel || EventOutline.EndsOccurrences(change.Before!, change.After!, change.Own));
        planned = planned with { Trace = ends ? TraceOf(hold, change, isEnd: true) : null };
        var (_, added) = _held.FindLast(one => one.Uid == planned.Change.Uid && one.Hold.Device == hold.Device);
        if (!isInferred || added is null or { Kind: HoldKind.Deletion })
            return planned;
        hold.Kind = added.Kind == HoldKind.Copy ? HoldKind.Addition : added.Kind;
        return planned with { Hold = hold };
    }

    // Beyond the limits, the events of a burst get no job and are only counted. So the burst neither fails nor uses up the limits of other messages.
    private PreparedEvent Bound(PreparedEvent planned)
    {
        if (planned.Hold is not { } hold)
            return planned;
        _entryBytes += JobBytes + Encoding.UTF8.GetByteCount(planned.Change.Uid) + hold.CalculateSize() + CountRecipients(planned.Plan);
        _bodyBytes += planned.Length;
        var isFull = _held.Count >= SchedulingLimits.HeldJobs || _entryBytes > EntryBytes || _bodyBytes > 2 * SchedulingLimits.BodyLength
            || state.Scheduling.CountsAt(context.Time.GetUtcNow()).PlanBytes >= SchedulingLimits.DailyBytes / 2;
        var isBurst = _held.Where(one => one.Hold.Device == hold.Device && one.Hold.Kind == hold.Kind).DistinctBy(one => one.Uid).Count()
            >= HeldJobs.BurstOfInvitations;
        if (isFull && (isBurst || hold.Kind == HoldKind.Copy))
            return planned with { Plan = new SchedulePlan(planned.Plan.Rewritten, [], null), Hold = null, Trace = null, Length = 0, IsOmitted = true };
        _held.Add((planned.Change.Uid, hold));
        return _held.Count > MaximumBrief ? planned with { Hold = null } : planned;
    }
}
