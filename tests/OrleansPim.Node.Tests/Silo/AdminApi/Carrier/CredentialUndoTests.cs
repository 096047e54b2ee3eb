using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Cli;

namespace OrleansPim.Tests.Silo.AdminApi.Carrier;

/// <summary>Goal: an undo lets in whom a credential has locked out, and nobody else. Method: tokens, <c>pim</c> and phones at a real node.</summary>
[Trait("Category", "Slow")]
public sealed class CredentialUndoTests(RunningNode node) : IClassFixture<RunningNode>
{
    private static readonly DeviceId First = new("phone");

    private readonly string _since = $"{TimeProvider.System.GetUtcNow():O}";

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Suspension_that_was_repeated_after_a_resumption_by_another_is_ended()
    {
        using var billing = await Billing.AddAsync(node, "stubborn", share: 1);
        await billing.Api.ProvisionAsync("caller", new NewAccount(), Stop);
        await billing.Api.SuspendAsync("caller", Stop);
        (await CommandLine.RunAsync(node, "suspension", "remove", "caller")).Succeeded();
        await billing.Api.SuspendAsync("caller", Stop);

        await UndoAsync("stubborn");

        Assert.Equal(AccountStatus.Active, (await billing.Api.GetAsync("caller", Stop)).Status);
    }

