using Microsoft.Extensions.Configuration;
using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.Push;
using OrleansPim.Grains.State;
using OrleansPim.Outbound.Webhooks;
using OrleansPim.Replication;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Webhooks;
using OrleansPim.Tests.Tidy;

namespace OrleansPim.Tests.Silo.Webhooks;

/// <summary>Goal: signatures, settings, sizes and the journal follow their rules. Method: call the pure parts.</summary>
public sealed class WebhookRulesTests
{
    private const string Url = "Pim:Webhook:Url=http://127.0.0.1:1/hook";
    private const string Private = "Pim:Webhook:AllowsPrivateAddress=true";
    private const string Secret = "Pim:Webhook:Secrets:0=whsec_AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA";

    [Fact]
    public void Signature_matches_the_test_vector_of_Standard_Webhooks() => Assert.Equal(
        "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=",
        WebhookSignature.Sign(
            [WebhookSignature.ReadKey("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw")!], "msg_p5jXN8AQM9LWM0D4loKWxJek", "1614265330",
            [.. """{"test": 2432232314}"""u8]));

    [Theory]
    [InlineData("set Pim:Webhook:AllowsPrivateAddress=true", Url, Secret)]
    [InlineData("set Pim:Webhook:AllowsPrivateAddress=true", "Pim:Webhook:Url=https://localhost/hook", Secret)]
    [InlineData("Pim:Webhook:Url must look like", "Pim:Webhook:Url=/hook", Secret, Private)]
    [InlineData("Pim:Webhook:Url must look like", "Pim:Webhook:Url=http://ann:hunter2@127.0.0.1/", Secret, Private)]
    [InlineData("Pim:Webhook:Secrets must list", Url, Private)]
    [InlineData("Pim:Webhook:Secrets:1 must be whsec_", Url, Private, Secret, "Pim:Webhook:Secrets:1=hunter2")]
    [InlineData("Pim:Webhook:Secrets:0 must be whsec_", Url, Private, "Pim:Webhook:Secrets:0=whsec_hunter22")]
    public void Wrong_setting_stops_the_start_without_showing_a_secret(string expected, params string[] settings)
    {
        var refusal = Assert.Throws<StartRefusedException>(() => Read(settings)).Message;

        Assert.Contains(expected, refusal, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", refusal, StringComparison.Ordinal);
    }

    [Theory, InlineData(Private), InlineData("Pim:Outbound:AllowedHosts=127.0.0.1")]
    public void Private_address_is_allowed_by_either_setting(string setting) => Assert.NotNull(Read(Url, Secret, setting).Webhook.Url);

    [Fact]
    public void Largest_request_is_below_100_KB()
    {
        var queue = new WebhookQueue(new RandomIdSource(), TimeProvider.System);
        for (var index = 0; index <= WebhookBatch.MaximumNotices; index++)
        {
            var subscriber = SubscriberId.Parse($"{index}a".PadRight(SubscriberId.MaximumLength, '+'));
            var device = new DeviceId(new string('d', DeviceId.MaximumLength));
            queue.Send(new ChangeNotice(subscriber, ChangeKinds.All, DateTimeOffset.UnixEpoch) { Position = long.MaxValue, Device = device });
        }

        var batches = queue.Peek(WebhookDelivery.MaximumParallel);

        Assert.Equal([WebhookBatch.MaximumNotices, 1], batches.Select(batch => batch.Count));
        Assert.InRange(batches[0].ToJson().Length, 1, 100_000);
    }

    [Fact]
    public void Each_recovery_causes_one_catch_up_of_all_subscribers_after_the_running_one()
    {
        var (silo, recovery, now) = (Guid.CreateVersion7(), Guid.CreateVersion7(), TimeProvider.System.GetUtcNow());
        var running = new WebhookJournal([new SiloMark(silo, "here", 1, now)]).Owing(now).ClaimedBy(silo);

        var both = running.After(recovery).ClaimedBy(silo);
        var next = (both with { Running = null }).ClaimedBy(silo).After(recovery);

        Assert.Equal((now, DateTimeOffset.UnixEpoch, null), (both.Running!.Since, next.Running!.Since, next.Due));
    }

    [Fact]
    public void Change_of_the_inbox_is_one_of_the_calendar()
    {
        var after = SubscriberState.Empty with { Scheduling = new() { InboxSequence = 1 } };

        Assert.Equal(ChangeKinds.Calendar, ChangeNotice.FindKinds(SubscriberState.Empty, after));
    }

    /// <summary>The grain reports its own commits. The drill's defective release changes only the accounts of drills.</summary>
    [Fact]
    public void Everything_that_opens_a_ledger_beside_the_grain_reports_its_changes() => Assert.Equal(
        ["BadReleaseGrain.cs", "SubscriberGrain.cs"],
        Repository.Files(".cs").Where(path => !path.StartsWith("tests/", StringComparison.Ordinal)).Select(path => (path, Text: Repository.Read(path)))
            .Where(file => file.Text.Contains("new SubscriberLedger(", StringComparison.Ordinal)
                && !file.Text.Contains("UnconfirmedChange.Begin(", StringComparison.Ordinal)
                && !file.Text.Contains("RequestCatchUpAsync(", StringComparison.Ordinal))
            .Select(file => Path.GetFileName(file.path)).Order(StringComparer.Ordinal));

    private static NodeSettings Read(params string[] settings) => NodeSettings.Read(
        new ConfigurationBuilder().AddCommandLine([.. settings, "Pim:Regions:0:Name=a", "Pim:Regions:1:Name=b", "Pim:Regions:2:Name=c"]).Build());
}
