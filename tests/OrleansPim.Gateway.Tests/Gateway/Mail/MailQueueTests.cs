using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Identity;
using OrleansPim.Outbound.Mail;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Metering;

namespace OrleansPim.Tests.Gateway.Mail;

/// <summary>Goal: a busy relay gets each mail exactly once, within its limits. Method: a scripted relay on loopback, and a fake clock for the queue.</summary>
public sealed class MailQueueTests : IDisposable
{
    private readonly TestClock _clock = new();
    private readonly TestMeters _meters = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private (int Sent, int Retried, int Failed) Counts => (Read("sent"), Read("retried"), Read("failed"));

    public void Dispose() => _meters.Dispose();

    [Fact]
    public async Task Counter_starts_at_zero_where_mail_is_configured()
    {
        await using var relay = new ScriptedRelay();
        using var without = NewQueue(new MailOptions());
        Assert.Null(_meters.Read("pim.mail.messages", "result=sent"));

        using var queue = NewQueue(relay.NewOptions());

        Assert.Equal((0, 0, 0), Counts);
        Assert.True(await SendAsync(queue));
        Assert.Equal((1, 0, 0), Counts);
    }

    [Fact]
    public async Task One_subscriber_gets_only_its_share_and_a_flood_of_alerts_stops_no_sign_in_link()
    {
        await using var relay = new ScriptedRelay();
        using var queue = NewQueue(relay.NewOptions());
        var mail = new AccountMail(queue, _clock, NullLogger<AccountMail>.Instance);
        var (share, total) = AccountMail.LimitsOf(MailKind.Alert);

        for (var count = 0; count < 2 * total; count++)
            await TryAsync(MailKind.Alert, "eve");
        Assert.Equal(share, Counts.Sent);
        for (var count = 0; count < total; count++)
            await TryAsync(MailKind.Alert, $"ann{count}");

        Assert.Equal(total, Counts.Sent);
        Assert.Null(await TryAsync(MailKind.SignInLink, "eve"));
        _clock.Advance(TimeSpan.FromHours(1));
        Assert.Null(await TryAsync(MailKind.Alert, "bob"));
        Assert.IsType<MailException>(await TryAsync(MailKind.Alert, "eve"));

        async Task<Exception?> TryAsync(MailKind kind, string id) =>
            await Record.ExceptionAsync(() => mail.SendAsync(kind, SubscriberId.Parse(id), "ann@example.org", "Subject", "Text", Stop));
    }

    [Theory]
    [InlineData("GREETING", "421 busy"), InlineData("GREETING", ScriptedRelay.HangUp), InlineData("AUTH", "454 later"), InlineData("RCPT", "451 later")]
    [InlineData(ScriptedRelay.End, "432 too many connections"), InlineData(ScriptedRelay.End, "550 5.4.5 Daily user sending limit exceeded")]
    [InlineData("MAIL", "554 5.7.1 Rate limit reached")]
    public async Task Temporary_failure_does_not_hold_up_the_caller_and_the_mail_is_sent_later(string step, string response)
    {
        await using var relay = new ScriptedRelay { Respond = asked => asked == step ? response : null };
        var options = relay.NewOptions();
        (options.User, options.Password) = ("ann", "secret");
        using var queue = NewQueue(options);
        await queue.StartAsync(Stop);

        Assert.False(await SendAsync(queue));
        relay.Respond = _ => null;
        await PassOneRetryAsync();

        Assert.Equal(((1, 1, 0), 2), (Counts, relay.Count("GREETING")));
        await queue.StopAsync(Stop);
    }

    [Fact]
    public async Task Mail_that_keeps_getting_4xx_is_given_up_after_half_an_hour()
    {
        await using var relay = new ScriptedRelay { Respond = step => step == "RCPT" ? "451 later" : null };
        using var queue = NewQueue(relay.NewOptions());
        await queue.StartAsync(Stop);
        var start = _clock.GetTimestamp();

        Assert.False(await SendAsync(queue));
        for (var count = 0; count < 31 && Counts.Failed == 0; count++)
            await PassOneRetryAsync();

        Assert.Equal((0, 1), (Counts.Sent, Counts.Failed));
        Assert.True(_clock.GetElapsedTime(start) >= TimeSpan.FromMinutes(30));
        Assert.InRange(relay.Count("GREETING"), 2, 31);
        await queue.StopAsync(Stop);
    }

    [Theory]
    [InlineData("RCPT", "550 unknown", "550"), InlineData("MAIL", "530 sign in first", "Pim:Mail:User")]
    [InlineData(ScriptedRelay.End, ScriptedRelay.HangUp, "may have accepted")]
    public async Task Permanent_refusal_or_unknown_outcome_is_not_retried(string step, string response, string cause)
    {
        await using var relay = new ScriptedRelay { Respond = asked => asked == step ? response : null };
        using var queue = NewQueue(relay.NewOptions());

        var failure = await Assert.ThrowsAsync<MailException>(() => SendAsync(queue));

        Assert.Contains(cause, failure.Message, StringComparison.Ordinal);
        Assert.Equal((0, 0, 1), Counts);
    }

    [Fact]
    public async Task Relay_gets_two_connections_and_the_queue_is_bounded()
    {
        var gate = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var relay = new ScriptedRelay { Gate = gate.Task };
        using var queue = NewQueue(relay.NewOptions(), _clock);
        Task<bool>[] connected = [SendAsync(queue), SendAsync(queue)];
        var waiting = Enumerable.Range(0, MailQueue.Capacity + 1).Select(_ => SendAsync(queue)).ToList();

        _clock.Advance(TimeSpan.FromSeconds(10));
        await Assert.ThrowsAsync<MailException>(() => Task.WhenAll(waiting));
        gate.SetResult();

        Assert.DoesNotContain(false, await Task.WhenAll(connected));
        Assert.Equal(((2, MailQueue.Capacity, 1), 2), (Counts, relay.Count("GREETING")));
    }

    private static Task<bool> SendAsync(MailQueue queue) => queue.SendAsync("ann@example.org", "Hello", "Hello", Stop);

    private MailQueue NewQueue(MailOptions options, TimeProvider? timeouts = null) =>
        new(new MailSender(Options.Create(options), timeouts ?? TimeProvider.System), _meters, _clock, NullLogger<MailQueue>.Instance);

    private int Read(string result) => (int)_meters.Read("pim.mail.messages", $"result={result}")!.Value;

    // The queue may set its timer only after the first step, so the clock keeps moving slowly.
    private async Task PassOneRetryAsync()
    {
        var before = Counts;
        _clock.Advance(MailQueue.RetryInterval);
        await _clock.AdvanceUntilAsync(TimeSpan.FromMilliseconds(500), "the queue retries", () => Counts != before);
    }
}
