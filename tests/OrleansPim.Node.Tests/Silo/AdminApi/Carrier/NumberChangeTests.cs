using System.Security.Claims;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Gateway;
using OrleansPim.Gateway.Requests.OpenIdConnect;
using OrleansPim.Grains.Access;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Silo.Subscribers.Names;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Cli;

namespace OrleansPim.Tests.Silo.AdminApi.Carrier;

/// <summary>Goal: an account outlives its number, and a name reaches one account. Method: a billing program and phones at a real node.</summary>
[Trait("Category", "Slow")]
public sealed class NumberChangeTests(RunningNode node) : IClassFixture<RunningNode>
{
    private readonly string _since = $"{TimeProvider.System.GetUtcNow():O}";

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private PimClient Client => node.Node.Services.GetRequiredService<PimClient>();

    [Fact]
    public async Task Account_whose_id_is_a_number_changes_it_and_keeps_its_devices_and_tokens()
    {
        using var billing = await Billing.AddAsync(node, "mover", share: 1);
        var phone = await CommandLine.AddPhoneAsync(node, "4917010");
        var token = (await phone.SyncAsync(phone.Contacts, string.Empty)).SyncToken;

        await billing.Api.SetNumberAsync("4917010", "+49 170-11", Stop);
        var repeated = await billing.Api.SetNumberAsync("4917010", "4917011", Stop);

        Assert.Equal(("4917010", "4917011"), (repeated.Id, repeated.Number));
        Assert.Equal("4917010", (await billing.Api.GetByNumberAsync("+49 17011", Stop)).Id);
        Assert.Equal(404, (await billing.SendAsync("GET", "v1/numbers/4917010")).Status);
        Assert.Equal("4917010", (await billing.Api.GetByNumberAsync("49-170-11", Stop)).Id);
        Assert.Equal(409, (await billing.SendAsync("PUT", "v1/accounts/4917010", "{}")).Status);
        Assert.Equal(409, (await billing.SendAsync("PUT", "v1/accounts/4917010/successor", "{}")).Status);
        Assert.Equal(207, (await phone.SyncAsync(phone.Contacts, token)).Code);
        Assert.Equal(new ProgramShare(1, 1), await billing.Api.GetShareAsync(Stop));

        await billing.Api.ProvisionAsync("next-holder", new NewAccount { Number = "4917010" }, Stop);

        Assert.Equal("next-holder", (await billing.Api.GetByNumberAsync("4917010", Stop)).Id);
        Assert.Equal(429, (await billing.SendAsync("PUT", "v1/accounts/next-holder/number", """{"number":"4917012"}""")).Status);
    }

    /// <summary>The last change stands for a recovery that has lost the successor's release of the name.</summary>
    [Fact]
    public async Task Deleted_successor_does_not_displace_the_deleted_account_that_reclaimed_its_name()
    {
        using var billing = await Billing.AddAsync(node, "reclaiming", share: 5);
        await billing.Api.ProvisionAsync("zoe", new NewAccount(), Stop);
        await billing.Api.DeleteAsync("zoe", Stop);
        await billing.Api.RecycleAsync("zoe", new NewAccount(), Stop);
        await billing.Api.DeleteAsync("zoe.2", Stop);
        await billing.Api.ReclaimNumberAsync("zoe", Stop);

        var successor = Client.Operator.Subscriber(SubscriberId.Parse("zoe.2"));
        await successor.Access.ChangeAccountAsync(new RequestId(Guid.NewGuid()), new SetRecycled(false), Stop);

        Assert.Equal("zoe", (await billing.Api.GetByNumberAsync("zoe", Stop)).Id);
    }

    [Fact]
    public async Task Share_for_a_number_reaches_only_its_present_holder()
    {
        using var billing = await Billing.AddAsync(node, "sharing", share: 0);
        var former = await CommandLine.AddPhoneAsync(node, "4917020");
        var friend = await CommandLine.AddPhoneAsync(node, "friend");
        var changed = await CommandLine.RunAsync(node, "subscriber", "number", "4917020", "+49 170 21");
        Assert.Equal("The account 4917020 has the number 4917021.", changed.Output.Trim());

        await ShareAsync(friend, "4917020");
        Assert.Equal(0, await CountReceivedAsync(former.Subscriber.Value));

        await billing.Api.ProvisionAsync("newcomer", new NewAccount { Number = "4917020" }, Stop);
        await ShareAsync(friend, "+49 170 20");
        Assert.Equal((0, 1), (await CountReceivedAsync("4917020"), await CountReceivedAsync("newcomer")));

        await ShareAsync(friend, "4917021");
        Assert.Equal(1, await CountReceivedAsync("4917020"));
    }

