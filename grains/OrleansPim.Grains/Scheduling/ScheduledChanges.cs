using OrleansPim.Formats.Scheduling;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Grains.Scheduling;

/// <summary>Runs a request to change items, and commits the messages of its marked changes in the same entry.</summary>
/// <remarks>
/// A plan needs bodies and stored content, which a decision cannot wait for. So the request is first decided as if it sent nothing. If that decision finds an
/// event that may have an organizer, it is abandoned, the plans are prepared, and the request is decided again. The entry commits only if the state still has
/// the events and the address that the plans were made from. Not thread-safe: all calls on the grain's scheduler.
/// </remarks>
internal sealed class ScheduledChanges(SchedulingContext context, ItemChanges items, OutboxJobs jobs, OutboxDelivery delivery)
{
    /// <inheritdoc cref="ItemChanges.RunAsync(ChangeRequest, Func{SubscriberState, RefusalReason?}?, CancellationToken)"/>
    public Task<ChangeResult> RunAsync(ChangeRequest request, Func<SubscriberState, RefusalReason?>? authorize, CancellationToken cancellationToken) =>
        context.IsEnabled && EventChange.IsMarked(request)
            ? RunMarkedAsync(request, authorize, cancellationToken)
            : items.RunAsync(request, authorize, cancellationToken);

    /// <inheritdoc cref="NotifyGuests"/>
    public async Task<RefusalReason?> NotifyAsync(RequestId requestId, DeviceId device, NotifyGuests notify, CancellationToken cancellationToken)
    {
        if (notify.Uid is not { Length: > 0 } || notify.Previous is { Length: > SchedulingLimits.BodyLength })
            throw new InvalidException(InvalidReason.TooLarge, $"A notification needs a UID, and a body of at most {SchedulingLimits.BodyLength} bytes.");
        var refusal = await context.CommitAsync(requestId, device, one => PrepareAsync(requestId, notify, one, cancellationToken), cancellationToken);
        delivery.Begin();
        return refusal;
    }

    private async Task<ChangeResult> RunMarkedAsync(
        ChangeRequest request, Func<SubscriberState, RefusalReason?>? authorize, CancellationToken cancellationToken)
    {
        var (arrivedAt, prepared, firstSequence) = (context.Time.GetTimestamp(), new PreparedRequest(request, null, []), (long?)null);
        for (var attempt = 0; attempt <= SchedulingContext.MaximumPreparations; attempt++)
        {
            try
            {
                var result = await items.RunAsync(prepared.Request, authorize, new Amendment(Amend, arrivedAt, prepared.Condemnations), cancellationToken);
                if (prepared.Events.Exists(one => one.Job is not null))
                    delivery.Begin();
                return result;
            }
            catch (OutdatedPreparationException)
            {
                prepared = await PrepareAsync(request, new Preparation(await context.Changes.OpenAsync(arrivedAt, cancellationToken)), cancellationToken);
            }
        }

        throw SchedulingContext.Contended();

        RefusalReason? Amend(SubscriberState state, EntryContent entry)
        {
            // Rule L4 across the attempts, as in SubscriberChanges.
            if (state.Sequence - (firstSequence ??= state.Sequence) >= RequestId.Remembered)
                throw new FencedException("The request is too old: another activation may have executed it, and its id may no longer be remembered.");
            return this.Amend(state, request, prepared, entry);
        }
    }

    private (CalendarUser? Own, List<EventChange> Changes) Find(SubscriberState state, ChangeRequest request)
    {
        var changes = EventChange.Find(state, request, mayLoadBodies: !(state.StoredLength > context.Subscriber.Residency?.Capacity.MaximumStateLength));
        if (changes.Exists(change => change.PutIndex is null) && EventChange.IsInMassDeletion(state, request, context.Time.GetUtcNow()))
            changes.RemoveAll(change => change.PutIndex is null);
        return changes.Count > 0 && OwnAddress.Find(state, context.Subscriber.Id) is { } own ? (own, changes) : (null, []);
    }

    private RefusalReason? Amend(SubscriberState state, ChangeRequest request, PreparedRequest prepared, EntryContent entry)
    {
        var (own, changes) = Find(state, request);
        if (own != prepared.Own || !EventChange.AreSame(changes, prepared.Events.ConvertAll(one => one.Change)))
            throw new OutdatedPreparationException();
        if (prepared.Events.Find(one => one.Violation is not null) is { Violation: var violation })
            return violation == ScheduleViolation.DifferentOrganizers ? RefusalReason.DifferentOrganizers : RefusalReason.OrganizerChanged;
        var scheduling = new SchedulingChanged();
        foreach (var one in prepared.Events)
        {
            if (one.Job is { } job && !jobs.TryAdd(state, job, scheduling))
                throw new OutdatedPreparationException();
            if (one.Change.PutIndex is not { } index)
                continue;
            var put = (PutItem)request.Changes[index];
            entry.Mutations.Last(mutation => mutation.ItemPut is { } stored && (stored.Key.ToId(), stored.Item.Name) == (put.Collection, put.Name.Value))
                .ItemPut.Item.HasOrganizer = one.HasOrganizer;
            entry.Result.Outcomes[index].SentTag = one.IsRewritten ? ItemTag.Of(put).ToStored() : null;

            // Storing a stranger's event accepts the waiting invitation.
            scheduling.RemovedMessages.AddRange(
                state.Scheduling.Messages.Where(message => message.IsWaiting && message.Uid == put.Uid).Select(message => message.Id));
        }

        if (scheduling.CalculateSize() > 0)
            entry.Mutations.Add(scheduling.ToMutation());
        return null;
    }

