using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.TestKit;
using static OrleansPim.Tests.Grains.Scheduling.SchedulingWorld;

namespace OrleansPim.Tests.Grains.Scheduling;

/// <summary>Goal: Ben's suspension pauses his messages in Ann's outbox, and loses none of them (rule L9). Method: real grains.</summary>
public sealed class SuspendedMemberTests
{
    private const string Gus = "gus@mail.example", Hal = "hal@mail.example", Ida = "ida@mail.example";

    private readonly SchedulingWorld _world = new();

    private static CancellationToken Stop => CancellationToken.None;

    private IEnumerable<string> Recipients => _world.Mails.Select(mail => mail.Recipient);

    [Fact]
    public Task Suspension_of_a_member_stops_his_running_delivery_after_the_mail_that_is_on_its_way() => RunAsync(async () =>
    {
        _world.MailServer = async _ =>
        {
            await SuspendAsync();
            return MailOutcome.Accepted;
        };

        await _world.PutInFamilyAsync("ben", Event("ben", [Gus, Hal, Ida]));
        await RetryAsync();
        Assert.Equal([Gus], Recipients);

        _world.MailServer = _ => Task.FromResult(MailOutcome.Accepted);
        await ResumeAsync();
        Assert.Equal([Gus, Hal, Ida], Recipients);
    });

    [Fact]
    public Task Waiting_mail_of_a_suspended_member_leaves_once_after_the_resumption_and_does_not_delay_the_owners() => RunAsync(async () =>
    {
        _world.MailServer = _ => Task.FromResult(MailOutcome.Unavailable);
        await _world.PutInFamilyAsync("ben", Event("ben", [Gus, Hal]));
        await SuspendAsync();
        _world.MailServer = _ => Task.FromResult(MailOutcome.Accepted);

        await _world.PutAsync("ann", Event("ann", [Ida], "other"));
        await RetryAsync();
        Assert.Equal([Ida], Recipients);
        Assert.NotEqual(0, _world.Meters.Read("pim.scheduling.messages", "result=paused"));

        await ResumeAsync();
        Assert.Equal([Ida, Gus, Hal], Recipients);
        Assert.Empty(await _world["ben"].GetNoticesAsync(Stop));
    });

    [Fact]
    public Task Owners_change_of_a_suspended_members_meeting_reaches_its_guests_after_the_resumption() => RunAsync(async () =>
    {
        await _world.PutInFamilyAsync("ben", Event("ben", [Gus]));
        await SuspendAsync();

        await _world.PutAsync("ann", Event("ben", [Gus], hour: 20));
        await RetryAsync();
        Assert.Equal([Gus], Recipients);

        await ResumeAsync();
        Assert.Equal([Gus, Gus], Recipients);
        Assert.Contains("T200000Z", Unfold(_world.Mails[1].Body), StringComparison.Ordinal);
    });

    [Fact]
    public Task Answer_to_the_meeting_of_a_suspended_member_is_recorded_and_its_notice_is_mailed_after_the_resumption() => RunAsync(async () =>
    {
        _world.SendsNotices = true;
        await _world.PutInFamilyAsync("ben", Event("ben", [Gus]));
        await SuspendAsync();

        var outcome = await _world["ann"].RespondAsync(_world.NewId(), _world.Mails[0].Token!, new GuestResponse { Answer = "DECLINED" }, Stop);
        await RetryAsync();

        Assert.Equal(GuestResponseOutcome.Recorded, outcome);
        Assert.Contains("PARTSTAT=DECLINED", await _world.ReadAsync("ann"), StringComparison.Ordinal);
        Assert.Empty(_world.NoticeMails);

        await ResumeAsync();
        Assert.Equal("ben", Assert.Single(_world.NoticeMails).Subscriber.Value);
    });

    [Fact]
    public Task Mail_of_a_member_waits_if_scheduling_is_switched_off_during_its_pass() => RunAsync(async () =>
    {
        _world.MailServer = _ =>
        {
            _world.IsEnabled = false;
            return Task.FromResult(MailOutcome.Accepted);
        };
        await _world.PutInFamilyAsync("ben", Event("ben", [Gus, Hal, Ida]));
        Assert.Equal([Gus], Recipients);

        _world.MailServer = _ => Task.FromResult(MailOutcome.Accepted);
        _world.IsEnabled = true;
        await RetryAsync();
        Assert.Equal([Gus, Hal, Ida], Recipients);
    });

    [Theory, InlineData(true), InlineData(false)]
    public Task Member_who_cannot_be_read_delays_no_mail_of_the_owner(bool timesOut) => RunAsync(async () =>
    {
        _world.Directory = _ => [];
        _world.MailServer = _ => Task.FromResult(MailOutcome.Unavailable);
        await _world.PutInFamilyAsync("ben", Event("ben", [Gus, Hal, Ida]));
        await _world.PutAsync("ann", Event("ann", [Gus], "other"));
        _world.MailServer = _ => Task.FromResult(MailOutcome.Accepted);

        _world.BeforeCall = _ => throw (timesOut ? new TimeoutException() : new UnavailableException("Ben is on hold."));
        await RetryAsync();
        Assert.Equal([Gus], Recipients);

        _world.BeforeCall = null;
        await RetryAsync();
        Assert.Equal([Gus, Gus, Hal, Ida], Recipients);
    });

    [Fact]
    public Task Pass_reads_a_suspended_member_once_and_counts_all_his_messages_as_paused() => RunAsync(async () =>
    {
        _world.MailServer = _ => Task.FromResult(MailOutcome.Unavailable);
        await _world.PutInFamilyAsync("ben", Event("ben", [Gus, Hal, Ida]));
        await _world.PutInFamilyAsync("ben", Event("ben", [Gus, Hal, Ida], hour: 20));
        await SuspendAsync();
        var calls = 0;
        _world.BeforeCall = _ => calls++;

        await _world.SweepAsync(TimeSpan.FromHours(1));

        Assert.Multiple(() => Assert.Equal(1, calls), () => Assert.Equal(6, _world.Meters.Read("pim.scheduling.messages", "result=paused")));
    });

    private Task<int> SuspendAsync()
    {
        var suspension = new AccountSuspension(_world.Cluster.Time.GetUtcNow(), "olga", IsByProgram: false);
        return _world["ben"].ChangeAccountAsync(_world.NewId(), new SuspendAccount(suspension), Stop);
    }

    private async Task ResumeAsync()
    {
        await _world["ben"].ChangeAccountAsync(_world.NewId(), new ResumeAccount(IsByProgram: false), Stop);
        await RetryAsync();
    }

    private async Task RetryAsync()
    {
        for (var hour = 0; hour < 3; hour++)
            await _world.SweepAsync(TimeSpan.FromHours(1));
    }

    private Task RunAsync(Func<Task> test) => GrainScheduler.RunAsync(async () =>
    {
        await _world.ProvisionAsync("ann");
        await _world.ProvisionAsync("ben");
        await _world.ShareWithBenAsync(CollectionId.Calendar);
        await test();
    });
}
