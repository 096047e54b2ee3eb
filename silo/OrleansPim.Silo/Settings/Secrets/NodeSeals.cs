using OrleansPim.Replication.Seals;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Settings.Secrets;

/// <summary>Finds the keys that seal what a process writes into its regions.</summary>
internal static class NodeSeals
{
    /// <summary>Reads the keys from the settings, or else from the data folder, where a node that is alone makes one at its first start.</summary>
    /// <param name="node">Which role, which data folder.</param>
    /// <param name="replication">The keys of the settings.</param>
    /// <param name="file">The key of the data folder.</param>
    /// <returns>Without any key where a process of a cluster was given none.</returns>
    /// <exception cref="StartRefusedException">The file is there but holds no key.</exception>
    public static RecordSeals Read(NodeOptions node, ReplicationOptions replication, RecordKeyFile file)
    {
        var keys = replication.RecordKeys.Select(text => new RecordKey(text)).ToList();

        // A restore finds those that the vault had. One of its own would seal a cluster's regions, and be gone with its folder.
        var isInFolder = keys.Count == 0
            && (node.Role == NodeRole.All || (node.Role == NodeRole.StartAgain && node.Regions.All(region => region.IsFolder)) || File.Exists(file.Path));
        if (isInFolder)
            keys.AddRange([file.Read(), .. file.ReadAll()]);

        // A single node refuses later, when the regions have named the key.
        if (node.Role != NodeRole.All)
            file.RequireIntact();

        // Who says that the one before is lost for good wants a new one, and seals with it at once.
        if (replication.LostRecordKeys.Count > 0)
            file.Keep();
        return new RecordSeals(keys, [.. replication.LostRecordKeys.Select(RecordKeyId.Parse)])
        {
            CanDoWithoutKeys = node.Role == NodeRole.Gateway,

            // A restore runs beside the node that owns the folder, which may rotate the key meanwhile.
            ReadKeys = isInFolder && node.Role != NodeRole.All ? () => TryReadAll(file) : null,
        };
    }

    private static IReadOnlyList<RecordKey> TryReadAll(RecordKeyFile file)
    {
        try
        {
            return file.ReadAll();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The key then stays unknown, and the message about it names it.
            return [];
        }
    }
}
