using OrleansPim.Silo.Regions.Start;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Vault;

namespace OrleansPim.Silo.Hosting.Doctor;

/// <summary>Gives <c>pim doctor</c> the regions' folders that the node has recorded, because an operator's shell rarely has the node's settings.</summary>
internal static class RecordedRegions
{
    private const string Regions = $"{NodeOptions.Section}:Regions";

    /// <summary>Adds them to the configuration of a doctor that names no region itself.</summary>
    /// <returns>Whether it has added any.</returns>
    public static bool TryApply(IConfiguration configuration)
    {
        var isDoctor = nameof(NodeRole.Doctor).Equals(configuration[$"{NodeOptions.Section}:Role"], StringComparison.OrdinalIgnoreCase);
        if (!isDoctor || !HasOnlyDefaults(configuration))
            return false;
        var node = new NodeOptions();
        node.DataPath = configuration[$"{NodeOptions.Section}:DataPath"] ?? node.DataPath;
        var places = ReadPlaces(node.DataPath);
        var folders = places.Select(place => ListedRegion.Parse(place).ToFolder()).OfType<RegionOptions>().ToList();

        // A container or a bucket needs a credential, so the verdict asks for its settings.
        var areAllFolders = folders.Count == places.Count;
        if (!areAllFolders || folders.TrueForAll(folder => folder.Path is null))
            return false;
        foreach (var (index, folder) in folders.Index())
        {
            configuration[$"{Regions}:{index}:Name"] = folder.Name;
            if (folder.Path is { } path && !HasMovedToDefault(folder, node))
                configuration[$"{Regions}:{index}:Path"] = path;
        }

        return true;
    }

    private static bool HasOnlyDefaults(IConfiguration configuration)
    {
        var values = configuration.GetSection(Regions).GetChildren().SelectMany(region => region.GetChildren()).Select(setting => setting.Value);
        return values.SequenceEqual(NodeSettings.DefaultRegions);
    }

    // The data folder may be mounted elsewhere now, with the regions in it.
    private static bool HasMovedToDefault(RegionOptions recorded, NodeOptions node) =>
        !ListedRegion.HasRegion(node.PathOf(recorded)) && ListedRegion.HasRegion(node.PathOf(new RegionOptions { Name = recorded.Name }));

    // FolderSurvey reports a file that cannot be used.
    private static IReadOnlyList<string> ReadPlaces(string dataPath)
    {
        try
        {
            return new NodeMemoryFile(dataPath).Read()?.Places ?? [];
        }
        catch (Exception exception) when (exception is StartRefusedException or IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
