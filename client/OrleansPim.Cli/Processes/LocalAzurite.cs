using System.Security.Cryptography;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Azure;

namespace OrleansPim.Cli.Processes;

/// <summary>The account of one region, as an Azurite process.</summary>
/// <param name="folder">The cluster's folder.</param>
/// <param name="name">The region's name.</param>
/// <param name="port">Where it listens.</param>
internal sealed class LocalAzurite(string folder, string name, int port) : ILocalProvider
{
    /// <summary>The start of its process's name.</summary>
    public const string Prefix = "azurite-";

    private const string Container = "region";
    private const int KeyLength = 64;

    private readonly string _key = LocalRegions.Key(
        Path.Combine(folder, "azurite", $"{name}.key"), static () => Convert.ToBase64String(RandomNumberGenerator.GetBytes(KeyLength)));

    public string Name => name;

    public IEnumerable<(string Name, string Value)> Settings => [("Azure__ConnectionString", ConnectionString), ("Azure__Container", Container)];

    private string Data => Path.Combine(folder, "azurite", name);

    private string ConnectionString => $"DefaultEndpointsProtocol=http;AccountName={name};AccountKey={_key};BlobEndpoint=http://127.0.0.1:{port}/{name};";

    public IRegionStore NewStore(IServiceProvider services) =>
        new AzureRegionStore(new AzureRegionStoreOptions { ConnectionString = ConnectionString, Container = Container });

    public ClusterMember NewMember(ClusterPlan plan, ClusterPorts ports)
    {
        Directory.CreateDirectory(Data);
        IReadOnlyList<string> program = plan.Azurite!.EndsWith(".js", StringComparison.Ordinal) ? ["node", plan.Azurite] : [plan.Azurite];
        return new ClusterMember(
            Prefix + name,
            MemberKind.Region,
            [.. program, "--blobHost", "127.0.0.1", "--blobPort", $"{port}", "--location", Data, "--skipApiVersionCheck", "--disableTelemetry", "--silent"],
            [("AZURITE_ACCOUNTS", $"{name}:{_key}")],
            Path.Combine(plan.Logs, $"{Prefix}{name}.log"))
        {
            Address = new Uri($"http://127.0.0.1:{port}/"),
        };
    }

    // The nodes' key may create the container, and region init does so.
    public Task PrepareAsync(TimeProvider time, CancellationToken cancellationToken) => Task.CompletedTask;

    public void Delete()
    {
        Directory.Delete(Data, recursive: true);
        File.Delete(Data + ".key");
    }
}
