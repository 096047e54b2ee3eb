using Microsoft.Playwright;

namespace OrleansPim.Tests.Browser;

/// <summary>The installed Chromium, driven by Playwright. One process serves the whole test run, and starts when the first test needs it.</summary>
public sealed class ChromiumProcess : IAsyncDisposable
{
    /// <summary>The timeout of every browser operation, in milliseconds. It is long because other tests share the processors.</summary>
    internal const int Timeout = 120_000;

    // The headless shell has the same engine without the browser's own user interface, and needs a third less processor time.
    private static readonly string? Executable = Find("chromium-headless-shell") ?? Find("chromium");

    private readonly Lazy<Task<IBrowser>> _browser;
    private IPlaywright? _playwright;

    public ChromiumProcess() => _browser = new(LaunchAsync);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_browser is { IsValueCreated: true, Value.IsCompletedSuccessfully: true })
            await (await _browser.Value).DisposeAsync();
        _playwright?.Dispose();
    }

    /// <summary>Returns the browser, or skips the test if Chromium is not installed.</summary>
    internal Task<IBrowser> GetAsync()
    {
        Assert.SkipWhen(Executable is null, "The program chromium is not installed (Debian package chromium).");
        return _browser.Value;
    }

    private static string? Find(string program) => (Environment.GetEnvironmentVariable("PATH") ?? string.Empty)
        .Split(Path.PathSeparator).Select(folder => Path.Combine(folder, program)).FirstOrDefault(File.Exists);

    private async Task<IBrowser> LaunchAsync()
    {
        _playwright = await Playwright.CreateAsync();
        return await _playwright.Chromium.LaunchAsync(new()
        {
            ExecutablePath = Executable,
            Timeout = Timeout,

            // The resolver rule keeps the browser from reaching anything but the servers of the tests.
            Args = ["--disable-gpu", "--disable-background-networking", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"],
        });
    }
}
