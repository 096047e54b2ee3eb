using System.Net;
using System.Net.Http.Headers;
using System.Text.RegularExpressions;
using OrleansPim.Client;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Silo.Faults;
using OrleansPim.Silo.Security.Approvals;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Subscribers.Accounts;
using OrleansPim.Silo.Subscribers.Names;
using OrleansPim.TestKit.Browser;
using OrleansPim.Tests.Cli;
using OrleansPim.Tests.Gateway.Mail;

namespace OrleansPim.Tests.Silo.Desk;

/// <summary>Goal: each order has a reason, keeps the administration's rules, is told, and can be undone. Method: forms over HTTP at a running node.</summary>
[Trait("Category", "Slow")]
public sealed partial class DeskOrderTests(DeskNode desk) : IClassFixture<DeskNode>
{
    private static readonly (string, string?) Why = ("reason", "She called");

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory, InlineData("blank", " "), InlineData("lines", "One\nTwo")]
    public async Task Even_an_owner_has_to_say_why_and_is_asked_again(string id, string reason)
    {
        var customer = await desk.NewCustomerAsync($"why-{id}");
        using var browser = await desk.SignInAsync(desk.Node.Token);

        var asked = await browser.PressAsync(await browser.GetAsync(customer.Page), "Sign out Initial password", ("reason", reason));
        Assert.Equal((400, 0), (asked.Status, (await desk.ReadTrailAsync(customer.Id)).Count));
        await browser.PressAsync(asked, "Retry the action", Why);

        Assert.False(await customer.IsLetInAsync());
    }

    [Fact]
    public async Task Lost_phone_is_signed_out_the_customer_reads_why_and_it_is_undone_after_a_reload()
    {
        var customer = await desk.NewCustomerAsync("lost-phone");
        using var browser = await desk.SignInAsync(await desk.NewTokenAsync(name: "petra"));

        var done = await browser.PressAsync(await browser.GetAsync(customer.Page), "Sign out Initial password", ("reason", "Im Zug <b>verloren</b>, 100 %"));
        Assert.False(await customer.IsLetInAsync());
        await browser.PressAsync(await browser.GetAsync(done.Address), "Undo", ("reason", "Found"));

        Assert.NotNull((await customer.Subscriber.AuthenticateAsync(customer.Password, Stop)).Device);
        Assert.Equal(
            [("revoke-device", "phone", "Im Zug <b>verloren</b>, 100 %"), ("return-device", "phone", "Found")],
            (await customer.ReadOrdersAsync()).Where(order => order.Kind != AccountOrderKinds.LastUse).Select(order => (order.Kind, order.Device, order.Why)));
        Assert.True((await desk.ReadTrailAsync(customer.Id))[0] is { By: "petra", Role: OperatorRole.Support, What: "revoke the device phone" });
        Assert.DoesNotContain("<b>", done.Html, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Customer_reads_order_and_reason_on_their_own_page_and_not_who_gave_it()
    {
        var customer = await desk.NewCustomerAsync("told");
        var laptop = await customer.AddDeviceAsync("laptop");
        await customer.AddContactsAsync(1);
        using var browser = await desk.SignInAsync(await desk.NewTokenAsync(name: "nameless"));
        await browser.PressAsync(await browser.GetAsync(customer.Page), "Sign out Initial password", ("reason", "Left on the train"));
        using var own = new FormClient(desk.Node.Gateway);
        await own.SignInAsync(laptop.Id, laptop.Password);

        var history = await own.GetAsync("/history");

        Assert.Matches("(?i)Support signed out Initial password.*Left on the train", history.Text);
        Assert.Matches("(?i)Initial password was last used (today|yesterday) at", history.Text);
        Assert.DoesNotContain("nameless", history.Html, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Double_click_is_one_order_one_link_and_one_mail()
    {
        var customer = await desk.NewCustomerAsync("double-click");
        using var browser = await desk.SignInAsync();
        var page = await browser.GetAsync(customer.Page);

        var answers = await Task.WhenAll(browser.PressAsync(page, "Send to", Why), browser.PressAsync(page, "Send to", Why));
        var late = await browser.PressAsync(page, "Send to", Why);

        Assert.Single(answers.Append(late).Select(answer => answer.Address).Distinct());
        Assert.Single(await desk.ReadTrailAsync(customer.Id));
        Assert.Single((await customer.Subscriber.Access.GetAsync(Stop)).Links);
        await desk.ReadMailAsync("double-click@example.org");
    }

    [Fact]
    public async Task Form_that_is_sent_again_after_it_was_undone_is_meant_anew()
    {
        var customer = await desk.NewCustomerAsync("back-button");
        using var browser = await desk.SignInAsync();
        var page = await browser.GetAsync(customer.Page);

        await browser.PressAsync(await browser.PressAsync(page, "Sign out Initial password", Why), "Undo", Why);
        await browser.PressAsync(page, "Sign out Initial password", Why);

        Assert.False(await customer.IsLetInAsync());
    }

    [Fact]
    public async Task Order_that_changes_nothing_is_not_noted_down()
    {
        var customer = await desk.NewCustomerAsync("two-tabs");
        using var browser = await desk.SignInAsync();
        var (one, other) = (await browser.GetAsync(customer.Page), await browser.GetAsync(customer.Page));

        await browser.PressAsync(one, "Sign out Initial password", Why);
        var second = await browser.PressAsync(other, "Sign out Initial password", Why);

        Assert.Equal(409, second.Status);
        Assert.Single(await customer.ReadOrdersAsync(), order => order.Kind != AccountOrderKinds.LastUse);
    }

    [Fact]
    public async Task Mailed_link_gives_the_account_and_the_desk_never_sees_it()
    {
        var customer = await desk.NewCustomerAsync("forgetful");
        await customer.Subscriber.SetProfileAsync(NewRequest(), new DeviceId("phone"), await customer.Subscriber.GetProfileAsync(Stop) with { Language = "de" }, Stop);
        using var browser = await desk.SignInAsync(await desk.NewTokenAsync(name: "sender"));

        var done = await browser.PostAsync($"{customer.Page}/links/account/mail", ("request", "1"), ("reason", "Forgot it"));
        var mail = await desk.ReadMailAsync("forgetful@example.org");

        Assert.Equal("Ihr Link für ein neues Passwort", mail.Subject);
        Assert.DoesNotContain("/add/", done.Html, StringComparison.Ordinal);
        Assert.True(await RedeemAsync(customer, mail.TextBody!) is { IsByStaff: false, OwnsAccount: true });
        Assert.DoesNotContain(customer.Id, await ListPasswordsAsync("sender"), StringComparison.Ordinal);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Customer_whose_address_a_thief_replaced_owns_the_secured_account_again(bool isDeleted)
    {
        var customer = await desk.NewCustomerAsync(isDeleted ? "robbed-and-deleted" : "robbed", "Nora Robbed");
        await customer.Subscriber.SetProfileAsync(NewRequest(), new DeviceId("phone"), new() { Name = "Eve", Email = "eve@example.org" }, Stop);
        if (isDeleted)
            await customer.Subscriber.DeleteAccountAsync(Stop);
        using var browser = await desk.SignInAsync();

        var secured = await browser.PressAsync(await browser.GetAsync(customer.Page), "Sign everybody out", Why);
        if (isDeleted)
            await customer.Subscriber.ReturnAccountAsync(Stop);
        var review = await browser.GetAsync($"{customer.Page}/security");
        await browser.PostAsync($"{customer.Page}/links/account/mail", ("request", "1"), ("reason", "Stolen"));

        Assert.StartsWith("Account secured", secured.Notice, StringComparison.Ordinal);
        Assert.False(await customer.IsLetInAsync());
        Assert.Contains("Name changed from Nora Robbed to Eve", review.Text, StringComparison.Ordinal);
        Assert.Contains($"changed from {customer.Id}@example.org to eve@example.org", review.Text, StringComparison.Ordinal);
        Assert.True(await RedeemAsync(customer, (await desk.ReadMailAsync($"{customer.Id}@example.org")).TextBody!) is { OwnsAccount: true });
    }

    [Fact]
    public async Task Link_owns_an_account_without_an_owner_once_a_second_person_has_approved_it()
    {
        var customer = await desk.NewCustomerAsync("ownerless");
        var stolen = await customer.Subscriber.Access.MakeLinkAsync(new LinkRequest(LinkPurpose.Account, new DeviceId("phone")), Stop);
        await customer.Subscriber.Access.RedeemAsync(stolen.Link!.Secret, NewRequest(), Stop);
        using var browser = await desk.SignInAsync(await desk.NewTokenAsync(name: "giver"));
        Assert.Equal(409, (await browser.PostAsync($"{customer.Page}/links/ownership", ("request", "1"), ("reason", "Stolen"))).Status);
        await browser.PressAsync(await browser.GetAsync(customer.Page), "Sign everybody out", Why);

        var waiting = await browser.PressAsync(await browser.GetAsync($"{customer.Page}/security"), "Request an ownership link", Why);
        Assert.Equal((412, 0), (waiting.Status, (await customer.Subscriber.Access.GetAsync(Stop)).Links.Count));
        await desk.Get<ApprovalStore>().ApproveAsync(Approval().Match(waiting.Text).Groups[1].Value, "olga", Stop);
        var shown = await browser.PressAsync(waiting, "Retry the action");

        Assert.Equal(412, (await browser.PostAsync($"{customer.Page}/links/ownership", ("request", "2"), ("reason", "Stolen"))).Status);
        Assert.Equal(0, await customer.Subscriber.Access.WithdrawStaffLinksAsync("colleague", null, Stop));
        Assert.True(await RedeemAsync(customer, shown.Notice) is { OwnsAccount: true });
        Assert.Contains(customer.Id, await ListPasswordsAsync("giver"), StringComparison.Ordinal);
        Assert.Contains("Sign out Account password", (await browser.GetAsync(customer.Page)).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Account_whose_password_a_reset_has_ended_can_get_an_ownership_link()
    {
        var customer = await desk.NewCustomerAsync("locked-out");
        var access = customer.Subscriber.Access;
        var reset = new LinkRequest(LinkPurpose.Account, DeviceId.Administration) { IsSeenByStaff = true };
        foreach (var request in new[] { new LinkRequest(LinkPurpose.Account, new DeviceId("phone")), reset })
            await access.RedeemAsync((await access.MakeLinkAsync(request, Stop)).Link!.Secret, NewRequest(), Stop);
        using var browser = await desk.SignInAsync();

        var waiting = await browser.PressAsync(await browser.GetAsync($"{customer.Page}/security"), "Request an ownership link", Why);

        Assert.Equal(412, waiting.Status);
    }

    [Fact]
    public async Task Support_blocks_single_sign_on_and_decides_which_identity_is_the_customers()
    {
        var customer = await desk.NewCustomerAsync("swapped");
        using var browser = await desk.SignInAsync();
        Assert.Null(await SignInAsync("first"));

        await browser.PressAsync(await browser.GetAsync(customer.Page), "Also block", Why);
        Assert.Equal(ProviderRefusal.OtherIdentity, await SignInAsync("second"));
        var block = (await desk.ReadTrailAsync(customer.Id)).First(order => order.Kind == AccountOrderKinds.Secure);
        var actions = await ActionHistory.ReadAsync(desk.Get<AuditLog>(), new UndoPeriod(block.By, block.At, Until: null), after: null, Stop);
        var undo = await desk.Get<ActionUndo>().RunAsync(SubscriberId.Parse(customer.Id), actions[customer.Id], isDryRun: true, Stop);
        Assert.Contains(undo.Left, line => line.Contains("single sign-on stays blocked", StringComparison.Ordinal));
        await ReviewAsync("Allow single sign-on");
        Assert.Equal((ProviderRefusal.OtherIdentity, null), (await SignInAsync("first"), await SignInAsync("second")));
        await ReviewAsync("That was the customer");
        await ReviewAsync("Not the customer");

        Assert.Equal((ProviderRefusal.OtherIdentity, null), (await SignInAsync("second"), await SignInAsync("first")));

        async Task ReviewAsync(string button) =>
            Assert.Equal(200, (await browser.PressAsync(await browser.GetAsync($"{customer.Page}/security"), button, Why)).Status);

        async Task<ProviderRefusal?> SignInAsync(string subject)
        {
            var now = desk.Get<TimeProvider>().GetUtcNow();
            return (await customer.Subscriber.Access.SignInByProviderAsync(new ProviderSignIn("https://login.example", subject, now, now), Stop)).Refusal;
        }
    }

    [Fact]
    public async Task Mail_that_is_refused_is_not_said_to_be_on_its_way()
    {
        var customer = await desk.NewCustomerAsync(MailServer.Unknown.Split('@')[0]);
        using var browser = await desk.SignInAsync();

        var answer = await browser.PressAsync(await browser.GetAsync(customer.Page), "Send to", Why);

        Assert.Equal((502, true), (answer.Status, answer.Text.StartsWith("The email could not be sent", StringComparison.Ordinal)));
        Assert.Empty((await customer.Subscriber.Access.GetAsync(Stop)).Links);
    }

    [Fact]
    public async Task Mail_that_gets_4xx_is_queued_and_shown_as_delayed()
    {
        var customer = await desk.NewCustomerAsync(MailServer.Busy.Split('@')[0]);
        using var browser = await desk.SignInAsync();

        var answer = await browser.PressAsync(await browser.GetAsync(customer.Page), "Send to", Why);

        Assert.Contains($"The email to {MailServer.Busy} is delayed", answer.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("/add/", answer.Html, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Link_to_an_address_that_the_subscriber_never_confirmed_counts_as_a_password_that_staff_made()
    {
        var customer = await desk.NewCustomerAsync("mistyping");
        await customer.Subscriber.SetProfileAsync(NewRequest(), new DeviceId("phone"), new() { Email = "stranger@example.org" }, Stop);
        using var browser = await desk.SignInAsync();

        await browser.PostAsync($"{customer.Page}/links/account/mail", ("request", "1"), ("reason", "Forgot it"));

        Assert.True(await RedeemAsync(customer, (await desk.ReadMailAsync("stranger@example.org")).TextBody!) is { IsByStaff: true, OwnsAccount: false });
    }

    [Fact]
    public async Task Link_to_an_address_that_staff_typed_counts_as_a_password_that_staff_made()
    {
        var customer = await desk.NewCustomerAsync("redirected");
        using var browser = await desk.SignInAsync(await desk.NewTokenAsync(name: "typist"));
        using var colleague = await desk.SignInAsync();

        await browser.PressAsync(await browser.GetAsync($"{customer.Page}/profile"), "Save", ("email", "typed@example.org"), Why);
        Assert.Equal("The email address of your account was changed", (await desk.ReadMailAsync("redirected@example.org")).Subject);
        await colleague.PostAsync($"{customer.Page}/links/account/mail", ("request", "1"), ("reason", "Forgot it"));

        Assert.True(await RedeemAsync(customer, (await desk.ReadMailAsync("typed@example.org")).TextBody!) is { IsByStaff: true, OwnsAccount: false });
        Assert.Contains(customer.Id, await ListPasswordsAsync("typist"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Shown_link_is_for_who_made_it_counts_as_made_by_staff_and_is_undone()
    {
        var customer = await desk.NewCustomerAsync("shown-link");
        using var browser = await desk.SignInAsync(await desk.NewTokenAsync(name: "reader"));
        using var colleague = await desk.SignInAsync();

        var first = await browser.PressAsync(await browser.GetAsync(customer.Page), "Show the link", Why);
        Assert.Empty((await colleague.GetAsync(first.Address)).Notice);
        var second = await browser.PostAsync($"{customer.Page}/links/account/show", ("request", "1"), ("reason", "Forgot it"));
        Assert.StartsWith("Link revoked", (await browser.PressAsync(first, "Undo", Why)).Notice, StringComparison.Ordinal);
        Assert.False(await WorksAsync(customer, first.Notice));

        Assert.True(await RedeemAsync(customer, second.Notice) is { IsByStaff: true, OwnsAccount: false });
        Assert.Contains(customer.Id, await ListPasswordsAsync("reader"), StringComparison.Ordinal);
        Assert.Contains("password issued by support", (await browser.GetAsync(customer.Page)).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Revoking_an_operator_ends_the_links_that_this_operator_has_seen_and_no_others()
    {
        var customer = await desk.NewCustomerAsync("left-behind");
        var unused = desk.Get<PimClient>().Operator.Subscriber(SubscriberId.Parse("never-used"));
        await unused.ProvisionAsync(new ProvisionRequest { RequestId = NewRequest(), Device = new("phone"), LinkLifetime = TimeSpan.FromDays(1) }, Stop);
        var token = await desk.NewTokenAsync(OperatorRole.Operator, "leaver");
        using FormClient leaver = await desk.SignInAsync(token), colleague = await desk.SignInAsync();
        using var routes = desk.Node.NewAdministrationClient(withToken: false);
        routes.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        (await routes.PostAsJsonAsync("/admin/reissue-links?days=30", (string[])["never-used", "nobody"], Stop)).EnsureSuccessStatusCode();
        var seen = await leaver.PostAsync($"{customer.Page}/links/account/show", ("request", "1"), ("reason", "Forgot it"));
        var other = await colleague.PostAsync($"{customer.Page}/links/account/show", ("request", "1"), ("reason", "Forgot it"));
        await leaver.PostAsync($"{customer.Page}/links/account/mail", ("request", "2"), ("reason", "Forgot it"));
        var mailed = await desk.ReadMailAsync("left-behind@example.org");

        Assert.Equal(0, (await CommandLine.RunAsync(desk.Node, "operator", "revoke", "leaver")).ExitCode);

        Assert.False(await WorksAsync(customer, seen.Notice));
        Assert.Equal((true, true), (await WorksAsync(customer, other.Notice), await WorksAsync(customer, mailed.TextBody!)));
        Assert.Empty((await unused.Access.GetAsync(Stop)).Links);
    }

    [Fact]
    public async Task Revoking_a_person_without_a_stored_token_ends_their_links_too()
    {
        const string Name = "sam@company.example";
        var customer = await desk.NewCustomerAsync("helped-by-sso");
        var now = desk.Get<TimeProvider>().GetUtcNow();
        var action = new AuditRecord(Guid.NewGuid(), now, Name, OperatorRole.Support, "show a link for a further phone", "POST /desk", "Called", [customer.Id]);
        await desk.Get<AuditWriter>().AddAsync(action with { IsTold = true, Kind = AccountOrderKinds.SendLink }, Stop);
        var request = new LinkRequest(LinkPurpose.Phone, DeviceId.Administration) { IsSeenByStaff = true, SeenBy = Name };
        Assert.NotNull((await customer.Subscriber.Access.MakeLinkAsync(request, Stop)).Link);

        Assert.Equal(3, (await CommandLine.RunAsync(desk.Node, "operator", "revoke", Name)).ExitCode);

        Assert.Empty((await customer.Subscriber.Access.GetAsync(Stop)).Links);
    }

    [Fact]
    public async Task Correction_keeps_what_was_typed_and_what_the_customer_changed_meanwhile_and_is_undone()
    {
        var customer = await desk.NewCustomerAsync("corrected", "Nora Lindgern", "+46 70 111");
        using var browser = await desk.SignInAsync();
        var form = await browser.GetAsync($"{customer.Page}/profile");
        var own = await customer.Subscriber.GetProfileAsync(Stop) with { Phone = "+46 70 222" };
        await customer.Subscriber.SetProfileAsync(NewRequest(), new DeviceId("phone"), own, Stop);

        var wrong = await browser.PressAsync(form, "Save", ("name", "Nora Lindgren"), ("email", "nora"), Why);
        Assert.Equal((400, 0), (wrong.Status, (await customer.ReadOrdersAsync()).Count));
        var done = await browser.PressAsync(wrong, "Save", ("email", "nora@example.org"));
        Assert.Equal(own with { Name = "Nora Lindgren", Email = "nora@example.org" }, await customer.Subscriber.GetProfileAsync(Stop));
        await desk.ReadMailAsync("corrected@example.org");
        await browser.PressAsync(done, "Undo", Why);
        await desk.ReadMailAsync("nora@example.org");

        var info = await customer.Subscriber.GetInfoAsync(ReadConsistency.Bounded, Stop);
        Assert.Equal((own, false), (info.Profile, info.IsEmailByStaff));
    }

    [Fact]
    public async Task Only_an_operator_changes_the_number_which_frees_the_old_one_and_is_undone()
    {
        var customer = await desk.NewCustomerAsync("46705550");
        await desk.NewCustomerAsync("46705551");
        using var support = await desk.SignInAsync();
        using var browser = await desk.SignInAsync(await desk.NewTokenAsync(OperatorRole.Operator));
        var form = await browser.GetAsync($"{customer.Page}/profile");

        var denied = await support.PostAsync($"{customer.Page}/number", ("request", "1"), ("reason", "Called"), ("phone", "+46705552"));
        var national = await browser.PressAsync(form, "Set the number", ("phone", "070 5552"), Why);
        var taken = await browser.PressAsync(form, "Set the number", ("phone", "+46 70 5551"), Why);
        Assert.Equal((403, 400, 409, 0), (denied.Status, national.Status, taken.Status, (await customer.ReadOrdersAsync()).Count));
        Assert.Contains("The account 46705551 has this number", taken.Text, StringComparison.Ordinal);

        var done = await browser.PressAsync(form, "Set the number", ("phone", "+46 (0)70 5552"), Why);
        Assert.Equal((null, customer.Id), (await FindHolderAsync("46705550"), await FindHolderAsync("46705552")));
        Assert.Equal("46705550", Assert.Single(await desk.ReadTrailAsync(customer.Id)).Before!.Number);
        var now = desk.Get<TimeProvider>().GetUtcNow();
        var stranger = new ProviderSignIn("https://login.example", "stranger", now, now);
        Assert.Null((await customer.Subscriber.Access.SignInByProviderAsync(stranger, Stop)).Refusal);

        await browser.PressAsync(done, "Undo", Why);
        Assert.Null((await customer.Subscriber.GetInfoAsync(ReadConsistency.Linearizable, Stop)).SignIn?.ProviderIdentity);
        Assert.Equal((customer.Id, null), (await FindHolderAsync("46705550"), await FindHolderAsync("46705552")));

        async Task<string?> FindHolderAsync(string number) =>
            (await desk.Get<PimClient>().Operator.FindByNumberAsync(SubscriberId.Parse(number), Stop))?.Id.Value;
    }

    [Fact]
    public async Task Stored_account_with_two_numbers_is_reported_and_found_by_both_until_an_operator_chooses()
    {
        var request = new ProvisionRequest { RequestId = NewRequest(), Device = new DeviceId("phone"), Profile = new() { Phone = "+46 71 444 44 44" } };
        var account = desk.Get<PimClient>().Operator.Subscriber(SubscriberId.Parse("twofold"));
        await desk.Get<NumberAssignment>().GiveAsync(
            account.Id, "46723333333", number => account.ProvisionAsync(request with { Number = number }, Stop), Stop);
        using var browser = await desk.SignInAsync(await desk.NewTokenAsync(OperatorRole.Operator));

        var opened = await browser.GetAsync("/desk?q=%2B46723333333");
        var listed = await browser.GetAsync("/desk?q=%2B46714444444");
        Assert.Equal("/desk/twofold", opened.Address);
        Assert.Matches(@"twofold · \+46723333333 .*another number: \+46 71 444 44 44", opened.Text);
        Assert.Matches(@"No exact match .*another number: \+46 71 444 44 44", listed.Text);
        Assert.Contains("The account twofold has the number 46723333333, but its profile has +46 71 444 44 44.", await CheckAsync(), StringComparison.Ordinal);

        await browser.PressAsync(await browser.GetAsync("/desk/twofold/profile"), "Save", ("name", "Tove"), Why);
        Assert.Equal("+46 71 444 44 44", (await account.GetProfileAsync(Stop)).Phone);
        var form = await browser.GetAsync("/desk/twofold/profile");
        Assert.Equal(400, (await browser.PressAsync(form, "Set the number", Why)).Status);
        var done = await browser.PressAsync(form, "Set the number", ("phone", "+46723333333"), Why);

        Assert.Contains("+46 71 444 44 44 was removed from the profile.", done.Notice, StringComparison.Ordinal);
        Assert.DoesNotContain("twofold", await CheckAsync(), StringComparison.Ordinal);

        async Task<string> CheckAsync() => (await CommandLine.RunAsync(desk.Node, "subscriber", "check-numbers")).Output;
    }

    [Fact]
    public async Task Phone_that_a_number_change_replaces_is_reported_and_logged_and_has_no_undo()
    {
        var noted = await desk.NewCustomerAsync("noted", phone: "+46 73 111 11 11");
        await desk.NewCustomerAsync("10001", phone: "+46 73 222 22 22");
        using var browser = await desk.SignInAsync(await desk.NewTokenAsync(OperatorRole.Operator));

        var done = await browser.PressAsync(await browser.GetAsync($"{noted.Page}/profile"), "Set the number", Why);
        var changed = await CommandLine.RunAsync(desk.Node, "subscriber", "number", "10001", "+46733333333");

        Assert.StartsWith("The account’s number is +46731111111", done.Notice, StringComparison.Ordinal);
        Assert.DoesNotContain("Undo", done.Notice, StringComparison.Ordinal);
        Assert.Contains("+46 73 222 22 22", changed.Error, StringComparison.Ordinal);
        Assert.Contains(await desk.ReadTrailAsync("10001"), action => action.Before?.Phone == "+46 73 222 22 22");
    }

    [Theory, InlineData("plundered", "Restore and secure", false, false), InlineData("regretful", "Restore with its passwords", true, false)]
    [InlineData("interrupted", "Restore and secure", false, true)]
    public async Task Deleted_account_is_found_and_returned(string id, string button, bool isLetIn, bool isRetry)
    {
        var customer = await desk.NewCustomerAsync(id, $"Ylva {id}sson");
        await customer.AddContactsAsync(2);
        await customer.Subscriber.DeleteAccountAsync(Stop);
        if (isRetry)
            await customer.Subscriber.Access.SecureAsync(NewRequest(), DeviceId.Administration, Stop);
        using var browser = await desk.SignInAsync();

        var page = await browser.GetAsync($"/desk?q={id}sson");
        Assert.Matches($"Ylva {id}sson .*{id}@example.org .*This account was deleted", page.Text);
        var done = await browser.PressAsync(page, button, Why);

        Assert.StartsWith("Account restored", done.Notice, StringComparison.Ordinal);
        Assert.Equal((isLetIn, 2), (await customer.IsLetInAsync(), await customer.CountAsync(CollectionId.Contacts)));
        Assert.Equal(AccountStatus.Active, (await customer.Subscriber.GetInfoAsync(ReadConsistency.Linearizable, Stop)).Status);
        Assert.Equal(AccountOrderKinds.ReturnAccount, Assert.Single(await customer.ReadOrdersAsync()).Kind);
    }

    [Fact]
    public async Task Mass_deletion_is_brought_back_once_and_that_is_undone()
    {
        var customer = await desk.NewCustomerAsync("wiped");
        await customer.AddContactsAsync(30);
        await customer.DeleteContactsAsync(25);
        using var browser = await desk.SignInAsync();
        var page = await browser.GetAsync(customer.Page);

        var done = await browser.PressAsync(page, "Restore 25 contacts", Why);
        Assert.Equal(30, await customer.CountAsync(CollectionId.Contacts));
        Assert.StartsWith("25 contacts restored", done.Notice, StringComparison.Ordinal);
        Assert.DoesNotContain("Restore 25", done.Text, StringComparison.Ordinal);
        await customer.AddContactsAsync(1, "later");
        var undone = await browser.PressAsync(done, "Undo", Why);

        Assert.StartsWith("This undo deleted 25 contacts", undone.Notice, StringComparison.Ordinal);
        Assert.Equal(6, await customer.CountAsync(CollectionId.Contacts));
        Assert.Equal(["restore", "undo"], (await customer.ReadOrdersAsync()).Select(order => order.Kind));
    }

    [Fact]
    public async Task Offer_shows_one_number_which_is_what_is_missing_now()
    {
        var customer = await desk.NewCustomerAsync("wiped-twice");
        await customer.AddContactsAsync(25);
        await customer.DeleteContactsAsync(25);
        using var browser = await desk.SignInAsync();
        await browser.PressAsync(await browser.GetAsync(customer.Page), "Restore 25 contacts", Why);

        await customer.DeleteContactsAsync(22);

        Assert.Matches("deleted 22 contacts .*still missing: 22\\. .*Contacts 3 25 .*Restore 22 contacts", (await browser.GetAsync(customer.Page)).Text);
    }

    [Fact]
    public async Task One_collection_is_brought_back_as_it_was_previewed()
    {
        var customer = await desk.NewCustomerAsync("one-collection");
        await customer.AddContactsAsync(3);
        await customer.AddEventAsync("party", "Europe/Stockholm");
        await customer.DeleteContactsAsync(2);
        await customer.DeleteEventAsync("party");
        using var browser = await desk.SignInAsync();

        var all = await browser.PressAsync(await browser.GetAsync($"{customer.Page}/back"), "Update preview", ("day", "2020-01-01"));
        var one = await browser.PressAsync(all, "Update preview", ("collection", "addressBook/contacts"));
        Assert.Contains("Contacts 1 2 none Events, tasks 0 1 none", all.Text, StringComparison.Ordinal);
        Assert.Equal((1, 0), (await customer.CountAsync(CollectionId.Contacts), (await customer.ReadOrdersAsync()).Count));
        await browser.PressAsync(one, "Restore 2 contacts", Why);

        Assert.Equal((3, 0), (await customer.CountAsync(CollectionId.Contacts), await customer.CountAsync(CollectionId.Calendar)));
    }

    [Fact]
    public async Task Going_back_keeps_newer_photos()
    {
        var customer = await desk.NewCustomerAsync("photos");
        await customer.AddContactsAsync(2);
        await customer.AddPhotoAsync("beach");
        using var browser = await desk.SignInAsync();

        var preview = await browser.GetAsync($"{customer.Page}/back?day=2020-01-01&what=all");
        await browser.PressAsync(preview, "Undo these changes", Why);

        Assert.Contains("1 newer photo will be kept.", preview.Text, StringComparison.Ordinal);
        Assert.Equal((0, 1), (await customer.CountAsync(CollectionId.Contacts), await customer.CountAsync(CollectionId.Photos)));
    }

    [Fact]
    public async Task Result_of_an_undo_says_what_was_skipped()
    {
        var customer = await desk.NewCustomerAsync("skipped");
        await customer.AddContactsAsync(2);
        await customer.AddEventAsync("party", "Europe/Stockholm");
        await customer.DeleteContactsAsync(2);
        await customer.DeleteEventAsync("party");
        using var browser = await desk.SignInAsync();
        var restored = await browser.PressAsync(await browser.GetAsync($"{customer.Page}/back?day=2020-01-01"), "Restore 2 contacts", Why);
        await customer.AddEventAsync("party", "Europe/London");

        var undone = await browser.PressAsync(restored, "Undo", Why);

        Assert.Contains("1 item was skipped", undone.Text, StringComparison.Ordinal);
        Assert.Contains("Left out: calendar/party", undone.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Desk_names_collections_and_merges_and_restores_no_merged_duplicate()
    {
        var customer = await desk.NewCustomerAsync("merged");
        await customer.AddContactsAsync(3);
        await customer.AddContactsAsync(3, "copy");
        using FormClient portal = new(desk.Node.Gateway), browser = await desk.SignInAsync();
        await portal.SignInAsync(customer.Id, customer.Password);
        await portal.PressAsync(await portal.GetAsync("/collections"), "Create", ("title", "Family <3"));
        await portal.PressAsync(await portal.GetAsync("/contacts/same"), "Merge all 3");
        await customer.DeleteContactsAsync(1);

        var preview = await browser.GetAsync($"{customer.Page}/back?day=2020-01-01");
        Assert.All(["Calendar “Family <3”", "Default task list"], name => Assert.Contains(name, preview.Text, StringComparison.Ordinal));
        Assert.Contains("3 duplicates merged", (await browser.GetAsync(customer.Page)).Text, StringComparison.Ordinal);
        await browser.PressAsync(preview, "Restore 1 contact", Why);

        Assert.Equal(3, await customer.CountAsync(CollectionId.Contacts));
    }

    [Fact]
    public async Task One_day_is_brought_back_and_what_went_on_other_days_stays_away()
    {
        await using var own = new DeskNode { MoreArguments = ["--Pim:Faults:Allowed=true"] };
        await own.InitializeAsync();
        var (customer, clock) = (await own.NewCustomerAsync("one-day"), own.Get<ShiftedClock>());
        await customer.AddContactsAsync(3);
        string[] events = ["before", "after"];
        foreach (var name in events)
            await customer.AddEventAsync(name, "Europe/Stockholm");
        await customer.DeleteEventAsync("before");
        var noon = new DateTimeOffset(DateTime.UtcNow.Date.AddDays(2).AddHours(12), TimeSpan.Zero);
        clock.Offset = noon - DateTimeOffset.UtcNow;
        await customer.DeleteContactsAsync(2);
        clock.Offset += TimeSpan.FromDays(1);
        await customer.DeleteEventAsync("after");
        using var browser = await own.SignInAsync();

        await browser.PressAsync(await browser.GetAsync($"{customer.Page}/back?day={noon:yyyy-MM-dd}&reach=only"), "Restore 2 contacts", Why);

        Assert.Equal((3, 0), (await customer.CountAsync(CollectionId.Contacts), await customer.CountAsync(CollectionId.Calendar)));
    }

    /// <summary>Support needs one owner; of two owners, each needs the other.</summary>
    [Theory, InlineData("support"), InlineData("owner")]
    public async Task Desk_and_routes_count_towards_one_limit_beyond_which_a_second_person_agrees(string role)
    {
        await using var own = new DeskNode { MoreArguments = ["--Pim:Admin:AccountsPerHour=2"] };
        await own.InitializeAsync();
        var (first, second, third) = (await own.NewCustomerAsync("first"), await own.NewCustomerAsync("second"), await own.NewCustomerAsync("third"));
        var token = await own.NewTokenAsync(NeededRole.Find(role)!.Value);
        using var browser = await own.SignInAsync(token);
        Assert.DoesNotContain("You have helped", (await browser.GetAsync("/desk")).Text, StringComparison.Ordinal);
        await own.NewTokenAsync(OperatorRole.Owner, "olga");
        using var routes = own.Node.NewAdministrationClient(withToken: false);
        routes.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        routes.DefaultRequestHeaders.Add("Pim-Reason", "called");

        Assert.Equal(HttpStatusCode.NoContent, (await routes.DeleteAsync($"/admin/subscribers/{first.Id}/devices/phone", Stop)).StatusCode);
        await browser.PressAsync(await browser.GetAsync($"{second.Page}/profile"), "Save", ("email", "other@example.org"), Why);
        Assert.Equal(role == "support", (await browser.GetAsync("/desk")).Text.Contains("You have helped 2 customers", StringComparison.Ordinal));
        var waiting = await browser.PressAsync(await browser.GetAsync(third.Page), "Show the link", Why);
        Assert.Equal((412, 0), (waiting.Status, (await third.Subscriber.Access.GetAsync(Stop)).Links.Count));
        Assert.Equal(HttpStatusCode.PreconditionFailed, (await routes.DeleteAsync($"/admin/subscribers/{third.Id}/devices/phone", Stop)).StatusCode);
        Assert.NotNull(await own.Get<ApprovalStore>().ApproveAsync(Approval().Match(waiting.Text).Groups[1].Value, "olga", Stop));

        Assert.StartsWith("Give this link", (await browser.PressAsync(waiting, "Retry the action")).Notice, StringComparison.Ordinal);
        Assert.Equal("She called", Assert.Single(await third.ReadOrdersAsync()).Why);
    }

    private static RequestId NewRequest() => new(Guid.NewGuid());

    private static async Task<bool> WorksAsync(DeskCustomer customer, string text) =>
        await customer.Subscriber.Access.FindLinkAsync(DeskNode.SecretIn(text), Stop) is not null;

    private static async Task<DeviceInfo> RedeemAsync(DeskCustomer customer, string text)
    {
        var device = (await customer.Subscriber.Access.RedeemAsync(DeskNode.SecretIn(text), NewRequest(), Stop)).Credential!.Device;
        return (await customer.Subscriber.Access.GetAsync(Stop)).Devices.Single(one => one.Id == device);
    }

    /// <summary>What has to be ended when this person leaves.</summary>
    private async Task<string> ListPasswordsAsync(string name) => (await CommandLine.RunAsync(desk.Node, "operator", "devices", name)).Output;

    [GeneratedRegex("pim approve ([0-9a-f]+)")]
    private static partial Regex Approval();
}