    private async Task<PreparedRequest> PrepareAsync(ChangeRequest request, Preparation preparation, CancellationToken cancellationToken)
    {
        var (own, changes) = Find(preparation.State, request);
        var (rewritten, events) = (request.Changes.ToArray(), new List<PreparedEvent>());
        foreach (var change in changes)
        {
            var put = change.PutIndex is { } index ? (PutItem)request.Changes[index] : null;
            var before = change.Before is null ? null : await context.Bodies.ReadAsync(preparation.State, change.Before, cancellationToken);
            var after = put is null ? null : await context.Bodies.ReadAsync(put, cancellationToken);
            if ((change.Before is not null && before is null) || (put is not null && after is null))
            {
                // One side is too long to compare.
                events.Add(new PreparedEvent(change));
                continue;
            }

            var plan = SchedulePlanner.Plan(new ScheduleChange(before, after, own!, context.Time.GetUtcNow())
            {
                KeepsOtherAnswers = change.Intent.IfScheduleTagMatch is not null,
                SendsReply = !change.Intent.OmitsReply,
            });
            if (plan.Rewritten is { } body)
                rewritten[change.PutIndex!.Value] = await WithBodyAsync(put!, body, request.Changes.Count == 1, preparation, cancellationToken);
            events.Add(new PreparedEvent(change)
            {
                Violation = plan.Violation,
                HasOrganizer = after is not null && SchedulePlanner.MayHaveOrganizer(after),
                IsRewritten = plan.Rewritten is not null,
                Job = plan.Violation is null ? await jobs.PrepareAsync(change.Uid, own!, plan, preparation, cancellationToken) : null,
            });
        }

        return new PreparedRequest(request with { Changes = rewritten }, own, events) { Condemnations = preparation.Condemnations };
    }

    // Among other changes, a longer inline body could exceed the limit of the request.
    private async Task<PutItem> WithBodyAsync(PutItem put, byte[] body, bool isAlone, Preparation preparation, CancellationToken cancellationToken) =>
        body.Length <= (isAlone ? PutItem.MaximumInlineLength : put.Body?.Length ?? 0)
            ? put with { Body = body, Content = null }
            : put with { Body = null, Content = (await context.Bodies.WriteAsync(body, preparation, cancellationToken)).ToReference(body.Length) };

    private async Task<Func<SubscriberState, DateTimeOffset, Decision<RefusalReason?>?>> PrepareAsync(
        RequestId requestId, NotifyGuests notify, Preparation preparation, CancellationToken cancellationToken)
    {
        var own = context.IsEnabled ? OwnAddress.Find(preparation.State, context.Subscriber.Id) : null;
        var stored = CalendarEvent.WithUid(preparation.State, notify.Uid).FirstOrDefault();
        var body = stored is null ? null : await context.Bodies.ReadAsync(preparation.State, stored, cancellationToken);
        var (job, put) = ((PreparedJob?)null, (Mutation?)null);
        if (own is not null && (stored is null || body is not null) && preparation.State.Requests.Find(requestId) is null)
        {
            var plan = SchedulePlanner.Plan(new ScheduleChange(notify.Previous ?? body, body, own, context.Time.GetUtcNow()) { IsForced = notify.Previous is null });
            job = plan.Violation is null ? await jobs.PrepareAsync(notify.Uid, own, plan, preparation, cancellationToken) : null;
            if (job is not null && plan.Rewritten is { } rewritten)
                put = await context.Bodies.PreparePutAsync(stored!, rewritten, keepsVersion: false, preparation, cancellationToken);
        }

        return (state, _) =>
        {
            if (state.Requests.Find(requestId) is { } done)
            {
                RequestKinds.Expect(done.Result, RequestKind.Scheduling);
                return Decision<RefusalReason?>.Nothing(null);
            }

            if (!CalendarEvent.AreSame(stored, CalendarEvent.WithUid(state, notify.Uid).FirstOrDefault()))
                return null;
            if (job is null)
                return Decision<RefusalReason?>.Nothing(RefusalReason.NotAllowed);
            var change = new SchedulingChanged();
            if (own != OwnAddress.Find(state, context.Subscriber.Id) || !jobs.TryAdd(state, job, change))
                return null;
            var entry = new EntryContent { Result = new RequestResult { Kind = RequestKind.Scheduling }, Mutations = { change.ToMutation() } };
            if (put is not null)
                entry.Mutations.Insert(0, put);
            return Decision<RefusalReason?>.Commit(entry, _ => null);
        };
    }

    private sealed record PreparedRequest(ChangeRequest Request, CalendarUser? Own, List<PreparedEvent> Events)
    {
        public long? Condemnations { get; init; }
    }

    private sealed record PreparedEvent(EventChange Change)
    {
        public ScheduleViolation? Violation { get; init; }

        public bool HasOrganizer { get; init; }

        public bool IsRewritten { get; init; }

        public PreparedJob? Job { get; init; }
    }
}
