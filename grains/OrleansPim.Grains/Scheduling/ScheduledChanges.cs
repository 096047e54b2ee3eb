using OrleansPim.Grains.Items;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Scheduling;

/// <summary>The scheduling step of one request: it adds the messages of the changes that have a scheduling intent to the request's entry.</summary>
/// <remarks>
/// A plan needs bodies and stored content, which a decision cannot wait for. So the request is first decided as if it sent nothing. If that decision finds an
/// event that may have an organizer, it is abandoned, the plans are prepared, and the request is decided again. The entry commits only if the state still has
/// the events and the address that the plans were made from. Not thread-safe: all calls on the grain's scheduler.
/// </remarks>
internal sealed class ScheduledChanges(SchedulingContext context, OutboxJobs jobs, OutboxDelivery delivery, ChangeRequest request) : ISchedulingStep
{
    /// <summary>The most notices of answers in one entry. More might not fit, and the events show all answers.</summary>
    private const int MaximumAnswers = 3;

    private readonly RequestPlanner _planner = new(context, jobs);
    private readonly SubscriberId? _caller = CallContext.Current.Credential?.Subscriber;
    private PreparedRequest _prepared = new(request, Premise.None, []);
    private (SubscriberState Before, List<MovedMeeting> Meetings)? _moved;
    private int _preparations;

    public ChangeRequest Request => _prepared.Request;

    public long? CondemnationsSeen => _prepared.Condemnations;

    /// <summary>Starts the step; <see langword="null"/> if the request needs none, for example because it is an import.</summary>
    public static ScheduledChanges? Begin(SchedulingContext context, OutboxJobs jobs, OutboxDelivery delivery, ChangeRequest request) =>
        (context.IsEnabled && EventChange.IsMarked(request)) || EventChange.HasScheduleTag(request)
        || (context.HasIdentities && (MemberEvents.MayMoveIn(request) || MemberEvents.MayMove(request)))
            ? new ScheduledChanges(context, jobs, delivery, request)
            : null;

    public StoredRefusal? Amend(SubscriberState state, EntryContent entry)
    {
        if (!_planner.FindPremise(state, request).IsSameAs(_prepared.Premise))
            throw new OutdatedPreparationException();
        if (_prepared.Refusal is null && _prepared.Events.Count > 0)
            AddMessages(state, _prepared.Events, entry);
        if (context.HasIdentities && MemberEvents.FindMovedIn(state, request, _caller) is { } movedIn)
            entry.Mutations.Add(new SchedulingChanged { MemberEvents = { movedIn } }.ToMutation());
        _moved = context.HasIdentities && MemberEvents.FindMoved(state, request).ToList() is [_, ..] found ? (state, found) : null;
        foreach (var (member, calendar, uid, _) in _moved?.Meetings ?? [])
            entry.Mutations.Add(new SchedulingChanged { MemberEvents = { MemberEvents.DigestOf(member, organizes: true, calendar, uid) } }.ToMutation());
        if (_prepared.Refusal is null && context.IsEnabled)
            UnsentNotices.AddTo(state, request, _prepared, context.Time.GetUtcNow(), entry);
        if (context is { IsEnabled: true, Wait.Ticks: 0 } && EventChange.IsCutOff(state, request, context.Time.GetUtcNow()))
            entry.Mutations.Add(NoticeState.Raise(new AccountNotice(NoticeKind.NotSent, context.Time.GetUtcNow()) { Reason = NoticeReason.MassDeletion }));
        return _prepared.Refusal;
    }

    public async Task PrepareAsync(long arrivedAt, CancellationToken cancellationToken)
    {
        if (_preparations++ == SchedulingContext.MaximumPreparations)
            throw SchedulingContext.Contended();
        context.Subscriber.Readers.LeaveToDecision();
        var preparation = new Preparation(await context.Changes.OpenAsync(arrivedAt, cancellationToken));
        _prepared = await _planner.PrepareAsync(request, preparation, cancellationToken);
    }

    public async Task FinishAsync(ChangeResult result, CancellationToken cancellationToken)
    {
        context.Subscriber.Readers.LeaveToDecision();
        if (_prepared.Events.Exists(one => (one.Job ?? one.SecondJob) is not null || one.Change.HeldDeletion is not null))
            delivery.Begin();
        if (!result.IsCommitted || _moved is not var (before, meetings))
            return;
        var lost = meetings.Where(one => !MemberEvents.IsMember(before, one.Calendar, one.Member)).GroupBy(one => one.Member, one => one.Body);
        await UnsharedMeetings.TellAsync(
            context.Subscriber, before, lost.Select(bodies => (bodies.Key, bodies.Count() == 1 ? bodies.First() : null)), cancellationToken);
    }

    private void AddMessages(SubscriberState state, List<PreparedEvent> events, EntryContent entry)
    {
        var scheduling = new SchedulingChanged();
        foreach (var one in events)
        {
            if (one.Job is { } job && !jobs.TryAdd(state, job, scheduling))
                throw new OutdatedPreparationException();
            if (one.SecondJob is { } second && !jobs.TryAdd(state, second, scheduling))
                throw new OutdatedPreparationException();
            if (one.Trace is { } trace)
                scheduling.Traces.Add(trace);
            if (one.MemberEvent is { } kept)
                scheduling.MemberEvents.Add(kept);
            if (request.Changes[one.Change.Index] is not PutItem put)
            {
                scheduling.Withdrawn.AddRange(one.Job is not { Job.Hold: null } ? [] : [OwnAddress.DigestOf(one.Change.Uid)]);
                continue;
            }

            entry.Mutations.Last(mutation => mutation.ItemPut is { } stored && (stored.Key.ToId(), stored.Item.Name) == (put.Collection, put.Name.Value))
                .ItemPut.Item.HasOrganizer = one.HasOrganizer;
            entry.Result.Outcomes[one.Change.Index].SentTag = one.Plan.Rewritten is null ? null : ItemTag.Of(put).ToStored();
            if (one.Answered is { } invitation)
                scheduling.RemovedMessages.Add(invitation);
        }

        if (events.Count(one => one.IsOmitted) is > 0 and var omitted)
            scheduling.Omissions.Add(new Omission { Device = request.Device.Value, Events = omitted });
        if (scheduling.Jobs.Any(job => job.Hold is null))
            scheduling.Delivery = delivery.ClaimLease(state.Scheduling);
        if (scheduling.CalculateSize() > 0)
            entry.Mutations.Add(scheduling.ToMutation());
        entry.Mutations.AddRange(events.Select(one => one.Answer).OfType<AccountNotice>().Take(MaximumAnswers).Select(notice => NoticeState.Raise(notice)));
    }
}
