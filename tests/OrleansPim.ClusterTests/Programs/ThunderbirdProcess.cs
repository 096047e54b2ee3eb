using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansPim.TestKit;

namespace OrleansPim.ClusterTests.Programs;

/// <summary>A real Thunderbird with a profile of its own. Its windows are drawn nowhere.</summary>
internal sealed class ThunderbirdProcess : IAsyncDisposable
{
    /// <summary>It takes any free port, and reaches nothing but this machine.</summary>
    private static readonly string[] Preferences =
    [
        "'marionette.port', 0", "'app.update.enabled', false", "'datareporting.policy.dataSubmissionEnabled', false", "'mailnews.start_page.enabled', false",
        "'network.proxy.type', 1", "'network.proxy.http', '127.0.0.1'", "'network.proxy.http_port', PROXY", "'network.proxy.ssl', '127.0.0.1'", "'network.proxy.ssl_port', PROXY",
        "'network.proxy.socks', '127.0.0.1'", "'network.proxy.socks_port', PROXY", "'network.proxy.socks_remote_dns', true", "'network.proxy.no_proxies_on', '127.0.0.1'",
    ];

    private readonly TemporaryFolder _folder = new();

    // Bound and not listening: the proxy refuses everything, and its port is nobody else's.
    private readonly Socket _proxy = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly string _steps = File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Clients", "thunderbird.js"));
    private Process? _process;
    private MarionetteConnection? _connection;

    private ThunderbirdProcess()
    {
    }

    /// <summary>Starts one; skips the test on a machine without it.</summary>
    public static async Task<ThunderbirdProcess> StartNewAsync(CancellationToken cancellationToken)
    {
        var program = ExternalProgram.PathOf("thunderbird");
        var thunderbird = new ThunderbirdProcess();
        try
        {
            await thunderbird.StartAsync(program, cancellationToken);
            return thunderbird;
        }
        catch
        {
            await thunderbird.DisposeAsync();
            throw;
        }
    }

    /// <summary>Does one of the steps in <c>thunderbird.js</c>.</summary>
    /// <exception cref="InvalidOperationException">Thunderbird could not do it.</exception>
    public async Task<string[]> DoAsync(string step, params string[] arguments)
    {
        const int LimitMilliseconds = 90_000;
        var script = $"const done = arguments[arguments.length - 1]; (async () => {{ {_steps}\nreturn await steps.{step}(...arguments[0]); }})()"
            + ".then(value => done({ value }), error => done({ error: `${error} ${error?.stack}` }));";
        var answer = await _connection!.CallAsync("WebDriver:ExecuteAsyncScript", new JsonObject
        {
            ["script"] = script,
            ["args"] = new JsonArray(new JsonArray([.. arguments.Select(argument => JsonValue.Create(argument))])),
            ["timeout"] = LimitMilliseconds,
        }, TestContext.Current.CancellationToken);
        var result = answer!["value"]!;
        return result["error"] is { } error ? throw new InvalidOperationException($"{step}: {error}") : result["value"]?.Deserialize<string[]>() ?? [];
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _connection?.Dispose();
        if (_process is { HasExited: false })
        {
            _process.Kill(entireProcessTree: true);
            await _process.WaitForExitAsync(CancellationToken.None);
        }

        _process?.Dispose();
        _proxy.Dispose();
        try
        {
            _folder.Dispose();
        }
        catch (IOException)
        {
            // Its helpers may write a moment longer than it lives; the machine clears its temporary files.
        }
    }

    private async Task StartAsync(string program, CancellationToken cancellationToken)
    {
        var profile = Directory.CreateDirectory(Path.Combine(_folder.Path, "profile")).FullName;
        _proxy.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var proxy = $"{((IPEndPoint)_proxy.LocalEndPoint!).Port}";
        await File.WriteAllLinesAsync(Path.Combine(profile, "user.js"), Preferences.Select(preference => $"user_pref({preference.Replace("PROXY", proxy, StringComparison.Ordinal)});"), cancellationToken);
        var start = new ProcessStartInfo(program, ["--headless", "--marionette", "--remote-allow-system-access", "--no-remote", "--profile", profile])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment["HOME"] = _folder.Path;
        _process = Process.Start(start)!;
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
        var port = Path.Combine(profile, "MarionetteActivePort");
        await Eventually.HoldsAsync("Thunderbird can be driven", () => Task.FromResult(File.Exists(port) && new FileInfo(port).Length > 0));
        _connection = await MarionetteConnection.OpenAsync(int.Parse(await File.ReadAllTextAsync(port, cancellationToken), CultureInfo.InvariantCulture), cancellationToken);
    }
}
