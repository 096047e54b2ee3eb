using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Seals;
using OrleansPim.Silo.Regions;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Settings.Secrets;
using OrleansPim.Vault.Secrets;

namespace OrleansPim.Silo.Vault;

/// <summary>Finds the keys and the region list that the process which keeps the vault has, for the <see cref="KeyHistory"/>.</summary>
/// <remarks>The vault process's own admin token is left out. It is not the silos' token, and a silo that had it could accept forks.</remarks>
internal sealed class KeyObserver(NodeSettings settings)
{
    /// <summary>The <see cref="KeyKinds.Holder"/> of a single node.</summary>
    public const string Node = "node";

    /// <summary>That of a cluster whose processes share a data folder.</summary>
    public const string ClusterFolder = "cluster folder";

    /// <summary>That of a cluster whose processes have their secrets in their settings.</summary>
    public const string ClusterSettings = "cluster settings";

    private List<ListedRegion>? _regions;

    /// <summary>Reads every integrity key of the settings and the data folder.</summary>
    public static IEnumerable<string> ReadIntegrityKeys(NodeSettings settings) => settings.Replication.RecordKeys.Select(key => key.Trim())
        .Concat(SecretFile.ReadLines(NodeFiles.RecordKey(settings.Node))).Concat(SecretFile.ReadLines(NodeFiles.FormerKeys(settings.Node)))
        .Where(key => VaultKeys.IdOf(key) is not null);

    /// <summary>Reads the settings and the data folder.</summary>
    /// <param name="configuration">The regions' configuration, which decides which regions belong to the deployment.</param>
    /// <param name="used">The integrity keys that the process uses, in its order.</param>
    public KeyFacts Read(ClusterConfiguration configuration, IReadOnlyList<RecordKeyId> used)
    {
        var (node, isAlone) = (settings.Node, settings.Node.Role == NodeRole.All);
        List<string> keys = [.. ReadIntegrityKeys(settings)];
        used = [.. FindNextKey(configuration, used).Union(used)];
        var syncTokenKey = Find(settings.Gateway.SyncTokenKey, NodeFiles.SyncTokenKey(node));
        var isInSettings = settings.Replication.RecordKeys.Count > 0 || !string.IsNullOrEmpty(settings.Gateway.SyncTokenKey);
        var current = new Dictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal)
        {
            [KeyKinds.Integrity] = [.. used.Select(id => keys.Find(key => VaultKeys.IdOf(key) == id)).OfType<string>().Distinct(StringComparer.Ordinal)],
            [KeyKinds.SyncToken] = syncTokenKey,
            [KeyKinds.NodeToken] = isAlone ? Find(settings.Administration.Token, NodeFiles.AdministrationToken(node)) : [],
            [KeyKinds.Regions] = ListRegions([.. configuration.Incarnations.Keys.Select(name => name.Value)]),
            [KeyKinds.Holder] = [isAlone ? Node : isInSettings ? ClusterSettings : ClusterFolder],
        };
        var lacksIntegrityKey = configuration.SealStage != SealStage.Unsealed && (used.Count == 0 || used.Except(VaultKeys.IdsOf(keys)).Any());
        string?[] missing = [lacksIntegrityKey ? "Pim:Replication:RecordKeys" : null, syncTokenKey.Length == 0 ? "Pim:Gateway:SyncTokenKey" : null];
        return new KeyFacts(current, configuration.Version)
        {
            IsAlone = isAlone,
            Missing = [.. missing.OfType<string>()],

            // Files that a setting overrides are recorded too. They are backed up with the secrets, and would count as current if the history lacked them.
            Others =
            [
                .. keys.Select(key => (KeyKinds.Integrity, key)),
                .. Find(setting: null, NodeFiles.SyncTokenKey(node)).Select(key => (KeyKinds.SyncToken, key)),
                .. Find(setting: null, NodeFiles.AdministrationToken(node)).Where(_ => isAlone).Select(token => (KeyKinds.NodeToken, token)),
            ],
        };
    }

    private static string[] Find(string? setting, string path) => string.IsNullOrEmpty(setting) ? [.. SecretFile.ReadLines(path).Take(1)] : [setting.Trim()];

    // Returns the new key of a starting rotation. It counts as current before the process uses it, because a restore may find no later backup.
    private IEnumerable<RecordKeyId> FindNextKey(ClusterConfiguration configuration, IReadOnlyList<RecordKeyId> used)
    {
        var hasMovedFirstKey = settings.Replication.RecordKeys.Count == 0 && used is [var first, ..]
            && VaultKeys.IdsOf(SecretFile.ReadLines(NodeFiles.FormerKeys(settings.Node))).Contains(first);
        return hasMovedFirstKey
            ? VaultKeys.IdsOf(Find(setting: null, NodeFiles.RecordKey(settings.Node))).Except((configuration.KeyRing?.Retired ?? []).Select(key => key.Id))
            : [];
    }

    private List<string> ListRegions(List<string> names)
    {
        _regions ??= [.. settings.Node.Regions.Append(settings.Node.Standby).OfType<RegionOptions>().Select(ListedRegion.Of)];
        var unknown = names.Except(_regions.Select(region => region.Name)).Order(StringComparer.Ordinal).Select(ListedRegion.Parse);
        return [.. _regions.Where(region => names.Contains(region.Name)).Concat(unknown).Select(region => region.ToString())];
    }
}
