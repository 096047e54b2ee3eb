using System.Globalization;
using OrleansPim.Client.Fields;
using OrleansPim.Client.Queries;
using OrleansPim.Client.Sharing;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Formats.Scheduling;

namespace OrleansPim.Client.Invitations;

/// <summary>Writes a guest's answer into the event as the guest's own change, which makes the service send the reply to the organizer.</summary>
/// <param name="subscriber">The client that serves the calendar.</param>
/// <param name="maximumLength">The longest item, in bytes.</param>
/// <param name="memory">The memory budget in which each body is reserved; <see langword="null"/> for none.</param>
/// <param name="guard">Sees each change before it is sent, and may throw.</param>
internal sealed class InvitationAnswering(SubscriberClient subscriber, int maximumLength, IReadMemory? memory, Action<IReadOnlyList<Change>>? guard)
{
    /// <exception cref="InvalidException">The subscriber cannot exchange invitations.</exception>
    public static string AddressOf(SchedulingInfo info) => info is { IsEnabled: true, Address: { } address } ? address : throw new InvalidException(
        InvalidReason.Argument, info.IsEnabled ? "Invitations need a confirmed e-mail address in the profile." : "This service has invitations disabled.");

    /// <inheritdoc cref="SubscriberScheduling.AnswerAsync"/>
    public async Task<AnswerResult> AnswerAsync(ItemName name, InvitationReply reply, CancellationToken cancellationToken)
    {
        var (status, instance) = (InvitationAnswers.StatusOf(reply.Answer), ReadInstance(reply.Instance));

        // If the answer is already stored, success is reported without a commit, so the read must not be stale.
        await subscriber.ConfirmAsync(cancellationToken).ConfigureAwait(false);
        if (await subscriber.GetItemAsync(reply.Calendar, name, cancellationToken).ConfigureAwait(false) is not { Info: var info } item)
            return new AnswerResult(NoCollection.Answer(RefusalReason.ItemMissing), null);
        var guests = await FindGuestsAsync(cancellationToken).ConfigureAwait(false);
        memory?.ReserveResponse(BodyPages.Copies * info.Length);
        var stored = info.Component == "VEVENT" ? await ContentReader.ReadAllAsync(subscriber, item, cancellationToken).ConfigureAwait(false) : [];
        var body = guests.Select(guest => TryApply(stored, guest, status, instance)).FirstOrDefault(answered => answered is not null);
        if (body is not null && body.AsSpan().SequenceEqual(stored))
            return new AnswerResult(Unchanged(info), name);
        if (reply.IfMatch is { } seen && seen != info.ETag && seen != info.ScheduleTag)
            return new AnswerResult(NoCollection.Answer(RefusalReason.PreconditionFailed), null);
        if (body is null)
            throw new InvalidException(InvalidReason.Argument, "The item is no event that invites you or the calendar's owner, or has no such instance.");
        var put = await PrepareAsync(reply, name, body, cancellationToken).ConfigureAwait(false);
        var result = await CommitAsync(reply, reply.RequestId, put with { IfMatch = info.ScheduleTag ?? info.ETag }, cancellationToken).ConfigureAwait(false);
        return new AnswerResult(result, result.IsCommitted ? name : null);
    }

    /// <summary>Storing the event sends the answer and removes the waiting invitation. A declined event is then deleted, which sends nothing.</summary>
    /// <returns>The body is that of the stored event; <see langword="null"/> if it is gone.</returns>
    public async Task<(ChangeResult Result, ItemName Name, byte[]? Body)> AnswerWaitingAsync(
        Guid message, InvitationReply reply, CancellationToken cancellationToken)
    {
        var status = InvitationAnswers.StatusOf(reply.Answer);
        if (reply is not { Instance: null, IfMatch: null, Calendar.Kind: CollectionKind.Calendar } || subscriber.Source is not null)
            throw new InvalidException(InvalidReason.Argument, "A stranger's invitation is answered as a whole, into one of the subscriber's own calendars.");

        // The item's name derives from the request, the message and the answer, so only a retry of this answer finds an event under it.
        var id = reply.RequestId.Derive($"{message} {status}");
        var name = new ItemName($"{id.Value}.ics");
        await subscriber.ConfirmAsync(cancellationToken).ConfigureAwait(false);
        var result = await StoreAsync(message, reply with { RequestId = id }, name, plain: null, cancellationToken).ConfigureAwait(false);

        // The person's own copy of a published event becomes the invitation, and stays even if that is declined.
        if (result?.Refusal is { Reason: RefusalReason.UidConflict, Existing: { } rival }
            && await subscriber.ReadItemAsync(reply.Calendar, rival, cancellationToken).ConfigureAwait(false) is { Body: { } own } plain
            && ScheduleEdit.IsPlain(own))
        {
            var replacing = reply with { RequestId = id.Derive("replace") };
            result = await StoreAsync(message, replacing, rival, (own, plain.Info.ETag), cancellationToken).ConfigureAwait(false) ?? result;
            var answered = result.IsCommitted ? await subscriber.ReadItemAsync(reply.Calendar, rival, cancellationToken).ConfigureAwait(false) : null;
            return (result, rival, answered?.Body);
        }

        if (result is { IsCommitted: false })
            return (result, name, null);
        var stored = await subscriber.ReadItemAsync(reply.Calendar, name, cancellationToken).ConfigureAwait(false);
        if (reply.Answer != InvitationAnswer.Declined)
            return (result ?? (stored is null ? NoCollection.Answer(RefusalReason.ItemMissing) : Unchanged(stored.Info)), name, stored?.Body);
        var delete = new DeleteItem { Collection = reply.Calendar, Name = name };
        return (await CommitAsync(reply with { RequestId = id }, id.Derive("delete"), delete, cancellationToken).ConfigureAwait(false), name, stored?.Body);
    }

