using System.Buffers.Text;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Sharing;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Outbound.Push;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Network;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Portal;

namespace OrleansPim.Tests.Gateway.Push;

/// <summary>Goal: phones hear of changes at once, and of nothing else. Method: a whole gateway, asked as DAVx5 asks, and a push service that decrypts.</summary>
[Collection(nameof(PushHostTests))]
public sealed class PushTests(PushHost host) : IAsyncDisposable
{
    private static readonly XNamespace P = PushReceiver.Namespace;

    private readonly PushReceiver _receiver = host.NewReceiver();
    private int _events;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        host.Gateway.Cluster.Heal(0);
        await host.SettleAsync();
        await _receiver.DisposeAsync();
    }

    [Fact]
    public async Task Listing_of_a_home_has_one_key_and_a_topic_for_each_collection()
    {
        var (ann, bob) = (await host.Gateway.NewPhoneAsync(), await host.Gateway.NewPhoneAsync());

        var home = await AskAsync(ann, $"/dav/calendars/{ann.Segment}/", depth: 1);

        Assert.Equal(65, Base64Url.DecodeFromChars(Assert.Single(home.Xml.Descendants(P + "vapid-public-key").Select(key => key.Value).Distinct())).Length);
        Assert.Equal("1", home.Property(ann.Tasks, P + "supported-triggers")!.Element(P + "content-update")!.Value);
        string[] topics = [await TopicAsync(ann, ann.Calendar), await TopicAsync(ann, ann.Tasks), await TopicAsync(ann, ann.Contacts), await TopicAsync(bob, bob.Calendar)];
        Assert.Equal(topics, topics.Distinct());
        Assert.Equal(404, (await AskAsync(ann, ann.Photos)).PropertyStatus(ann.Photos, P + "topic"));
        Assert.DoesNotContain("webdav-push", (await ann.SendAsync("PROPFIND", ann.Calendar, (string?)null, ("Depth", "0"))).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Changed_calendar_reaches_the_push_service_encrypted_and_signed()
    {
        var (phone, laptop) = await ListeningAsync();

        await PutAsync(laptop, laptop.Calendar);

        var message = Assert.Single(await HeardAsync());
        Assert.Equal((P + "push-message", await TopicAsync(phone, phone.Calendar)), (message.Body.Name, message.Topic));
        Assert.NotNull(message.Body.Element(P + "content-update"));
        Assert.Equal(("86400", "aes128gcm", 32), (message.Headers["TTL"], message.Headers["Content-Encoding"], message.Headers["Topic"]!.Length));
        var parts = Regex.Match(message.Headers["Authorization"]!, @"^vapid t=([\w-]+\.([\w-]+))\.([\w-]+), k=([\w-]+)$").Groups;
        Assert.Equal((await AskAsync(phone, phone.Calendar)).Xml.Descendants(P + "vapid-public-key").Single().Value, parts[4].Value);
        var point = Base64Url.DecodeFromChars(parts[4].Value);
        using var key = ECDsa.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, Q = new ECPoint { X = point[1..33], Y = point[33..] } });
        Assert.True(key.VerifyData(Encoding.ASCII.GetBytes(parts[1].Value), Base64Url.DecodeFromChars(parts[3].Value), HashAlgorithmName.SHA256));
        var claims = JsonNode.Parse(Base64Url.DecodeFromChars(parts[2].Value))!;
        Assert.Equal((_receiver.Origin, PushHost.Contact), ((string?)claims["aud"], (string?)claims["sub"]));
        Assert.InRange((long)claims["exp"]! - TimeProvider.System.GetUtcNow().ToUnixTimeSeconds(), 3600, 24 * 3600);
    }

    [Fact]
    public void Encryption_gives_the_example_of_RFC_8291()
    {
        using var sender = ECDiffieHellman.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = Bytes("yfWPiYE-n46HLnH0KqZOF1fJJU3MYrct3AELtAQ-oRw") });
        var receiver = Bytes("BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4");

        var body = PushEncryption.Encrypt([.. "When I grow up, I want to be a watermelon"u8], receiver, Bytes("BTBZMqHH6r4Tts7J_aSIgg"), sender, Bytes("DGv6ra1nlYgDCS1FRnbzlw"));

        Assert.Equal(
            "DGv6ra1nlYgDCS1FRnbzlwAAEABBBP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27mlmlMoZIIgDll6e3vCYLocInmYWAmS6TlzAC8wEqKK6PBru3jl7A_"
            + "yl95bQpu6cVPTpK4Mqgkf1CXztLVBSt2Ks3oZwbuwXPXLWyouBWLVWGNWQexSgSxsj_Qulcy4a-fN",
            Base64Url.EncodeToString(body));

        static byte[] Bytes(string text) => Base64Url.DecodeFromChars(text);
    }

    [Fact]
    public async Task Changes_that_follow_each_other_are_one_message_and_other_collections_none()
    {
        var (_, laptop) = await ListeningAsync();

        await PutAsync(laptop, laptop.Tasks, Samples.Task("a"));
        Assert.Empty(await HeardAsync());
        for (var count = 0; count < 10; count++)
            await PutAsync(laptop, laptop.Calendar);

        Assert.Single(await HeardAsync());
    }

    [Fact]
    public async Task Registration_is_renewed_in_its_place_and_deleted_by_its_subscriber_alone()
    {
        var (phone, laptop) = await ListeningAsync();
        var first = await RegisterAsync(phone, phone.Contacts, "/phone");
        var location = first.Headers["Location"];

        Assert.Equal(location, (await RegisterAsync(phone, phone.Contacts, "/phone")).Headers["Location"]);
        Assert.StartsWith($"{host.Gateway.Address}dav/push/", location, StringComparison.Ordinal);
        Assert.Equal(_receiver.Expires.ToString("R", CultureInfo.InvariantCulture), first.Headers["Expires"]);
        Assert.Equal((401, 404), (await DeleteAsync(phone.With(null)), await DeleteAsync(await host.Gateway.NewPhoneAsync())));
        await laptop.PutCardAsync("a.vcf", Samples.Card("a"));
        Assert.Single(await HeardAsync());
        Assert.Equal((204, 404), (await DeleteAsync(phone), await DeleteAsync(phone)));
        await laptop.PutCardAsync("b.vcf", Samples.Card("b"));
        await PutAsync(laptop, laptop.Calendar);
        Assert.Equal(await TopicAsync(phone, phone.Calendar), Assert.Single(await HeardAsync()).Topic);

        async Task<int> DeleteAsync(Phone who) => (await who.SendAsync("DELETE", location)).Code;
    }

    [Fact]
    public async Task Device_that_makes_a_change_is_left_out_and_so_is_whom_it_names()
    {
        var (phone, laptop) = await ListeningAsync();
        var tablet = (await RegisterAsync(await host.Gateway.NewDeviceAsync(phone, "tablet"), phone.Calendar, "/tablet")).Headers["Location"];

        await PutAsync(phone, phone.Calendar);
        Assert.Equal(["/tablet"], await PathsAsync());
        await PutAsync(laptop, phone.Calendar, dontNotify: $"\"https://example.org/nothing\", \"{tablet}\"");
        Assert.Equal(["/phone"], await PathsAsync());
        await PutAsync(laptop, phone.Calendar, dontNotify: "*");
        Assert.Empty(await PathsAsync());
        await PutAsync(laptop, phone.Calendar, dontNotify: "\"half");
        Assert.Equal(["/phone", "/tablet"], await PathsAsync());
    }

    [Fact]
    public async Task Change_in_a_browser_its_undo_and_a_restore_are_told_even_to_the_phone_whose_password_it_was()
    {
        var (phone, _) = await ListeningAsync();
        var subscriber = host.Gateway.Client.Operator.Subscriber(phone.Subscriber);
        await PutAsync(phone, phone.Calendar);
        var before = (await subscriber.GetInfoAsync(ReadConsistency.Bounded, Stop)).Sequence;
        var device = new DeviceId("phone");

        await subscriber.ChangeAsync(device.InBrowser(), [new DeleteItem { Collection = CollectionId.Calendar, Name = new ItemName("1.ics") }], Stop);
        Assert.Single(await HeardAsync());
        await subscriber.History.UndoAsync(new UndoRequest { Order = PushHost.NewRequest(), By = device, Spans = [new ChangeSpan(before + 1, before + 1, null)] }, Stop);
        Assert.Single(await HeardAsync());
        await subscriber.RestoreAsync(new RestoreRequest { Sequence = 1, By = device }, Stop);
        Assert.Single(await HeardAsync());
    }

    [Fact]
    public async Task Registration_ends_with_its_device_and_neither_its_return_nor_a_restore_brings_it_back()
    {
        var (phone, laptop) = await ListeningAsync();
        var subscriber = host.Gateway.Client.Operator.Subscriber(phone.Subscriber);
        var before = (await subscriber.GetInfoAsync(ReadConsistency.Bounded, Stop)).Sequence;

        await subscriber.RevokeDeviceAsync(new DeviceId("phone"), Stop);
        await PutAsync(laptop, laptop.Calendar);
        Assert.Null(await subscriber.ReturnDeviceAsync(new DeviceId("phone"), Stop));
        await subscriber.RestoreAsync(new RestoreRequest { Sequence = before }, Stop);
        await PutAsync(laptop, laptop.Calendar);

        Assert.Empty(await HeardAsync());
        await RegisterAsync(phone, phone.Calendar, "/phone");
        await PutAsync(laptop, laptop.Calendar);
        Assert.Single(await HeardAsync());
    }

    [Fact]
    public async Task Shared_calendar_is_told_to_both_sides_under_topics_of_their_own_until_the_share_ends()
    {
        var (owner, _) = await ListeningAsync();
        var holder = await host.Second.NewPhoneAsync();
        var link = await host.ShareAsync(owner, holder);
        await RegisterAsync(holder, link, "/holder");
        await RegisterAsync(await host.Second.NewDeviceAsync(holder, "tablet"), link, "/tablet");
        var topic = await TopicAsync(holder, link);
        host.Gateway.Cluster.Lose(0);

        await PutAsync(owner, owner.Calendar, dontNotify: "*");
        Assert.Equal([("/holder", topic), ("/tablet", topic)], (await HeardAsync()).Select(message => (message.Path, message.Topic)).Order());
        Assert.NotEqual(await TopicAsync(owner, owner.Calendar), topic);
        await PutAsync(holder, link);
        Assert.Equal(["/phone", "/tablet"], await PathsAsync());
        await host.Gateway.Client.Operator.Shares(owner.Subscriber).EndAsync(PushHost.NewRequest(), new DeviceId("phone"), new EndShare(CollectionId.Calendar, holder.Subscriber), Stop);
        Assert.Equal(["/holder", "/tablet"], await PathsAsync());
        await PutAsync(owner, owner.Calendar);
        Assert.Empty(await PathsAsync());
    }

    [Theory, InlineData(429), InlineData(503)]
    public async Task Busy_push_service_is_left_alone_for_as_long_as_it_says(int status)
    {
        var (_, laptop) = await ListeningAsync();
        _receiver.Answers.Enqueue((status, "Retry-After: 3600"));

        await PutAsync(laptop, laptop.Calendar);

        var heard = await HeardAsync();
        Assert.Equal(2, heard.Count);
        Assert.True(host.Clock.GetElapsedTime(heard[0].Timestamp, heard[1].Timestamp) >= TimeSpan.FromHours(1));
    }

    [Theory, InlineData(507), InlineData(401), InlineData(403)]
    public async Task Refusal_that_a_retry_cannot_fix_is_counted_logged_and_not_retried_for_the_same_change(int status)
    {
        var (_, laptop) = await ListeningAsync();
        var failed = host.Gateway.Meters.Read("pim.push.messages", "outcome=failed")!.Value;
        _receiver.Answers.Enqueue((status, null));

        await PutAsync(laptop, laptop.Calendar);
        Assert.Single(await HeardAsync());
        await PutAsync(laptop, laptop.Calendar);

        Assert.Single(await HeardAsync());
        Assert.Equal(failed + 1, host.Gateway.Meters.Read("pim.push.messages", "outcome=failed"));
        Assert.Contains(host.Gateway.Log.Lines, line => line.Contains($"127.0.0.1 failed: status {status}", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Ten_minutes_of_changes_are_at_most_ten_messages_and_the_last_change_is_sent()
    {
        var (_, laptop) = await ListeningAsync();
        var (start, last) = (host.Clock.GetTimestamp(), 0L);

        for (var count = 0; count < 40; count++)
        {
            host.Clock.Advance(TimeSpan.FromSeconds(15));
            last = host.Clock.GetTimestamp();
            await PutAsync(laptop, laptop.Calendar);
        }

        var heard = await HeardAsync();
        Assert.InRange(heard.Count(message => host.Clock.GetElapsedTime(start, message.Timestamp) <= TimeSpan.FromMinutes(10)), 0, 10);
        Assert.True(heard[^1].Timestamp >= last);
    }

    [Theory, InlineData(503, true), InlineData(429, false)]
    public async Task Status_503_pauses_the_other_devices_at_that_host_and_one_429_does_not(int status, bool pausesOthers)
    {
        var (_, laptop) = await ListeningAsync();
        var (_, other) = await ListeningAsync();
        _receiver.Answers.Enqueue((status, "Retry-After: 3000"));
        var (postponed, sent) = (Count("postponed"), Count("sent"));

        await PutAsync(laptop, laptop.Calendar);
        await host.Clock.AdvanceUntilAsync(TimeSpan.FromMilliseconds(100), "the message is postponed", () => Count("postponed") != postponed);
        await PutAsync(other, other.Calendar);
        if (!pausesOthers)
            await host.Clock.AdvanceUntilAsync(TimeSpan.FromMilliseconds(100), "a message is sent", () => Count("sent") != sent);

        var heard = await HeardAsync();
        Assert.Equal((3, sent + 2), (heard.Count, Count("sent")));
        Assert.Equal(pausesOthers, host.Clock.GetElapsedTime(heard[0].Timestamp, heard[1].Timestamp) >= TimeSpan.FromSeconds(3000));
        Assert.True(host.Clock.GetElapsedTime(heard[0].Timestamp, heard[2].Timestamp) >= TimeSpan.FromSeconds(3000));

        double? Count(string outcome) => host.Gateway.Meters.Read("pim.push.messages", $"outcome={outcome}");
    }

    [Theory, InlineData(404), InlineData(410)]
    public async Task Device_that_the_push_service_does_not_know_is_forgotten(int status)
    {
        var (_, laptop) = await ListeningAsync();
        _receiver.Answers.Enqueue((status, null));

        await PutAsync(laptop, laptop.Calendar);
        Assert.Single(await HeardAsync());
        await PutAsync(laptop, laptop.Calendar);

        Assert.Empty(await HeardAsync());
    }

    [Fact]
    public async Task Message_that_fails_is_tried_twice_more_follows_no_redirect_and_three_days_of_that_end_the_registration()
    {
        var (_, laptop) = await ListeningAsync();
        foreach (var status in (int[])[307, 500, 400, 500])
            _receiver.Answers.Enqueue((status, $"Location: {_receiver.Origin}/elsewhere"));

        await PutAsync(laptop, laptop.Calendar);
        Assert.Equal(["/phone", "/phone", "/phone"], await PathsAsync());
        host.Clock.Advance(PushOutlet.GiveUpAfter);
        await PutAsync(laptop, laptop.Calendar);
        Assert.Single(await HeardAsync());
        await PutAsync(laptop, laptop.Calendar);

        Assert.Empty(await HeardAsync());
    }

    /// <summary>Nothing is changed here, so nothing would connect even if one were taken.</summary>
    [Theory]
    [InlineData("https://10.0.0.1/a"), InlineData("https://192.168.1.1:8443/a"), InlineData("https://[fd00::1]/a"), InlineData("https://[::ffff:10.0.0.1]/a")]
    [InlineData("https://127.0.0.2/a"), InlineData("https://localhost/a"), InlineData("http://push.example/a"), InlineData("https://ann:secret@push.example/a")]
    [InlineData("ftp://push.example/a"), InlineData("push.example"), InlineData("")]
    public async Task Address_inside_or_without_TLS_is_refused(string address)
    {
        var phone = await host.Gateway.NewPhoneAsync();

        var answer = await PostAsync(phone, phone.Calendar, _receiver.Registration(address));

        Assert.Equal((403, "invalid-subscription"), (answer.Code, answer.Preconditions.Single()));
        Assert.Contains("push-resource", answer.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("(p256dh\">)[^<]{4}", "$1", "invalid-subscription"), InlineData("(p256dh\">B.)[^<]{8}", "$1AAAAAAAA", "invalid-subscription")]
    [InlineData("(<n0:auth-secret>)", "$1!", "invalid-subscription"), InlineData("<n0:auth-secret>.*", "", "invalid-subscription")]
    [InlineData("(<n0:auth-secret>)", "<n0:content-encoding>aesgcm</n0:content-encoding>$1", "invalid-subscription")]
    [InlineData("web-push-subscription", "pigeon", "invalid-subscription")]
    [InlineData("(<n0:expires>)", "<n0:trigger><n0:sunrise/></n0:trigger>$1", "no-trigger-supported")]
    [InlineData("(<n0:expires>)[^<]+", "$1tomorrow", "invalid-subscription")]
    [InlineData("(<n0:expires>)[^<]+", "$1Sun, 06 Nov 1994 08:49:37 GMT", "invalid-subscription")]
    public async Task Registration_that_cannot_work_is_refused_by_name(string pattern, string replacement, string precondition)
    {
        var phone = await host.Gateway.NewPhoneAsync();

        var answer = await PostAsync(phone, phone.Calendar, Regex.Replace(_receiver.Registration("/phone"), pattern, replacement));

        Assert.Equal((403, precondition), (answer.Code, answer.Preconditions.Single()));
    }

    [Fact]
    public async Task Only_calendars_and_address_books_that_are_there_take_a_registration()
    {
        var phone = await host.Gateway.NewPhoneAsync();
        var body = _receiver.Registration("/phone");

        Assert.Equal(405, (await PostAsync(phone, phone.Photos, body)).Code);
        Assert.Equal(["push-not-available"], (await PostAsync(phone, $"/dav/calendars/{phone.Segment}/", body)).Preconditions);
        Assert.Equal(404, (await PostAsync(phone, $"/dav/calendars/{phone.Segment}/nothing/", body)).Code);
        Assert.Equal(403, (await PostAsync(await host.Gateway.NewPhoneAsync(), phone.Calendar, body)).Code);
    }

    [Theory, InlineData("en", "Syncs instantly"), InlineData("de", "Synchronisiert sofort"), InlineData("es", "Se sincroniza al instante")]
    public async Task Page_of_devices_says_which_one_hears_at_once(string language, string words)
    {
        var (_, laptop) = await ListeningAsync();
        using var browser = await host.Gateway.SignInAsync(laptop);
        browser.Http.DefaultRequestHeaders.Add("Accept-Language", language);

        var rows = (await browser.GetAsync("/devices")).Html.Split("<li>");

        Assert.Contains("/history?by=phone", Assert.Single(rows, row => row.Contains(words, StringComparison.Ordinal)), StringComparison.Ordinal);
    }

    private static Task<Answer> AskAsync(Phone phone, string path, int depth = 0) =>
        phone.PropfindAsync(path, depth, $"<transports xmlns='{P}'/><topic xmlns='{P}'/><supported-triggers xmlns='{P}'/>");

    private static async Task<string> TopicAsync(Phone phone, string path) => (await AskAsync(phone, path)).Property(path, P + "topic")!.Value;

    private static Task<Answer> PostAsync(Phone phone, string path, string body) => phone.SendAsync("POST", path, body, ("Content-Type", "application/xml; charset=utf-8"));

    /// <summary>A phone that is registered for its calendar, and another device of the same subscriber.</summary>
    private async Task<(Phone Phone, Phone Laptop)> ListeningAsync()
    {
        var phone = await host.Gateway.NewPhoneAsync();
        await RegisterAsync(phone, phone.Calendar, "/phone");
        return (phone, await host.Gateway.NewDeviceAsync(phone, "laptop"));
    }

    private async Task<Answer> RegisterAsync(Phone phone, string path, string address)
    {
        var answer = await PostAsync(phone, path, _receiver.Registration(address));
        Assert.True(answer.Code == 204, $"{answer.Code} {answer.Text}");
        return answer;
    }

    private async Task PutAsync(Phone phone, string calendar, string? body = null, string? dontNotify = null)
    {
        var name = ++_events;
        var answer = await phone.PutEventAsync($"{calendar}{name}.ics", body ?? Samples.Event($"{name}"), dontNotify is null ? [] : [("Push-Dont-Notify", dontNotify)]);
        Assert.Equal(201, answer.Code);
    }

    private async Task<List<PushMessage>> HeardAsync()
    {
        await host.SettleAsync();
        List<PushMessage> heard = [];
        while (_receiver.Messages.TryRead(out var message))
            heard.Add(message);
        return heard;
    }

    private async Task<IEnumerable<string>> PathsAsync() => (await HeardAsync()).Select(message => message.Path).Order(StringComparer.Ordinal);
}
