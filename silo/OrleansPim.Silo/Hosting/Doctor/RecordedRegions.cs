using OrleansPim.Silo.Regions;
using OrleansPim.Silo.Regions.Start;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Hosting.Doctor;

/// <summary>Gives the doctor and the restores the regions' folders that the node has recorded, because a shell rarely has the node's settings.</summary>
internal static class RecordedRegions
{
    private const string Regions = $"{NodeOptions.Section}:Regions";

    /// <summary>Adds them to the configuration of such a command, if it names no region itself.</summary>
    /// <returns>Whether it has added any.</returns>
    public static bool TryApply(IConfiguration configuration)
    {
        var isKnownRole = Enum.TryParse<NodeRole>(configuration[$"{NodeOptions.Section}:Role"], ignoreCase: true, out var role);
        if (!isKnownRole || role is not (NodeRole.Doctor or NodeRole.Restore) || !HasOnlyDefaults(configuration))
            return false;
        var node = new NodeOptions();
        node.DataPath = configuration[$"{NodeOptions.Section}:DataPath"] ?? node.DataPath;
        var places = new NodeMemoryFile(node.DataPath).TryRead()?.Places ?? [];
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
}
