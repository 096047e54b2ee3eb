using System.Security.Cryptography;
using System.Text.Json;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.S3;

namespace OrleansPim.Cli.Processes;

/// <summary>The S3 bucket of one region, as a SeaweedFS process. It is for trials only, because SeaweedFS responds before it syncs to disk.</summary>
/// <param name="folder">The cluster's folder.</param>
/// <param name="name">The region's name.</param>
/// <param name="port">The port of its S3 interface.</param>
internal sealed class LocalSeaweed(string folder, string name, int port) : ILocalProvider
{
    /// <summary>The start of its process's name.</summary>
    public const string Prefix = "seaweedfs-";

    private const string Bucket = "region";
    private const string Owner = "owner";
    private const string Node = "node";
    private const int KeyLength = 40;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    // SeaweedFS derives a port that is not given from another one, and that port may be in use.
    private static readonly string[] InnerPorts =
        ["s3.port.grpc", "master.port", "master.port.grpc", "volume.port", "volume.port.grpc", "filer.port", "filer.port.grpc"];

    private readonly string _ownerKey = KeyOf(folder, name, Owner);
    private readonly string _nodeKey = KeyOf(folder, name, Node);

    public string Name => name;

    public IEnumerable<(string Name, string Value)> Settings =>
        [("S3__Bucket", Bucket), ("S3__Endpoint", Endpoint), ("S3__AccessKey", Node), ("S3__SecretKey", _nodeKey)];

    private string Home => HomeOf(folder, name);

    private string Endpoint => $"http://127.0.0.1:{port}";

    /// <summary>Finds the program on the PATH.</summary>
    /// <exception cref="CliException">It is not there.</exception>
    public static string Find(CliEnvironment environment) => environment.OnPath("weed").FirstOrDefault(File.Exists)
        ?? throw new CliException(ExitCode.Usage, "A local S3 region needs SeaweedFS 4.18 or newer, but weed was not found on the PATH.");

    public IRegionStore NewStore(IServiceProvider services) => NewStore(Node, _nodeKey);

    public ClusterMember NewMember(ClusterPlan plan, ClusterPorts ports)
    {
        var (data, identities) = (Path.Combine(Home, "data"), Path.Combine(Home, "s3.json"));
        Directory.CreateDirectory(data);

        // The nodes' key lacks Admin: with it, a write would silently recreate a deleted bucket.
        object[] users = [Identity(Owner, _ownerKey, "Admin"), Identity(Node, _nodeKey, "Read", "Write", "List")];
        File.WriteAllText(identities, JsonSerializer.Serialize(new { identities = users }));
        return new ClusterMember(
            Prefix + name,
            MemberKind.Region,
            [
                plan.Weed!, "server", $"-dir={data}", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false", "-master.volumeSizeLimitMB=256",
                "-volume.max=200", "-volume.preStopSeconds=0", "-volume.minFreeSpace=0",
                "-s3", $"-s3.config={identities}", "-s3.iam=false", "-s3.port.iceberg=0", $"-s3.port={port}",
                .. InnerPorts.Select((option, index) => $"-{option}={ports.Seaweed(index + 1)}"),
            ],
            [("HOME", Home), ("AWS_EC2_METADATA_DISABLED", "true")],
            Path.Combine(plan.Logs, $"{Prefix}{name}.log"))
        {
            Address = new Uri(Endpoint),
        };
    }

    // Only the first start creates the bucket. The port opens before the server can store anything, so this also waits for the store's probe.
    public async Task PrepareAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        var created = Path.Combine(Home, "created");
        using var store = File.Exists(created) ? NewStore(Node, _nodeKey) : NewStore(Owner, _ownerKey);
        for (var begin = time.GetTimestamp(); ; await Task.Delay(Pause, time, cancellationToken).ConfigureAwait(false))
        {
            try
            {
                await store.CreateAsync(cancellationToken).ConfigureAwait(false);
                await File.WriteAllTextAsync(created, string.Empty, cancellationToken).ConfigureAwait(false);
                return;
            }
            catch (RegionUnavailableException exception)
            {
                if (time.GetElapsedTime(begin) > ClusterMember.StartLimit)
                    throw new CliException(ExitCode.Failed, $"The bucket of {Prefix}{name} is unusable: {exception.Message}");
            }
        }
    }

    public void Delete() => Directory.Delete(Home, recursive: true);

    private static string HomeOf(string folder, string name) => Path.Combine(folder, "seaweedfs", name);

    private static string KeyOf(string folder, string name, string user) =>
        LocalRegions.Key(Path.Combine(HomeOf(folder, name), $"{user}.key"), static () => RandomNumberGenerator.GetHexString(KeyLength));

    private static object Identity(string user, string key, params string[] actions) =>
        new { name = user, credentials = new[] { new { accessKey = user, secretKey = key } }, actions };

    private S3RegionStore NewStore(string user, string key) => new(new S3RegionStoreOptions
    {
        Bucket = Bucket,
        Endpoint = Endpoint,
        AccessKey = user,
        SecretKey = key,
        MayCreateBucket = user == Owner,
    });
}