    [Fact]
    public async Task Profile_takes_no_second_number_and_none_of_another_account()
    {
        using var billing = await Billing.AddAsync(node, "profiles", share: 1);
        var phone = await CommandLine.AddPhoneAsync(node, "4917690");
        await billing.Api.ProvisionAsync("numberless", new NewAccount(), Stop);
        var account = Client.Operator.Subscriber(phone.Subscriber);

        var second = await billing.SendAsync("PATCH", "v1/accounts/4917690/profile", """{"phone":"+49 176 91"}""");
        var taken = await billing.SendAsync("PATCH", "v1/accounts/numberless/profile", """{"phone":"+49 176 90"}""");
        var created = await billing.SendAsync("PUT", "v1/accounts/both", """{"number":"4917692","profile":{"phone":"+49 176 93"}}""");
        await Assert.ThrowsAsync<InvalidException>(
            () => account.SetProfileAsync(new RequestId(Guid.NewGuid()), DeviceId.Administration, new SubscriberProfile { Phone = "+49 176 91" }, Stop));

        Assert.Equal((400, 400, 400), (second.Status, taken.Status, created.Status));
        Assert.Contains("belongs to the account 4917690", taken.Text, StringComparison.Ordinal);
        Assert.Equal(new ProgramShare(1, 0), await billing.Api.GetShareAsync(Stop));
        Assert.Equal("+4917690", await ReadPhoneAsync());

        await billing.Api.ChangeProfileAsync("4917690", new SubscriberProfile { Phone = "0176 90" }, Stop);
        Assert.Equal("0176 90", await ReadPhoneAsync());

        async Task<string?> ReadPhoneAsync() =>
            JsonElement.Parse((await phone.GetAsync("/api/v1/subscribers/4917690/profile")).Text).GetProperty("phone").GetString();
    }

    [Fact]
    public async Task Taken_number_is_refused_and_a_swap_can_be_undone()
    {
        using var billing = await Billing.AddAsync(node, "swapper", share: 2);
        await billing.Api.ProvisionAsync("left", new NewAccount { Number = "4917030" }, Stop);
        await billing.Api.ProvisionAsync("right", new NewAccount { Number = "4917031" }, Stop);

        var (status, text) = await billing.SendAsync("PUT", "v1/accounts/left/number", """{"number":"4917031"}""");
        Assert.Equal((409, "numberTaken"), (status, JsonElement.Parse(text).GetProperty("reason").GetString()));
        Assert.Equal(409, (await billing.SendAsync("PUT", "v1/accounts/third", """{"number":"4917031"}""")).Status);
        Assert.Equal(400, (await billing.SendAsync("PUT", "v1/accounts/4917031", "{}")).Status);
        Assert.Equal(400, (await billing.SendAsync("PUT", "v1/accounts/left/number", """{"number":"call me"}""")).Status);

        await billing.Api.RemoveNumberAsync("right", Stop);
        await billing.Api.SetNumberAsync("left", "4917031", Stop);
        await billing.Api.SetNumberAsync("right", "4917030", Stop);
        Assert.Equal(["right", "left"], await HoldersAsync(billing, "4917030", "4917031"));

        await UndoAsync("swapper");
        await UndoAsync("swapper");

        Assert.Equal(["left", "right"], await HoldersAsync(billing, "4917030", "4917031"));
    }

    [Fact]
    public async Task Number_of_a_deleted_account_is_recycled_in_one_call_and_its_owner_cannot_link_the_new_account()
    {
        using var billing = await Billing.AddAsync(node, "recycler", share: 1);
        await billing.Api.ProvisionAsync("leaver", new NewAccount { Number = "4917040" }, Stop);
        Assert.Null(await SignInAsync("leaver", "former"));
        await billing.Api.DeleteAsync("leaver", Stop);

        await billing.Api.ProvisionAsync("joiner", new NewAccount { Number = "4917040" }, Stop);
        var returned = await billing.Api.ReturnAsync("leaver", Stop);

        Assert.True(returned.IsRecycled);
        Assert.Equal(["joiner"], await HoldersAsync(billing, "4917040"));
        Assert.Equal(ProviderRefusal.OtherIdentity, await SignInAsync("joiner", "former"));

        (await CommandLine.RunAsync(node, "subscriber", "unlink", "joiner")).Succeeded();

        Assert.Null(await SignInAsync("joiner", "former"));
    }

