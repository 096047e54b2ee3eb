using System.Text.Json.Nodes;
using OrleansPim.Contracts.Access;
using OrleansPim.Replication.Regions;
using OrleansPim.TestKit.Browser;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Browser;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Photos;
using OrleansPim.Tests.Gateway.Sharing;

namespace OrleansPim.Tests.Portal;

/// <summary>Goal: a Nextcloud app gets a password for photos once its owner allows that. Method: the app's requests and a browser, at two gateways.</summary>
public sealed class AppSignInTests(TwoSilos hosts, SharedChromium chromium) : IClassFixture<TwoSilos>, IClassFixture<SharedChromium>
{
    private const string Allow = "Allow photo backup";

    private GatewayHost Host => hosts.First;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory, InlineData(null, DeviceScope.AddPhotos), InlineData("on", DeviceScope.EditPhotos)]
    public async Task App_gets_a_password_at_another_gateway_after_the_consent(string? mayDelete, DeviceScope scope)
    {
        var phone = await Host.NewPhoneAsync();
        var (login, token) = await BeginAsync(phone, "Google Pixel 7 (Android)");
        using var browser = new FormClient(Host.Address);
        var page = await browser.PressAsync(await browser.GetAsync(login), "Sign in", ("user", phone.Subscriber.Value), ("password", phone.Password));
        Assert.Equal(404, (await PollAsync(phone, token)).Code);

        var done = await browser.PressAsync(page, Allow, ("may-delete", mayDelete));
        var answer = JsonNode.Parse((await PollAsync(phone, token)).Text)!;

        // The iOS app sends the token in the query.
        var again = JsonNode.Parse((await phone.With(null).SendAsync("POST", $"/index.php/login/v2/poll?token={token}")).Text)!;
        var app = phone.With((string)answer["appPassword"]!);
        Assert.Contains("Photo backup allowed for “Google Pixel 7 (Android)”", done.Notice, StringComparison.Ordinal);
        Assert.Equal((phone.Subscriber.Value, app.Password), ((string)answer["loginName"]!, (string?)again["appPassword"]));
        Assert.Equal(hosts.Second.Address.AbsoluteUri, $"{answer["server"]}/");
        Assert.Equal(201, (await app.SendAsync("PUT", $"{app.Files()}a.jpg", "photo")).Code);
        var devices = (await Host.Client.Operator.Subscriber(phone.Subscriber).Access.GetAsync(Stop)).Devices;
        Assert.Equal(("Google Pixel 7 (Android)", scope), devices.Where(device => device.Name is not null).Select(one => (one.Name, one.Scope)).Single());
    }

    [Fact]
    public async Task Davx5_gets_contacts_and_calendars_after_a_consent_that_says_so()
    {
        var phone = await Host.NewPhoneAsync();
        var (login, token) = await BeginAsync(phone, "DAVx5/4.5.1-ose (dav4jvm; okhttp/4.12.0) Android/15");
        using var browser = await Host.SignInAsync(phone);
        var page = await browser.GetAsync(login);

        await browser.PressAsync(page, "Allow access to all data");
        var app = phone.With((string)JsonNode.Parse((await PollAsync(phone, token)).Text)!["appPassword"]!);
        var entrance = await app.PropfindAsync("/remote.php/dav", 0, "<current-user-principal/>");
        var principal = entrance.Xml.Descendants().Single(element => element.Name.LocalName == "current-user-principal").Value;

        Assert.Contains("contacts, calendars and tasks", page.Text, StringComparison.Ordinal);
        Assert.Equal(207, (await app.PropfindAsync(principal, 0, "<displayname/>")).Code);
        Assert.Equal(207, (await app.PropfindAsync(app.Contacts, 1, "<getetag/>")).Code);
    }

    [Fact]
    public async Task Reader_of_the_address_of_the_page_can_neither_poll_nor_redirect_the_backup()
    {
        var (ann, eve) = (await Host.NewPhoneAsync(), await Host.NewPhoneAsync());
        var (login, token) = await BeginAsync(ann, "<b>App</b>");
        using FormClient own = await Host.SignInAsync(ann), other = await Host.SignInAsync(eve);

        var done = await own.PressAsync(await own.GetAsync(login), Allow);
        var late = await other.PressAsync(await other.GetAsync(login), Allow);

        Assert.Equal((410, 404), (late.Status, (await PollAsync(ann, login.Split('/')[^1][..64])).Code));
        Assert.Equal(ann.Subscriber.Value, (string?)JsonNode.Parse((await PollAsync(ann, token)).Text)!["loginName"]);
        Assert.DoesNotContain("<b>App", done.Html, StringComparison.Ordinal);
        Assert.Equal(410, (await own.GetAsync($"{login}x")).Status);
    }

    [Fact]
    public async Task Password_for_photos_opens_no_session()
    {
        var app = await Host.NewPhotoAppAsync(await Host.NewPhoneAsync(), DeviceScope.EditPhotos);
        using var browser = new FormClient(Host.Address);

        var page = await browser.SignInAsync(app.Subscriber.Value, app.Password!);

        // The gateway then knows the password without asking a silo.
        (await app.SendAsync("HEAD", app.Files())).EnsureSuccess();
        var bookmark = await app.GetAsync("/account");

        Assert.Contains("This password is only for photo backup.", page.Text, StringComparison.Ordinal);
        Assert.StartsWith("/sign-in", (await browser.GetAsync("/photos")).Address, StringComparison.Ordinal);
        Assert.Equal((403, false), (bookmark.Code, bookmark.Headers.ContainsKey("Set-Cookie")));
    }

    [Fact]
    public async Task Devices_page_names_the_free_app_first_and_makes_a_password_for_other_apps()
    {
        Host.Cluster.Regions.Format = FormatLevel.Newest;
        var phone = await Host.NewPhoneAsync();
        using var browser = await Host.SignInAsync(phone);
        var devices = await browser.GetAsync("/devices");

        var code = await browser.PressAsync(await browser.FollowAsync(devices, "Create a password for photos"), "Show QR code");
        var setup = await browser.PressAsync(await browser.FollowAsync(code, "Continue on this device"), "Set up");

        var app = phone.With(AccountPages.PasswordOn(setup));
        Assert.InRange(devices.Text.IndexOf("free Nextcloud app", StringComparison.Ordinal), 0, devices.Text.IndexOf("PhotoSync", StringComparison.Ordinal));
        Assert.Contains(phone.Photos, setup.Text, StringComparison.Ordinal);
        Assert.Equal(201, (await app.SendAsync("PUT", $"{app.Photos}a.jpg", "photo")).Code);
        Assert.Equal(403, (await app.SendAsync("DELETE", $"{app.Photos}a.jpg")).Code);
        Assert.Contains("can only view and add photos", (await browser.GetAsync("/devices")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Pages_for_a_photo_password_speak_of_photos_and_give_each_app_its_address()
    {
        Host.Cluster.Regions.Format = FormatLevel.Newest;
        var phone = await Host.NewPhoneAsync();
        using var browser = await Host.SignInAsync(phone);
        var devices = await browser.GetAsync("/devices");

        var form = await browser.FollowAsync(devices, "Create a password for photos");
        var code = await browser.PressAsync(form, "Show QR code");
        var again = await browser.FollowAsync(code, "New code");
        var setup = await browser.PressAsync(await browser.FollowAsync(code, "Continue on this device"), "Set up");

        Assert.All([form, code, again], page => Assert.Contains("Back up photos and videos", page.Text, StringComparison.Ordinal));
        Assert.All([form, code, again], page => Assert.DoesNotContain("Sync your contacts", page.Text, StringComparison.Ordinal));
        foreach (var page in new[] { devices, setup })
        {
            string PathFor(string app) => new Uri(page.Text.Split($"Address for {app} ")[1].Split(' ')[0]).AbsolutePath;
            Assert.Equal(phone.Photos, PathFor("other WebDAV apps"));
            Assert.StartsWith("/remote.php/dav/files/", PathFor("rclone"), StringComparison.Ordinal);
            Assert.Equal(207, (await phone.With(AccountPages.PasswordOn(setup)).PropfindAsync(PathFor("rclone"), 0, "<resourcetype/>")).Code);
        }
    }

    [Fact]
    public async Task Consent_is_refused_with_a_reason_until_the_upgrade_is_finalized()
    {
        var phone = await Host.NewPhoneAsync();
        var (login, token) = await BeginAsync(phone, "App", isFinalized: false);
        using var browser = await Host.SignInAsync(phone);

        var page = await browser.PressAsync(await browser.GetAsync(login), Allow);

        Assert.Contains("while the service is being updated", page.Notice, StringComparison.Ordinal);
        Assert.Equal(404, (await PollAsync(phone, token)).Code);
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Consent_and_setup_pages_work_in_a_browser()
    {
        var phone = await Host.NewPhoneAsync();
        var (login, token) = await BeginAsync(phone, "Google Pixel 7 (Android)");
        var person = await Host.SignInAsync(phone, chromium);
        var mouse = new PointerUser(person.Page, Screen.Resizable);

        await mouse.GoAsync(new Uri(login));
        await person.InspectAsync("app-consent");
        await mouse.PointAsync(person.Page.GetByLabel("Also allow deleting"));
        await mouse.PressAsync(Allow);
        Assert.Equal(200, (await PollAsync(phone, token)).Code);
        await person.InspectAsync("app-allowed");
        await person.FollowAsync("Create a password for photos");
        await person.InspectAsync("add-photo-app");
        await mouse.PressAsync("Show QR code");
        await person.FollowAsync("Continue on this device");
        await mouse.PressAsync("Set up this device");
        await person.InspectAsync("set-up-photo-app");
    }

    private async Task<(string Login, string Token)> BeginAsync(Phone phone, string agent, bool isFinalized = true)
    {
        Host.Cluster.Regions.Format = isFinalized ? FormatLevel.Newest : FormatLevel.Version3;
        var flow = JsonNode.Parse((await phone.With(null).SendAsync("POST", "/index.php/login/v2", (string?)null, ("User-Agent", agent))).Text)!;
        Assert.Equal($"{phone.Gateway}index.php/login/v2/poll", (string?)flow["poll"]!["endpoint"]);
        return ((string)flow["login"]!, (string)flow["poll"]!["token"]!);
    }

    private Task<Answer> PollAsync(Phone phone, string token) =>
        phone.With(null).At(hosts.Second.Address).SendAsync("POST", "/index.php/login/v2/poll", new FormUrlEncodedContent([new("token", token)]));
}
