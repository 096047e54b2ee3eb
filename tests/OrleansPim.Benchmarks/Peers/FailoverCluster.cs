using OrleansPim.Benchmarks.Clusters;
using OrleansPim.Benchmarks.Reports;
using OrleansPim.Client.Administration;
using OrleansPim.TestKit.Phones;
using OrleansPim.TestKit.S3;

namespace OrleansPim.Benchmarks.Peers;

/// <summary>Three silos and two gateways on regions that are 20 ms away, with phones that store a contact and read it through the other gateway.</summary>
/// <remarks>The regions are S3 buckets, because a suspended silo would keep the locks of a folder.</remarks>
internal sealed class FailoverCluster : IAsyncDisposable
{
    private const int Silos = 3;
    private const int Subscribers = 120;
    private const int LatencyMilliseconds = 20;

    /// <summary>Each phone rewrites this many contacts in turn, so that its ledger's state stays small.</summary>
    private const int Contacts = 50;

    private static readonly string[] Regions = ["alpha", "beta", "gamma"];

    private readonly List<S3Process> _servers = [];
    private readonly List<Device> _devices = [];
    private BenchmarkCluster? _started;

    private BenchmarkCluster Cluster => _started!;

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        foreach (var region in Regions)
        {
            _servers.Add(await S3Process.StartNewAsync(cancellationToken));
            await _servers[^1].CreateWritableBucketAsync(region, cancellationToken);
        }

        _started = await BenchmarkCluster.StartAsync(Silos, cancellationToken, [.. ListSettings()]);
        await AddDevicesAsync(cancellationToken);
        await RepairAsync(cancellationToken);
    }

    /// <summary>Sends a request. Every phone alternates between a change and a read.</summary>
    public async Task<Outcome> SendAsync(int number)
    {
        var device = _devices[number / 2 % Subscribers];
        try
        {
            return await (number % 2 == 0 ? device.WriteAsync() : _devices[((number / 2) + Subscribers - 2) % Subscribers].ReadAsync());
        }
        catch (Exception failure) when (failure is HttpRequestException or TaskCanceledException)
        {
            return Outcome.Failed;
        }
    }

    /// <summary>Returns the requests a second that a closed loop achieves.</summary>
    public async Task<double> SaturateAsync(TimeSpan warmUp, TimeSpan duration)
    {
        var number = 0;
        var (latencies, elapsed) = await Load.RunAsync(workers: 32, warmUp, duration, (_, _) => SendAsync(Interlocked.Increment(ref number)));
        return latencies.Count / elapsed.TotalSeconds;
    }

    /// <summary>Sends a signal to the newest silo.</summary>
    public Task SignalAsync(string signal) => Cluster.SignalSiloAsync(signal);

    /// <summary>Replaces the signalled silo.</summary>
    public async Task ReplaceSiloAsync(CancellationToken cancellationToken)
    {
        await Cluster.KillSiloAsync();
        await RepairAsync(cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        if (_started is not null)
            await _started.DisposeAsync();
        foreach (var server in _servers)
            await server.DisposeAsync();
    }

    private IEnumerable<(string Name, string Value)> ListSettings()
    {
        foreach (var (index, region) in Regions.Index())
        {
            yield return ($"Pim__Regions__{index}__Name", region);
            yield return ($"Pim__Regions__{index}__S3__Bucket", region);
            yield return ($"Pim__Regions__{index}__S3__Endpoint", _servers[index].Endpoint);
            yield return ($"Pim__Regions__{index}__S3__AccessKey", S3Process.AccessKey);
            yield return ($"Pim__Regions__{index}__S3__SecretKey", S3Process.SecretKey);
        }

        yield return ("Pim__Faults__Allowed", "true");
        yield return ("Pim__Vault__Enabled", "false");
        yield return ("Pim__Admin__AccountsPerHour", "10000");
        yield return ("Pim__Gateway__MaximumDeviceRequestsPerHour", "100000000");
    }

    private async Task AddDevicesAsync(CancellationToken cancellationToken)
    {
        var second = await Cluster.AddGatewayAsync(cancellationToken);
        for (var index = 0; index < Subscribers; index++)
        {
            var account = await Cluster.Administration.AddSubscriberAsync($"bench-{index}", "phone", cancellationToken);
            var id = SubscriberId.Parse(account.Id);
            _devices.Add(new Device(new Phone(Cluster.Gateway, id, account.Password), new Phone(second, id, account.Password)));
        }
    }

    // Starts the missing silo, and renews the latency of all regions on all silos.
    private async Task RepairAsync(CancellationToken cancellationToken)
    {
        await Cluster.StartMissingAsync(Silos, cancellationToken);
        foreach (var silo in Cluster.Silos)
        {
            using var http = new HttpClient { BaseAddress = silo.Administration };
            var administration = new AdministrationClient(http, BenchmarkCluster.Token);
            foreach (var region in Regions)
            {
                await administration.HealAsync(region, cancellationToken);
                await administration.InjectFaultAsync(region, new FaultRequest("latency", 600, LatencyMilliseconds), cancellationToken);
            }
        }
    }

    private sealed class Device(Phone writer, Phone reader)
    {
        private int _sent;
        private volatile int _acknowledged;

        public async Task<Outcome> WriteAsync()
        {
            var version = Interlocked.Increment(ref _sent);
            var contact = $"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{version % Contacts}\r\nFN:version {version}.\r\nN:Example;Ann;;;\r\nEND:VCARD\r\n";
            var answer = await writer.SendAsync("PUT", PathOf(version), contact, ("Content-Type", "text/vcard"));
            if (answer.Code is not (201 or 204))
                return Outcome.Failed;
            _acknowledged = version;
            return Outcome.Served;
        }

        public async Task<Outcome> ReadAsync()
        {
            var version = _acknowledged;
            var answer = await reader.GetAsync(PathOf(version));
            if (answer.Code is not (200 or 404))
                return Outcome.Failed;
            return version == 0 || answer.Text.Contains($"version {version}.", StringComparison.Ordinal) ? Outcome.Served : Outcome.Stale;
        }

        private string PathOf(int version) => $"{writer.Contacts}{version % Contacts}.vcf";
    }
}
