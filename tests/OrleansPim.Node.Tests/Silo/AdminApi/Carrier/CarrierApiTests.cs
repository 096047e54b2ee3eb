using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Sharing;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.TestKit.Phones;
using OrleansPim.TestKit.Programs;
using OrleansPim.Tests.Cli;

namespace OrleansPim.Tests.Silo.AdminApi.Carrier;

/// <summary>Goal: a carrier's program runs the service, and harms nobody for good. Method: its client, <c>pim</c> and phones at a real node.</summary>
[Trait("Category", "Slow")]
public sealed class CarrierApiTests(RunningNode node) : IClassFixture<RunningNode>
{
    private const int MiB = 1024 * 1024;
    private const string Card = "BEGIN:VCARD\r\nVERSION:3.0\r\nUID:secret\r\nFN:Secret Friend\r\nEND:VCARD\r\n";

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private PimClient Client => node.Node.Services.GetRequiredService<PimClient>();

    [Fact]
    public async Task Repeated_provisioning_changes_nothing_and_gives_no_way_into_an_account_in_use()
    {
        using var billing = await Billing.AddAsync(node, "shop", share: 5);
        var order = new NewAccount { Plan = new AccountPlan { Name = "S", Quota = 5 * MiB }, LinkDays = 3 };

        var first = await billing.Api.ProvisionAsync("100", order, Stop);
        var again = await billing.Api.ProvisionAsync("100", order with { Plan = null }, Stop);

        Assert.Equal((true, false, null), (first.IsCreated, again.IsCreated, again.Link));
        Assert.Equal((order.Plan, first.Account), (first.Account.Plan, again.Account));
        Assert.Equal(207, (await PollAsync(await SetUpAsync(first.Link!))).Code);
        var (status, text) = await billing.SendAsync("POST", "v1/accounts/100/link", """{"days":1}""");
        Assert.True(status == 412 && text.Contains("inUse", StringComparison.Ordinal), text);
    }

