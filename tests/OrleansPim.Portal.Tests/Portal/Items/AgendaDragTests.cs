using Microsoft.Playwright;
using OrleansPim.Tests.Browser;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Portal.Items;

/// <summary>Goal: people plan in the grid with a mouse, a keyboard or a finger. Method: Chromium, with real pointer events at measured places.</summary>
[Collection(nameof(PortalTests))]
[Trait("Category", "Slow")]
public sealed class AgendaDragTests(GatewayHost host, SharedChromium chromium) : IClassFixture<SharedChromium>
{
    private const string Week = "/agenda?view=week&from=2021-03-15";

    [Fact]
    public async Task Event_is_created_in_a_free_slot_and_moved_by_mouse_and_by_keyboard()
    {
        using var owner = await Owner.NewAsync(host);
        await owner.PutEventAsync("choir", SeriesPagesTests.Choir);
        await owner.PutEventAsync("ski", "DTSTART;VALUE=DATE:20210319", "DURATION:P4D", "SUMMARY:Skiing");
        var user = await OpenAsync(owner, Screen.Desktop, Week, runsScripts: true);
        var page = user.Page;

        var (x, y) = await FindAsync(page, "2021-03-17", hour: 14.6f);
        await page.NavigateByAsync(() => page.Mouse.ClickAsync(x, y));
        await user.TypeAsync("Title", "Dentist");
        await user.PressAsync("Save");
        Assert.Equal("2021-03-17T14:30", await StartOfAsync("Dentist"));

        await page.NavigateByAsync(async () => await DropAsync(await FindAsync(page, "2021-03-16", 19.5f), await FindAsync(page, "2021-03-18", 16.8f)));
        Assert.Contains("“Choir” moved to Thursday, 18 March 2021, 16:15", await page.ReadAsync(), StringComparison.Ordinal);
        await user.PressAsync("Undo");
        Assert.Equal("2021-03-16T19:00", await StartOfAsync("Choir"));

        // Escape cancels a drag, and its end does not open the event.
        await DropAsync(await FindAsync(page, "2021-03-17", 14.7f), await FindAsync(page, "2021-03-17", 15.2f), isCancelled: true);
        await Entry(page, "Dentist").FocusAsync();
        foreach (var key in (string[])["Shift+ArrowLeft", "Shift+ArrowDown", "Shift+ArrowDown"])
            await page.Keyboard.PressAsync(key);
        Assert.Contains("16 March, 15:00", await page.Locator("#move output").InnerTextAsync(), StringComparison.Ordinal);
        await page.NavigateByAsync(() => page.Keyboard.PressAsync("Enter"));
        Assert.Equal("2021-03-16T15:00", await StartOfAsync("Dentist"));

        await user.GoAsync(new Uri(host.Address, "/agenda?view=month&from=2021-03-15"));
        var (bar, target) = ((await Entry(page, "Skiing").BoundingBoxAsync())!, (await page.Locator("[data-day='2021-03-09']").BoundingBoxAsync())!);
        await page.NavigateByAsync(() => DropAsync((bar.X + (bar.Width / 2), bar.Y + 9), (target.X + 40, target.Y + 80)));
        Assert.Equal("2021-03-08", await StartOfAsync("Skiing"));
        await page.NavigateByAsync(() => Entry(page, "Skiing").ClickAsync());
        Assert.Contains("Thursday, 11 March 2021", await page.ReadAsync(), StringComparison.Ordinal);

        Task<string?> StartOfAsync(string title) => Entry(page, title).GetAttributeAsync("data-start");

        async Task DropAsync((float X, float Y) from, (float X, float Y) to, bool isCancelled = false)
        {
            await page.Mouse.MoveAsync(from.X, from.Y);
            await page.Mouse.DownAsync();
            await page.Mouse.MoveAsync(to.X, to.Y, new() { Steps = 3 });
            if (Inspection.ScreenshotFolder is { } folder)
                await page.ScreenshotAsync(new() { Path = Path.Combine(folder, $"agenda-drag-{(int)to.X}.png") });
            if (isCancelled)
                await page.Keyboard.PressAsync("Escape");
            await page.Mouse.UpAsync();
        }
    }

