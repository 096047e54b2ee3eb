using Deque.AxeCore.Commons;
using Deque.AxeCore.Playwright;
using Microsoft.Playwright;

namespace OrleansPim.Tests.Browser;

/// <summary>Checks the accessibility and the layout of a page.</summary>
internal static class Inspection
{
    private const string HeadingIsVisible = """
        () => {
          const heading = document.querySelector('h1'), box = heading.getBoundingClientRect();
          return box.top >= 0 && box.bottom <= innerHeight && heading.contains(document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2));
        }
        """;

    private static readonly AxeRunOptions Options = new()
    {
        Rules = new() { ["target-size"] = new() { Enabled = true } },
        ResultTypes = [ResultType.Violations],
        Iframes = false,
    };

    /// <summary>The folder that <c>PIM_SCREENSHOTS</c> names; <see langword="null"/> if no screenshots are wanted.</summary>
    public static string? ScreenshotFolder { get; } = Environment.GetEnvironmentVariable("PIM_SCREENSHOTS") is { Length: > 0 } folder ? folder : null;

    /// <summary>Tells whether the heading is inside the viewport and not covered.</summary>
    public static Task<bool> ShowsHeadingAsync(this IPage page) => page.EvaluateAsync<bool>(HeadingIsVisible);

    /// <summary>Runs axe-core at phone and desktop size, light and dark, with every row open, and checks the width at 320 px (400 % zoom).</summary>
    /// <param name="page">The page; it is left at desktop size, with its rows as they were.</param>
    /// <param name="name">The name of its screenshots, if there is a <see cref="ScreenshotFolder"/>.</param>
    /// <returns>The violations.</returns>
    public static async Task<IReadOnlyList<string>> InspectAsync(this IPage page, string name)
    {
        if (ScreenshotFolder is not null)
            await PhotographAsync(page, Path.Combine(ScreenshotFolder, name));

        var found = new List<string>();
        var closedRows = await page.EvaluateHandleAsync("[...document.querySelectorAll('details:not([open])')]");
        await closedRows.EvaluateAsync("rows => rows.forEach(row => row.open = true)");
        await page.SetViewportSizeAsync(320, 256);
        if (await page.EvaluateAsync<int>("document.documentElement.scrollWidth") is > 320 and var width)
            found.Add($"{name}: {width} px wide on a screen of 320");

        // Colours do not depend on the size, nor sizes on the colours, so two of the four combinations are enough.
        foreach (var (screen, dark) in ((Screen, bool)[])[(Screen.Phone, true), (Screen.Desktop, false)])
        {
            var look = await ShowAsync(page, name, screen, dark);
            if (!await page.ShowsHeadingAsync())
                found.Add($"{look}: the heading is not in the first viewport");
            found.AddRange((await FindViolationsAsync(page)).Select(violation => $"{look}: {violation}"));
        }

        await closedRows.EvaluateAsync("rows => rows.forEach(row => row.open = false)");
        return found;
    }

    private static async Task<IEnumerable<string>> FindViolationsAsync(IPage page)
    {
        // By default every run loads the library into the page again.
        var source = await page.EvaluateAsync<bool>("'axe' in window") ? "undefined" : null;
#pragma warning disable CS0618 // RunAxe opens a second browser context on every call in order to merge the results of frames, and these pages have no frames.
        var result = await page.RunAxeLegacy(context: null, Options, source);
#pragma warning restore CS0618
        return result.Violations.SelectMany(violation => violation.Nodes.Take(3).Select(node => $"{violation.Id}: {string.Concat(node.Html.Take(200))}"));
    }

    private static async Task PhotographAsync(IPage page, string path)
    {
        foreach (var (screen, dark) in ((Screen, bool)[])[(Screen.Phone, false), (Screen.Phone, true), (Screen.Desktop, true), (Screen.Desktop, false)])
        {
            var look = await ShowAsync(page, path, screen, dark);
            await page.ScreenshotAsync(new() { Path = $"{look}.png" });
            await page.ScreenshotAsync(new() { Path = $"{look}-whole.png", FullPage = true });
        }
    }

    /// <returns>The name with the width and the colour scheme appended.</returns>
    private static async Task<string> ShowAsync(IPage page, string name, Screen screen, bool dark)
    {
        await page.SetViewportSizeAsync(screen.Width, screen.Height);
        await page.PreferAsync(dark);
        await page.EvaluateAsync("scrollTo(0, 0)");
        return $"{name}-{screen.Width}-{(dark ? "dark" : "light")}";
    }
}
