using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansPim.Stores.Files;

namespace OrleansPim.Cli.Processes;

/// <summary>A running local cluster, as others on this machine may know it, such as a drill that kills one of its processes.</summary>
/// <param name="Cluster">The cluster's name.</param>
/// <param name="Data">The folder in which everything lies, the administration's token among it.</param>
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

    /// <summary>Reads it.</summary>
    /// <returns><see langword="null"/> if no such cluster runs.</returns>
    /// <exception cref="CliException">The file is there but cannot be understood.</exception>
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

    /// <summary>Replaces it: whoever reads finds the old one or the new one.</summary>
    public void Write(ClusterState state)
    {
        Directory.CreateDirectory(System.IO.Path.GetDirectoryName(Path)!);
        AtomicFile.Replace(Path, JsonSerializer.SerializeToUtf8Bytes(state, Json));
    }

    /// <summary>Removes it.</summary>
    public void Delete()
    {
        // Without its folder there is nothing to remove.
        if (File.Exists(Path))
            File.Delete(Path);
    }
}

/// <summary>One process of a running local cluster, as others may know it.</summary>
/// <param name="Name">What it is called, such as <c>silo-1</c>.</param>
/// <param name="Kind">What it is.</param>
/// <param name="Id">Its process id now; another one after a restart.</param>
/// <param name="Log">Where its output is.</param>
/// <param name="Address">Where operators reach it, or where a region listens.</param>
/// <param name="Phones">Where phones reach it; <see langword="null"/> unless it is a gateway.</param>
/// <param name="Grains">Where the client library reaches it, as address and port; <see langword="null"/> unless it is a silo.</param>
internal sealed record MemberState(string Name, MemberKind Kind, int Id, string Log, Uri Address, Uri? Phones, string? Grains = null);
