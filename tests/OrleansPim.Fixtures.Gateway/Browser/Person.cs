using Microsoft.Playwright;

namespace OrleansPim.Tests.Browser;

/// <summary>A user who has only a keyboard.</summary>
internal sealed class Person(IPage page)
{
    private const int MaximumTabs = 300;

    // What a screen reader would call the element that has the focus.
    private const string Focused = """
        (e => e === document.body || e.tabIndex < 0 ? ''
          : (e.getAttribute('aria-label') ?? e.labels?.[0]?.textContent ?? e.textContent).replace(/\s+/g, ' ').trim())(document.activeElement)
        """;

    public IPage Page => page;

    /// <summary>How many keys were pressed, not counting typed text.</summary>
    public int Keys { get; private set; }

    /// <summary>How many pages were opened.</summary>
    public int Pages { get; private set; }

    /// <summary>Returns the visible text of the page's content.</summary>
    public Task<string> ReadAsync() => page.ReadAsync();

    /// <summary>Types an address.</summary>
    public Task GoAsync(Uri address) => LeaveAsync(() => page.GotoAsync(address.AbsoluteUri));

    /// <summary>Presses Tab until the focus is on the link, button or field whose name starts with this text.</summary>
    /// <exception cref="InvalidOperationException">The keyboard does not get there.</exception>
    public async Task ReachAsync(string name)
    {
        for (var tabs = 0; tabs < MaximumTabs; tabs++)
        {
            if ((await page.EvaluateAsync<string>(Focused)).StartsWith(name, StringComparison.Ordinal))
                return;
            await PressAsync("Tab");
        }

        throw new InvalidOperationException($"Tab does not lead to \"{name}\" in:\n{await ReadAsync()}");
    }

    /// <summary>Replaces the text of a field.</summary>
    public async Task TypeAsync(string label, string text)
    {
        await ReachAsync(label);
        await page.Keyboard.PressAsync("ControlOrMeta+A");
        await page.Keyboard.InsertTextAsync(text);
    }

    /// <summary>Opens the dialog of a file field with the space bar, and chooses a file.</summary>
    public async Task ChooseFileAsync(string label, string name, byte[] content)
    {
        await ReachAsync(label);
        await page.ChooseFileAsync(() => PressAsync("Space"), name, content);
    }

    /// <summary>Opens a row, or ticks a box, with the space bar.</summary>
    public async Task ToggleAsync(string name)
    {
        await ReachAsync(name);
        await PressAsync("Space");
    }

    /// <summary>Presses Enter on a link or a button, and waits for the next page.</summary>
    public async Task FollowAsync(string name)
    {
        await ReachAsync(name);
        await LeaveAsync(() => PressAsync("Enter"));
    }

    /// <summary>Presses Enter on a link to a part of the same page.</summary>
    public async Task JumpAsync(string name)
    {
        await ReachAsync(name);
        await PressAsync("Enter");
        await page.UntilAsync("document.querySelector(':target') !== null");
    }

    /// <summary>Signs in at a gateway.</summary>
    public async Task SignInAsync(Uri gateway, string user, string password)
    {
        await GoAsync(new Uri(gateway, "/sign-in"));
        await TypeAsync("User name", user);
        await TypeAsync("Password", password);
        await FollowAsync("Sign in");
    }

    private Task PressAsync(string key)
    {
        Keys++;
        return page.Keyboard.PressAsync(key);
    }

    private Task LeaveAsync(Func<Task> leave)
    {
        Pages++;
        return page.NavigateByAsync(leave);
    }
}
