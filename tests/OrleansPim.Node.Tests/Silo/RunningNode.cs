using System.Net.Http.Headers;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Silo.Hosting;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Programs;

namespace OrleansPim.Tests.Silo;

/// <summary>A real node in this process: free ports, a folder of its own, three embedded regions.</summary>
public sealed class RunningNode : IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();
    private readonly StringWriter _console = new();
    private PimNode? _node;

    /// <summary>The node's data folder.</summary>
    public string DataPath => Path.Combine(_folder.Path, "data");

    /// <summary>The folder that has the data folder: where an operator would run <c>pim</c>.</summary>
    public string Folder => _folder.Path;

    /// <summary>What a person has read on the console.</summary>
    public string Console => _console.ToString();

    /// <summary>Where phones reach it.</summary>
    public Uri Gateway => Node.GatewayAddress;

    /// <summary>Where operators reach it.</summary>
    public Uri Administration => Node.AdministrationAddress;

    /// <summary>The administration's token.</summary>
    public string Token => File.ReadAllText(Path.Combine(DataPath, "admin.token")).Trim();

    /// <summary>Settings beside those that every test needs.</summary>
    public string[] MoreArguments { get; set; } = [];

    /// <summary>Whether it runs with <see cref="PatientTimeouts"/>. A test about a timeout turns this off, and gets the product's defaults.</summary>
    public bool IsPatient { get; init; } = true;

    /// <summary>Replaces services of the node at each start.</summary>
    public Action<IServiceCollection>? ReplaceServices { get; set; }

    internal PimNode Node => _node ?? throw new InvalidOperationException("The node does not run.");

    /// <inheritdoc/>
    public async ValueTask InitializeAsync()
    {
        await StartAsync();
        await AwaitHealthyAsync();
    }

    /// <summary>The arguments of a node on free ports, with this data folder.</summary>
    public string[] Arguments =>
    [
        $"--Pim:DataPath={DataPath}", "--Pim:Gateway:Url=http://127.0.0.1:0", "--Pim:Admin:Url=http://127.0.0.1:0",
        "--Pim:Silo:Port=0", "--Pim:Silo:GatewayPort=0", "--Logging:LogLevel:OrleansPim=None", "--Logging:LogLevel:Orleans=None",
        .. IsPatient ? PatientTimeouts.Arguments : [], .. MoreArguments,
    ];

    /// <summary>Starts it, again if it was stopped.</summary>
    public async Task StartAsync()
    {
        var node = PimNode.Build(Arguments, _console, replace: ReplaceServices);
        try
        {
            await node.StartAsync(CancellationToken.None);
            _node = node;
        }
        catch
        {
            await node.DisposeAsync();
            throw;
        }
    }

    /// <summary>The folder of one region.</summary>
    public string RegionPath(string region) => Path.Combine(DataPath, "regions", region);

    /// <summary>Asks the administration until it answers as expected.</summary>
    /// <param name="path">What is asked.</param>
    /// <param name="isExpected">Whether the answer will do.</param>
    /// <param name="patience">How long it may take, 2 minutes by default.</param>
    public async Task AwaitAsync(string path, Func<HttpResponseMessage, string, bool> isExpected, TimeSpan? patience = null)
    {
        using var client = NewAdministrationClient();
        var body = "";
        await Eventually.HoldsAsync($"{path} gives the expected response", async () =>
        {
            using var response = await client.GetAsync(new Uri(path, UriKind.Relative), CancellationToken.None);
            return isExpected(response, body = await response.Content.ReadAsStringAsync(CancellationToken.None));
        }, () => body, patience);
    }

    /// <summary>Waits until all regions vote and are complete.</summary>
    /// <remarks>The response is parsed, because the vault's part of it also has a member called <c>healthy</c>.</remarks>
    public Task AwaitHealthyAsync(TimeSpan? patience = null) => AwaitAsync(
        "/admin/regions", static (response, body) => response.IsSuccessStatusCode && JsonElement.Parse(body).GetProperty("healthy").GetBoolean(), patience);

    /// <summary>Stops it as an operator would.</summary>
    public async Task StopAsync()
    {
        if (_node is null)
            return;
        await _node.StopAsync(CancellationToken.None);
        await _node.DisposeAsync();
        _node = null;
    }

    /// <summary>A client of the administration.</summary>
    /// <param name="withToken">Whether it sends the token.</param>
    public HttpClient NewAdministrationClient(bool withToken = true)
    {
        var client = new HttpClient { BaseAddress = Administration };
        if (withToken)
            client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", Token);
        return client;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _folder.Dispose();
    }

    /// <summary>Asks the node itself until it says that it is ready.</summary>
    public Task AwaitReadyAsync() => AwaitAsync("/health/ready", static (response, _) => response.IsSuccessStatusCode);
}
