using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansPim.Stores.Files;

namespace OrleansPim.Cli.Processes;

/// <summary>Describes a running local cluster to other programs on this machine, such as a drill that kills one of its processes.</summary>
/// <param name="Cluster">The cluster's name.</param>
/// <param name="Data">The data folder, which also contains the admin token.</param>
/// <param name="Restarts">Whether a process that ends is started again.</param>
/// <param name="Processes">Its processes: regions, silos, gateways.</param>
/// <param name="Companions">The vault process and Prometheus. They are listed apart, because older versions reject their kinds among the processes.</param>
internal sealed record ClusterState(
    string Cluster, string Data, bool Restarts, IReadOnlyList<MemberState> Processes, IReadOnlyList<MemberState>? Companions = null);

/// <summary>Keeps a <see cref="ClusterState"/> as <c>clusters/{name}.json</c> in the cluster's folder, as long as the cluster runs.</summary>
/// <param name="folder">The cluster's folder.</param>
/// <param name="name">The cluster's name.</param>
internal sealed class ClusterStateFile(string folder, string name)
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.CamelCase) },
    };

    /// <summary>The file's full path.</summary>
    public string Path { get; } = System.IO.Path.Combine(System.IO.Path.GetFullPath(folder), "clusters", name + ".json");

    /// <summary>Reads the state.</summary>
    /// <returns><see langword="null"/> if no such cluster runs.</returns>
    /// <exception cref="CliException">The file cannot be parsed.</exception>
    public ClusterState? Read()
    {
        try
        {
            return JsonSerializer.Deserialize<ClusterState>(File.ReadAllBytes(Path), Json);
        }
        catch (Exception exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (JsonException exception)
        {
            throw new CliException(ExitCode.Failed, $"Cannot parse {Path}: {exception.Message}");
        }
    }

    /// <summary>Replaces the file atomically.</summary>
    public void Write(ClusterState state)
    {
        Directory.CreateDirectory(System.IO.Path.GetDirectoryName(Path)!);
        AtomicFile.Replace(Path, JsonSerializer.SerializeToUtf8Bytes(state, Json));
    }

    /// <summary>Deletes the file if it exists.</summary>
    public void Delete()
    {
        // File.Delete throws if the folder is missing.
        if (File.Exists(Path))
            File.Delete(Path);
    }
}

/// <summary>The entry of one process in a local cluster's state file.</summary>
/// <param name="Name">The name, such as <c>silo-1</c>.</param>
/// <param name="Kind">The role in the cluster.</param>
/// <param name="Id">The current process id, which changes with a restart.</param>
/// <param name="Log">The path of the log file.</param>
/// <param name="Address">The URL of the admin API, or of a region's server.</param>
/// <param name="Phones">The client URL; <see langword="null"/> unless the process is a gateway.</param>
/// <param name="Grains">The address and port for the client library; <see langword="null"/> unless the process is a silo.</param>
internal sealed record MemberState(string Name, MemberKind Kind, int Id, string Log, Uri Address, Uri? Phones, string? Grains = null);
