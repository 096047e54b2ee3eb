using Microsoft.Playwright;

namespace OrleansPim.Tests.Browser;

/// <summary>A user with a mouse or a touch screen. Every action fails if its element is hidden, disabled or covered by another one.</summary>
internal sealed class PointerUser(IPage page, Screen screen)
{
    public IPage Page => page;

    /// <summary>Types an address.</summary>
    public Task<IResponse?> GoAsync(Uri address) => page.GotoAsync(address.AbsoluteUri);

    /// <summary>Scrolls to an element, and clicks or taps it.</summary>
    /// <param name="element">The element.</param>
    /// <param name="isTrial">Whether only to check that the input reaches the element, without its effect.</param>
    public Task PointAsync(ILocator element, bool isTrial = false) =>
        screen.HasTouch ? element.TapAsync(new() { Trial = isTrial }) : element.ClickAsync(new() { Trial = isTrial });

    /// <summary>Presses the button with this name, and waits for the next page.</summary>
    public Task PressAsync(string button) => page.NavigateByAsync(() => PointAsync(Find(AriaRole.Button, button)));

    /// <summary>Follows a link of the navigation. A phone shows some of them only in the menu "More".</summary>
    public async Task NavigateAsync(string place)
    {
        var link = page.Locator("nav.nav").GetByRole(AriaRole.Link, new() { Name = place });
        if (!await link.IsVisibleAsync())
            await PointAsync(page.Locator("nav.nav").GetByRole(AriaRole.Button, new() { Name = "More" }));
        await page.NavigateByAsync(() => PointAsync(link));
    }

    /// <summary>Points at an empty field and types into it.</summary>
    public async Task TypeAsync(string label, string text)
    {
        await PointAsync(Find(AriaRole.Textbox, label));
        await page.Keyboard.InsertTextAsync(text);
    }

    /// <summary>Points at a file field and chooses a file.</summary>
    public Task ChooseFileAsync(string label, string name, byte[] content) => page.ChooseFileAsync(() => PointAsync(page.GetByLabel(label)), name, content);

    /// <summary>Fills in and sends the portal's sign-in form, which must be open.</summary>
    public async Task SignInAsync(string user, string password)
    {
        await TypeAsync("User name", user);
        await TypeAsync("Password", password);
        await PressAsync("Sign in");
    }

    private ILocator Find(AriaRole role, string name) => page.Locator("main").GetByRole(role, new() { Name = name }).First;
}
