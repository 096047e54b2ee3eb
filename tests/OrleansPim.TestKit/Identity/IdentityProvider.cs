using System.Diagnostics;
using System.Text.Json;
using OrleansPim.TestKit.Programs;

namespace OrleansPim.TestKit.Identity;

/// <summary>A real identity provider (OpenID Connect) as a process of its own, installed on first use.</summary>
internal sealed class IdentityProvider : IAsyncDisposable
{
    /// <summary>What a test that is skipped for want of it says.</summary>
    public const string Missing = "The program oidc-provider could not be installed (npm ci in tests/identity).";

    private const string Announcement = "listens on ";
    private static readonly TimeSpan StartLimit = TimeSpan.FromMinutes(2);
    private static readonly NpmFolder Folder = new("identity");

    private readonly Process _process;
    private readonly HttpClient _http = new();

    private IdentityProvider(Process process) => _process = process;

    /// <summary>Its program; <see langword="null"/> if it is not installed.</summary>
    public static string? Program => Folder.Find("provider.mjs");

    /// <summary>Where it listens, which is its name as well.</summary>
    public Uri Address { get; private set; } = null!;

    /// <summary>Starts one.</summary>
    /// <param name="people">The claims in each person's tokens.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public static Task<IdentityProvider> StartNewAsync(IReadOnlyDictionary<string, object> people, CancellationToken cancellationToken) =>
        StartAsync([Program ?? throw new InvalidOperationException(Missing), JsonSerializer.Serialize(people)], cancellationToken);

    /// <summary>Starts one with a login page and the code flow, for subscribers.</summary>
    public static Task<IdentityProvider> StartForSubscribersAsync(CancellationToken cancellationToken) =>
        StartAsync([Folder.Find("subscribers.mjs") ?? throw new InvalidOperationException(Missing)], cancellationToken);

    private static async Task<IdentityProvider> StartAsync(string[] arguments, CancellationToken cancellationToken)
    {
        var start = new ProcessStartInfo("node", arguments) { RedirectStandardOutput = true };
        var provider = new IdentityProvider(Process.Start(start)!);
        try
        {
            // It warns of its own defaults first.
            string? line;
            do
                line = await provider._process.StandardOutput.ReadLineAsync(cancellationToken).AsTask().WaitAsync(StartLimit, cancellationToken);
            while (line?.StartsWith(Announcement, StringComparison.Ordinal) == false);
            provider.Address = new Uri(line?[Announcement.Length..] ?? throw new InvalidOperationException("The identity provider ended while it started."));
            return provider;
        }
        catch
        {
            await provider.DisposeAsync();
            throw;
        }
    }

    /// <summary>Signs somebody in.</summary>
    /// <param name="person">Who.</param>
    /// <param name="service">For which service.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>The token.</returns>
    public async Task<string> SignInAsync(string person, string service, CancellationToken cancellationToken)
    {
        using var form = new FormUrlEncodedContent(new Dictionary<string, string>
        {
            ["grant_type"] = "client_credentials",
            ["client_id"] = person,
            ["client_secret"] = "secret",
            ["resource"] = service,
        });
        using var answer = await _http.PostAsync(new Uri(Address, "token"), form, cancellationToken);
        answer.EnsureSuccessStatusCode();
        var token = await answer.Content.ReadFromJsonAsync<JsonElement>(cancellationToken);
        return token.GetProperty("access_token").GetString()!;
    }

    /// <summary>Ends it, as if its machine had failed.</summary>
    public async Task KillAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync(CancellationToken.None);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
            await KillAsync();
        _process.Dispose();
        _http.Dispose();
    }
}
