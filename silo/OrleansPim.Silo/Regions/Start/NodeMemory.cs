using System.Text.Json;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;
using OrleansPim.Stores.Files;

namespace OrleansPim.Silo.Regions.Start;

/// <summary>The record of a node's first start, which keeps lost data from being mistaken for a new installation.</summary>
/// <param name="Format">The version of this file's format: <see cref="CurrentFormat"/>.</param>
/// <param name="Regions">The names of the regions that were formed, in order.</param>
/// <param name="FormedAt">When the first start had formed them all.</param>
/// <param name="DemoSubscriber">The demo subscriber whose password was printed; <see langword="null"/> before that.</param>
internal sealed record NodeMemory(int Format, IReadOnlyList<string> Regions, DateTimeOffset FormedAt, string? DemoSubscriber = null)
{
    /// <summary>The format that this release writes.</summary>
    public const int CurrentFormat = 1;

    /// <summary>Each region's name, kind and location at the last start, without credentials; <see langword="null"/> if no start has recorded them.</summary>
    public IReadOnlyList<string>? Places { get; init; }

    /// <summary>The mount point of each region's folder at the last start, by the folder; <see langword="null"/> if no start has recorded them.</summary>
    public IReadOnlyDictionary<string, string>? Volumes { get; init; }

    /// <summary>Returns this record with the present places and volumes, or this instance if it has them.</summary>
    public NodeMemory WithPlaces(NodeOptions node)
    {
        List<string> places = [.. node.Regions.Select(region => $"{ListedRegion.Of(region)}")];
        var volumes = RegionVolumes.Describe(node, Volumes);
        var isCurrent = places.SequenceEqual(Places ?? []) && Volumes?.Count == volumes.Count && volumes.All(Volumes.Contains);
        return isCurrent ? this : this with { Places = places, Volumes = volumes };
    }

    /// <summary>Whether the settings name other regions, and not just the same in another order.</summary>
    public bool DiffersFrom(IReadOnlyList<string> names) => !Regions.ToHashSet(StringComparer.Ordinal).SetEquals(names);
}

/// <summary>Keeps a <see cref="NodeMemory"/> in <c>node.json</c> in the data folder.</summary>
/// <param name="dataPath">The data folder.</param>
internal sealed class NodeMemoryFile(string dataPath)
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { WriteIndented = true };

    /// <summary>The file's full path.</summary>
    public string Path { get; } = System.IO.Path.GetFullPath(System.IO.Path.Combine(dataPath, "node.json"));

    /// <summary>Reads the record.</summary>
    /// <returns>The record; <see langword="null"/> if there is no file.</returns>
    /// <exception cref="StartRefusedException">The file exists but is invalid, which must not be treated as absent.</exception>
    public NodeMemory? Read()
    {
        if (!File.Exists(Path))
            return null;
        try
        {
            var memory = JsonSerializer.Deserialize<NodeMemory>(File.ReadAllBytes(Path), Json);
            return memory is { Format: NodeMemory.CurrentFormat, Regions.Count: > 0 } ? memory : throw Unusable(null);
        }
        catch (JsonException exception)
        {
            throw Unusable(exception);
        }
    }

    /// <summary>Reads the record for its places. The start and the doctor report a file that cannot be used.</summary>
    /// <returns>The record; <see langword="null"/> if there is no usable one.</returns>
    public NodeMemory? TryRead()
    {
        try
        {
            return Read();
        }
        catch (Exception exception) when (exception is StartRefusedException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Replaces the record atomically and durably: a crash leaves the old file or the new one.</summary>
    public void Write(NodeMemory memory)
    {
        Directory.CreateDirectory(dataPath);
        AtomicFile.Replace(Path, JsonSerializer.SerializeToUtf8Bytes(memory, Json));
    }

    private StartRefusedException Unusable(Exception? cause) => new(
        NodeExitCode.DataMissing,
        $"{Path} is damaged or from a newer version, so this node cannot tell what it served before. "
        + "Restore the file from a backup, or from another node with the same regions.",
        cause);
}