    [Fact]
    public async Task Event_is_resized_by_mouse_and_by_keyboard()
    {
        using var owner = await Owner.NewAsync(host);
        await owner.PutEventAsync("choir", SeriesPagesTests.Choir);
        await owner.PutEventAsync("tea", "DTSTART:20210317T140000", "DURATION:PT1H", "SUMMARY:Tea");
        await owner.PutEventAsync("ski", "DTSTART;VALUE=DATE:20210318", "DURATION:P2D", "SUMMARY:Skiing");
        var user = await OpenAsync(owner, Screen.Desktop, Week, runsScripts: true);
        var page = user.Page;

        // The pointer strays into the next day, and then goes above the start.
        await StretchAsync("Tea", await FindAsync(page, "2021-03-18", 16.45f), "2021-03-17T14:00 2021-03-17T16:30");
        Assert.Contains("“Tea” now ends on Wednesday, 17 March 2021, 16:30", await page.ReadAsync(), StringComparison.Ordinal);
        await StretchAsync("Tea", await FindAsync(page, "2021-03-17", 13), "2021-03-17T14:00 2021-03-17T14:15");
        await user.PressAsync("Undo");
        Assert.Equal("2021-03-17T14:00 2021-03-17T16:30", await TimesOfAsync("Tea"));
        await StretchAsync("Skiing", await FindAsync(page, "2021-03-21", 15), "2021-03-18 2021-03-21");

        await TypeAsync("Choir", "+", "+", "+", "-");
        Assert.Equal("2021-03-16T19:00 2021-03-16T21:30", await TimesOfAsync("Choir"));
        Assert.Contains("The other events of the series are unchanged.", await page.ReadAsync(), StringComparison.Ordinal);
        Assert.Empty(await page.InspectAsync("agenda-resized"));

        await user.GoAsync(new Uri(host.Address, "/agenda?view=month&from=2021-03-15"));
        var cell = (await page.Locator("[data-day='2021-03-23']").BoundingBoxAsync())!;
        await StretchAsync("Skiing", (cell.X + 40, cell.Y + 80), "2021-03-18 2021-03-23");
        await TypeAsync("Skiing", [.. Enumerable.Repeat("-", 9)]);
        Assert.Equal("2021-03-18 2021-03-18", await TimesOfAsync("Skiing"));

        Task<string> TimesOfAsync(string title) => Entry(page, title).EvaluateAsync<string>("entry => `${entry.dataset.start} ${entry.dataset.end}`");

        async Task StretchAsync(string title, (float X, float Y) to, string times)
        {
            var box = (await Entry(page, title).BoundingBoxAsync())!;
            await page.Mouse.MoveAsync(box.X + box.Width - 4, box.Y + box.Height - 3);
            await page.Mouse.DownAsync();
            await page.Mouse.MoveAsync(to.X, to.Y, new() { Steps = 3 });
            if (Inspection.ScreenshotFolder is { } folder)
                await page.ScreenshotAsync(new() { Path = Path.Combine(folder, $"agenda-resize-{title}-{(int)to.X}.png") });
            await page.NavigateByAsync(() => page.Mouse.UpAsync());
            Assert.Equal(times, await TimesOfAsync(title));
        }

        async Task TypeAsync(string title, params string[] keys)
        {
            await Entry(page, title).FocusAsync();
            foreach (var key in keys)
                await page.Keyboard.PressAsync(key);
            await page.NavigateByAsync(() => page.Keyboard.PressAsync("Enter"));
        }
    }

