using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Grains.Scheduling;
using OrleansPim.TestKit;
using OrleansPim.Tests.Grains.Access;
using static OrleansPim.Tests.Grains.Scheduling.Receiving;
using static OrleansPim.Tests.Grains.Scheduling.SchedulingWorld;

namespace OrleansPim.Tests.Grains.Scheduling;

/// <summary>Goal: a token lets one guest answer for one event, and nothing else. Method: the tokens of mails that a real grain sent.</summary>
public sealed class GuestResponseTests
{
    private const string Gus = "gus@mail.example", Hal = "hal@mail.example";

    private static readonly GuestResponse Yes = new() { Answer = "ACCEPTED" }, No = new() { Answer = "DECLINED" }, Bounce = new() { IsBounce = true };

    private readonly SchedulingWorld _world = new();

    private static CancellationToken Stop => CancellationToken.None;

    private GuestToken Token => _world.Mails[0].Token!;

    [Fact]
    public Task Answer_changes_only_that_guest_and_its_repetition_writes_nothing() => RunAsync(async () =>
    {
        var tag = (await _world.FindAsync("ann")).ScheduleTag;

        Assert.Equal(GuestResponseOutcome.Recorded, await RespondAsync(Yes));

        var (sequence, invitation) = (await _world.SequenceAsync("ann"), await _world.Activate("ann").OpenInvitationAsync(Token, Stop));
        Assert.Equal(Gus, invitation!.Guest);
        Assert.Contains("PARTSTAT=ACCEPTED", LineOf(Unfold(invitation.Message!), Gus), StringComparison.Ordinal);
        Assert.Contains("PARTSTAT=NEEDS-ACTION", LineOf(await _world.ReadAsync("ann"), Hal), StringComparison.Ordinal);
        Assert.Equal(tag, (await _world.FindAsync("ann")).ScheduleTag);
        Assert.Equal(Gus, Assert.Single(await _world.InboxAsync("ann")).Sender);
        _world.Cluster.Time.Advance(TimeSpan.FromSeconds(5));
        Assert.Equal((GuestResponseOutcome.Recorded, sequence), (await RespondAsync(Yes), await _world.SequenceAsync("ann")));
        await _world.SweepAsync(2 * OutboxRules.UpdateDelay);
        Assert.Equal(2, _world.Mails.Count);
    });

    [Fact]
    public Task Retry_of_an_earlier_answer_does_not_replace_a_later_one() => RunAsync(async () =>
    {
        var first = _world.NewId();
        await _world["ann"].RespondAsync(first, Token, Yes, Stop);
        await RespondAsync(No);

        Assert.Equal(GuestResponseOutcome.Recorded, await _world["ann"].RespondAsync(first, Token, Yes, Stop));

        Assert.Contains("PARTSTAT=DECLINED", LineOf(await _world.ReadAsync("ann"), Gus), StringComparison.Ordinal);
    });

    [Fact]
    public Task Mailed_reply_counts_for_the_guest_of_the_token_and_a_wrong_clock_does_not_lock_the_page() => RunAsync(async () =>
    {
        const string Alias = "alias@mail.example";
        var reply = Mailed(Reply("replies@pim.example", Alias, "TENTATIVE").Replace("DTSTAMP:2000", "DTSTAMP:2090", StringComparison.Ordinal));

        Assert.Equal(GuestResponseOutcome.Invalid, await RespondAsync(Mailed(Reply("replies@pim.example", Hal, "TENTATIVE"))));
        Assert.Equal(GuestResponseOutcome.Recorded, await RespondAsync(reply));
        Assert.Equal(GuestResponseOutcome.Recorded, await RespondAsync(reply));

        Assert.Contains("PARTSTAT=TENTATIVE", LineOf(await _world.ReadAsync("ann"), Gus), StringComparison.Ordinal);
        Assert.Contains("PARTSTAT=NEEDS-ACTION", LineOf(await _world.ReadAsync("ann"), Hal), StringComparison.Ordinal);
        var filed = Unfold(await _world.ReadAsync("ann", Assert.Single(await _world.InboxAsync("ann")).Content));
        Assert.All([Hal, Alias], address => Assert.DoesNotContain(address, filed, StringComparison.Ordinal));
        await RespondAsync(No);
        Assert.Contains("PARTSTAT=DECLINED", LineOf(await _world.ReadAsync("ann"), Gus), StringComparison.Ordinal);
    });

