using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using OrleansPim.Client;
using OrleansPim.Clustering.Hosting;

namespace OrleansPim.Benchmarks.Nodes;

/// <summary>A whole node as a process of its own with three embedded regions on this disk, and a client connected to it.</summary>
internal sealed class BenchmarkNode : IAsyncDisposable
{
    private readonly DirectoryInfo _folder;
    private readonly int[] _ports;
    private IHost? _client;

    private BenchmarkNode(DirectoryInfo folder, MeasuredProcess process, IHost client, int[] ports)
    {
        (Gateway, Administration) = (new Uri($"http://127.0.0.1:{ports[0]}/"), new Uri($"http://127.0.0.1:{ports[1]}/"));
        (_folder, _ports) = (folder, ports);
        Process = process;
        _client = client;
        Client = client.Services.GetRequiredService<PimClient>();
    }

    /// <summary>Where phones connect.</summary>
    public Uri Gateway { get; }

    /// <summary>Where operators connect.</summary>
    public Uri Administration { get; }

    /// <summary>The folder that has its data folder.</summary>
    public string Folder => _folder.FullName;

    /// <summary>Their token.</summary>
    public string Token => File.ReadAllText(Path.Combine(_folder.FullName, "data", "admin.token")).Trim();

    /// <summary>Calls on subscribers, over TCP.</summary>
    public PimClient Client { get; }

    /// <summary>Where its silo listens for clients; <see cref="ConnectAsync"/> connects to it.</summary>
    public int SiloGatewayPort => _ports[3];

    /// <summary>The node itself.</summary>
    public MeasuredProcess Process { get; private set; }

    /// <summary>Starts a node and connects to it.</summary>
    /// <param name="cancellationToken">Gives up.</param>
    /// <param name="program">The node's program; <see langword="null"/> for that of this build.</param>
    /// <param name="settings">Variables that it gets besides the usual ones.</param>
    public static async Task<BenchmarkNode> StartAsync(CancellationToken cancellationToken, string? program = null, params (string Name, string Value)[] settings)
    {
        var folder = Directory.CreateTempSubdirectory("orleanspim-benchmark-");
        int[] ports = [FreePort.Take(), FreePort.Take(), FreePort.Take(), FreePort.Take()];
        var process = Start(folder.FullName, ports, program, settings);
        await process.WaitUntilReadyAsync(new Uri($"http://127.0.0.1:{ports[1]}/"), cancellationToken);
        var client = await ConnectAsync(ports[3], cancellationToken);
        return new BenchmarkNode(folder, process, client, ports);
    }

    /// <summary>Stops it as an operator would, and starts this build on the same data; <see cref="Client"/> is of no use from then on.</summary>
    /// <param name="cancellationToken">Gives up.</param>
    /// <param name="settings">Variables that it gets besides the usual ones.</param>
    public async Task RestartAsync(CancellationToken cancellationToken, params (string Name, string Value)[] settings)
    {
        await DisconnectAsync();
        await Process.StopAsync(cancellationToken);
        await Process.DisposeAsync();
        Process = Start(Folder, _ports, program: null, settings);
        await Process.WaitUntilReadyAsync(Administration, cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await DisconnectAsync();
        await Process.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    /// <summary>Connects to a silo, which listens already.</summary>
    /// <param name="gatewayPort">Where it listens for clients.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>A running client of Orleans and of subscribers.</returns>
    public static async Task<IHost> ConnectAsync(int gatewayPort, CancellationToken cancellationToken)
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.SetMinimumLevel(LogLevel.Warning);
        builder.UseOrleansClient(client => client.UseLocalhostClustering(gatewayPort));
        builder.Services.Configure<ClientMessagingOptions>(options => options.ResponseTimeout = TimeSpan.FromSeconds(30));
        builder.Services.AddOrleansPimClient(options => options.ChecksItems = false);
        var host = builder.Build();
        await host.StartAsync(cancellationToken);
        return host;
    }

    private static MeasuredProcess Start(string folder, int[] ports, string? program, (string Name, string Value)[] settings) => MeasuredProcess.Start(
        folder,
        [program ?? MeasuredProcess.PathOf("OrleansPim.Silo.dll")],
        [
            ("Pim__DataPath", Path.Combine(folder, "data")),
            ("Pim__Demo__Subscriber", string.Empty),
            ("Pim__Gateway__Url", $"http://127.0.0.1:{ports[0]}"),
            ("Pim__Gateway__MaximumDeviceRequestsPerHour", "100000000"),
            ("Pim__Admin__Url", $"http://127.0.0.1:{ports[1]}"),
            ("Pim__Silo__Port", $"{ports[2]}"),
            ("Pim__Silo__GatewayPort", $"{ports[3]}"),
            .. settings,
        ]);

    private async Task DisconnectAsync()
    {
        using var client = _client;
        _client = null;
        if (client is not null)
            await client.StopAsync(CancellationToken.None);
    }
}