    [Fact]
    public async Task Finger_scrolls_the_grid_and_moves_or_resizes_an_event_only_after_resting_on_it()
    {
        using var owner = await Owner.NewAsync(host);
        await owner.PutEventAsync("tea", "DTSTART:20210316T100000", "DURATION:PT2H", "SUMMARY:Tea");
        var page = (await OpenAsync(owner, Screen.Phone, Week, runsScripts: true)).Page;
        var screen = await page.Context.NewCDPSessionAsync(page);
        await page.Clock.InstallAsync();
        await page.Clock.PauseAtAsync(DateTime.UtcNow.AddHours(1));

        var start = await FindAsync(page, "2021-03-16", 11);
        await TouchAsync("touchStart", start);
        await TouchAsync("touchMove", (start.X, start.Y - 30));
        await TouchAsync("touchMove", (start.X, start.Y - 60));
        await page.Clock.RunForAsync(1000);
        Assert.Equal(0, await page.Locator(".moving").CountAsync());
        await TouchAsync("touchCancel");
        Assert.True((await FindAsync(page, "2021-03-16", 11)).Y < start.Y);

        var target = await FindAsync(page, "2021-03-18", 13.5f);
        await TouchAsync("touchStart", await FindAsync(page, "2021-03-16", 11));
        await page.Clock.RunForAsync(1000);
        await page.Clock.ResumeAsync();
        await TouchAsync("touchMove", (target.X, target.Y - 30));
        await TouchAsync("touchMove", target);
        await page.NavigateByAsync(() => TouchAsync("touchEnd"));
        Assert.Contains("“Tea” moved to Thursday, 18 March 2021, 12:30", await page.ReadAsync(), StringComparison.Ordinal);

        await TouchAsync("touchStart", await FindAsync(page, "2021-03-18", 14.3f));
        await page.Locator(".moving").WaitForAsync();
        await TouchAsync("touchMove", await FindAsync(page, "2021-03-18", 13.7f));
        await TouchAsync("touchMove", await FindAsync(page, "2021-03-18", 13.3f));
        if (Inspection.ScreenshotFolder is { } folder)
            await page.ScreenshotAsync(new() { Path = Path.Combine(folder, "agenda-resize-finger.png") });
        await page.NavigateByAsync(() => TouchAsync("touchEnd"));
        Assert.Contains("“Tea” now ends on Thursday, 18 March 2021, 13:30", await page.ReadAsync(), StringComparison.Ordinal);

        Task TouchAsync(string type, params (float X, float Y)[] points) => screen.SendAsync(
            "Input.dispatchTouchEvent", new() { ["type"] = type, ["touchPoints"] = points.Select(point => new { x = point.X, y = point.Y }).ToArray() });
    }

    [Theory, InlineData("view=day&"), InlineData("view=week&"), InlineData("view=month&"), InlineData("")]
    public async Task Phone_without_scripts_shows_the_first_event_at_once_and_the_grid_to_scale(string view)
    {
        using var owner = await Owner.NewAsync(host);
        await owner.PutEventAsync("choir", SeriesPagesTests.Choir);

        var page = (await OpenAsync(owner, Screen.Phone, $"/agenda?{view}from=2021-03-16", runsScripts: false)).Page;

        var box = (await page.Locator("main a", new() { HasText = "Choir" }).First.BoundingBoxAsync())!;
        Assert.InRange(box.Y, 0, (await page.Locator("nav.nav").BoundingBoxAsync())!.Y - box.Height);
        if (view is "view=day&" or "view=week&")
        {
            Assert.Equal((await FindAsync(page, "2021-03-16", 19)).Y, box.Y, tolerance: 1);
            Assert.Equal((await FindAsync(page, "2021-03-16", 21)).Y, box.Y + box.Height, tolerance: 1);
        }
    }

    private static ILocator Entry(IPage page, string title) => page.Locator(".entry", new() { HasText = title }).First;

    private static async Task<(float X, float Y)> FindAsync(IPage page, string day, float hour)
    {
        var column = (await page.Locator($".column[data-day='{day}']").BoundingBoxAsync())!;
        return (column.X + (column.Width / 2), column.Y + (column.Height * hour / 24));
    }

    private async Task<PointerUser> OpenAsync(Owner owner, Screen screen, string address, bool runsScripts)
    {
        var user = new PointerUser(await chromium.OpenAsync(screen, runsScripts), screen);
        await user.GoAsync(new Uri(host.Address, address));
        await user.TypeAsync("User name", owner.Phone.Subscriber.Value);
        await user.TypeAsync("Password", owner.Phone.Password!);
        await user.Page.Keyboard.PressAsync("Enter");
        await user.Page.Locator(".agenda-foot").WaitForAsync();
        await user.Page.WaitForLoadStateAsync();
        return user;
    }
}
