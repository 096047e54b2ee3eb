using Microsoft.Playwright;

namespace OrleansPim.Tests.Browser;

/// <summary>Steps that all browser tests use.</summary>
internal static class PageActions
{
    /// <summary>Returns the visible text of the page's content.</summary>
    public static Task<string> ReadAsync(this IPage page) => page.Locator("main").InnerTextAsync();

    /// <summary>Chooses the light or the dark colour scheme.</summary>
    public static Task PreferAsync(this IPage page, bool dark) => page.EmulateMediaAsync(new() { ColorScheme = dark ? ColorScheme.Dark : ColorScheme.Light });

    /// <summary>Waits until a JavaScript expression is true, also across navigations.</summary>
    /// <remarks>Playwright evaluates a bare expression again on every poll, which the content security policy forbids. A function is compiled once.</remarks>
    public static Task UntilAsync(this IPage page, string condition) => page.WaitForFunctionAsync($"() => {condition}");

    /// <summary>Runs an action and waits until the document that it leads to has been drawn.</summary>
    public static async Task NavigateByAsync(this IPage page, Func<Task> action)
    {
        await page.EvaluateAsync("window.isLeft = true");
        await action();
        await page.UntilAsync("!window.isLeft && document.readyState === 'complete'");

        // The browser moves the focus to a message with the first frame.
        await page.EvaluateAsync("new Promise(drawn => requestAnimationFrame(() => requestAnimationFrame(() => drawn(null))))");
    }

    /// <summary>Opens the file dialog by an action, and chooses one file in it.</summary>
    public static async Task ChooseFileAsync(this IPage page, Func<Task> openDialog, string name, byte[] content)
    {
        var dialog = await page.RunAndWaitForFileChooserAsync(openDialog);
        await dialog.SetFilesAsync(new FilePayload { Name = name, MimeType = "application/octet-stream", Buffer = content });
    }
}
