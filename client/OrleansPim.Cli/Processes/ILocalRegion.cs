using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OrleansPim.Replication;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Sqlite;

namespace OrleansPim.Cli.Processes;

/// <summary>The storage location of one region of a local cluster.</summary>
internal interface ILocalRegion
{
    /// <summary>The region's name.</summary>
    string Name { get; }

    /// <summary>The settings for every node, relative to the region's section.</summary>
    IEnumerable<(string Name, string Value)> Settings { get; }

    /// <summary>Opens the store in this process.</summary>
    IRegionStore NewStore(IServiceProvider services);
}

/// <summary>A region in a server process, which stands in for a cloud provider.</summary>
internal interface ILocalProvider : ILocalRegion
{
    /// <summary>Describes the server's process without starting it.</summary>
    ClusterMember NewMember(ClusterPlan plan, ClusterPorts ports);

    /// <summary>Does the set-up that a cloud account's owner would do, such as creating the bucket, after the server has started.</summary>
    /// <exception cref="CliException">The server did not become usable in time.</exception>
    Task PrepareAsync(TimeProvider time, CancellationToken cancellationToken);

    /// <summary>Deletes the data and the credentials, after the server has exited.</summary>
    void Delete();
}

/// <summary>A region in the default folder of its nodes.</summary>
internal sealed class LocalFolder(string folder, string name) : ILocalRegion
{
    public string Name => name;

    public IEnumerable<(string Name, string Value)> Settings => [];

    public IRegionStore NewStore(IServiceProvider services) => new SqliteRegionStore(
        new SqliteRegionStoreOptions { Folder = Path.Combine(folder, "regions", name) },
        services.GetRequiredService<IIdSource>(),
        services.GetRequiredService<ILogger<SqliteRegionStore>>());
}

/// <summary>Chooses or finds the regions of a local cluster.</summary>
internal static class LocalRegions
{
    /// <summary>The regions of a cluster that is about to start.</summary>
    public static IReadOnlyList<ILocalRegion> Of(ClusterPlan plan, ClusterPorts ports) =>
    [
        .. ClusterPlan.Regions.Select(ILocalRegion (name, index) => (plan, index) switch
        {
            ({ Weed: not null }, 1) => new LocalSeaweed(plan.Folder, name, ports.Seaweed(0)),
            ({ Weed: not null }, 2) or ({ Azurite: null }, _) => new LocalFolder(plan.Folder, name),
            _ => new LocalAzurite(plan.Folder, name, ports.Azurite(index)),
        }),
    ];

    /// <summary>The regions of a running cluster.</summary>
    public static IReadOnlyList<ILocalRegion> Of(ClusterState state)
    {
        int? PortOf(string member) => state.Processes.FirstOrDefault(process => process.Name == member)?.Address.Port;
        return
        [
            .. ClusterPlan.Regions.Select(ILocalRegion (name) =>
                PortOf(LocalAzurite.Prefix + name) is { } azurite ? new LocalAzurite(state.Data, name, azurite)
                : PortOf(LocalSeaweed.Prefix + name) is { } seaweed ? new LocalSeaweed(state.Data, name, seaweed)
                : new LocalFolder(state.Data, name)),
        ];
    }

    /// <summary>Reads a server's key, and creates it at the first start. It is kept with the data, so that a restarted cluster uses the same one.</summary>
    public static string Key(string file, Func<string> newKey)
    {
        if (File.Exists(file))
            return File.ReadAllText(file);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        var key = newKey();
        File.WriteAllText(file, key);
        return key;
    }
}
