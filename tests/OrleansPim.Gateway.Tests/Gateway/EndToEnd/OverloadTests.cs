using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Gateway;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Goal: an overloaded service answers 503 with a wait, and cheaply. Method: a silo whose calls fail on demand, and a throttle on a fake clock.</summary>
public sealed class OverloadTests
{
    private readonly TestClock _time = new();

    [Fact]
    public async Task Refusals_reach_phones_with_their_wait_and_then_stop_at_the_gateway_except_for_changes()
    {
        var silo = new FailingCalls();
        await using var host = new GatewayHost
        {
            Configure = services => services.AddSingleton<IIncomingGrainCallFilter>(silo).AddSingleton(new OverloadThrottle(_time, () => 0)),
        };
        await host.InitializeAsync();
        var phone = await host.NewPhoneAsync();
        silo.Failure = () => new UnavailableException("Overloaded.") { RetryAfter = TimeSpan.FromSeconds(77) };

        var waits = new List<int>();
        for (var poll = 0; poll < 50; poll++)
        {
            var answer = await phone.PropfindAsync(phone.Contacts, 0, "<getetag/>");
            Assert.Equal(503, answer.Code);
            waits.Add(int.Parse(answer.Headers["Retry-After"], CultureInfo.InvariantCulture));
        }

        Assert.Equal((OverloadThrottle.Threshold + 1, OverloadThrottle.Threshold + 1), (silo.Failed, waits.Count(wait => wait == 77)));
        Assert.InRange(waits.Distinct().Count(), 5, 30);
        silo.Failure = null;
        Assert.Equal(201, (await phone.PutCardAsync("a.vcf", Samples.Card("a"))).Code);
        Assert.Equal(207, (await phone.PropfindAsync(phone.Contacts, 0, "<getetag/>")).Code);

        silo.Failure = () => new InsufficientMemoryException();
        Assert.Equal(503, (await phone.PutCardAsync("b.vcf", Samples.Card("b"))).Code);
    }

    [Fact]
    public async Task Wait_during_a_restore_follows_the_remaining_time_and_closes_no_throttle()
    {
        var silo = new FailingCalls();
        var throttle = new OverloadThrottle(_time, () => 0);
        await using var host = new GatewayHost { Configure = services => services.AddSingleton<IIncomingGrainCallFilter>(silo).AddSingleton(throttle) };
        await host.InitializeAsync();
        var phone = await host.NewPhoneAsync();

        foreach (var (remaining, shortest, longest) in ((int, int, int)[])[(86_400, 150, 300), (60, 30, 60), (-60, 10, 10)])
        {
            silo.Failure = () => new UnavailableException("Not restored yet.") { RemainingRestoreTime = TimeSpan.FromSeconds(remaining) };
            var answers = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => phone.PropfindAsync(phone.Contacts, 0, "<getetag/>")));
            var waits = answers.Select(answer => int.Parse(answer.Headers["Retry-After"], CultureInfo.InvariantCulture)).ToList();

