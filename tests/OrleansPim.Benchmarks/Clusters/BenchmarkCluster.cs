using OrleansPim.Benchmarks.Nodes;
using OrleansPim.Client.Administration;
using OrleansPim.Clustering.Hosting;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.Benchmarks.Clusters;

/// <summary>Silos and one gateway as processes of their own, on regions that are folders of this disk.</summary>
internal sealed class BenchmarkCluster : IAsyncDisposable
{
    private const string Token = "token-of-the-benchmarks";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("orleanspim-benchmark-");
    private readonly List<MeasuredProcess> _silos = [];
    private readonly HttpClient _administration = new();
    private MeasuredProcess? _gateway;

    private BenchmarkCluster()
    {
    }

    /// <summary>Where phones connect.</summary>
    public Uri Gateway { get; private set; } = null!;

    /// <summary>Processor time that the silos have used so far.</summary>
    public TimeSpan SiloTime => _silos.Aggregate(TimeSpan.Zero, (sum, silo) => sum + silo.ProcessorTime);

    /// <summary>Processor time that the gateway has used so far.</summary>
    public TimeSpan GatewayTime => _gateway!.ProcessorTime;

    /// <summary>Makes regions, and starts everything.</summary>
    public static async Task<BenchmarkCluster> StartAsync(int silos, CancellationToken cancellationToken)
    {
        var cluster = new BenchmarkCluster();
        await using (var init = cluster.Launch("init", NewAddress(), NewAddress()))
            await init.WaitForExitAsync(cancellationToken);
        for (var count = 0; count < silos; count++)
            cluster._silos.Add(await cluster.StartAsync("silo", cancellationToken));
        cluster._gateway = await cluster.StartAsync("gateway", cancellationToken);
        return cluster;
    }

    /// <summary>Adds a subscriber.</summary>
    /// <returns>Connected to the gateway as its phone.</returns>
    public async Task<(string Id, HttpClient Phone)> AddSubscriberAsync(string id, CancellationToken cancellationToken)
    {
        var account = await new AdministrationClient(_administration, Token).AddSubscriberAsync(id, "phone", cancellationToken);
        var phone = Phone.NewClient(Gateway, account.Id, account.Password);
        return (account.Id, phone);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var process in _silos.Append(_gateway).OfType<MeasuredProcess>())
            await process.DisposeAsync();
        _administration.Dispose();
        _folder.Delete(recursive: true);
    }

    private async Task<MeasuredProcess> StartAsync(string role, CancellationToken cancellationToken)
    {
        var (phones, operators) = (NewAddress(), NewAddress());
        var process = Launch(role, phones, operators);
        if (role == "gateway")
            (Gateway, _administration.BaseAddress) = (phones, operators);
        await process.WaitUntilReadyAsync(operators, cancellationToken);
        return process;
    }

    private MeasuredProcess Launch(string role, Uri phones, Uri operators) => MeasuredProcess.Start(
        _folder.FullName,
        [MeasuredProcess.PathOf("OrleansPim.Silo.dll")],
        ("Pim__Role", role),
        ("Pim__DataPath", _folder.FullName),
        ("Pim__Admin__Token", Token),
        ("Pim__Gateway__Url", phones.GetLeftPart(UriPartial.Authority)),
        ("Pim__Admin__Url", operators.GetLeftPart(UriPartial.Authority)),
        ("Pim__Silo__Port", $"{FreePort.Take()}"),
        ("Pim__Silo__GatewayPort", $"{FreePort.Take()}"));

    private static Uri NewAddress() => new($"http://127.0.0.1:{FreePort.Take()}/");
}