    [Fact]
    public Task Unusable_response_gets_its_outcome_and_writes_nothing() => RunAsync(async () =>
    {
        await _world.PutAsync("ann", Event("ann", [Gus, Hal], hour: 20));
        var sequence = await _world.SequenceAsync("ann");

        Assert.Equal(GuestResponseOutcome.Outdated, await RespondAsync(Mailed(Reply("ann", Gus, "ACCEPTED"))));
        Assert.Equal(GuestResponseOutcome.Invalid, await RespondAsync(Mailed(Reply("ann", Gus, "ACCEPTED", "other"))));
        Assert.Equal(GuestResponseOutcome.Invalid, await RespondAsync(Mailed(Event(Gus, ["ann"]), "REQUEST")));
        Assert.Equal(GuestResponseOutcome.Invalid, await RespondAsync(new GuestResponse { Answer = "DELEGATED" }));
        Assert.Equal(GuestResponseOutcome.Invalid, await RespondAsync(Yes with { IsBounce = true }));
        _world.IsEnabled = false;
        await Assert.ThrowsAsync<UnavailableException>(() => RespondAsync(Yes));
        Assert.Equal(sequence, await _world.SequenceAsync("ann"));
    });

    [Fact]
    public Task Bounce_sets_the_status_unless_the_guest_has_replied() => RunAsync(async () =>
    {
        Assert.Equal(GuestResponseOutcome.Recorded, await RespondAsync(Bounce));
        Assert.Contains("SCHEDULE-STATUS=5.2", LineOf(await _world.ReadAsync("ann"), Gus), StringComparison.Ordinal);
        Assert.Empty(await _world.InboxAsync("ann"));

        await RespondAsync(Yes);

        Assert.Equal(GuestResponseOutcome.Outdated, await RespondAsync(Bounce));
        Assert.Contains("SCHEDULE-STATUS=2.0", LineOf(await _world.ReadAsync("ann"), Gus), StringComparison.Ordinal);
    });

    [Fact]
    public Task Forged_token_is_refused_without_opening_the_ledger() => RunAsync(async () =>
    {
        var forged = GuestToken.Create(SubscriberId.Parse("ann"), new byte[32], "party", Gus);
        for (var number = 0; number < 20; number++)
            await _world.AddContactAsync("ann", $"NOTE:{string.Concat(Enumerable.Range(0, 200).Select(_ => _world.NewId().Value))}");
        await _world["ann"].OnDeactivateAsync(default, Stop);
        var read = new HashSet<string>();
        foreach (var store in _world.Cluster.Faults)
            store.FailsRead = key => Count(key.Value);
        await _world.Activate("ann").GetSchedulingAsync(Stop);
        var ofPoll = read.Count;

        Assert.Null(await _world.Activate("ann").OpenInvitationAsync(forged, Stop));
        Assert.Equal(GuestResponseOutcome.UnknownToken, await _world.Activate("ann").RespondAsync(_world.NewId(), forged, Yes, Stop));
        Assert.Null(await _world["nobody"].OpenInvitationAsync(Token, Stop));

        Assert.Equal(ofPoll, read.Count);
        Assert.NotNull(await _world["ann"].OpenInvitationAsync(Token, Stop));
        Assert.True(read.Count > ofPoll);

        bool Count(string key)
        {
            lock (read)
                read.Add(key);
            return false;
        }
    });

