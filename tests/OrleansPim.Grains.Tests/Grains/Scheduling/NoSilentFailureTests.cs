using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.TestKit;
using static OrleansPim.Tests.Grains.Scheduling.Receiving;
using static OrleansPim.Tests.Grains.Scheduling.SchedulingWorld;

namespace OrleansPim.Tests.Grains.Scheduling;

/// <summary>Goal: a message arrives, or a person is told why not. Method: generated histories of changes, guests' mails, outages and restarts.</summary>
/// <remarks>The check knows only what people did and what reached them: mails, calendars and the inbox. It reads no job and no status.</remarks>
public sealed class NoSilentFailureTests
{
    private const int Steps = 24;

    private static readonly string[] Guests = ["bob", "cat", "gus@mail.example", "hal@mail.example", "no address@"];

    private readonly SchedulingWorld _world = new() { SendsNotices = true };
    private readonly Dictionary<string, Meeting> _meetings = [];
    private readonly List<string> _texts = [];
    private Random _random = null!;

    // A notice from before this time may have been given up while the mail server was down.
    private DateTimeOffset _lastOutage;

    private static CancellationToken Stop => CancellationToken.None;

    [Theory, InlineData(1), InlineData(2), InlineData(3), InlineData(4)]
    public Task Every_message_arrives_or_its_sender_is_told(int seed) => GrainScheduler.RunAsync(() => RunAsync(seed));

    [Fact, Trait("Category", "Slow")]
    public async Task Every_message_of_many_histories_arrives_or_its_sender_is_told()
    {
        for (var seed = 100; seed < 160; seed++)
            await GrainScheduler.RunAsync(() => new NoSilentFailureTests().RunAsync(seed));
    }

    [Theory, InlineData(1), InlineData(2)]
    public Task Partners_and_their_guests_reach_each_other(int seed) => GrainScheduler.RunAsync(() => RunFamilyAsync(seed));

    [Fact, Trait("Category", "Slow")]
    public async Task Partners_and_their_guests_reach_each_other_in_many_histories()
    {
        for (var seed = 100; seed < 130; seed++)
            await GrainScheduler.RunAsync(() => new NoSilentFailureTests().RunFamilyAsync(seed));
    }

    // Ann shares a calendar with Ben. In most histories she then ends the share, deletes her account, or does both.
    private async Task RunFamilyAsync(int seed)
    {
        (_random, _world.Wait) = (new Random(seed), seed % 2 == 0 ? Holding.Wait : TimeSpan.Zero);
        await _world.ProvisionAsync("ann");
        await _world.ProvisionAsync("ben");
        await _world.ShareWithBenAsync(CollectionId.Calendar);
        for (var step = 0; step < Steps / 2; step++)
            await (step > 0 && _random.Next(4) == 0 ? WriteToFamilyAsync(isShared: true, isDeleted: false) : ChangeFamilyAsync());
        await _world.AssertNoDamageAsync("ann", "ben");
        var (endsShare, deletes) = (seed % 4 is 1 or 3, seed % 4 is 2 or 3);
        if (endsShare)
            await _world.EndShareAsync();
        if (deletes)
            await _world["ann"].DeleteAccountAsync(Stop);
        var hasLost = (endsShare || deletes) && _meetings.Any(one => one.Key.StartsWith("ben", StringComparison.Ordinal) && !one.Value.IsDeleted);
        Assert.Equal(hasLost, (await _world.TakeNoticesAsync("ben")).Exists(notice => notice.Kind == NoticeKind.MeetingsUnshared));
        for (var step = 0; step < Steps / 4; step++)
            await WriteToFamilyAsync(!endsShare && !deletes, deletes);
    }