    [Fact]
    public async Task Subject_that_is_the_number_follows_a_change_and_refuses_an_earlier_authentication()
    {
        using var billing = await Billing.AddAsync(node, "msisdn", share: 1);
        await billing.Api.ProvisionAsync("4917050", new NewAccount(), Stop);
        Assert.Null(await SignInAsync("4917050", "4917050"));

        await billing.Api.SetNumberAsync("4917050", "4917051", Stop);

        Assert.Equal(ProviderRefusal.Outdated, await SignInAsync("4917050", "4917051", TimeSpan.FromMinutes(1)));
        Assert.Null(await SignInAsync("4917050", "4917051"));
    }

    [Fact]
    public async Task Linked_person_reaches_her_account_with_a_number_that_only_the_provider_knows_but_never_with_her_old_one()
    {
        using var billing = await Billing.AddAsync(node, "lagging", share: 1);
        await billing.Api.ProvisionAsync("linked", new NewAccount { Number = "4917090" }, Stop);
        await billing.Api.ProvisionAsync("by-number", new NewAccount { Number = "4917095" }, Stop);
        Assert.Equal("linked", await ReachAsync("person-1", "4917090"));
        Assert.Equal("by-number", await ReachAsync("hash-of-the-number", "4917095"));

        Assert.Equal("linked", await ReachAsync("person-1", "4917091"));
        Assert.Null(await ReachAsync("person-2", "4917091"));

        // The next holder of a number from which the subject derives has that subject too.
        await billing.Api.RemoveNumberAsync("by-number", Stop);
        Assert.Null(await ReachAsync("hash-of-the-number", "4917095"));
    }

    [Fact]
    public async Task Digits_in_a_claim_are_a_user_name_unless_the_claim_is_known_to_be_a_phone_number()
    {
        using var billing = await Billing.AddAsync(node, "digits", share: 5);
        await billing.Api.ProvisionAsync("holder", new NewAccount { Number = "4917150" }, Stop);
        await billing.Api.ProvisionAsync("4917151", new NewAccount(), Stop);
        await billing.Api.ProvisionAsync("4917152", new NewAccount(), Stop);
        await billing.Api.SetNumberAsync("4917152", "4917153", Stop);
        await billing.Api.ProvisionAsync("4917154", new NewAccount(), Stop);
        await billing.Api.DeleteAsync("4917154", Stop);
        await billing.Api.RecycleAsync("4917154", new NewAccount(), Stop);
        var byName = new SubscriberOpenIdOptions();

        Assert.Null(await ReachAsync("4917150", "0", byName));
        Assert.Equal("4917151", await ReachAsync("4917151", "0", byName));
        Assert.Equal("4917154.2", await ReachAsync("4917154.2", "0", byName));
        Assert.Equal("holder", await ReachAsync("4917150", "0", byName, isNumber: true));

        // The claim may be a number after all, and then this is its next holder.
        Assert.Null(await ReachAsync("4917152", "0", byName));
    }

    [Fact]
    public async Task Undo_of_a_number_change_signs_out_whoever_linked_the_account_with_that_number()
    {
        using var billing = await Billing.AddAsync(node, "stolen-token", share: 1);
        await billing.Api.ProvisionAsync("victim", new NewAccount { Number = "4917100" }, Stop);
        await billing.Api.SetNumberAsync("victim", "4917101", Stop);
        Assert.Equal("victim", await ReachAsync("intruder", "4917101"));

        await UndoAsync("stolen-token");

        var info = await Client.Operator.Subscriber(SubscriberId.Parse("victim")).GetInfoAsync(ReadConsistency.Linearizable, Stop);
        Assert.Empty(info.Devices);
        Assert.Null(await ReachAsync("intruder", "4917101"));
        Assert.Null(await SignInAsync("victim", "owner", TimeSpan.FromSeconds(-2)));
    }

