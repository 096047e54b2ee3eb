using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Portal.Agenda;
using OrleansPim.Tests.Browser;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Feeds;

namespace OrleansPim.Tests.Portal.Items;

/// <summary>Goal: a new event takes few steps, and its reminders fire. Method: a browser and a phone at a gateway.</summary>
[Collection(nameof(PortalTests))]
public sealed class NewEventTests(GatewayHost host, SharedChromium chromium) : IClassFixture<SharedChromium>
{
    private const string New = "/agenda/new?from=2021-03-16";

    [Theory, InlineData("", "45", "TRIGGER:-PT45M"), InlineData("&day=on", "45", "TRIGGER:PT495M"), InlineData("", "", null)]
    public async Task Event_starts_with_the_default_calendar_and_reminder(string slot, string chosen, string? trigger)
    {
        using var owner = await WithDefaultsAsync();
        var form = await owner.Browser.GetAsync(New + slot);

        await owner.Browser.PressAsync(form, "Save", ("title", "Swim"), ("remind", chosen));

        Assert.Contains(("remind", "45"), form.Form("Save").Fields);
        var lines = Assert.Single(await owner.ReadAllAsync($"{owner.Phone.Home()}family/")).Split("\r\n");
        Assert.Equal(trigger, lines.SingleOrDefault(line => line.StartsWith("TRIGGER", StringComparison.Ordinal)));
    }

    [Theory, InlineData(0, 8, 9), InlineData(0, 9, 10), InlineData(0, 23, 24), InlineData(1, 15, 33)]
    public void Proposed_start_is_not_in_the_past(int daysAhead, int hour, int expected)
    {
        var today = new DateTime(2021, 3, 16);

        Assert.Equal(today.AddHours(expected), AgendaEndpoints.StartOn(today.AddDays(daysAhead), today.AddHours(hour).AddMinutes(59)));
    }

    [Fact]
    public async Task Refused_form_shows_the_options_that_were_typed()
    {
        using var owner = await Owner.NewAsync(host);
        var form = await owner.Browser.GetAsync(New);

        var refused = await owner.Browser.PressAsync(form, "Save", ("note", "Bring the forms"));

        Assert.Matches("(?s)<details class=\"field\">.*name=\"note\".*</details>", form.Html);
        Assert.Matches("(?s)<details class=\"field\" open.*Bring the forms.*</details>", refused.Html);
    }

    [Fact]
    public async Task Reminder_by_mail_is_converted_by_an_import_and_named_if_an_app_stores_it()
    {
        string[] lines = ["DTSTART:20210316T100000", "SUMMARY:Tax", "BEGIN:VALARM", "ACTION:EMAIL", "TRIGGER:-P1D", "END:VALARM"];
        using var owner = await Owner.NewAsync(host);
        var tasks = """
            {"kind":"tasks#taskLists","items":[{"items":[{"id":"1","task_recurrence_id":"r","due":"2021-03-01T00:00:00Z"}],
            "recurrences":[{"id":"r","schedule":{"first_instance_date":"2021-03-01T00:00:00Z","interval":{"daily":{}}}}]}]}
            """;
        var archive = Imports.Archive(("a.ics", Owner.Calendar("VEVENT", "a", lines)), ("Tasks.json", tasks));

        var preview = await owner.SendFilesAsync(await owner.Browser.GetAsync("/import"), "Preview", ("takeout.zip", archive));
        await owner.Phone.ImportAsync(archive);
        await owner.PutEventAsync("b", lines);

        Assert.Contains("Reminders by email become notifications", preview.Text, StringComparison.Ordinal);
        Assert.Contains("A repeating task is imported as one task", preview.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("DUE;VALUE=DATE:2021", Assert.Single(await owner.ReadAllAsync(owner.Phone.Tasks)), StringComparison.Ordinal);
        Assert.Matches("1 day before(?!.*by email)", await owner.ReadAsync("/agenda/calendar/a.ics"));
        Assert.Matches("1 day before.*by email", await owner.ReadAsync("/agenda/calendar/b.ics"));
    }

    [Theory, InlineData(1280), InlineData(390)]
    [Trait("Category", "Slow")]
    public async Task Form_fits_the_screen_and_opens_for_more(int width)
    {
        using var owner = await WithDefaultsAsync();
        var screen = Screen.Of(width);
        var user = new PointerUser(await chromium.OpenAsync(screen), screen);
        await user.GoAsync(new Uri(host.Address, New));
        await user.SignInAsync(owner.Phone.Subscriber.Value, owner.Phone.Password!);

        var save = (await user.Page.Locator("main button.primary").BoundingBoxAsync())!;
        var bottom = screen == Screen.Phone ? (await user.Page.Locator("nav.nav").BoundingBoxAsync())!.Y : screen.Height;
        Assert.Empty(await user.Page.InspectAsync("event-new"));
        Assert.InRange(save.Y + save.Height, 0, bottom);
        await user.Page.SetViewportSizeAsync(screen.Width, screen.Height);
        await user.TypeAsync("Title", "Dentist");
        await user.PointAsync(user.Page.Locator("main summary"));
        await user.TypeAsync("Note", "Bring the card");
        if (Inspection.ScreenshotFolder is { } folder)
            await user.Page.ScreenshotAsync(new() { Path = Path.Combine(folder, $"event-new-open-{width}.png"), FullPage = true });
        await user.PressAsync("Save");

        Assert.Contains("DESCRIPTION:Bring the card", Assert.Single(await owner.ReadAllAsync($"{owner.Phone.Home()}family/")), StringComparison.Ordinal);
    }

    private async Task<Owner> WithDefaultsAsync()
    {
        var owner = await Owner.NewAsync(host);
        await owner.Phone.SendAsync("MKCALENDAR", $"{owner.Phone.Home()}family/");
        var change = new EventDefaults(new CollectionId(CollectionKind.Calendar, "family"), 45).ToChange(EventDefaults.Read(null))!;
        await host.Client.Operator.Subscriber(owner.Phone.Subscriber).ChangeAsync(new DeviceId("phone"), [change], TestContext.Current.CancellationToken);
        return owner;
    }
}