    [Fact]
    public async Task Program_lists_corrects_and_secures_accounts_within_its_share_and_that_is_undone()
    {
        (await CommandLine.RunAsync(node, "upgrade", "finalize")).Succeeded();
        using var billing = await Billing.AddAsync(node, "fraud", share: 1);
        var phone = await CommandLine.AddPhoneAsync(node, "swapped");
        await billing.Api.ProvisionAsync("swapped2", new NewAccount(), Stop);

        await billing.Api.ChangeProfileAsync("swapped", new SubscriberProfile { Name = "Ann" }, Stop);
        await billing.Api.ChangeProfileAsync("swapped", new SubscriberProfile { Phone = "+49 171 1234567" }, Stop);
        await billing.Api.SecureAsync("swapped", Guid.NewGuid(), Stop);

        Assert.Equal("swapped2", (await billing.Api.ListAsync("swapped", Stop)).Subscribers[0]);
        Assert.Equal(new SubscriberProfile { Name = "Ann", Phone = "+49 171 1234567" }, await AccountOf("swapped").GetProfileAsync(Stop));
        Assert.Equal(401, await PollAsync(phone));
        Assert.Equal(429, (await billing.SendAsync("POST", "v1/accounts/swapped2/secure", $$"""{"requestId":"{{Guid.NewGuid()}}"}""")).Status);
        Assert.Contains("reinstate the devices", await UndoAsync("fraud"), StringComparison.Ordinal);
        Assert.Equal(207, await PollAsync(phone));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Replaced_password_works_again_and_its_replacement_does_not(bool revokesAgain)
    {
        var id = revokesAgain ? "twice" : "once";
        using var staff = await AddStaffAsync($"replaces-{id}");
        var phone = await CommandLine.AddPhoneAsync(node, id);
        await staff.SendAsync("DELETE", $"subscribers/{id}/devices/phone");
        var added = await staff.SendAsync("POST", $"subscribers/{id}/devices/phone");
        var replacement = phone.With(JsonElement.Parse(added.Text).GetProperty("password").GetString());
        if (revokesAgain)
            await staff.SendAsync("DELETE", $"subscribers/{id}/devices/phone");

        await UndoAsync($"replaces-{id}");

        Assert.Equal((207, 401), (await PollAsync(phone), await PollAsync(replacement)));
        Assert.Contains("Accounts changed: 0. With actions that stay: 0.", await UndoAsync($"replaces-{id}"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task More_devices_return_than_the_account_remembers_but_none_that_the_subscriber_signed_out()
    {
        using var staff = await AddStaffAsync("sweeper");
        var (phone, account) = (await CommandLine.AddPhoneAsync(node, "family"), AccountOf("family"));
        var others = new List<DeviceCredential>();
        for (var number = 0; number < 10; number++)
            others.Add((await account.Access.AddPhoneAsync(First, $"tablet {number}", Stop)).Credential!);
        Assert.Null(await account.Access.SignOutAsync(new RequestIdSource().Next(), others[0].Device, First, Stop));
        foreach (var device in others.Select(other => other.Device).Prepend(First))
            await staff.SendAsync("DELETE", $"subscribers/family/devices/{device}");

        await UndoAsync("sweeper");

        Assert.Equal(207, await PollAsync(phone));
        var answers = await Task.WhenAll(others.Select(other => PollAsync(phone.With(other.Password))));
        Assert.Equal([401, .. Enumerable.Repeat(207, 9)], answers);
    }

    [Theory]
    [InlineData("mailed", "PUT", "profile", """{"email":"other@example.org"}""")]
    [InlineData("confirmer", "DELETE", "devices/phone", null)]
    public async Task Confirmed_address_is_a_user_name_again(string id, string method, string path, string? body)
    {
        using var staff = await AddStaffAsync($"edits-{id}");
        var (phone, account) = (await CommandLine.AddPhoneAsync(node, id), AccountOf(id));
        var profile = new SubscriberProfile { Name = "Ann", Email = $"{id}@example.org" };
        await account.SetProfileAsync(new RequestIdSource().Next(), First, profile, Stop);
        var link = (await account.Access.MakeLinkAsync(new LinkRequest(LinkPurpose.ConfirmEmail, First) { Email = profile.Email }, Stop)).Link!;
        Assert.True(await account.Access.ConfirmEmailAsync(link.Secret, First, Stop));
        Assert.Equal(204, (await staff.SendAsync(method, $"subscribers/{id}/{path}", body)).Status);

        Assert.Contains("Accounts to change: 1.", await UndoAsync($"edits-{id}", "--dry-run"), StringComparison.Ordinal);
        Assert.Null((await account.AuthenticateAsync(phone.Password!, Stop)).ConfirmedEmail);
        await UndoAsync($"edits-{id}");

        Assert.Equal(profile, await account.GetProfileAsync(Stop));
        Assert.Equal(profile.Email, (await account.AuthenticateAsync(phone.Password!, Stop)).ConfirmedEmail);
    }

    [Fact]
    public async Task Number_that_was_given_back_to_a_former_owner_returns_to_its_owner()
    {
        using var porting = await Billing.AddAsync(node, "porting", share: 1);
        using var rogue = await Billing.AddAsync(node, "reclaims", share: 1);
        var profile = new SubscriberProfile { Phone = "+49777" };
        await porting.Api.ProvisionAsync("777", new NewAccount(), Stop);
        await porting.Api.DeleteAsync("777", Stop);
        await porting.Api.RecycleAsync("777", new NewAccount { Profile = profile }, Stop);
        await rogue.Api.DeleteAsync("777.2", Stop);
        await rogue.Api.ReclaimNumberAsync("777", Stop);

        await UndoAsync("reclaims");

        Assert.True(await porting.Api.GetByNumberAsync("777", Stop) is { Id: "777.2", Status: AccountStatus.Active });
        Assert.Equal(profile, await AccountOf("777.2").GetProfileAsync(Stop));
    }

    [Fact]
    public async Task Setup_links_of_a_stolen_token_end_and_a_password_from_a_used_one_is_revoked()
    {
        using var shop = await Billing.AddAsync(node, "shop", share: 1);
        using var thief = await Billing.AddAsync(node, "thief", share: 2);
        await shop.Api.ProvisionAsync("801", new NewAccount(), Stop);
        await shop.Api.ProvisionAsync("802", new NewAccount(), Stop);
        var unused = await thief.Api.CreateLinkAsync("801", 7, Stop);
        await shop.Api.CreateLinkAsync("801", 7, Stop);
        var stolen = new Phone(node.Gateway, SubscriberId.Parse("802"), await RedeemAsync(await thief.Api.CreateLinkAsync("802", 7, Stop)));

        var revoked = await CommandLine.RunAsync(node, "operator", "revoke", "thief");
        var undone = await UndoAsync("thief");

        Assert.Matches("(?s)pim operator undo thief.*802", revoked.Output);
        Assert.Matches("(?s)801: end all open links.*802: not undone.*pim operator devices thief", undone);
        Assert.Null(await RedeemAsync(unused));
        Assert.Equal(207, await PollAsync(stolen));
        (await CommandLine.RunAsync(node, "operator", "devices", "thief", "--revoke", "--first-too")).Succeeded();
        Assert.Equal(401, await PollAsync(stolen));

        async Task<string?> RedeemAsync(SetupLink link)
        {
            Assert.True(OneTimeLink.TryParse(link.Path["/add/".Length..], out var id, out var secret));
            return (await AccountOf(id.Value).Access.RedeemAsync(secret, new RequestIdSource().Next(), Stop)).Credential?.Password;
        }
    }

    private static async Task<int> PollAsync(Phone phone) => (await phone.SyncAsync(phone.Contacts, string.Empty)).Code;

    private SubscriberClient AccountOf(string id) => node.Node.Services.GetRequiredService<PimClient>().Operator.Subscriber(SubscriberId.Parse(id));

    private async Task<Billing> AddStaffAsync(string name) =>
        new(node.NewAdministrationClient(withToken: false), await Billing.AddTokenAsync(node, name, "operator"));

    private async Task<string> UndoAsync(string name, params string[] more)
    {
        var undone = await CommandLine.RunAsync(node, ["operator", "undo", name, "--since", _since, .. more]);
        undone.Succeeded();
        return undone.Output;
    }
}
