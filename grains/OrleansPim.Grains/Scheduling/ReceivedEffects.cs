using OrleansPim.Formats.Scheduling;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Grains.Scheduling;

/// <summary>Stores the content of a received message or response, and builds the entry that changes the event, the inbox and the outbox together.</summary>
internal sealed class ReceivedEffects(SchedulingContext context, OutboxJobs jobs)
{
    private const string ContentType = "text/calendar; charset=utf-8; component=vevent";

    /// <summary>Puts everything that the entry will name on a quorum.</summary>
    public async Task<PreparedEffect> PrepareAsync(ReceivedEffect effect, Preparation preparation, CancellationToken cancellationToken)
    {
        var put = effect.Event is { } body
            ? await context.Bodies.PreparePutAsync(
                effect.Stored ?? NewEvent(preparation.State, effect), body, effect.KeepsVersion, preparation, cancellationToken)
            : null;

        // The properties include the personal reminders of a shared calendar's members.
        if (put is not null && effect.Replaced?.Item.Properties is { } properties)
        {
            var present = effect.Stored?.Item.Properties;
            var merged = PropertyList.Change(properties, PropertyList.ToChanges(PropertyList.ToDictionary(present)!));
            put.ItemPut.Item.Properties = PropertyLimit.FindForItem(put.ItemPut.Key.ToId(), present, merged) is null ? merged : present;
        }

        var message = effect.Text is not { } text ? null : new StoredInboxMessage
        {
            Id = FormerEpochs.ToBytes(context.NextId()),
            Sender = effect.Sender,
            Method = effect.Method,
            Uid = effect.Uid,
            ReceivedUnixMs = context.Time.GetUtcNow().ToUnixTimeMilliseconds(),
            Content = await context.Bodies.WriteAsync(text, preparation, cancellationToken),
            Length = text.Length,
            IsWaiting = effect.IsWaiting,
        };
        var update = effect.UpdatesGuests ? await TryPrepareUpdateAsync(effect, preparation, cancellationToken) : null;
        var notice = await MemberNotices.TellAsync(context, effect.Own?.Subscriber, effect.Cause, effect.Notice, cancellationToken);
        return new PreparedEffect(put, message, update is null ? null : update with { Replier = effect.Sender })
        {
            BouncedUid = effect.IsBounce ? effect.Uid : null,
            Notice = notice,
            Replaced = effect.Replaced,
        };
    }

    /// <summary>Whether a device could store the event too: the same limits and placement rules decide.</summary>
    /// <remarks>A bounce fits only after the outbox has written the status of the mail, which would otherwise replace it.</remarks>
    public bool Fits(SubscriberState state, PreparedEffect prepared, DateTimeOffset time)
    {
        if (prepared.BouncedUid is { } uid && OutboxRules.MayOweStatuses(state.Scheduling, uid))
            return false;
        if (prepared.Put?.ItemPut is not { Item: var item, Key: var key })
            return true;
        var put = new PutItem
        {
            Collection = key.ToId(),
            Name = new ItemName(item.Name),
            Uid = item.Uid,
            Component = item.Component,
            ContentType = item.ContentType,
            Body = item.Content is null ? item.Body.ToByteArray() : null,
            Content = item.Content?.ToReference(item.Length),
        };
        var request = new ChangeRequest { RequestId = default, Device = DeviceId.Scheduling, Changes = [put], Quota = context.Outlet?.SubscriberQuota };
        return item.Length <= SchedulingLimits.BodyLength
            && ChangeDecider.Decide(state, request, time, maximumLength: context.Subscriber.Residency?.Capacity.MaximumStateLength).Content is not null;
    }

    /// <summary>Builds the entry from a prepared effect and a change of the scheduling state.</summary>
    /// <returns><see langword="null"/> if the preparation is outdated.</returns>
    public EntryContent? ToEntry(SubscriberState state, PreparedEffect prepared, SchedulingChanged change)
    {
        if (prepared.Update is { } update && state.Scheduling.Jobs.Count < SchedulingLimits.OutboxJobs && !jobs.TryAdd(state, update, change))
            return null;
        if (prepared.Put is { ItemPut.Item.Uid: var uid })
            HeldJobs.KeepRefusal(state, uid, context.Time.GetUtcNow(), change);
        if (prepared.Message is { } message)
            change.Messages.Add(message);
        if (prepared.Message is { IsWaiting: false })
        {
            var processed = state.Scheduling.Messages.Where(other => !other.IsWaiting);
            change.RemovedMessages.AddRange(processed.SkipLast(SchedulingLimits.InboxMessages - 1).Select(other => other.Id));
        }

        var entry = new EntryContent { Mutations = { change.ToMutation() } };
        if (prepared.Put is { } put)
            entry.Mutations.Insert(0, put);
        if (prepared.Replaced is { Calendar: var calendar, Item.Name: var name })
        {
            var deletion = new DeleteItem { Collection = calendar, Name = new ItemName(name) };
            entry.Mutations.AddRange(ItemDecider.Decide(state.FindCollection(calendar)!, deletion).Mutations);
        }

        if (prepared.Notice is { } notice)
            entry.Mutations.Add(NoticeState.Raise(notice with { At = context.Time.GetUtcNow() }));
        return entry;
    }

