using System.Net;
using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using OrleansPim.Contracts.Identity;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.Tests.Silo.Security;

/// <summary>Goal: where two people are needed no form of a request makes one enough. Method: a real node with two owners, and requests as one person could send them.</summary>
public sealed class TwoPeopleTests(TwoPeopleTests.Office office) : IClassFixture<TwoPeopleTests.Office>
{
    private const int AccountsPerHour = 3;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Of_many_orders_at_once_as_many_pass_as_one_person_may_give()
    {
        var support = await office.NameAsync("hasty", "support");

        var answers = await Task.WhenAll(Enumerable.Range(0, Office.Subscribers).Select(number => SendAsync(support, HttpMethod.Post, $"subscribers/s{number}/devices/hasty")));

        Assert.Equal(AccountsPerHour, answers.Count(status => status == HttpStatusCode.Created));
        Assert.Equal(Office.Subscribers - AccountsPerHour, answers.Count(status => status == HttpStatusCode.PreconditionFailed));
    }

    [Fact]
    public async Task Owner_makes_no_passwords_for_everybody_alone()
    {
        var answers = new List<HttpStatusCode>();
        for (var number = 0; number <= AccountsPerHour; number++)
            answers.Add(await SendAsync(office.Owner, HttpMethod.Post, $"subscribers/s{number}/devices/owner-{number}"));

        Assert.Equal([.. Enumerable.Repeat(HttpStatusCode.Created, AccountsPerHour), HttpStatusCode.PreconditionFailed], answers);
    }

    [Theory]
    [InlineData("subscribers/s1/garbage?grace=0")]
    [InlineData("subscribers/s1/garbage?grace=0,0")]
    [InlineData("subscribers/s1/garbage?grace=0&grace=0")]
    [InlineData("subscribers/s1/garbage?grace=%201e-3")]
    [InlineData("garbage?grace=0")]
    [InlineData("recovery")]
    public async Task What_hurts_many_waits_for_a_second_person_in_each_form(string order) =>
        Assert.Equal(HttpStatusCode.PreconditionFailed, await SendAsync(office.Operator, HttpMethod.Post, order));

    [Fact]
    public async Task Forks_are_accepted_by_two() =>
        Assert.Equal(HttpStatusCode.PreconditionFailed, await SendAsync(office.Operator, HttpMethod.Post, "vault/forks?reason=none", (string[])["s1"]));

    /// <summary>Whoever writes a key down first, and is refused then, has a key that opens nothing.</summary>
    [Fact]
    public async Task Vault_is_locked_by_two_and_nobody_writes_a_key_down_in_vain()
    {
        Assert.Equal(HttpStatusCode.PreconditionFailed, await SendAsync(office.Owner, HttpMethod.Get, "vault/recovery-key"));
        Assert.Equal(HttpStatusCode.PreconditionFailed, await SendAsync(office.Owner, HttpMethod.Put, "vault/recovery-key", new { id = "x", text = "x" }));
    }

    [Fact]
    public async Task Password_that_staff_made_deletes_no_account_and_shows_as_theirs()
    {
        var support = await office.NameAsync("helpful", "support");
        using var request = new HttpRequestMessage(HttpMethod.Post, "subscribers/s9/devices/tablet");
        using var made = await support.SendAsync(request, Stop);
        var password = (await made.Content.ReadFromJsonAsync<JsonNode>(Stop))!["password"]!.GetValue<string>();
        var tablet = new Phone(office.Node.Gateway, SubscriberId.Parse("s9"), password);

        var deleted = await tablet.SendAsync("DELETE", "/api/v1/subscribers/s9/account");
        var devices = JsonNode.Parse((await tablet.GetAsync("/api/v1/subscribers/s9/account")).Text)!["devices"]!.AsArray();

        Assert.Equal(403, deleted.Code);
        Assert.Contains("created by an operator", deleted.Text, StringComparison.Ordinal);
        Assert.Equal([("phone", false), ("tablet", true)], devices.Select(device => (device!["name"]!.GetValue<string>(), device["byStaff"]?.GetValue<bool>() == true)).Order());
    }

    [Fact]
    public async Task Who_may_restore_one_subscriber_may_look_first()
    {
        var support = await office.NameAsync("careful", "support");

        Assert.Equal(HttpStatusCode.OK, await SendAsync(support, HttpMethod.Get, "subscribers/s8/restore?to=1"));
    }

