using System.Net;
using System.Net.Http.Headers;
using System.Net.ServerSentEvents;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using OrleansPim.Client;
using OrleansPim.Client.Testing;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;

namespace OrleansPim.Sample.Tests;

/// <summary>Goal: the sample front end serves phones, also when the service fails. Method: HTTP requests, on the in-memory service.</summary>
public sealed class FrontEndTests : IAsyncLifetime
{
    private const string Contacts = "collection=addressBook/contacts";

    private static readonly SubscriberId Ann = SubscriberId.Parse("ann");
    private static readonly DeviceId Phone = new("phone");

    private readonly InMemoryPim _pim = new();
    private readonly HttpClient _phone = new();
    private WebApplication _app = null!;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        var builder = WebApplication.CreateSlimBuilder(["--hostBuilder:reloadConfigOnChange=false"]);
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddSingleton<IPimClient>(_pim.Client);
        _app = builder.Build();
        _app.MapFrontEnd();
        await _app.StartAsync(Stop);
        _phone.BaseAddress = new Uri(_app.Urls.Single());
        SignIn((await _pim.Operator.Subscriber(Ann).ProvisionAsync(Phone, Stop)).Credential!.Password);
    }

    [Fact]
    public async Task Collections_are_not_listed_while_a_recovery_may_have_lost_one()
    {
        Assert.Contains("addressBook/contacts", await _phone.GetStringAsync("/collections", Stop), StringComparison.Ordinal);

        await _pim.PauseListingsAsync(Ann, Stop);

        using var response = await _phone.GetAsync("/collections", Stop);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
    }

    [Fact]
    public async Task Outage_is_503_and_never_an_empty_list()
    {
        await PutAsync("a");
        _pim.StartOutage();

        var response = await _phone.GetAsync($"/changes?{Contacts}", Stop);

        Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
        _pim.Recover();
        Assert.Equal(["a.vcf"], Names(await CatchUpAsync(null)));
    }

    [Fact]
    public async Task Read_can_fail_on_demand()
    {
        await _pim.HoldAsync(Ann, Stop);
        var held = await _phone.GetAsync($"/items/a.vcf?{Contacts}", Stop);
        await _pim.LiftHoldAsync(Ann, Stop);
        _pim.StartOverload(TimeSpan.FromSeconds(7));
        var overloaded = await _phone.GetAsync($"/items/a.vcf?{Contacts}", Stop);
        _pim.Recover();

        Assert.Equal((HttpStatusCode.ServiceUnavailable, null), (held.StatusCode, held.Headers.RetryAfter));
        Assert.Equal((HttpStatusCode.ServiceUnavailable, TimeSpan.FromSeconds(7)), (overloaded.StatusCode, overloaded.Headers.RetryAfter?.Delta));
        Assert.Equal(HttpStatusCode.NotFound, (await _phone.GetAsync($"/items/a.vcf?{Contacts}", Stop)).StatusCode);
    }

    /// <summary>A phone may discard an upload that gets 400. The body is sent when the front end asks for it, which is after the password check.</summary>
    [Fact]
    public async Task Upload_to_an_account_that_is_deleted_meanwhile_gets_401()
    {
        _phone.DefaultRequestHeaders.ExpectContinue = true;
        using var body = new LateContent(Card("a", ""), () => _pim.Operator.Subscriber(Ann).DeleteAccountAsync(Stop));

        Assert.Equal(HttpStatusCode.Unauthorized, (await _phone.PutAsync($"/items/a.vcf?{Contacts}", body, Stop)).StatusCode);
    }

    [Fact]
    public async Task Upload_that_a_phone_began_before_its_revocation_is_not_stored()
    {
        var ann = _pim.Operator.Subscriber(Ann);
        _phone.DefaultRequestHeaders.ExpectContinue = true;
        using var body = new LateContent(Card("late", ""), () => ann.RevokeDeviceAsync(Phone, Stop));

        Assert.Equal(HttpStatusCode.Unauthorized, (await _phone.PutAsync($"/items/late.vcf?{Contacts}", body, Stop)).StatusCode);
        Assert.Null(await ann.GetItemAsync(CollectionId.Contacts, new ItemName("late.vcf"), Stop));
    }

    [Fact]
    public async Task Suspended_phone_gets_429_and_stores_nothing()
    {
        var ann = _pim.Operator.Subscriber(Ann);
        var suspend = new SuspendAccount(new AccountSuspension(DateTimeOffset.UnixEpoch, "billing", IsByProgram: true));
        _phone.DefaultRequestHeaders.ExpectContinue = true;
        using var body = new LateContent(Card("late", ""), () => ann.Access.ChangeAccountAsync(new RequestId(Guid.NewGuid()), suspend, Stop));

        HttpResponseMessage[] answers =
            [await _phone.PutAsync($"/items/late.vcf?{Contacts}", body, Stop), await _phone.GetAsync($"/changes?{Contacts}", Stop)];

        Assert.All(answers, answer => Assert.Equal((HttpStatusCode.TooManyRequests, true), (answer.StatusCode, answer.Headers.RetryAfter is not null)));
        Assert.Null(await ann.GetItemAsync(CollectionId.Contacts, new ItemName("late.vcf"), Stop));
    }

    /// <summary>Resuming a session makes no call, so only the credential of the route's own calls can refuse these requests.</summary>
    [Fact]
    public async Task Every_route_refuses_the_session_of_a_revoked_phone()
    {
        var session = await (await _phone.PostAsync("/session", null, Stop)).Content.ReadAsStringAsync(Stop);
        _phone.DefaultRequestHeaders.Authorization = new("Bearer", session);
        Assert.Equal(HttpStatusCode.OK, (await PutAsync("a")).StatusCode);

        await _pim.Operator.Subscriber(Ann).RevokeDeviceAsync(Phone, Stop);

        var routes = _app.Services.GetRequiredService<EndpointDataSource>().Endpoints.Cast<RouteEndpoint>().ToList();
        Assert.NotEmpty(routes);
        foreach (var route in routes)
        {
            var method = new HttpMethod(route.Metadata.GetMetadata<IHttpMethodMetadata>()!.HttpMethods[0]);
            var path = route.RoutePattern.RawText!.Replace("{name}", "a.vcf", StringComparison.Ordinal);
            using var request = new HttpRequestMessage(method, $"{path}?{Contacts}") { Content = new ByteArrayContent(Card("a", "")) };
            using var response = await _phone.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Stop);
            Assert.Equal((route.DisplayName, HttpStatusCode.Unauthorized), (route.DisplayName, response.StatusCode));
        }
    }

    [Fact]
    public async Task Health_check_can_be_tested()
    {
        var check = new PimHealthCheck(_pim.Client);

        Assert.Equal(HealthStatus.Healthy, (await check.CheckHealthAsync(new(), Stop)).Status);
        _pim.StartOutage();
        Assert.Equal(HealthStatus.Unhealthy, (await check.CheckHealthAsync(new(), Stop)).Status);
    }

    [Theory, InlineData(NextAnswer.UnknownButDone), InlineData(NextAnswer.UnknownAndNotDone)]
    public async Task Lost_answer_is_503_and_the_retry_stores_once(NextAnswer answer)
    {
        _pim.Answer(answer);

        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await PutAsync("a")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await PutAsync("a")).StatusCode);
        Assert.Equal(["a.vcf"], Names(await CatchUpAsync(null)));
    }

    [Fact]
    public async Task Retry_with_the_same_idempotency_key_gets_the_first_result()
    {
        var headers = _phone.DefaultRequestHeaders;
        headers.Add("Idempotency-Key", "first");
        headers.IfNoneMatch.Add(EntityTagHeaderValue.Any);
        _pim.Answer(NextAnswer.UnknownButDone);

        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await PutAsync("a")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await PutAsync("a")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await PutAsync("b")).StatusCode);

        headers.IfNoneMatch.Clear();
        _pim.Answer(NextAnswer.UnknownButDone);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await _phone.DeleteAsync($"/items/a.vcf?{Contacts}", Stop)).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await _phone.DeleteAsync($"/items/a.vcf?{Contacts}", Stop)).StatusCode);
        Assert.Equal(["b.vcf"], Names(await CatchUpAsync(null)));
    }

    [Fact]
    public async Task Contact_with_a_portrait_is_stored_and_read()
    {
        var card = Card("p", $"PHOTO;ENCODING=b;TYPE=JPEG:{new string('A', 20_000)}\r\n");

        (await _phone.PutAsync($"/items/p.vcf?{Contacts}", new ByteArrayContent(card), Stop)).EnsureSuccessStatusCode();

        Assert.Equal(card, await _phone.GetByteArrayAsync($"/items/p.vcf?{Contacts}", Stop));
    }

    [Fact]
    public async Task Range_of_a_video_is_read_across_chunks()
    {
        var video = new byte[2_500_000];
        new Random(1).NextBytes(video);
        (await _phone.PutAsync("/items/v.mp4?collection=photos", new ByteArrayContent(video), Stop)).EnsureSuccessStatusCode();
        _phone.DefaultRequestHeaders.Range = new RangeHeaderValue(1_000_000, 2_199_999);

        var response = await _phone.GetAsync("/items/v.mp4?collection=photos", Stop);

        Assert.Equal("video/mp4", response.Content.Headers.ContentType?.MediaType);
        Assert.Equal(video[1_000_000..2_200_000], await response.Content.ReadAsByteArrayAsync(Stop));
    }

    [Fact]
    public async Task ETag_of_a_read_guards_the_next_change()
    {
        await PutAsync("a");
        _phone.DefaultRequestHeaders.IfMatch.Add((await _phone.GetAsync($"/items/a.vcf?{Contacts}", Stop)).Headers.ETag!);

        Assert.Equal(HttpStatusCode.OK, (await PutAsync("a", "NOTE:first\r\n")).StatusCode);
        Assert.Equal(HttpStatusCode.PreconditionFailed, (await PutAsync("a", "NOTE:second\r\n")).StatusCode);
        Assert.Equal(HttpStatusCode.PreconditionFailed, (await _phone.DeleteAsync($"/items/a.vcf?{Contacts}", Stop)).StatusCode);
    }

    [Fact]
    public async Task Catching_up_ends_when_nothing_is_new_and_reports_deletions()
    {
        await PutAsync("a");
        var first = await CatchUpAsync(null);
        var idle = await CatchUpAsync(first.Position);
        await _phone.DeleteAsync($"/items/a.vcf?{Contacts}", Stop);

        Assert.Equal((0, first.Position, false), (idle.Changes.Count, idle.Position, idle.HasMore));
        Assert.Null(Assert.Single((await CatchUpAsync(idle.Position)).Changes).Info);
    }

    [Fact]
    public async Task Phone_misses_nothing_after_its_position_expired()
    {
        const string Work = "collection=addressBook/work";
        var (ann, book) = (_pim.Operator.Subscriber(Ann), CollectionId.Parse("addressBook/work"));
        await ann.ChangeAsync(Phone, [new CreateCollection { Collection = book }], Stop);
        await PutAsync("a", collection: Work);
        var kept = (await CatchUpAsync(null, Work)).Position;
        await ann.ChangeAsync(Phone, [new DeleteCollection { Collection = book }], Stop);
        await ann.ChangeAsync(Phone, [new CreateCollection { Collection = book }], Stop);
        await PutAsync("b", collection: Work);

        Assert.Equal(HttpStatusCode.Gone, (await _phone.GetAsync($"/changes?{Work}&position={kept}", Stop)).StatusCode);
        Assert.Equal(HttpStatusCode.Gone, (await _phone.GetAsync($"/events?{Work}&position={kept}", Stop)).StatusCode);
        var again = await CatchUpAsync(null, Work);
        await PutAsync("c", collection: Work);
        Assert.Equal(["b.vcf"], Names(again));
        Assert.Equal(["c.vcf"], Names(await CatchUpAsync(again.Position, Work)));
    }

    [Fact]
    public async Task Position_that_fails_its_check_tells_the_phone_to_sync_again()
    {
        // Another collection's position fails the same check as one that was signed with a former key.
        var foreign = (await CatchUpAsync(null, "collection=photos")).Position;

        foreach (var position in (string[])[foreign, foreign[..^1], string.Empty])
        {
            using var response = await _phone.GetAsync($"/changes?{Contacts}&position={position}", Stop);
            Assert.Equal(HttpStatusCode.Gone, response.StatusCode);
            Assert.Contains("Sync again", await response.Content.ReadAsStringAsync(Stop), StringComparison.Ordinal);
        }
    }

    [Theory, InlineData(InvalidReason.RateLimited), InlineData(InvalidReason.HistoryReadLimit), InlineData(InvalidReason.ContentMissing)]
    public void Transient_refusal_counts_as_unavailable(InvalidReason reason) =>
        Assert.Equal(PimFailureKind.Unavailable, PimOutcomes.KindOf(new InvalidException(reason, "Try again later.")));

    [Fact]
    public async Task Change_is_followed()
    {
        await PutAsync("a");
        await using var stream = await _phone.GetStreamAsync($"/events?{Contacts}", Stop);
        await using var events = SseParser.Create(stream).EnumerateAsync(Stop).GetAsyncEnumerator(Stop);

        Assert.True(await events.MoveNextAsync());
        await PutAsync("b");
        Assert.True(await events.MoveNextAsync());
        Assert.Equal(["b.vcf"], Names(JsonSerializer.Deserialize<ChangePage>(events.Current.Data, JsonSerializerOptions.Web)!));
    }

    [Fact]
    public async Task Revoked_device_follows_no_further_change()
    {
        var ann = _pim.Operator.Subscriber(Ann);
        await PutAsync("a");
        await using var stream = await _phone.GetStreamAsync($"/events?{Contacts}", Stop);
        await using var events = SseParser.Create(stream).EnumerateAsync(Stop).GetAsyncEnumerator(Stop);
        Assert.True(await events.MoveNextAsync());

        await ann.RevokeDeviceAsync(Phone, Stop);
        await ann.WriteItemAsync(new ItemWrite(CollectionId.Contacts, new ItemName("b.vcf"), DeviceId.Administration), Card("b", ""), Stop);

        Assert.False(await events.MoveNextAsync());
    }

    [Fact]
    public async Task Bad_input_is_400_and_a_wrong_password_401()
    {
        Assert.Equal(HttpStatusCode.BadRequest, (await _phone.PutAsync($"/items/a.vcf?{Contacts}", new StringContent("hello"), Stop)).StatusCode);
        SignIn("wrong");
        Assert.Equal(HttpStatusCode.Unauthorized, (await _phone.GetAsync($"/changes?{Contacts}", Stop)).StatusCode);
    }

    public async ValueTask DisposeAsync()
    {
        _phone.Dispose();
        await _app.StopAsync(CancellationToken.None);
        await _app.DisposeAsync();
        await _pim.DisposeAsync();
    }

    private static byte[] Card(string uid, string more) =>
        Encoding.UTF8.GetBytes($"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{uid}\r\nFN:{uid}\r\n{more}END:VCARD\r\n");

    private static IEnumerable<string> Names(ChangePage page) => page.Changes.Select(change => change.Name.Value);

    private void SignIn(string password) =>
        _phone.DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"ann:{password}")));

    private Task<HttpResponseMessage> PutAsync(string uid, string more = "", string collection = Contacts) =>
        _phone.PutAsync($"/items/{uid}.vcf?{collection}", new ByteArrayContent(Card(uid, more)), Stop);

    private async Task<ChangePage> CatchUpAsync(string? position, string collection = Contacts) =>
        (await _phone.GetFromJsonAsync<ChangePage>($"/changes?{collection}{(position is null ? "" : $"&position={position}")}", Stop))!;

    private sealed class LateContent(byte[] body, Func<Task> first) : HttpContent
    {
        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            await first();
            await stream.WriteAsync(body);
        }

        protected override bool TryComputeLength(out long length)
        {
            length = body.Length;
            return true;
        }
    }
}