    // A UID begins with its organizer's name.
    private async Task ChangeFamilyAsync()
    {
        var (actor, partner) = _random.Next(2) == 0 ? ("ann", "ben") : ("ben", "ann");
        var open = _meetings.Where(one => !one.Value.IsDeleted).Select(one => one.Key).ToList();
        var uid = open.ElementAtOrDefault(_random.Next(open.Count + 1)) ?? $"{actor}{_meetings.Count}";
        var (known, choice) = (_meetings.GetValueOrDefault(uid), _random.Next(4));
        var meeting = known ?? new(choice > 0 ? [Holding.Gus, partner] : [Holding.Gus], 1, default);
        var (kind, step) = known is null ? (NoticeKind.InvitationReceived, _world.PutInFamilyAsync(actor, Event(actor, meeting.Guests, uid, meeting.Hour)))
            : choice == 0 ? (NoticeKind.EventCancelled, _world.ChangeFamilyAsync(actor, Delete(uid)))
            : choice > 1 && meeting.Guests.Contains(actor) ? (NoticeKind.AnswerReceived, AnswerAsync())
            : (NoticeKind.EventChanged, MoveAsync());
        await step;
        await _world.DrainAsync();
        _meetings[uid] = meeting with { IsDeleted = kind == NoticeKind.EventCancelled };

        var isConcerned = uid.StartsWith(partner, StringComparison.Ordinal) || meeting.Guests.Contains(partner);
        var told = (await _world.TakeNoticesAsync(partner)).Select(notice => $"{notice.Kind} {notice.Uid} {notice.Address}");
        Assert.Equal(isConcerned ? $"{kind} {uid} {AddressOf(actor)}" : string.Empty, string.Join(", ", told));
        Assert.Empty(await _world.TakeNoticesAsync(actor));
        Assert.True(await HasAsync(Holding.Gus, uid, _meetings[uid]));

        async Task AnswerAsync()
        {
            var answer = LineOf(await _world.ReadAsync("ann", uid), actor).Contains("ACCEPTED", StringComparison.Ordinal) ? "DECLINED" : "ACCEPTED";
            await _world.AnswerInFamilyAsync(actor, answer, uid);
            await _world.DrainAsync();
            Assert.Contains(answer, LineOf(await _world.ReadAsync(actor, uid), actor), StringComparison.Ordinal);
        }

        async Task MoveAsync()
        {
            var text = (await _world.ReadAsync("ann", uid))!.Replace($"0601T{meeting.Hour:00}", $"0601T{meeting.Hour + 1:00}", StringComparison.Ordinal);
            meeting = meeting with { Hour = meeting.Hour + 1 };
            await _world.PutInFamilyAsync(actor, text);
        }
    }

    // The mailbox deletes a mail with an unknown token, and keeps one for an event that is gone.
    private async Task WriteToFamilyAsync(bool isShared, bool isDeleted)
    {
        var (mail, text) = (_world.Mails[_random.Next(_world.Mails.Count)], $"Text {_random.Next()}");
        var uid = Unfold(mail.Body).Split("\r\nUID:")[1].Split('\r')[0];
        var (organizer, page) = (uid[..3], (await _world["ann"].OpenInvitationAsync(mail.Token!, Stop))!);
        var isKept = isDeleted && organizer == "ann";
        Assert.Equal(isKept ? GuestResponseOutcome.EventGone : GuestResponseOutcome.Told, await _world.WriteAsync(mail, text));
        await _world.SettleAsync();
        var notice = isKept ? null : Assert.Single(await _world.TakeNoticesAsync(organizer));
        Assert.Equal(isKept ? null : text, notice?.Text);
        if (_meetings[uid].IsDeleted)
            return;
        Assert.NotEqual(NoticeReason.EventGone, notice?.Reason);
        Assert.Equal(isDeleted || (!isShared && organizer == "ben"), page.IsDetached);
        Assert.Equal(page.IsDetached, page.Message is null);
    }

    private async Task RunAsync(int seed)
    {
        (_random, _world.Wait) = (new Random(seed), seed % 2 == 0 ? Holding.Wait : TimeSpan.Zero);
        foreach (var name in (string[])["ann", "bob", "cat"])
            await _world.ProvisionAsync(name);
        await _world.BefriendAsync("bob", "ann");
        for (var step = 0; step < Steps; step++)
            await (_random.Next(10) switch { < 4 => ChangeAsync(), < 6 => WriteAsync(), < 8 => DisturbAsync(), _ => _world.SweepAsync(Pick(1, 40, 5_000)) });

        // The mail server of invitations may stay down until they expire.
        _world.NoticeServer = _ => Task.FromResult(MailOutcome.Accepted);
        foreach (var minutes in (int[])[31, 31, 31, 5_000, 31, 31, 31, 31])
            await _world.SweepAsync(TimeSpan.FromMinutes(minutes));

        var told = await _world["ann"].GetNoticesAsync(Stop);
        foreach (var (uid, meeting) in _meetings)
        {
            foreach (var guest in meeting.Guests)
                Assert.True(await HasAsync(guest, uid, meeting) || told.Any(one => Explains(one, uid, guest, meeting)), $"Seed {seed}: {guest} lacks {uid}.");
        }

        Assert.All(_texts, text => Assert.Contains(told, notice => notice.Text == text));
        Assert.All(_world.NoticeMails.GroupBy(mail => mail.Recipient), mails => Assert.Distinct(mails.SelectMany(mail => mail.Notices).Select(one => one.Id)));
        var mailed = _world.NoticeMails.Where(mail => mail.Subscriber.Value == "ann").SelectMany(mail => mail.Notices);
        Assert.All(told.Where(notice => notice.At > _lastOutage), notice => Assert.Contains(mailed, one => one.Id == notice.Id));
        Assert.Equal(0, _world.Sweeper.Pending);
        await _world.AssertNoDamageAsync("ann", "bob", "cat");
    }

    // A notice of the same day may be one for an earlier change, which the subscriber still has.
    private static bool Explains(AccountNotice notice, string uid, string guest, Meeting meeting) => notice.At > meeting.At.AddDays(-1) && notice switch
    {
        { Kind: NoticeKind.NotDelivered } => notice.Uid == uid && notice.Address.Contains(AddressOf(guest), StringComparison.Ordinal),
        { Kind: NoticeKind.NotSent } => notice.Uid == uid || notice.Count > 1,
        _ => false,
    } && notice.Reason != NoticeReason.None;