            Assert.All(waits, wait => Assert.InRange(wait, shortest, longest));
            Assert.Equal(shortest < longest, waits.Distinct().Count() > 1);
        }

        throttle.Enter();
    }

    [Fact]
    public async Task Every_call_of_a_request_has_the_purpose_of_its_method_from_the_password_check_on()
    {
        var silo = new SeenPurposes();
        await using var host = new GatewayHost { Configure = services => services.AddSingleton<IIncomingGrainCallFilter>(silo) };
        await host.InitializeAsync();
        var phone = await host.NewPhoneAsync();

        await ExpectAsync(CallPurpose.Change, () => phone.PutCardAsync("a.vcf", Samples.Card("a")));
        await ExpectAsync(CallPurpose.Read, () => phone.PropfindAsync(phone.Contacts, 1, "<getetag/>"));
        await ExpectAsync(CallPurpose.Deletion, () => phone.SendAsync("DELETE", $"{phone.Contacts}a.vcf"));
        await ExpectAsync(CallPurpose.Change, () => phone.SendAsync("PUT", ContentPathOf(phone), new ByteArrayContent([1])));

        async Task ExpectAsync(CallPurpose purpose, Func<Task> send)
        {
            silo.Calls.Clear();
            await send();
            Assert.Equal(nameof(ISubscriberGrain.AuthenticateAsync), silo.Calls.First().Method);
            Assert.All(silo.Calls, call => Assert.Equal(purpose, call.Purpose));
        }
    }

    [Fact]
    public async Task Requests_for_an_unavailable_subscriber_cannot_fill_the_log()
    {
        var silo = new FailingCalls();
        await using var host = new GatewayHost { Configure = services => services.AddSingleton<IIncomingGrainCallFilter>(silo) };
        await host.InitializeAsync();
        var phone = await host.NewPhoneAsync();
        silo.Failure = () => new CorruptException("Damaged everywhere.");

        for (var poll = 0; poll < 30; poll++)
            Assert.Equal(503, (await phone.PropfindAsync(phone.Contacts, 0, "<getetag/>")).Code);

        Assert.InRange(host.Log.Lines.Count(line => line.Contains("Damaged everywhere.", StringComparison.Ordinal)), 10, 20);
    }

    [Fact]
    public async Task Refused_uploads_use_up_the_photo_allowance_of_their_device_only()
    {
        await using var host = new GatewayHost();
        await host.InitializeAsync();
        var (phone, body) = (await host.NewPhoneAsync(), new byte[8 * 1024 * 1024]);
        await phone.SendAsync("PUT", $"{phone.Photos}a.jpg", new ByteArrayContent([1]));

        // Eight uploads are not counted. The last request covers what the allowance of 96 MiB has regained meanwhile.
        for (var upload = 0; upload < 20; upload++)
            Assert.Equal(412, (await phone.SendAsync("PUT", ContentPathOf(phone), new ByteArrayContent(body), ("If-None-Match", "*"))).Code);
        await phone.SendAsync("PUT", ContentPathOf(phone), new ByteArrayContent(body), ("If-None-Match", "*"));
        var refused = await phone.SendAsync("PUT", $"{phone.Photos}b.jpg", new ByteArrayContent(body, 0, 20_000));

        Assert.Equal((429, "uncommitted_uploads", "300"), (refused.Code, refused.Headers["Pim-Limit"], refused.Headers["Retry-After"]));
        Assert.Contains(host.Services.GetRequiredService<GatewayLimits>().Uploads.Refusals.Read("exceeded"), series => series.Value > 0);
        Assert.Equal(201, (await phone.PutCardAsync("a.vcf", Samples.Card("a", $"A\r\nPHOTO;ENCODING=b:{new string('A', 200_000)}"))).Code);
        var tablet = await host.NewDeviceAsync(phone, "tablet");
        Assert.Equal(201, (await tablet.SendAsync("PUT", $"{phone.Photos}b.jpg", new ByteArrayContent(body, 0, 20_000))).Code);
    }

    [Fact]
    public async Task Import_of_more_photos_than_the_upload_allowance_stores_them_all()
    {
        await using var host = new GatewayHost { Configure = services => services.Configure<GatewayOptions>(options => options.SubscriberQuota = 1L << 30) };
        await host.InitializeAsync();
        var (phone, photo) = (await host.NewPhoneAsync(), new string('x', 3 * 1024 * 1024));

        var answer = await phone.ImportAsync(Imports.Archive([.. Enumerable.Range(0, 45).Select(number => ($"IMG_{number}.jpg", photo))]));

        Assert.Equal((45, 0, 0), answer.Tally());
    }

    [Fact]
    public void Throttle_stays_open_while_one_silo_of_three_refuses_and_reopens_by_itself()
    {
        var throttle = new OverloadThrottle(_time, () => 0);
        for (var poll = 0; poll < 3_000; poll++)
        {
            throttle.Enter();
            throttle.Record(wasRefused: poll % 3 == 0);
        }

        for (var poll = 0; poll < 3_000; poll++)
            throttle.Record(wasRefused: true);
        Assert.Throws<UnavailableException>(throttle.Enter);
        _time.Advance(OverloadThrottle.Recovery);
        throttle.Enter();
    }

    [Fact]
    public void Burst_is_absorbed_and_a_lasting_backlog_is_kept_at_its_target()
    {
        var backlog = OverloadThrottle.TargetBacklog + 1;
        var throttle = new OverloadThrottle(_time, () => backlog);
        for (var poll = 0; poll < OverloadThrottle.BurstPolls; poll++)
            throttle.Enter();
        Assert.Throws<UnavailableException>(throttle.Enter);

        backlog--;
        throttle.Enter();
        backlog++;
        Assert.Throws<UnavailableException>(throttle.Enter);

        backlog--;
        _time.Advance(OverloadThrottle.Recovery);
        throttle.Enter();
        backlog++;
        throttle.Enter();
    }

    private static string ContentPathOf(Phone phone) =>
        $"/api/v1/subscribers/{phone.Segment}/content?kind=photos&collection=&name=a.jpg&requestId={Guid.NewGuid()}";

    private sealed class SeenPurposes : IIncomingGrainCallFilter
    {
        public ConcurrentQueue<(string Method, CallPurpose Purpose)> Calls { get; } = [];

        public Task Invoke(IIncomingGrainCallContext context)
        {
            if (context.InterfaceMethod.DeclaringType == typeof(ISubscriberGrain))
                Calls.Enqueue((context.InterfaceMethod.Name, CallContext.Current.Purpose));
            return context.Invoke();
        }
    }

    private sealed class FailingCalls : IIncomingGrainCallFilter
    {
        public Func<Exception>? Failure { get; set; }

        public int Failed { get; private set; }

        public Task Invoke(IIncomingGrainCallContext context)
        {
            if (Failure is null || context.InterfaceMethod.DeclaringType != typeof(ISubscriberGrain))
                return context.Invoke();
            Failed++;
            throw Failure();
        }
    }
}
