using System.Runtime.CompilerServices;
using OrleansPim.Client.Fields;
using OrleansPim.Client.Invitations;
using OrleansPim.Client.Queries;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Formats.Scheduling;

namespace OrleansPim.Client;

/// <summary>Typed calls on one subscriber's invitations. To send some, store an event with <see cref="PutItem.Scheduling"/>.</summary>
/// <remarks>Thread-safe. Throws and retries like <see cref="SubscriberClient"/>.</remarks>
public sealed class SubscriberScheduling
{
    private const int MaximumTextLength = 2_000, BytesOfPeriod = 128;

    private readonly SubscriberClient _subscriber;
    private readonly ISubscriberGrain _grain;
    private readonly CallPolicy _policy;
    private readonly RequestIdSource _requestIds;

    internal SubscriberScheduling(SubscriberClient subscriber, ISubscriberGrain grain, CallPolicy policy, RequestIdSource requestIds) =>
        (_subscriber, _grain, _policy, _requestIds) = (subscriber, grain, policy, requestIds);

    /// <inheritdoc cref="CallPolicy.OwnDevice"/>
    internal DeviceId OwnDevice => _policy.OwnDevice;

    private IReadMemory? Memory { get; init; }

    private Action<IReadOnlyList<Change>>? Guard { get; init; }

    private InvitationAnswering Answering => new(_subscriber, _policy.Options.MaximumItemLength, Memory, Guard);

    /// <inheritdoc cref="ISchedulingGrain.GetSchedulingAsync"/>
    public Task<SchedulingInfo> GetInfoAsync(CancellationToken cancellationToken = default) =>
        Calls().ExecuteAsync(_grain, static (grain, token) => grain.GetSchedulingAsync(token), isChange: false, cancellationToken);

    /// <inheritdoc cref="ISchedulingGrain.GetInboxAsync"/>
    public Task<SchedulingInbox> GetInboxAsync(CancellationToken cancellationToken = default) =>
        Calls().ExecuteAsync(_grain, static (grain, token) => grain.GetInboxAsync(token), isChange: false, cancellationToken);

    /// <inheritdoc cref="INoticeGrain.GetNoticesAsync"/>
    /// <remarks><see cref="DismissNotices"/> removes them.</remarks>
    public Task<IReadOnlyList<AccountNotice>> GetNoticesAsync(CancellationToken cancellationToken = default) =>
        Calls().ExecuteAsync(_grain, static (grain, token) => grain.GetNoticesAsync(token), isChange: false, cancellationToken);

    /// <inheritdoc cref="INoticeGrain.RaiseNoticeAsync"/>
    internal Task<bool> RaiseNoticeAsync(RequestId requestId, AccountNotice notice, CancellationToken cancellationToken) =>
        Calls().ExecuteLongAsync(_grain, (grain, token) => grain.RaiseNoticeAsync(requestId, notice, token), isChange: true, cancellationToken);