    [Fact]
    public async Task Spare_token_approves_what_one_owner_orders_gives_no_orders_and_is_known_to_be_used()
    {
        Assert.Equal(HttpStatusCode.PreconditionFailed, await SendAsync(office.Owner, HttpMethod.Post, "operators/envelope/spare"));
        await ApproveAsync(office.OtherOwner, "make the spare token envelope");
        using var made = await office.Owner.PostAsync(new Uri("operators/envelope/spare", UriKind.Relative), content: null, Stop);
        var spare = office.Enter((await made.Content.ReadFromJsonAsync<JsonNode>(Stop))!["token"]!.GetValue<string>());
        var before = await FindOperatorAsync("envelope");

        // No region is called so: whoever is let through hears that, and nothing is harmed.
        Assert.Equal(HttpStatusCode.PreconditionFailed, await SendAsync(office.Owner, HttpMethod.Post, "regions/none/quarantine"));
        await ApproveAsync(spare, "take the vote of region none away");

        Assert.Equal(HttpStatusCode.NotFound, await SendAsync(office.Owner, HttpMethod.Post, "regions/none/quarantine"));
        Assert.Equal(HttpStatusCode.Forbidden, await SendAsync(spare, HttpMethod.Post, "subscribers/s7/devices/spare"));
        Assert.Equal("spare", before["role"]!.GetValue<string>());
        Assert.Null(before["openedAt"]);
        Assert.NotNull((await FindOperatorAsync("envelope"))["openedAt"]);
    }

    private async Task<JsonNode> FindOperatorAsync(string name) =>
        (await office.Operator.GetFromJsonAsync<JsonArray>(new Uri("operators", UriKind.Relative), Stop))!.First(one => one!["name"]!.GetValue<string>() == name)!;

    private static async Task ApproveAsync(HttpClient person, string what)
    {
        var orders = await person.GetFromJsonAsync<JsonArray>(new Uri("approvals", UriKind.Relative), Stop);
        var id = orders!.First(one => one!["what"]!.GetValue<string>() == what)!["id"]!.GetValue<string>();
        Assert.Equal(HttpStatusCode.OK, await SendAsync(person, HttpMethod.Post, $"approvals/{id}"));
    }

    private static async Task<HttpStatusCode> SendAsync(HttpClient person, HttpMethod method, string path, object? body = null)
    {
        using var request = new HttpRequestMessage(method, path) { Content = body is null ? null : JsonContent.Create(body, body.GetType()) };
        using var answer = await person.SendAsync(request, Stop);
        return answer.StatusCode;
    }

    /// <summary>A node with two owners, an operator and some subscribers.</summary>
    public sealed class Office : IAsyncLifetime
    {
        public const int Subscribers = 10;

        private readonly List<HttpClient> _people = [];

        public RunningNode Node { get; } = new() { MoreArguments = [$"--Pim:Admin:AccountsPerHour={AccountsPerHour}"] };

        public HttpClient Owner { get; private set; } = null!;

        public HttpClient OtherOwner { get; private set; } = null!;

        public HttpClient Operator { get; private set; } = null!;

        public async ValueTask InitializeAsync()
        {
            await Node.InitializeAsync();
            using var admin = Node.NewAdministrationClient();
            for (var number = 0; number < Subscribers; number++)
                (await admin.PostAsync(new Uri($"/admin/subscribers/s{number}", UriKind.Relative), content: null)).EnsureSuccessStatusCode().Dispose();
            Operator = await NameAsync("otto", "operator");
            Owner = await NameAsync("ann", "owner");
            OtherOwner = await NameAsync("bob", "owner");
        }

        public async ValueTask DisposeAsync()
        {
            _people.ForEach(person => person.Dispose());
            await Node.DisposeAsync();
        }

        /// <summary>Names somebody.</summary>
        public async Task<HttpClient> NameAsync(string name, string role)
        {
            using var admin = Node.NewAdministrationClient();
            using var answer = await admin.PostAsync(new Uri($"/admin/operators/{name}?role={role}", UriKind.Relative), content: null);
            return Enter((await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonNode>())!["token"]!.GetValue<string>());
        }

        /// <summary>Comes with a token.</summary>
        public HttpClient Enter(string token)
        {
            var person = new HttpClient { BaseAddress = new Uri(Node.Administration, "/admin/") };
            person.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
            person.DefaultRequestHeaders.Add("Pim-Reason", "test");
            _people.Add(person);
            return person;
        }
    }
}