    private async Task<bool> HasAsync(string guest, string uid, Meeting meeting)
    {
        if (guest.Contains('@', StringComparison.Ordinal))
        {
            var last = _world.Mails.Where(mail => mail.Recipient == guest).Select(mail => Unfold(mail.Body))
                .LastOrDefault(body => body.Contains($"UID:{uid}\r", StringComparison.Ordinal));
            return meeting.IsDeleted ? last?.Contains("METHOD:CANCEL", StringComparison.Ordinal) ?? true : meeting.IsIn(last);
        }

        // A subscriber has the event, and has been told of its latest version.
        var waiting = (await _world.InboxAsync(guest)).SingleOrDefault(message => message.IsWaiting && message.Uid == uid);
        var text = waiting is null ? await _world.ReadAsync(guest, uid) : Unfold(await _world.ReadAsync(guest, waiting.Content));
        var notice = (await _world[guest].GetNoticesAsync(Stop)).FirstOrDefault(one => one.Uid == uid);
        return meeting.IsDeleted
            ? notice is null or { Kind: NoticeKind.EventCancelled } && text?.Contains("STATUS:CANCELLED", StringComparison.Ordinal) != false
            : meeting.IsIn(text) && notice?.When?.Hour == meeting.Hour;
    }

    private async Task ChangeAsync()
    {
        var uid = $"e{_random.Next(4)}";
        var (known, now) = (_meetings.GetValueOrDefault(uid), _world.Cluster.Time.GetUtcNow());
        if (known is { IsDeleted: true })
            (uid, known) = ($"n{_meetings.Count}", null);
        if (known is not null && _random.Next(3) == 0)
        {
            _meetings[uid] = known with { IsDeleted = true, At = now };
            await _world.ChangeAsync("ann", Delete(uid));
            return;
        }

        var meeting = _meetings[uid] = new(known?.Guests ?? [.. Guests.Where(_ => _random.Next(3) > 0)], (known?.Hour ?? 0) + 1, now);
        await _world.PutAsync("ann", Event("ann", meeting.Guests, uid, meeting.Hour));
    }

    // The mail may answer an earlier version, or an event that is gone. The mailbox deletes it unless the outcome is to try again.
    private async Task WriteAsync()
    {
        if (_world.Mails.Count == 0)
            return;
        var (mail, text) = (_world.Mails[_random.Next(_world.Mails.Count)], $"Text {_texts.Count}");
        var (uid, author) = (Unfold(mail.Body).Split("\r\nUID:")[1].Split('\r')[0], _random.Next(3) == 0 ? "other@mail.example" : mail.Recipient);
        var reply = _random.Next(2) == 0 ? null : _world.NewMessage("gus", "ann", "REPLY", Reply("ann", author, "DECLINED", uid, _random.Next(1, 3))).Body;
        var outcome = await _world["ann"].RespondAsync(_world.NewId(), mail.Token!, new GuestResponse { Reply = reply, Mail = new(author, text) }, Stop);
        Assert.Contains(outcome, (GuestResponseOutcome[])[GuestResponseOutcome.Recorded, GuestResponseOutcome.Told]);
        _texts.Add(text);
        await _world.SettleAsync();
    }

    private async Task DisturbAsync()
    {
        var outcome = Enum.GetValues<MailOutcome>()[_random.Next(Enum.GetValues<MailOutcome>().Length)];
        switch (_random.Next(7))
        {
            case < 2:
                _world.MailServer = _ => Task.FromResult(outcome);
                break;
            case 2:
                var failures = 2;
                _world.NoticeServer = _ =>
                {
                    _lastOutage = failures > 0 ? _world.Cluster.Time.GetUtcNow() : _lastOutage;
                    return Task.FromResult(failures-- > 0 ? MailOutcome.Unavailable : MailOutcome.Accepted);
                };
                break;
            case 3:
                await _world.SetAsync("ann", new SetSchedulingOptions(SendsNothing: true, null));
                await _world.SetAsync("ann", new SetSchedulingOptions(SendsNothing: false, null));
                break;
            case 4:
                await _world["ann"].ChangeAccountAsync(_world.NewId(), new DropOutbox(), Stop);
                break;
            case 5:
                _world.IsMailEnabled = !_world.IsMailEnabled;
                break;
            default:
                await _world["ann"].OnDeactivateAsync(default, Stop);
                _world.Activate("ann");
                break;
        }

        await _world.SettleAsync();
    }

    private TimeSpan Pick(params int[] minutes) => TimeSpan.FromMinutes(minutes[_random.Next(minutes.Length)]);

    private sealed record Meeting(string[] Guests, int Hour, DateTimeOffset At)
    {
        public bool IsDeleted { get; init; }

        public bool IsIn(string? text) => text?.Contains($"DTSTART:20010601T{Hour:00}", StringComparison.Ordinal) is true;
    }
}