    /// <inheritdoc cref="ISchedulingGrain.GetQuestionsAsync"/>
    /// <remarks><see cref="AnswerSendingQuestion"/> answers one.</remarks>
    public async Task<IReadOnlyList<SendingQuestion>> GetQuestionsAsync(CancellationToken cancellationToken = default)
    {
        // A silo of version 0.5.0 lacks the call, and reports no question.
        if (!(await GetInfoAsync(cancellationToken).ConfigureAwait(false)).HasQuestion)
            return [];
        return await Calls().ExecuteAsync(_grain, static (grain, token) => grain.GetQuestionsAsync(token), isChange: false, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Returns the iCalendar text of a message in the inbox.</summary>
    public async Task<byte[]> ReadAsync(InboxMessage message, CancellationToken cancellationToken = default) =>
        await _subscriber.Own.ReadBodyAsync(null, message.Content, cancellationToken).ConfigureAwait(false);

    /// <summary>Reads the invitations of strangers that wait for an answer, oldest first. <see cref="RemoveInboxMessage"/> discards one.</summary>
    public async Task<IReadOnlyList<PendingInvitation>> ListPendingAsync(CancellationToken cancellationToken = default)
    {
        var (pending, address) = (new List<PendingInvitation>(), (await GetInfoAsync(cancellationToken).ConfigureAwait(false)).Address);
        foreach (var message in (await GetInboxAsync(cancellationToken).ConfigureAwait(false)).Messages.Where(one => one.IsWaiting))
        {
            Memory?.ReserveResponse(BodyPages.Copies * (message.Content.Length + (pending.Count * 4L * MaximumTextLength)));
            var request = await ReadAsync(message, cancellationToken).ConfigureAwait(false);
            Memory?.ReserveParsedItem(request);
            pending.Add(new PendingInvitation(message.Id, message.Sender, message.Uid, message.ReceivedAt, Preview(request, address)));
        }

        return pending;
    }

    /// <summary>Answers an invitation that is in a calendar, and sends the reply. In a share, it answers for the owner unless it invites you.</summary>
    /// <param name="name">The event's name in the calendar.</param>
    /// <param name="reply">The answer.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="InvalidException">The item is no invitation, or the subscriber cannot exchange invitations.</exception>
    /// <exception cref="UnknownOutcomeException">Retry with the same reply.</exception>
    public Task<AnswerResult> AnswerAsync(ItemName name, InvitationReply reply, CancellationToken cancellationToken = default) =>
        Answering.AnswerAsync(name, reply, cancellationToken);

    /// <summary>Answers a stranger's invitation, and sends the reply. Unless it is declined, the event is stored in the calendar.</summary>
    /// <param name="invitation">The <see cref="PendingInvitation.Id"/>.</param>
    /// <param name="reply">The answer, without an instance or an ETag.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="InvalidException">The subscriber cannot exchange invitations.</exception>
    /// <exception cref="PimException">A declined event may still be in the calendar. Retry with the same reply.</exception>
    public async Task<AnswerResult> AnswerPendingAsync(Guid invitation, InvitationReply reply, CancellationToken cancellationToken = default)
    {
        var (result, name, _) = await StoreAnswerAsync(invitation, reply, cancellationToken).ConfigureAwait(false);
        return new AnswerResult(result, result.IsCommitted && reply.Answer != InvitationAnswer.Declined ? name : null);
    }

    /// <summary>Finds when other subscribers are busy, as far as they share that with this one.</summary>
    /// <param name="addresses">1 to <see cref="PersonBusyTime.MaximumPeople"/> e-mail addresses.</param>
    /// <param name="start">The start of the range, inclusive.</param>
    /// <param name="end">The end of the range, exclusive, at most <see cref="PersonBusyTime.MaximumDays"/> days later.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>One element per address, in order.</returns>
    /// <exception cref="InvalidException">An argument is out of range, or the subscriber cannot exchange invitations.</exception>
    public async Task<IReadOnlyList<PersonBusyTime>> FindBusyTimeAsync(
        IReadOnlyList<string> addresses, DateTimeOffset start, DateTimeOffset end, CancellationToken cancellationToken = default)
    {
        var search = new BusySearch(_subscriber, OccurrenceSearch.RangeOf(start, end), Memory, _policy.Time);
        if (addresses.Count is 0 or > PersonBusyTime.MaximumPeople || end - start > TimeSpan.FromDays(PersonBusyTime.MaximumDays))
        {
            throw new InvalidException(
                InvalidReason.Argument, $"Busy time is limited to 1 to {PersonBusyTime.MaximumPeople} addresses and {PersonBusyTime.MaximumDays} days.");
        }

        InvitationAnswering.AddressOf(await GetInfoAsync(cancellationToken).ConfigureAwait(false));
        var people = new List<PersonBusyTime>();
        foreach (var address in addresses)
        {
            var (status, busy) = await search.FindAsync(CalendarAddress.Normalize(address), cancellationToken).ConfigureAwait(false);
            var periods = busy?.Spans.Order().Select(span => new BusyPeriod(InUtc(span.Start), InUtc(span.End), span.IsTentative));
            people.Add(new PersonBusyTime(address, status, periods?.ToList()));
            Memory?.ReserveResponse(people.Sum(person => (long)BytesOfPeriod * (person.Periods?.Count ?? 0)));
        }

        return people;

        static DateTimeOffset InUtc(DateTime moment) => new(moment.Ticks, TimeSpan.Zero);
    }

    /// <summary>Makes one change with a newly generated request id.</summary>
    /// <inheritdoc cref="ISchedulingGrain.ChangeSchedulingAsync"/>
    public Task<RefusalReason?> ChangeAsync(DeviceId device, SchedulingChange change, CancellationToken cancellationToken = default) =>
        ChangeAsync(_requestIds.Next(), device, change, cancellationToken);

    /// <inheritdoc cref="ISchedulingGrain.ChangeSchedulingAsync"/>
    public Task<RefusalReason?> ChangeAsync(RequestId requestId, DeviceId device, SchedulingChange change, CancellationToken cancellationToken = default) =>
        Calls().ExecuteLongAsync(_grain, (grain, token) => grain.ChangeSchedulingAsync(requestId, device, change, token), isChange: true, cancellationToken);

    /// <inheritdoc cref="ISchedulingGrain.FindByAddressAsync"/>
    public Task<SubscriberId?> FindByAddressAsync(string address, CancellationToken cancellationToken = default) =>
        Calls().ExecuteLongAsync(_grain, (grain, token) => grain.FindByAddressAsync(address, token), isChange: false, cancellationToken);

    /// <inheritdoc cref="ISchedulingGrain.OpenInvitationAsync"/>
    public Task<GuestInvitation?> OpenInvitationAsync(GuestToken token, CancellationToken cancellationToken = default) =>
        Calls().ExecuteLongAsync(_grain, (grain, stop) => grain.OpenInvitationAsync(token, stop), isChange: false, cancellationToken);

    /// <inheritdoc cref="ISchedulingGrain.RespondAsync"/>
    public Task<GuestResponseOutcome> RespondAsync(
        RequestId requestId, GuestToken token, GuestResponse response, CancellationToken cancellationToken = default) =>
        Calls().ExecuteLongAsync(_grain, (grain, stop) => grain.RespondAsync(requestId, token, response, stop), isChange: true, cancellationToken);

    /// <inheritdoc cref="ISchedulingGrain.ReceiveForwardedAsync"/>
    internal Task<ForwardingOutcome> ReceiveForwardedAsync(ForwardingToken token, ForwardedMail mail, CancellationToken cancellationToken) =>
        Calls().ExecuteLongAsync(_grain, (grain, stop) => grain.ReceiveForwardedAsync(token, mail, stop), isChange: true, cancellationToken);

    /// <summary>Returns the same calls within a host's memory budget, and with a guard that sees the changes of an answer first.</summary>
    internal SubscriberScheduling Within(IReadMemory memory, Action<IReadOnlyList<Change>> guard) =>
        new(_subscriber, _grain, _policy, _requestIds) { Memory = memory, Guard = guard };

    /// <inheritdoc cref="InvitationAnswering.AnswerWaitingAsync"/>
    internal Task<(ChangeResult Result, ItemName Name, byte[]? Body)> StoreAnswerAsync(Guid message, InvitationReply reply, CancellationToken stop) =>
        Answering.AnswerWaitingAsync(message, reply, stop);

    // A stranger's text is untrusted: the organizer's name may be forged and is omitted. Guests are omitted and texts are cut, to bound the size.
    private static EventData? Preview(byte[] request, string? address)
    {
        try
        {
            if (GuestAnswer.ReadRequest(request, address ?? string.Empty, DatabaseClock.Utc) is not { } series)
                return null;
            var whole = EventData.Of(series) with { Organizer = null, Guests = [] };
            return whole with { Title = Cut(whole.Title), Location = Cut(whole.Location), Note = Cut(whole.Note), Rule = Cut(whole.Rule) };
        }
        catch (Exception exception) when (ScheduledEvent.IsBadInput(exception))
        {
            return null;
        }

        static string Cut(string text) => ItemTitle.Cut(text, MaximumTextLength);
    }

    private TracedCalls Calls([CallerMemberName] string method = "") => new(_policy, method);
}
