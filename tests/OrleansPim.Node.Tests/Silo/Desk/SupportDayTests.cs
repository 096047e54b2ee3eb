using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Identity;
using OrleansPim.TestKit.Browser;
using OrleansPim.Tests.Browser;
using OrleansPim.Tests.Portal;

namespace OrleansPim.Tests.Silo.Desk;

/// <summary>
/// Goal: the five calls of a support day take few pages and keys, and every page can be used by everybody. Method: Chromium by keyboard, with axe-core.
/// Each call prints its figures; its seconds leave out the inspections, and nothing is asserted of them.
/// </summary>
public sealed class SupportDayTests(DeskNode desk, SharedChromium chromium) : IClassFixture<DeskNode>, IClassFixture<SharedChromium>
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact, Trait("Category", "Slow")]
    public async Task My_contacts_are_gone()
    {
        var customer = await desk.NewCustomerAsync("nora", "Nora Lindgren", "+46 70 123 45 67");
        await desk.NewCustomerAsync("jonas", "Jonas Lindgren");
        var (laptop, old) = (await customer.AddDeviceAsync("laptop"), await customer.AddDeviceAsync("old-phone"));
        await customer.AddContactsAsync(62);
        await laptop.AddEventAsync("choir", "Europe/Stockholm");
        await old.DeleteContactsAsync(46);
        await laptop.AddEventAsync("dentist", "Europe/Stockholm");
        var call = await Call.TakeAsync(desk, chromium);

        await call.SearchAsync("lindgren");
        await call.InspectAsync("desk-search");
        await call.Person.FollowAsync("Nora Lindgren");
        await call.InspectAsync("desk-customer");
        await call.OrderAsync("She called and asked for it");

        await call.EndAsync("46 contacts restored", "desk-done", pages: 3);
        Assert.Equal(62, await customer.CountAsync(CollectionId.Contacts));
    }

    [Theory, InlineData("tomas", "Tomas Ek", "Set up a phone", LinkPurpose.Phone), InlineData("ulla", "Ulla Berg", "Reset password", LinkPurpose.Account)]
    [Trait("Category", "Slow")]
    public async Task I_have_a_new_phone_or_forgot_my_password(string id, string name, string row, LinkPurpose purpose)
    {
        var customer = await desk.NewCustomerAsync(id, name);
        var call = await Call.TakeAsync(desk, chromium);

        await call.SearchAsync($"{id}@example.org");
        await call.Person.JumpAsync("Devices");
        await call.Person.ToggleAsync(row);
        await call.OrderAsync("Called, and knew the last invoice");

        await call.EndAsync($"Link sent to {id}@example.org", "desk-link", pages: 2);
        var secret = DeskNode.SecretIn((await desk.ReadMailAsync($"{id}@example.org")).TextBody!);
        Assert.Equal(purpose, (await customer.Subscriber.Access.FindLinkAsync(secret, Stop))!.Purpose);
        using var browser = new FormClient(desk.Node.Gateway);
        Assert.Equal(200, (await browser.GetAsync(new OneTimeLink(customer.Subscriber.Id, secret, default).Path)).Status);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task I_lost_my_phone()
    {
        var customer = await desk.NewCustomerAsync("vera", "Vera Holm", "+46 73 987 65 43");
        var laptop = await customer.AddDeviceAsync("laptop");
        await customer.AddContactsAsync(3);
        var call = await Call.TakeAsync(desk, chromium);

        await call.SearchAsync("073 987 65 43");
        await call.Person.JumpAsync("Devices");
        await call.Person.ToggleAsync("Initial password");
        await call.OrderAsync("Left on the train");

        await call.EndAsync("Initial password signed out", "desk-signed-out", pages: 2);
        Assert.Matches("Initial password was last used (today|yesterday) at", await call.Person.ReadAsync());
        Assert.Null((await customer.Subscriber.AuthenticateAsync(customer.Password, Stop)).Device);
        Assert.True(await laptop.IsLetInAsync());
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Everybody_is_there_twice()
    {
        var customer = await desk.NewCustomerAsync("wilma", "Wilma Strand");
        await customer.AddContactsAsync(40);
        await (await customer.AddDeviceAsync("tablet")).AddContactsAsync(40, "copy");
        var call = await Call.TakeAsync(desk, chromium);

        await call.SearchAsync("wilma strand");
        await call.Person.FollowAsync("Duplicates");
        Assert.Contains("40 of 80 contacts are duplicates", await call.Person.ReadAsync(), StringComparison.Ordinal);
        await call.InspectAsync("desk-doubles");
        await call.Person.FollowAsync("Preview");
        await call.InspectAsync("desk-restore");
        await call.OrderAsync("The tablet added everybody again");

        await call.EndAsync("This undo deleted 40 contacts", "desk-undone", pages: 4);
        Assert.Equal(40, await customer.CountAsync(CollectionId.Contacts));
        Assert.NotNull(await customer.Subscriber.GetItemAsync(CollectionId.Contacts, new ItemName("private-0.vcf"), Stop));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task My_appointments_are_an_hour_off()
    {
        var customer = await desk.NewCustomerAsync("yusuf", "Yusuf Demir");
        var laptop = await customer.AddDeviceAsync("laptop");
        for (var number = 0; number < 12; number++)
            await (number < 9 ? customer.AddEventAsync($"{number}", "Europe/Stockholm") : laptop.AddEventAsync($"{number}", "Europe/Lisbon"));
        var call = await Call.TakeAsync(desk, chromium);

        await call.SearchAsync("demir");
        await call.Person.FollowAsync("Time zones");

        await call.EndAsync("3 events use the time zone Lisbon\nSaved by laptop\nIn Stockholm they appear 1 hour later", "desk-zones", pages: 2);
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Pages_beside_the_calls_can_be_used_by_everybody_too()
    {
        var customer = await desk.NewCustomerAsync("zoe", "Zoë Åkesson");
        var person = new Person(await chromium.OpenAsync(Screen.Resizable));
        await Call.SignInAsync(desk, person, "pim-mistyped");
        await person.InspectAsync("desk-sign-in");
        await Call.SignInAsync(desk, person, await desk.NewTokenAsync());

        await person.GoAsync(new Uri(desk.Node.Administration, $"{customer.Page}/back"));
        await person.InspectAsync("desk-day");
        await person.FollowAsync("Name and email");
        await person.TypeAsync("Email address", "none");
        await person.TypeAsync("Reason", "She has none");
        await person.FollowAsync("Save");
        await person.InspectAsync("desk-profile");
        await person.TypeAsync("Email address", "zoe@example.net");
        await person.TypeAsync("Reason", " ");
        await person.FollowAsync("Save");
        await person.InspectAsync("desk-trouble");
    }

    /// <summary>From the search, where somebody who is signed in waits, to the answer.</summary>
    private sealed class Call(Person person)
    {
        private const int MaximumKeys = 30;

        private readonly (int Pages, int Keys) _before = (person.Pages, person.Keys);
        private long _began = TimeProvider.System.GetTimestamp();
        private int _letters;

        public Person Person => person;

        public static async Task<Call> TakeAsync(DeskNode desk, SharedChromium chromium)
        {
            var person = new Person(await chromium.OpenAsync(Screen.Resizable));
            await SignInAsync(desk, person, await desk.NewTokenAsync());
            return new Call(person);
        }

        public static async Task SignInAsync(DeskNode desk, Person person, string token)
        {
            await person.GoAsync(new Uri(desk.Node.Administration, "/desk"));
            await person.TypeAsync("Your token", token);
            await person.FollowAsync("Sign in");
        }

        public Task SearchAsync(string text) => EnterAsync("Name, phone number", text);

        public Task OrderAsync(string reason) => EnterAsync("Reason", reason);

        public async Task InspectAsync(string name)
        {
            var start = TimeProvider.System.GetTimestamp();
            await person.InspectAsync(name);
            _began += TimeProvider.System.GetTimestamp() - start;
        }

        public async Task EndAsync(string answer, string name, int pages)
        {
            var (seconds, keys) = (TimeProvider.System.GetElapsedTime(_began).TotalSeconds, person.Keys - _before.Keys);
            TestContext.Current.TestOutputHelper!.WriteLine($"{answer.Split('\n')[0]}: {person.Pages - _before.Pages} pages, {keys} keys and {_letters} letters, {seconds:0.0} s");
            Assert.Contains(answer, await person.ReadAsync(), StringComparison.Ordinal);
            Assert.Equal(pages, person.Pages - _before.Pages);
            Assert.InRange(keys, 1, MaximumKeys);
            await person.InspectAsync(name);
        }

        private async Task EnterAsync(string label, string text)
        {
            _letters += text.Length;
            await person.TypeAsync(label, text);
            await person.FollowAsync(label);
        }
    }
}
