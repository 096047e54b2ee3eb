using OrleansPim.Replication.Seals;
using OrleansPim.Vault.Secrets;

namespace OrleansPim.Silo.Vault;

/// <summary>The integrity keys that fit the regions which exist. Pure.</summary>
/// <remarks>A retired key would authenticate records again, so it is chosen only for regions that may need it.</remarks>
/// <param name="Keys">The keys, in the order for a process.</param>
/// <param name="Needed">The ids that the regions name, and that <paramref name="Keys"/> has.</param>
/// <param name="Unknown">The regions that name a key which is nowhere to be found, each with that key.</param>
internal sealed record KeyChoice(IReadOnlyList<string> Keys, IReadOnlyList<RecordKeyId> Needed, IReadOnlyList<(string Region, RecordKeyId Key)> Unknown)
{
    /// <summary>Chooses.</summary>
    /// <param name="vault">The vault's keys.</param>
    /// <param name="claims">The deployment's regions.</param>
    /// <param name="local">The keys of the settings and the data folder, which may be newer than the vault.</param>
    /// <param name="lost">The keys that the operator has declared as lost.</param>
    public static KeyChoice Of(VaultKeys vault, IReadOnlyList<RegionClaim> claims, IEnumerable<string> local, IReadOnlyList<RecordKeyId> lost)
    {
        // An old copy beside a majority of current regions is rebuilt without its key. Whatever version it claims, it may be forged with a former key.
        var current = claims.Where(claim => !claim.Keys.Except(vault.CurrentKeyIds).Any()).ToList();
        var isMajority = 2 * current.Count > claims.Count;
        var newest = isMajority ? current.Max(claim => claim.Version) : 0;
        var ignored = lost.Concat(vault.KeyIds.Where(key => isMajority && FirstSeen(vault, key) < vault.CurrentKeyIds.Min(one => FirstSeen(vault, one))));
        var named = claims.Where(claim => current.Contains(claim) || claim.Version >= newest).OrderByDescending(claim => claim.Version)
            .SelectMany(claim => claim.Keys.Except(ignored).Select(key => (Region: claim.Region.Name, Key: key))).ToList();
        var all = vault.History.All(KeyKinds.Integrity).Concat(local).ToLookup(VaultKeys.IdOf);
        List<RecordKeyId> needed = [.. named.Select(one => one.Key).Where(key => all.Contains(key)).Distinct()];
        List<(string Region, RecordKeyId Key)> unknown = [.. named.Where(one => !all.Contains(one.Key)).DistinctBy(one => one.Region)];

        // The replacement of a lost key must be a new one, not a retired one.
        if (named.Count == 0 && claims.Any(claim => claim.Keys.Count > 0))
            return new KeyChoice([], [], []);
        var areCopies = needed.Count > 0 && claims.All(claim => claim.Version < vault.History.ConfigurationVersion);
        if (!areCopies && !needed.Except(vault.CurrentKeyIds).Any())
            return new KeyChoice(vault.History.Current(KeyKinds.Integrity), needed, unknown);

        // A copy from the middle of a rotation has records under keys that neither its marker nor its witness record names.
        var companions = vault.History.Of(KeyKinds.Integrity).Where(entry => VaultKeys.IdsOf(entry.Values).Intersect(needed).Any());
        return new KeyChoice([.. needed.Select(key => all[key].First()).Union(companions.SelectMany(entry => entry.Values))], needed, unknown);
    }

    private static DateTimeOffset? FirstSeen(VaultKeys vault, RecordKeyId key) =>
        vault.History.Of(KeyKinds.Integrity).Where(entry => VaultKeys.IdsOf(entry.Values).Contains(key)).Min(entry => (DateTimeOffset?)entry.FirstSeen);
}