    [Fact]
    public Task Guest_of_a_cancelled_event_sees_the_cancellation_and_a_removed_guest_sees_nothing() => RunAsync(async () =>
    {
        await _world.PutAsync("ann", Event("ann", [Gus], more: "STATUS:CANCELLED\r\n"));

        Assert.Contains("METHOD:CANCEL", Unfold((await _world["ann"].OpenInvitationAsync(Token, Stop))!.Message!), StringComparison.Ordinal);
        Assert.Equal(GuestResponseOutcome.EventGone, await RespondAsync(Yes));
        Assert.Equal(new GuestInvitation(null, null, null), await _world["ann"].OpenInvitationAsync(_world.Mails[1].Token!, Stop));
        await _world.ChangeAsync("ann", Delete());
        Assert.Equal(GuestResponseOutcome.EventGone, await RespondAsync(Yes));
    });

    [Fact]
    public Task Revoked_credential_records_no_response() => RunAsync(async () =>
    {
        var (revoked, sequence) = (new CallerCredential(SubscriberId.Parse("ann"), new DeviceId("lost"), 1), await _world.SequenceAsync("ann"));

        Assert.Equal(InvalidReason.CredentialRevoked, await CredentialWorld.RefusalAsync(revoked, () => RespondAsync(Yes)));

        Assert.Equal(sequence, await _world.SequenceAsync("ann"));
    });

    [Fact]
    public Task Responses_have_a_daily_limit_for_each_guest_and_for_all() => RunAsync(async () =>
    {
        await _world.SetAsync("ann", new SetSchedulingOptions(SendsNothing: true, null));
        for (var number = 0; number < SchedulingLimits.DailyResponses; number++)
        {
            // Only an activation counts for each guest.
            if (number > 0 && number % SchedulingLimits.DailyResponsesOfGuest == 0)
            {
                Assert.Equal(GuestResponseOutcome.Limited, await RespondAsync(Yes));
                _world.Activate("ann");
            }

            Assert.Equal(GuestResponseOutcome.Recorded, await RespondAsync(number % 2 == 0 ? Yes : No));
        }

        _world.Activate("ann");
        Assert.Equal(GuestResponseOutcome.Limited, await RespondAsync(Yes));
        _world.Cluster.Time.Advance(TimeSpan.FromDays(1));
        Assert.Equal(GuestResponseOutcome.Recorded, await RespondAsync(Yes));
    });

    [Fact]
    public Task Sending_nothing_drops_the_waiting_mails_and_keeps_the_tokens_and_the_other_option() => RunAsync(async () =>
    {
        await _world.SetAsync("ann", new SetSchedulingOptions(null, SharesBusyTime: true));
        _world.MailServer = _ => Task.FromResult(MailOutcome.Unavailable);
        await _world.PutAsync("ann", Event("ann", [Gus, Hal], hour: 20));
        var request = _world.NewId();

        Assert.Null(await _world["ann"].ChangeSchedulingAsync(request, Phone, new SetSchedulingOptions(SendsNothing: true, null), Stop));

        Assert.True(await _world["ann"].GetSchedulingAsync(Stop) is { SendsNothing: true, SharesBusyTime: true });
        await _world.SetAsync("ann", new SetSchedulingOptions(SendsNothing: false, null));
        await _world["ann"].ChangeSchedulingAsync(request, Phone, new SetSchedulingOptions(SendsNothing: true, null), Stop);
        Assert.False((await _world["ann"].GetSchedulingAsync(Stop)).SendsNothing);
        _world.MailServer = _ => Task.FromResult(MailOutcome.Accepted);
        await _world.SweepAsync(OutboxRules.LongestWait);
        await _world.SweepAsync(OutboxRules.LongestWait);
        Assert.Equal((2, 0), (_world.Mails.Count, _world.Sweeper.Pending));
        Assert.Equal(GuestResponseOutcome.Recorded, await RespondAsync(Yes));
    });

    private GuestResponse Mailed(string text, string method = "REPLY") => new() { Reply = _world.NewMessage("gus", "ann", method, text).Body };

    private Task<GuestResponseOutcome> RespondAsync(GuestResponse response) => _world["ann"].RespondAsync(_world.NewId(), Token, response, Stop);

    private Task RunAsync(Func<Task> test) => GrainScheduler.RunAsync(async () =>
    {
        await _world.ProvisionAsync("ann");
        await _world.PutAsync("ann", Event("ann", [Gus, Hal]));
        await test();
    });
}
