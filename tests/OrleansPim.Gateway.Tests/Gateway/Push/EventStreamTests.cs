using System.Net;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Gateway.JsonApi;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Gateway.Push;

/// <summary>Goal: a program hears of each collection that changes, for as long as it may. Method: a whole gateway, and streams that are read line by line.</summary>
[Collection(nameof(PushHostTests))]
public sealed class EventStreamTests(PushHost host) : IDisposable
{
    private const string Ready = "ready {}";
    private const string Contacts = """changed {"kind":"addressBook","name":"contacts"}""";

    private readonly HttpClient _http = new(new SocketsHttpHandler { MaxResponseDrainSize = 0 });
    private readonly List<HttpResponseMessage> _responses = [];
    private string? _lastId;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _responses.ForEach(response => response.Dispose());
        _http.Dispose();
    }

    [Fact]
    public async Task Stream_names_each_collection_that_changes_and_ends_when_its_device_is_signed_out()
    {
        var phone = await host.Gateway.NewPhoneAsync();
        var events = await OpenAsync(await host.Gateway.NewDeviceAsync(phone, "laptop"));
        Assert.Equal(Ready, await NextAsync(events));

        await phone.PutCardAsync("a.vcf", Samples.Card("a"));
        Assert.Equal(Contacts, await NextAsync(events));
        await host.Gateway.Client.Operator.Subscriber(phone.Subscriber).RevokeDeviceAsync(new DeviceId("laptop"), Stop);
        await phone.PutCardAsync("b.vcf", Samples.Card("b"));

        Assert.Equal("signed-out {}", await NextAsync(events));
        Assert.Null(await NextAsync(events));
    }

    [Fact]
    public async Task Stream_names_changed_and_removed_folders_and_reads_no_unchanged_one()
    {
        const int Defaults = 4;
        var phone = await host.Gateway.NewPhoneAsync();
        foreach (var path in (string[])["a", "a/b", "c", "d"])
            (await phone.SendAsync("MKCOL", $"{phone.Photos}{path}/")).EnsureSuccess();
        var subscriber = host.Gateway.Client.Operator.Subscriber(phone.Subscriber);
        var events = await OpenAsync(phone);
        Assert.Equal(Ready, await NextAsync(events));
        host.Gateway.TakeLongestListOf(phone.Subscriber);

        await phone.PutCardAsync("a.vcf", Samples.Card("a"));
        Assert.Equal(Contacts, await NextAsync(events));
        Assert.Equal(Defaults, host.Gateway.TakeLongestListOf(phone.Subscriber));

        var photo = new PutItem { Collection = Folder("a/b"), Name = new ItemName("a.jpg"), ContentType = "image/jpeg", Body = [1] };
        await ChangeAsync(photo, new CreateCollection { Collection = Folder("e") });
        await ExpectAsync("a/b", "e");
        Assert.Equal(Defaults + 2, host.Gateway.TakeLongestListOf(phone.Subscriber));

        // A move keeps the number of folders.
        await ChangeAsync(new TransferCollection { Collection = Folder("a"), Destination = Folder("f") });
        await ExpectAsync(string.Empty, "f", "f/b", "a", "a/b");
        await ChangeAsync(new DeleteCollection { Collection = Folder("e") });
        await ExpectAsync(string.Empty, "e");
        host.Gateway.TakeLongestListOf(phone.Subscriber);

        await ChangeAsync(new DeleteItem { Collection = CollectionId.Contacts, Name = new ItemName("a.vcf") });
        Assert.Equal(Contacts, await NextAsync(events));
        Assert.Equal(Defaults, host.Gateway.TakeLongestListOf(phone.Subscriber));

        async Task ChangeAsync(params Change[] changes) => Assert.True((await subscriber.ChangeAsync(new DeviceId("phone"), changes, Stop)).IsCommitted);

        async Task ExpectAsync(params string[] folders)
        {
            foreach (var folder in folders)
                Assert.Equal($$"""changed {"kind":"photos","name":"{{folder}}"}""", await NextAsync(events));
        }

        static CollectionId Folder(string path) => CollectionId.Photos with { Name = path };
    }

    [Fact]
    public async Task Stream_of_a_deleted_account_names_no_change_and_is_signed_out()
    {
        var phone = await host.Gateway.NewPhoneAsync();
        await phone.PutCardAsync("a.vcf", Samples.Card("a"));
        var events = await OpenAsync(phone);
        Assert.Equal(Ready, await NextAsync(events));

        await host.Gateway.Client.Operator.Subscriber(phone.Subscriber).DeleteAccountAsync(Stop);

        Assert.Equal("signed-out {}", await NextAsync(events));
    }

    [Fact]
    public async Task Program_that_comes_again_is_told_what_it_has_missed()
    {
        var phone = await host.Gateway.NewPhoneAsync();
        Assert.Equal(Ready, await NextAsync(await OpenAsync(phone)));
        await phone.PutCardAsync("a.vcf", Samples.Card("a"));

        var events = await OpenAsync(phone);

        Assert.Equal((Contacts, Ready), (await NextAsync(events), await NextAsync(events)));
    }

    [Fact]
    public async Task Change_of_a_shared_calendar_is_told_under_the_name_of_its_link()
    {
        var (owner, holder) = (await host.Gateway.NewPhoneAsync(), await host.Second.NewPhoneAsync());
        var link = await host.ShareAsync(owner, holder);
        var events = await OpenAsync(holder);
        Assert.Equal(Ready, await NextAsync(events));

        await owner.PutEventAsync(owner.Calendar + "a.ics", Samples.Event("a"));
        await host.SettleAsync();

        Assert.Equal($$"""changed {"kind":"calendar","name":"{{link.Split('/')[^2]}}"}""", await NextAsync(events));
    }

    [Fact]
    public async Task Subscriber_has_so_many_streams_and_one_that_is_closed_makes_room()
    {
        var phone = await host.Gateway.NewPhoneAsync();
        for (var count = 0; count < EventStreams.MaximumOfSubscriber; count++)
            await OpenAsync(phone);

        var refused = await SendAsync(phone);

        Assert.Equal((HttpStatusCode.TooManyRequests, TimeSpan.FromMinutes(1)), (refused.StatusCode, refused.Headers.RetryAfter?.Delta));
        Assert.Equal(["event_streams"], refused.Headers.GetValues("Pim-Limit"));
        await OpenAsync(await host.Gateway.NewPhoneAsync());
        _responses[0].Dispose();
        await Eventually.HoldsAsync("a stream is accepted again", async () => (await SendAsync(phone)).IsSuccessStatusCode);
    }

    [Fact]
    public async Task Gateway_at_its_configured_limit_refuses_streams_and_still_serves_phones()
    {
        for (var count = 0; count < PushHost.StreamsOfSecond; count++)
            Assert.Equal(HttpStatusCode.OK, (await SendAsync(await host.Second.NewPhoneAsync(), host.Second)).StatusCode);
        var phone = await host.Second.NewPhoneAsync();
        var before = Failed();

        var refused = await SendAsync(phone, host.Second);

        Assert.Equal(HttpStatusCode.TooManyRequests, refused.StatusCode);
        Assert.Contains($"{PushHost.StreamsOfSecond} in total", await refused.Content.ReadAsStringAsync(Stop), StringComparison.Ordinal);
        Assert.Equal((201, 207), ((await phone.PutCardAsync("a.vcf", Samples.Card("a"))).Code, (await phone.SyncAsync(phone.Contacts, string.Empty)).Code));
        Assert.Equal(before + 1, Failed());

        double? Failed() => host.Second.Meters.Read("pim.slo.requests", "kind=read", "outcome=failed");
    }

    [Fact]
    public async Task Stranger_gets_no_stream()
    {
        var (ann, bob) = (await host.Gateway.NewPhoneAsync(), await host.Gateway.NewPhoneAsync());

        Assert.Equal((401, 403), ((await ann.With("wrong").GetAsync(AddressOf(ann))).Code, (await bob.GetAsync(AddressOf(ann))).Code));
    }

    private static string AddressOf(Phone phone) => $"/api/v1/subscribers/{phone.Segment}/events";

    private async Task<HttpResponseMessage> SendAsync(Phone phone, GatewayHost? gateway = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri((gateway ?? host.Gateway).Address, AddressOf(phone)));
        request.Headers.Authorization = Phone.Credential(phone.Subscriber.Value, phone.Password);
        if (_lastId is not null)
            request.Headers.Add("Last-Event-ID", _lastId);
        _responses.Add(await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Stop));
        return _responses[^1];
    }

    private async Task<StreamReader> OpenAsync(Phone phone)
    {
        var response = await SendAsync(phone);
        Assert.Equal("text/event-stream", response.Content.Headers.ContentType?.MediaType);
        return new StreamReader(await response.Content.ReadAsStreamAsync(Stop));
    }

    /// <returns>The name and the data of the next event; <see langword="null"/> at the end.</returns>
    private async Task<string?> NextAsync(StreamReader events)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(2), TimeProvider.System);
        string? name = null;
        while (await events.ReadLineAsync(patience.Token) is { } line)
        {
            switch (line.Split(": ", 2))
            {
                case ["id", var id]:
                    _lastId = id;
                    break;
                case ["event", var kind]:
                    name = kind;
                    break;
                case ["data", var data]:
                    return $"{name} {data}";
            }
        }

        return null;
    }
}