    [Fact]
    public async Task Suspended_phone_is_told_to_wait_and_goes_on_with_its_sync_token()
    {
        using var billing = await Billing.AddAsync(node, "dunning", share: 1);
        var phone = await CommandLine.AddPhoneAsync(node, "unpaid");
        (await phone.PutCardAsync("a.vcf", Card)).EnsureSuccess();
        var token = (await PollAsync(phone)).SyncToken;

        Assert.Equal(AccountStatus.Suspended, (await billing.Api.SuspendAsync("unpaid", Stop)).Status);

        Answer[] answers = [await PollAsync(phone), await phone.PutCardAsync("b.vcf", Card), await phone.GetAsync("/api/v1/subscribers/unpaid/account")];
        foreach (var refused in answers)
            Assert.Equal((429, "suspension", "300"), (refused.Code, refused.Headers["Pim-Limit"], refused.Headers["Retry-After"]));
        Assert.Contains("AccountSuspended", answers[^1].Text, StringComparison.Ordinal);
        await Assert.ThrowsAsync<InvalidException>(() => Client.Operator.SignInAsAsync(phone.Subscriber, new DeviceId("phone"), Stop));
        Assert.Equal(401, (await PollAsync(phone.With("wrong"))).Code);
        Assert.Matches("unpaid .*dunning", (await CommandLine.RunAsync(node, "suspension", "list")).Output);
        await billing.Api.ResumeAsync("unpaid", Stop);
        Assert.Empty((await phone.SyncAsync(phone.Contacts, token)).EnsureSuccess().Hrefs);

        (await CommandLine.RunAsync(node, "suspension", "add", "unpaid")).Succeeded();
        Assert.Contains("suspendedByPerson", (await billing.SendAsync("DELETE", "v1/accounts/unpaid/suspension")).Text, StringComparison.Ordinal);
        (await CommandLine.RunAsync(node, "suspension", "remove", "unpaid")).Succeeded();
        Assert.DoesNotContain("unpaid", (await CommandLine.RunAsync(node, "suspension", "list")).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Looping_phone_of_a_suspended_account_is_refused_by_the_gateway_alone()
    {
        using var billing = await Billing.AddAsync(node, "loops", share: 1);
        var phone = await CommandLine.AddPhoneAsync(node, "looping");
        var added = await Client.Operator.Subscriber(phone.Subscriber).AddDeviceAsync(new DeviceId("tablet"), Stop);
        var tablet = phone.With(added.Credential!.Password);
        await billing.Api.SuspendAsync("looping", Stop);
        for (var count = 0; count < 10; count++)
            Assert.Equal(429, (await PollAsync(phone)).Code);
        Assert.Equal((429, 401), ((await PollAsync(tablet)).Code, (await PollAsync(phone.With("wrong"))).Code));

        // From here on, the silo would accept the phone.
        await billing.Api.ResumeAsync("looping", Stop);

        Assert.Equal((429, 207), ((await PollAsync(phone)).Code, (await PollAsync(tablet)).Code));
    }

    [Fact]
    public async Task Document_describes_every_field()
    {
        using var anybody = node.NewAdministrationClient(withToken: false);

        var document = JsonElement.Parse(await anybody.GetStringAsync(new Uri("/openapi.json", UriKind.Relative), Stop));

        Assert.StartsWith("3.1.", document.GetProperty("openapi").GetString(), StringComparison.Ordinal);
        var fields = document.GetProperty("components").GetProperty("schemas").EnumerateObject()
            .Where(schema => schema.Value.TryGetProperty("properties", out _))
            .SelectMany(schema => schema.Value.GetProperty("properties").EnumerateObject(), (schema, field) => (Of: schema.Name, Field: field)).ToList();
        Assert.NotEmpty(fields);
        Assert.Empty(fields.Where(one => !one.Field.Value.TryGetProperty("description", out _)).Select(one => $"{one.Of}.{one.Field.Name}"));
    }

    [Fact]
    public async Task Phones_see_the_plan_and_can_delete_above_its_quota()
    {
        var phone = await CommandLine.AddPhoneAsync(node, "planned");
        (await CommandLine.RunAsync(node, "subscriber", "plan", "planned", "--quota", "5MiB", "--largest-file", "2MiB")).Succeeded();
        Assert.Equal((201, 413), (await PutAsync("a.jpg", 2), await PutAsync("b.jpg", 3)));

        (await CommandLine.RunAsync(node, "subscriber", "plan", "planned", "--quota", "1MiB")).Succeeded();

        Assert.Contains($"\"quota\":{MiB}", (await phone.GetAsync("/api/v1/subscribers/planned/account")).Text, StringComparison.Ordinal);
        Assert.Equal((507, 201), (await PutAsync("b.jpg", 1), (await phone.PutCardAsync("a.vcf", Card)).Code));
        Assert.Equal(2 * MiB, (await phone.GetAsync($"{phone.Photos}a.jpg")).Body.Length);
        Assert.Equal(204, (await phone.SendAsync("DELETE", $"{phone.Photos}a.jpg")).Code);
        Assert.Equal(201, (await phone.SendAsync("PUT", $"{phone.Photos}b.jpg", new ByteArrayContent(new byte[MiB - 10_000]))).Code);

        async Task<int> PutAsync(string name, int mebibytes) =>
            (await phone.SendAsync("PUT", phone.Photos + name, new ByteArrayContent(new byte[mebibytes * MiB]))).Code;
    }

    [Fact]
    public async Task New_owner_of_a_number_sees_nothing_of_the_former_one_who_can_still_return()
    {
        using var billing = await Billing.AddAsync(node, "porting", share: 5);
        var order = new NewAccount { Profile = new SubscriberProfile { Email = "4917@carrier.example", Phone = "+4917" }, LinkDays = 1 };
        var former = await SetUpAsync((await billing.Api.ProvisionAsync("4917", order, Stop)).Link!);
        var friend = await CommandLine.AddPhoneAsync(node, "friend");
        (await former.PutCardAsync("a.vcf", Card)).EnsureSuccess();
        var share = new GiveShare(CollectionId.Contacts, former.Subscriber, ShareAccess.Read);
        Assert.Null(await Client.Operator.Shares(friend.Subscriber).GiveAsync(new RequestIdSource().Next(), new DeviceId("phone"), share, Stop));
        (await CommandLine.RunAsync(node, "vault", "run")).Succeeded();
        Assert.Equal(412, (await billing.SendAsync("PUT", "v1/accounts/4917/successor", "{}")).Status);

        await billing.Api.DeleteAsync("4917", Stop);
        Assert.Equal(409, (await billing.SendAsync("PUT", "v1/accounts/4917", "{}")).Status);
        var recycled = await billing.Api.RecycleAsync("4917", order, Stop);

        var (phone, subscriber) = (await SetUpAsync(recycled.Link!), Client.Operator.Subscriber(SubscriberId.Parse("4917.2")));
        Assert.Equal(("4917.2", "4917"), (recycled.Account.Id, recycled.Account.Number));
        Assert.True(await billing.Api.RecycleAsync("4917", order, Stop) is { IsCreated: false, Account.Id: "4917.2", Link: null });
        await CommandLine.RunAsync(node, "vault", "restore", "4917.2");
        Assert.Empty((await PollAsync(phone)).EnsureSuccess().Hrefs);
        Assert.Empty((await subscriber.History.ReadAsync(new HistoryRequest(), Stop)).Events);
        Assert.True(await subscriber.GetInfoAsync(ReadConsistency.Linearizable, Stop) is { Shares: { Grants: [], Links: [] }, Devices: [_] });
        Assert.Equal((401, 403), ((await PollAsync(former)).Code, (await phone.GetAsync($"{former.Contacts}a.vcf")).Code));
        Assert.Equal(412, (await billing.SendAsync("PUT", "v1/accounts/4917/suspension")).Status);

        Assert.True(await billing.Api.ReturnAsync("4917", Stop) is { Status: AccountStatus.Active, IsRecycled: true });
        Assert.Equal(Card, (await former.GetAsync($"{former.Contacts}a.vcf")).Text);
        Assert.Equal(SubscriberProfile.Empty, await Client.Operator.Subscriber(former.Subscriber).GetProfileAsync(Stop));
        Assert.Equal("4917.2", (await billing.Api.GetByNumberAsync("4917", Stop)).Id);
    }

    [Fact]
    public async Task Share_for_a_recycled_number_reaches_its_new_owner_unless_the_former_one_has_accepted_it()
    {
        using var billing = await Billing.AddAsync(node, "recycles", share: 1);
        var (former, friend) = (await CommandLine.AddPhoneAsync(node, "4918"), await CommandLine.AddPhoneAsync(node, "sharer"));
        var (ids, device) = (new RequestIdSource(), new DeviceId("phone"));
        await GiveAsync(CollectionId.Contacts, ShareAccess.ReadWrite);
        Assert.True(await Client.Operator.Shares(former.Subscriber)
            .AnswerAsync(ids.Next(), device, (await LinksAsync("4918"))[0].Id, ShareState.Accepted, Stop));
        await billing.Api.DeleteAsync("4918", Stop);
        await billing.Api.RecycleAsync("4918", new NewAccount(), Stop);

        await GiveAsync(CollectionId.Calendar, ShareAccess.ReadWrite);
        await GiveAsync(CollectionId.Calendar, ShareAccess.Read);
        await GiveAsync(CollectionId.Contacts, ShareAccess.Read);

        Assert.Equal(CollectionId.Calendar, Assert.Single(await LinksAsync("4918.2")).Collection);

        async Task GiveAsync(CollectionId collection, ShareAccess access) =>
            Assert.Null(await Client.Operator.Shares(friend.Subscriber)
                .GiveAsync(ids.Next(), device, new GiveShare(collection, former.Subscriber, access), Stop));

        async Task<IReadOnlyList<ShareLink>> LinksAsync(string id) =>
            (await Client.Operator.Subscriber(SubscriberId.Parse(id)).GetInfoAsync(ReadConsistency.Linearizable, Stop)).Shares!.Links;
    }

    [Fact]
    public async Task Client_tells_the_refusals_apart_and_takes_no_deleted_account_for_an_existing_one()
    {
        using var billing = await Billing.AddAsync(node, "reasons", share: 1);
        await billing.Api.ProvisionAsync("600", new NewAccount(), Stop);
        await billing.Api.ProvisionAsync("601", new NewAccount(), Stop);
        await billing.Api.DeleteAsync("600", Stop);

        await AssertRefusedAsync("deleted", billing.Api.ProvisionAsync("600", new NewAccount(), Stop));
        await AssertRefusedAsync("notDeleted", billing.Api.RecycleAsync("601", new NewAccount(), Stop));
        await AssertRefusedAsync("shareExceeded", billing.Api.SuspendAsync("601", Stop));

        static async Task AssertRefusedAsync(string reason, Task call)
        {
            var failure = await Assert.ThrowsAsync<AdministrationException>(() => call);
            Assert.Equal((AdministrationError.Refused, reason), (failure.Error, failure.Reason));
        }
    }

    [Fact]
    public async Task Wrong_token_is_told_to_get_the_role_of_a_program()
    {
        using var stranger = new Billing(node.NewAdministrationClient(withToken: false), "wrong");

        var (status, text) = await stranger.SendAsync("PUT", "v1/accounts/602", "{}");

        Assert.Equal(401, status);
        Assert.Contains("--role program", text, StringComparison.Ordinal);
        Assert.DoesNotContain("own token", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Recycling_passes_over_an_unrelated_account_with_the_next_id()
    {
        using var billing = await Billing.AddAsync(node, "numbers", share: 5);
        await billing.Api.ProvisionAsync("555", new NewAccount(), Stop);
        Assert.Equal(400, (await billing.SendAsync("PUT", "v1/accounts/555.2", "{}")).Status);
        await CommandLine.AddPhoneAsync(node, "555.2");
        Assert.Equal(200, (await billing.SendAsync("PUT", "v1/accounts/555.2", "{}")).Status);
        await billing.Api.DeleteAsync("555", Stop);

        Assert.Equal("555.3", (await billing.Api.RecycleAsync("555", new NewAccount(), Stop)).Account.Id);

        Assert.Equal(412, (await billing.SendAsync("DELETE", "v1/accounts/555/successor")).Status);
        await billing.Api.DeleteAsync("555.3", Stop);
        await billing.Api.ReclaimNumberAsync("555", Stop);
        Assert.Equal("555", (await billing.Api.GetByNumberAsync("555", Stop)).Id);
        Assert.Equal("555.4", (await billing.Api.RecycleAsync("555", new NewAccount(), Stop)).Account.Id);
    }

    [Fact]
    public async Task Share_counts_suspensions_deletions_and_downgrades_and_one_command_undoes_them()
    {
        using var billing = await Billing.AddAsync(node, "rogue", share: 4);
        var (plan, since) = (new AccountPlan { Name = "L", Quota = 100 * MiB }, $"{TimeProvider.System.GetUtcNow():O}");
        var phone = await CommandLine.AddPhoneAsync(node, "r0");
        (await phone.PutCardAsync("a.vcf", Card)).EnsureSuccess();
        foreach (var id in (string[])["r1", "r2", "r3", "r4"])
            await billing.Api.ProvisionAsync(id, new NewAccount { Plan = plan }, Stop);

        await billing.Api.DeleteAsync("r0", Stop);
        await billing.Api.RecycleAsync("r0", new NewAccount(), Stop);
        await billing.Api.SetPlanAsync("r1", plan with { Quota = MiB }, Stop);
        await billing.Api.SuspendAsync("r2", Stop);
        await billing.Api.SuspendAsync("r3", Stop);

        foreach (var (method, part, body) in new[] { ("PUT", "/suspension", null), ("DELETE", "", null), ("PUT", "/plan", """{"quota":1048576}""") })
            Assert.Equal(429, (await billing.SendAsync(method, $"v1/accounts/r4{part}", body)).Status);
        await billing.Api.SuspendAsync("r2", Stop);
        await billing.Api.SetPlanAsync("r4", plan with { Quota = 200 * MiB }, Stop);
        Assert.Equal(new ProgramShare(4, 4), await billing.Api.GetShareAsync(Stop));
        (await CommandLine.RunAsync(node, "suspension", "add", "r3")).Succeeded();

        Assert.Contains("Accounts to change: 4.", await UndoAsync("--dry-run"), StringComparison.Ordinal);
        Assert.Equal(401, (await PollAsync(phone)).Code);
        Assert.Contains("r3: not undone: suspend the account: a later action", await UndoAsync(), StringComparison.Ordinal);
        Assert.Contains("Accounts changed: 0.", await UndoAsync(), StringComparison.Ordinal);
        Assert.Equal((Card, "r0"), ((await phone.GetAsync($"{phone.Contacts}a.vcf")).Text, (await billing.Api.GetByNumberAsync("r0", Stop)).Id));
        foreach (var id in (string[])["r1", "r2", "r3", "r4"])
            Assert.True(await billing.Api.GetAsync(id, Stop) is var account && account.Plan == plan && (account.Suspension is null) == (id != "r3"), id);

        async Task<string> UndoAsync(params string[] more)
        {
            var undone = await CommandLine.RunAsync(node, ["operator", "undo", "rogue", "--since", since, .. more]);
            undone.Succeeded();
            return undone.Output;
        }
    }

    [Fact]
    public async Task Of_many_simultaneous_suspensions_exactly_the_share_passes()
    {
        using var billing = await Billing.AddAsync(node, "racing", share: 3);
        var ids = Enumerable.Range(0, 12).Select(number => $"race-{number}").ToList();
        await Task.WhenAll(ids.Select(id => billing.Api.ProvisionAsync(id, new NewAccount(), Stop)));

        var answers = await Task.WhenAll(ids.Select(id => billing.SendAsync("PUT", $"v1/accounts/{id}/suspension")));

        Assert.Equal([.. Enumerable.Repeat(200, 3), .. Enumerable.Repeat(429, 9)], answers.Select(answer => answer.Status).Order());
    }

    [Fact]
    public async Task Bad_input_gets_an_error_that_names_it()
    {
        using var billing = await Billing.AddAsync(node, "sloppy", share: 5);
        (string Method, string Path, string? Body, int Status, string Text)[] cases =
        [
            ("PUT", "v1/accounts/bad?plan=S", "{}", 400, "parameter 'plan'"),
            ("PUT", "v1/accounts/bad", """{"plan":{"qouta":1}}""", 400, "$.plan.qouta"),
            ("PUT", "v1/accounts/bad", """{"plan":{"quota":"5 GB"}}""", 400, "$.plan.quota"),
            ("PUT", "v1/accounts/bad", """{"plan":{"quota":0}}""", 400, "quota must be"),
            ("PUT", "v1/accounts/bad", """{"profile":{"email":"x"}}""", 400, "e-mail address"),
            ("PUT", "v1/accounts/bad", """{"linkDays":0}""", 400, "link must be valid"),
            ("PUT", "v1/accounts/bad", "null", 400, "JSON object"),
            ("PUT", "v1/accounts/bad", "", 400, "JSON object"),
            ("PUT", "v1/accounts/bad", new string(' ', 20_000), 400, "at most"),
            ("PUT", "v1/accounts/+49", "{}", 400, "subscriber id"),
            ("PUT", "v1/accounts/demo/suspension", """{"until":"tomorrow"}""", 400, "field 'until'"),
            ("DELETE", "v1/accounts/demo?dryRun=true", null, 400, "parameter 'dryRun'"),
            ("PUT", "v1/accounts/bad/suspension", null, 404, "No such subscriber"),
            ("GET", "v1/numbers/bad", null, 404, "No account"),
            ("PATCH", "v1/accounts/demo", null, 405, ""),
            ("POST", "subscribers/demo/devices/spy", null, 403, "has the role program"),
        ];

        foreach (var (method, path, body, status, text) in cases)
        {
            var answer = await billing.SendAsync(method, path, body);
            Assert.True(answer.Status == status && Regex.Unescape(answer.Text).Contains(text, StringComparison.Ordinal), $"{method} {path}: {answer}");
        }
    }

    [Fact]
    public async Task Client_that_is_generated_from_the_document_runs_a_billing_job()
    {
        var sources = new NpmFolder("typescript");
        var modules = sources.Find("node_modules");
        Assert.SkipWhen(modules is null, "The program openapi-typescript could not be installed (npm ci in tests/typescript).");
        using var billing = await Billing.AddAsync(node, "typescript", share: 2);
        using var folder = new TemporaryFolder();
        using var anybody = node.NewAdministrationClient(withToken: false);
        foreach (var file in (string[])["package.json", "billing.ts"])
            File.Copy(sources.Find(file)!, In(file));
        Directory.CreateSymbolicLink(In("node_modules"), modules);
        await File.WriteAllTextAsync(In("openapi.json"), await anybody.GetStringAsync(new Uri("/openapi.json", UriKind.Relative), Stop), Stop);
        var settings = await File.ReadAllTextAsync(sources.Find("tsconfig.json")!, Stop);
        await File.WriteAllTextAsync(In("tsconfig.json"), settings.Replace("journey.ts", "billing.ts", StringComparison.Ordinal), Stop);

        await RunAsync(In("node_modules/openapi-typescript/bin/cli.js"), In("openapi.json"), "--output", In("carrier.ts"));
        await RunAsync(In("node_modules/typescript/bin/tsc"), "--project", folder.Path);
        await RunAsync(In("billing.js"), node.Administration.GetLeftPart(UriPartial.Authority), billing.Token);

        Assert.Equal("ts-1.2", (await billing.Api.GetByNumberAsync("ts-1", Stop)).Id);

        string In(string file) => Path.Combine(folder.Path, file);

        static async Task RunAsync(params string[] arguments)
        {
            var (code, output) = await ShortProgram.RunAsync("node", arguments, Stop);
            Assert.True(code == 0, $"{Path.GetFileName(arguments[0])} exited with {code}: {output}");
        }
    }

    private static Task<Answer> PollAsync(Phone phone) => phone.SyncAsync(phone.Contacts, string.Empty);

    private async Task<Phone> SetUpAsync(SetupLink link)
    {
        Assert.True(OneTimeLink.TryParse(link.Path["/add/".Length..], out var id, out var secret));
        var added = await Client.Operator.Subscriber(id).Access.RedeemAsync(secret, new RequestIdSource().Next(), Stop);
        return new Phone(node.Gateway, id, added.Credential!.Password);
    }
}