    [Fact]
    public async Task Former_holder_links_no_later_account_of_the_number_until_staff_admit_her()
    {
        using var billing = await Billing.AddAsync(node, "chained", share: 3);
        await billing.Api.ProvisionAsync("first", new NewAccount { Number = "4917110" }, Stop);
        await billing.Api.ProvisionAsync("mistaken", new NewAccount { Number = "4917112" }, Stop);
        Assert.Equal(("first", "mistaken"), (await ReachAsync("one", "4917110"), await ReachAsync("two", "4917112")));
        await billing.Api.SetNumberAsync("first", "4917111", Stop);
        await billing.Api.SetNumberAsync("mistaken", "4917110", Stop);
        await billing.Api.SetNumberAsync("mistaken", "4917112", Stop);

        await billing.Api.ProvisionAsync("4917110", new NewAccount(), Stop);
        await billing.Api.SecureAsync("4917110", Guid.NewGuid(), Stop);

        Assert.Null(await ReachAsync("one", "4917110"));
        Assert.Null(await ReachAsync("two", "4917110"));
        await billing.Api.UnlinkAsync("4917110", Guid.NewGuid(), Stop);
        Assert.Equal("4917110", await ReachAsync("one", "4917110"));
    }

    [Fact]
    public async Task Rebuild_is_not_finished_while_an_account_is_lost_and_then_writes_its_number()
    {
        using var billing = await Billing.AddAsync(node, "loser", share: 0);
        var (recovery, rebuild) = (Guid.NewGuid(), node.Node.Services.GetRequiredService<NameRebuild>());
        var settings = node.Node.Services.GetRequiredService<LedgerSettings>();
        await new LedgerExistence(settings, new LedgerId("lost")).ReachAsync(ExistenceStage.Active, Stop);

        var failure = await Assert.ThrowsAsync<UnavailableException>(() => rebuild.RunAsync(recovery, Stop));
        Assert.Contains("subscriber/lost", failure.Message, StringComparison.Ordinal);

        (await CommandLine.RunAsync(node, "subscriber", "accept-loss", "lost", "--history", "none")).Succeeded();
        var change = new SetNumber("4917120", FormerHolder: null);
        await Client.Operator.Subscriber(SubscriberId.Parse("lost")).Access.ChangeAccountAsync(new RequestId(Guid.NewGuid()), change, Stop);
        await rebuild.RunAsync(recovery, Stop);

        Assert.Equal(["lost"], await HoldersAsync(billing, "4917120"));
    }

    [Fact]
    public async Task Of_accounts_that_race_for_a_number_one_gets_it_and_the_others_keep_theirs()
    {
        using var billing = await Billing.AddAsync(node, "racer", share: 8);
        string[] ids = [.. Enumerable.Range(0, 8).Select(index => $"racer{index}")];
        foreach (var (index, id) in ids.Index())
            await billing.Api.ProvisionAsync(id, new NewAccount { Number = $"491706{index}" }, Stop);

        var answers = await Task.WhenAll(ids.Select(id => billing.SendAsync("PUT", $"v1/accounts/{id}/number", """{"number":"4917069"}""")));

        var winner = Assert.Single(ids.Zip(answers), pair => pair.Second.Status == 200).First;
        foreach (var (index, id) in ids.Index())
        {
            var number = id == winner ? "4917069" : $"491706{index}";
            Assert.Equal(number, (await billing.Api.GetAsync(id, Stop)).Number);
            Assert.Equal([id], await HoldersAsync(billing, number));
        }
    }

    [Fact]
    public async Task Request_that_stops_after_it_wrote_the_record_takes_no_number_and_blocks_none()
    {
        using var billing = await Billing.AddAsync(node, "crasher", share: 1);
        await billing.Api.ProvisionAsync("patient", new NewAccount { Number = "4917070" }, Stop);
        var assignment = node.Node.Services.GetRequiredService<NumberAssignment>();

        await Assert.ThrowsAsync<IOException>(() => assignment.GiveAsync(SubscriberId.Parse("crashed"), "4917071", _ => throw new IOException(), Stop));

        Assert.Equal(404, (await billing.SendAsync("GET", "v1/numbers/4917071")).Status);
        await billing.Api.SetNumberAsync("patient", "4917071", Stop);
        Assert.Equal(["patient"], await HoldersAsync(billing, "4917071"));
    }

    [Fact]
    public async Task Rebuild_gives_a_number_that_two_ledgers_have_to_the_later_holder()
    {
        using var billing = await Billing.AddAsync(node, "skewed", share: 0);
        await billing.Api.ProvisionAsync("z-earlier", new NewAccount { Number = "4917080" }, Stop);
        await billing.Api.ProvisionAsync("a-later", new NewAccount(), Stop);
        var later = Client.Operator.Subscriber(SubscriberId.Parse("a-later"));
        await later.Access.ChangeAccountAsync(new RequestId(Guid.NewGuid()), new SetNumber("4917080", FormerHolder: null), Stop);
        Assert.Equal(["z-earlier"], await HoldersAsync(billing, "4917080"));

        await node.Node.Services.GetRequiredService<NameRebuild>().RunAsync(Guid.NewGuid(), Stop);

        Assert.Equal(["a-later"], await HoldersAsync(billing, "4917080"));
    }