    private static ChangeResult Unchanged(ItemInfo item) =>
        new() { Sequence = item.Sequence, Outcomes = [new ChangeOutcome(Created: false, item.ETag) { ResyncStamp = item.ResyncStamp }] };

    private static DateTime? ReadInstance(string? text) => text is null ? null
        : DateTime.TryParseExact(text, GuestAnswer.InstanceFormat, CultureInfo.InvariantCulture, DateTimeStyles.None, out var name) ? name
        : throw new InvalidException(InvalidReason.Argument, "The instance is malformed. Use the one of an occurrence.");

    private byte[]? TryApply(byte[] stored, CalendarUser guest, string status, DateTime? instance)
    {
        memory?.ReserveParsedItem(stored);
        try
        {
            return GuestAnswer.Apply(stored, guest, status, instance, DatabaseClock.Utc);
        }
        catch (Exception exception) when (ScheduledEvent.IsBadInput(exception))
        {
            return null;
        }
    }

    /// <returns><see langword="null"/> if the invitation is not waiting in the inbox, perhaps because an earlier attempt has stored it.</returns>
    private async Task<ChangeResult?> StoreAsync(
        Guid id, InvitationReply reply, ItemName name, (byte[] Body, ETag Tag)? plain, CancellationToken cancellationToken)
    {
        var guest = (await FindGuestsAsync(cancellationToken).ConfigureAwait(false))[0];
        var inbox = await subscriber.Scheduling.GetInboxAsync(cancellationToken).ConfigureAwait(false);
        if (inbox.Messages.FirstOrDefault(one => one.IsWaiting && one.Id == id) is not { } message)
            return null;
        memory?.ReserveResponse(BodyPages.Copies * message.Content.Length);
        var request = await subscriber.Scheduling.ReadAsync(message, cancellationToken).ConfigureAwait(false);
        memory?.ReserveParsedItem(request);
        if (plain is { Body: var own })
            request = ItipReceiver.Apply(ScheduleEdit.Adopt(own, message.Sender), request, message.Sender, guest, isQuiet: false).Body ?? request;
        var body = ScheduleEdit.Answer(request, guest, InvitationAnswers.StatusOf(reply.Answer), recurrenceId: null);
        var put = await PrepareAsync(reply, name, body, cancellationToken).ConfigureAwait(false);
        return await CommitAsync(reply, reply.RequestId, put with { MustNotExist = plain is null, IfMatch = plain?.Tag }, cancellationToken)
            .ConfigureAwait(false);
    }

    // In a share, the person answers for the calendar's owner only if the event does not invite the person.
    private async Task<List<CalendarUser>> FindGuestsAsync(CancellationToken cancellationToken)
    {
        var info = await subscriber.Own.Scheduling.GetInfoAsync(cancellationToken).ConfigureAwait(false);
        List<CalendarUser?> guests = [info.ToUser(subscriber.Id)];
        if (subscriber.Source?.Origin.Owner is { } owner)
        {
            // The service looks up the address, and only the grant decides whether the answer is stored.
            info = await subscriber.AsService(owner).Scheduling.GetInfoAsync(cancellationToken).ConfigureAwait(false);
            guests = [info.HasIdentities ? guests[0] : null, info.ToUser(owner)];
        }

        if (!info.IsEnabled || guests.TrueForAll(guest => guest is null))
            AddressOf(info);
        return [.. guests.OfType<CalendarUser>()];
    }

    private async Task<PutItem> PrepareAsync(InvitationReply reply, ItemName name, byte[] body, CancellationToken cancellationToken)
    {
        using var stream = new MemoryStream(body, writable: false);
        var write = new ItemWrite(reply.Calendar, name, reply.Device) { Length = body.Length, Scheduling = SchedulingIntent.Default };
        return await ItemUpload.PrepareAsync(subscriber, write, stream, maximumLength, cancellationToken).ConfigureAwait(false);
    }

    // All commits of one answer are one event of the history.
    private Task<ChangeResult> CommitAsync(InvitationReply reply, RequestId id, Change change, CancellationToken cancellationToken)
    {
        guard?.Invoke([change]);
        var batch = new ChangeBatch(reply.RequestId, FileName: null);
        return subscriber.ChangeAsync(new ChangeRequest { RequestId = id, Device = reply.Device, Changes = [change], Batch = batch }, cancellationToken);
    }
}
