using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Identity;
using OrleansPim.Outbound.Push;
using OrleansPim.TestKit;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Gateway.Push;

/// <summary>Goal: push stays within the limits of real push services. Method: the pacer on a fake clock. It opens no connection.</summary>
public sealed class PushPacerTests
{
    private static readonly Uri Large = new("https://push.example/a"), Ntfy = new("https://NTFY.sh./a");
    private static readonly PushAnswer Sent = new(PushOutcome.Sent), Throttled = new(PushOutcome.Postponed) { IsHostError = true };
    private static readonly PushAnswer Offline = new(PushOutcome.Failed) { IsFinal = true }, OverQuota = new(PushOutcome.Postponed) { IsOverQuota = true };

    private readonly TestClock _clock = new();
    private PushPacer _pacer;
    private int _devices;

    public PushPacerTests() => _pacer = new PushPacer(new PushOptions(), _clock);

    [Fact]
    public async Task Device_gets_the_first_message_at_once_nine_in_ten_minutes_and_recovers_when_idle()
    {
        List<int> waits = [];
        for (var count = 0; count < 11; count++)
            waits.Add(await WaitAsync(Large, "phone"));

        Assert.Equal([0, 2, 4, 8, 16, 32, 64, 128, 256, 512, 512], waits);
        Assert.Equal(0, await WaitAsync(Large, "tablet"));
        _clock.Advance(TimeSpan.FromHours(2));
        Assert.Equal((0, 2), (await WaitAsync(Large, "phone"), await WaitAsync(Large, "phone")));
    }

    [Fact]
    public void Device_that_changes_all_day_stays_within_the_daily_quota_of_ntfy()
    {
        var (pace, messages) = (new DevicePace(), 0);

        for (; pace.Due < TimeSpan.FromDays(1); messages++)
            pace.Count(pace.Due);

        Assert.InRange(messages, 144, 155);
    }

    [Theory, InlineData(null, 6), InlineData("other.example=1, ntfy.sh=2", 30)]
    public async Task Ntfy_gets_ten_messages_a_minute_unless_configured_otherwise(string? limits, int seconds)
    {
        _pacer = new PushPacer(new PushOptions { HostLimits = limits }, _clock);

        Assert.Equal((0, seconds, seconds), (await WaitAsync(Ntfy), await WaitAsync(Ntfy), await WaitAsync(Ntfy)));
    }

    [Theory, InlineData(6_000), InlineData(60_000)]
    public async Task Large_host_gets_its_configured_rate(int perMinute)
    {
        _pacer = new PushPacer(new PushOptions { MessagesPerMinute = perMinute }, _clock);
        var seconds = 0;

        for (var count = 0; count < perMinute / 10; count++)
            seconds += await WaitAsync(Large);

        Assert.Equal(5, seconds);
    }

    [Fact]
    public async Task Errors_pause_all_devices_of_that_host_for_longer_each_time_until_a_message_is_accepted()
    {
        List<int> waits = [];
        foreach (var answer in (PushAnswer[])[.. Enumerable.Repeat(Throttled, 6), Sent, Throttled, Throttled with { RetryAfter = TimeSpan.FromDays(1) }])
        {
            Record(Ntfy, answer);
            Record(Ntfy, answer);
            Assert.Equal(0, await WaitAsync(Large));
            waits.Add(await WaitAsync(Ntfy));
        }

        Assert.Equal([60, 120, 240, 480, 960, 960, 6, 60, 3600], waits);
    }

    [Fact]
    public async Task Device_over_its_quota_is_paused_for_longer_each_time_and_its_host_is_not()
    {
        List<int> waits = [];
        foreach (var answer in (PushAnswer[])[.. Enumerable.Repeat(OverQuota, 5), Sent, OverQuota])
        {
            Record(Large, answer);
            Record(Large, answer);
            Assert.Equal(0, await WaitAsync(Large));
            waits.Add(await WaitAsync(Large, "phone"));
        }

        Assert.Equal([600, 1_200, 2_400, 3_600, 3_600, 2, 600], waits);
    }

    [Fact]
    public async Task Status_429_for_several_subscribers_within_a_minute_pauses_the_host()
    {
        Record(Ntfy, OverQuota, "bob");
        _clock.Advance(TimeSpan.FromMinutes(2));
        List<int> waits = [];

        foreach (var subscriber in (string[])["cat", "dan", "eve"])
        {
            Record(Ntfy, OverQuota, subscriber);
            waits.Add(await WaitAsync(Ntfy));
        }

        Assert.Equal([0, 60, 120], waits);
    }

    [Fact]
    public async Task Five_errors_of_single_devices_in_a_row_pause_the_host()
    {
        List<int> waits = [];
        for (var count = 0; count < 6; count++)
        {
            Record(Large, Offline);
            waits.Add(await WaitAsync(Large));
        }

        Assert.Equal([0, 0, 0, 0, 60, 0], waits);
    }