    [Fact]
    public async Task Confirmed_address_has_a_record_at_once_and_cannot_become_an_id()
    {
        const string Address = "ann@example.org";
        using var billing = await Billing.AddAsync(node, "squatter", share: 0);
        var phone = await CommandLine.AddPhoneAsync(node, "confirmer");
        var account = Client.Operator.Subscriber(phone.Subscriber);
        await account.SetProfileAsync(new RequestId(Guid.NewGuid()), DeviceId.Administration, new SubscriberProfile { Email = Address }, Stop);
        var owner = new DeviceId("phone");
        var request = new LinkRequest(LinkPurpose.ConfirmEmail, owner) { Email = Address };
        var link = (await account.Access.MakeLinkAsync(request, Stop)).Link!;
        var records = new NameRecords(node.Node.Services.GetRequiredService<LedgerSettings>());

        Assert.False(await account.Access.ConfirmEmailAsync(new string('a', link.Secret.Length), owner, Stop));
        Assert.Empty((await records.ReadAsync(AccountName.OfAddress(Address), Stop)).Accounts);
        Assert.True(await account.Access.ConfirmEmailAsync(link.Secret, owner, Stop));

        var (status, text) = await billing.SendAsync("PUT", $"v1/accounts/{Address}", "{}");
        Assert.Equal(400, status);
        Assert.Contains("confirmed address of the account confirmer", text, StringComparison.Ordinal);
        Assert.NotEqual(0, (await CommandLine.RunAsync(node, "subscriber", "add", Address)).ExitCode);
    }

    private static async Task<List<string>> HoldersAsync(Billing billing, params string[] numbers)
    {
        var holders = new List<string>();
        foreach (var number in numbers)
            holders.Add((await billing.Api.GetByNumberAsync(number, Stop)).Id);
        return holders;
    }

    private static async Task ShareAsync(Phone owner, string name)
    {
        var grant = JsonSerializer.Serialize(new { kind = "calendar", collection = "calendar", with = name, access = "read" });
        var answer = await owner.SendAsync("PUT", $"/api/v1/subscribers/{owner.Subscriber}/shares/given", grant, ("Content-Type", "application/json"));
        answer.EnsureSuccess();
    }

    private async Task<int> CountReceivedAsync(string id)
    {
        var info = await Client.Operator.Subscriber(SubscriberId.Parse(id)).GetInfoAsync(ReadConsistency.Linearizable, Stop);
        return info.Shares!.Links.Count;
    }

    private async Task<ProviderRefusal?> SignInAsync(string id, string subject, TimeSpan age = default)
    {
        var now = TimeProvider.System.GetUtcNow();
        var request = new ProviderSignIn("https://login.example", subject, now, now - age);
        return (await Client.Operator.Subscriber(SubscriberId.Parse(id)).Access.SignInByProviderAsync(request, Stop)).Refusal;
    }

    private async Task<string?> ReachAsync(string subject, string number, SubscriberOpenIdOptions? options = null, bool isNumber = false)
    {
        options ??= new SubscriberOpenIdOptions { SubscriberClaim = ProviderClaims.PhoneNumber };
        options.Issuer = "https://login.example";
        var gateway = Options.Create(new GatewayOptions { ClaimIsPhoneNumber = isNumber });
        var provider = ActivatorUtilities.CreateInstance<SubscriberProvider>(node.Node.Services, Options.Create(options), gateway);
        var now = $"{TimeProvider.System.GetUtcNow().ToUnixTimeSeconds()}";
        Claim[] claims = [new("sub", subject), new("phone_number", $"+{number}"), new("phone_number_verified", "true"), new("iat", now), new("auth_time", now)];
        var (id, result) = await provider.SignInAsync(new DefaultHttpContext(), new ClaimsPrincipal(new ClaimsIdentity(claims)));
        return result.Refusal is null ? id.Value : null;
    }

    private async Task UndoAsync(string name) => (await CommandLine.RunAsync(node, "operator", "undo", name, "--since", _since)).Succeeded();
}