    private CalendarEvent NewEvent(SubscriberState state, ReceivedEffect effect) => new(
        effect.Replaced?.Calendar ?? DefaultCalendar.Of(state),
        new StoredItem { Name = $"{context.NextId()}.ics", Uid = effect.Uid, Component = CalendarEvent.Component, ContentType = ContentType });

    // The update is a courtesy to the other guests, so the reply never waits for it.
    private async Task<PreparedJob?> TryPrepareUpdateAsync(ReceivedEffect effect, Preparation preparation, CancellationToken cancellationToken)
    {
        // The replier is left out of the update, unless it replaces a waiting update, whose answers the replier has not seen either.
        var replier = preparation.State.Scheduling.Jobs.Any(job => job.IsUpdate && job.Uid == effect.Uid) ? string.Empty : effect.Sender;
        if (effect.Event!.Length > GuestLists.MaximumUpdateLength
            || ScheduleEdit.UpdateAfterReply(effect.Event, effect.Own, replier) is not { Recipients.Count: <= SchedulingLimits.Recipients } update)
        {
            return null;
        }

        try
        {
            return await jobs.PrepareAsync(effect.Uid, effect.Own, new SchedulePlan(null, [update], null), isAlone: true, preparation, cancellationToken);
        }
        catch (Exception exception) when (exception is UnavailableException or ReplicationException)
        {
            SchedulingLog.DeliveryFailed(context.Subscriber.Settings.Logger, context.Subscriber.Blobs.Keys.Id, exception.Message);
            return null;
        }
    }
}

/// <summary>What a received message or response does.</summary>
/// <param name="Own">The recipient.</param>
/// <param name="Sender">The sender's normalized address.</param>
/// <param name="Uid">The UID of the event.</param>
/// <param name="Stored">The recipient's event; <see langword="null"/> if there is none.</param>
internal sealed record ReceivedEffect(CalendarUser Own, string Sender, string Uid, CalendarEvent? Stored)
{
    /// <summary>The id of the message or response, which is the same in every attempt.</summary>
    public string Cause { get; init; } = string.Empty;

    /// <summary>The new body of the event; <see langword="null"/> if no calendar changes.</summary>
    public byte[]? Event { get; init; }

    /// <summary>The copy under the old UID of a moved event, which is deleted; <see langword="null"/> if there is none.</summary>
    public CalendarEvent? Replaced { get; init; }

    /// <summary>Whether only answers or statuses change.</summary>
    public bool KeepsVersion { get; init; }

    /// <summary>The new message of the inbox; <see langword="null"/> if there is none.</summary>
    public byte[]? Text { get; init; }

    /// <summary>The method of <see cref="Text"/>.</summary>
    public string Method { get; init; } = string.Empty;

    /// <summary>Whether <see cref="Text"/> waits for the person's decision.</summary>
    public bool IsWaiting { get; init; }

    /// <summary>Whether an answer changed, so that the other guests get a quiet update.</summary>
    public bool UpdatesGuests { get; init; }

    /// <summary>Whether a mail server reports that the sender did not get the invitation.</summary>
    public bool IsBounce { get; init; }

    /// <summary>Whether some answers of a reply are not recorded.</summary>
    public bool IsPartial { get; init; }

    /// <summary>The notice for the recipient, whose time is set when the entry is built; <see langword="null"/> if there is none.</summary>
    public AccountNotice? Notice { get; init; }
}

/// <summary>The parts of an entry whose content is stored.</summary>
internal sealed record PreparedEffect(Mutation? Put, StoredInboxMessage? Message, PreparedJob? Update)
{
    /// <summary>The UID of the event, if the effect is a bounce.</summary>
    public string? BouncedUid { get; init; }

    /// <inheritdoc cref="ReceivedEffect.Replaced"/>
    public CalendarEvent? Replaced { get; init; }

    /// <inheritdoc cref="ReceivedEffect.Notice"/>
    public AccountNotice? Notice { get; init; }
}