    [Fact]
    public async Task Few_errors_do_not_pause_a_large_host_but_an_outage_does()
    {
        for (var count = 1; count <= 1_000; count++)
            Record(Large, count % 20 == 0 ? Throttled : Sent);
        Assert.Equal(0, await WaitAsync(Large));

        for (var count = 0; count < 10; count++)
            Record(Large, Throttled);

        Assert.Equal(60, await WaitAsync(Large));
    }

    [Fact]
    public async Task Slow_host_holds_at_most_an_hour_of_messages_and_delays_no_other_host()
    {
        using var stop = new CancellationTokenSource();
        Record(Ntfy, Throttled);

        var waits = Enumerable.Range(0, 700)
            .Select(number => _pacer.WaitAsync(SubscriberId.Parse("ann"), new DeviceId($"d{number}"), Ntfy, stop.Token)).ToList();

        Assert.Equal(600, waits.Count(wait => !wait.IsCompleted));
        Assert.DoesNotContain(true, await Task.WhenAll(waits[600..]));
        Assert.Equal(0, await WaitAsync(Large));
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(waits));
    }

    [Fact]
    public void Queue_has_a_bound_for_each_subscriber_and_one_for_all()
    {
        var queue = new HintQueue<int, string>(PushOutlet.Window, (_, newer) => newer, (_, _, _) => Task.FromResult<TimeSpan?>(null), _clock);

        Assert.Equal(HintQueue<int, string>.CapacityOfSubscriber, Enumerable.Range(0, 1_000).Count(name => queue.Offer(SubscriberId.Parse("ann"), name, "hint")));
        Assert.Contains(Enumerable.Range(0, 60_000), number => !queue.Offer(SubscriberId.Parse($"bob{number}"), 0, "hint"));
        Assert.Equal(HintQueue<int, string>.Capacity, queue.Count);
        Assert.True(queue.Offer(SubscriberId.Parse("ann"), 0, "newer"));
    }

    [Fact]
    public void Table_is_bounded_forgets_expired_entries_and_keeps_those_with_waiting_messages()
    {
        var table = new PaceTable<int, DevicePace>();
        var busy = table.Find(0, TimeSpan.Zero, () => new DevicePace { Waiting = 1 });

        for (var key = 1; key <= PaceTable<int, DevicePace>.Capacity; key++)
            table.Find(key, TimeSpan.Zero, () => new DevicePace()).Count(TimeSpan.Zero);

        Assert.InRange(table.Count, PaceTable<int, DevicePace>.Capacity / 2, PaceTable<int, DevicePace>.Capacity);
        table.Find(-1, DevicePace.Leak, () => new DevicePace());
        Assert.Equal((2, busy), (table.Count, table.Find(0, DevicePace.Leak, () => new DevicePace())));
    }

    [Fact]
    public void Reason_of_a_failure_is_logged_once_an_hour_and_many_hosts_do_not_flood_the_log()
    {
        using var log = new GatewayLog();
        var failures = new PushFailureLog(log.CreateLogger("OrleansPim.Gateway.Push"), _clock);

        for (var count = 0; count < 100; count++)
            failures.Report("push.example", "status 429");
        Assert.Contains("push.example failed: status 429", Assert.Single(log.Lines), StringComparison.Ordinal);
        for (var count = 0; count < 100; count++)
            failures.Report($"{count}.example", "status 429");
        _clock.Advance(PushFailureLog.Interval);
        failures.Report("push.example", "status 429");

        Assert.Equal(PushFailureLog.MaximumWarnings + 1, log.Lines.Count);
    }

    [Theory, InlineData("ntfy.sh"), InlineData("ntfy.sh=0"), InlineData("ntfy.sh=many"), InlineData("https://ntfy.sh=5")]
    public void Malformed_host_limit_is_refused_by_name(string limits)
    {
        using var services = new ServiceCollection().AddPimPush().Configure<PushOptions>(push => push.HostLimits = limits).BuildServiceProvider();

        var failure = Assert.Throws<OptionsValidationException>(() => services.GetRequiredService<IOptions<PushOptions>>().Value);

        Assert.StartsWith("Pim:Push:HostLimits", failure.Message, StringComparison.Ordinal);
    }

    private void Record(Uri address, PushAnswer answer, string subscriber = "ann") =>
        _pacer.Record(SubscriberId.Parse(subscriber), new DeviceId("phone"), address, answer);

    /// <summary>Returns how many seconds a message waits, by default to a new device. Timers of the fake clock resume the pacer on this thread.</summary>
    private async Task<int> WaitAsync(Uri address, string? device = null)
    {
        var wait = _pacer.WaitAsync(SubscriberId.Parse("ann"), new DeviceId(device ?? $"d{++_devices}"), address, TestContext.Current.CancellationToken);
        var seconds = 0;
        for (; !wait.IsCompleted && seconds < 10_000; seconds++)
            _clock.Advance(TimeSpan.FromSeconds(1));
        Assert.True(await wait);
        return seconds;
    }
}
