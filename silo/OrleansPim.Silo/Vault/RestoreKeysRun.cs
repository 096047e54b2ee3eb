using OrleansPim.Replication;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Regions;
using OrleansPim.Silo.Regions.Start;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Secrets;
using OrleansPim.Vault.Storage;
using static System.FormattableString;

namespace OrleansPim.Silo.Vault;

/// <summary><c>pim vault restore --keys</c>: restores the secrets that fit the existing regions. It only reads the vault and the regions.</summary>
internal sealed class RestoreKeysRun(NodeSettings settings, IVaultStore vault, IIdSource ids, TimeProvider time)
{
    private static readonly string NewLine = Environment.NewLine;

    private readonly List<string> _notes = [];

    private string Data => Path.GetFullPath(settings.Node.DataPath);

    /// <summary>Checks everything, then writes the files, and prints the next command.</summary>
    /// <exception cref="StartRefusedException">The restore was refused or failed, or the vault lacks the sync token key.</exception>
    public Task RunAsync(TextWriter console, CancellationToken cancellationToken) =>
        RestoreFailures.RunAsync("restore of the keys", () => RestoreAsync(console, cancellationToken), console, time, cancellationToken);

    private async Task RestoreAsync(TextWriter console, CancellationToken cancellationToken)
    {
        var keys = await ReadKeysAsync(cancellationToken);
        var claims = await ReadClaimsAsync(keys, cancellationToken);
        var regions = ChooseRegions(keys, claims);
        claims.RemoveAll(claim => !regions.Exists(region => region.Name == claim.Region.Name));
        var files = new KeyFiles(settings, keys);
        var choice = KeyChoice.Of(keys, claims, files.LocalIntegrityKeys, [.. settings.Replication.LostRecordKeys.Select(RecordKeyId.Parse)]);
        CheckUnknown(keys, choice, claims.Count);
        var holder = keys.History.Current(KeyKinds.Holder) is [var known] ? known : null;
        Write(files, keys, choice, holder, hasRegions: claims.Count > 0);
        Describe(keys, choice, regions, claims.Count);
        _notes.Add(holder is KeyObserver.ClusterSettings or KeyObserver.ClusterFolder ? DescribeClusterStart(holder) : DescribeStart(regions));
        foreach (var line in files.Report.Concat(_notes))
            await console.WriteLineAsync(line, CancellationToken.None);
        if (!keys.HasSyncTokenKey)
        {
            throw new StartRefusedException(
                NodeExitCode.Incomplete,
                "The vault has no sync token key, because its process was not given Pim:Gateway:SyncTokenKey. Use your own copy. "
                + "With a new key (openssl rand -base64 32), phones resynchronize fully and keep their data.");
        }
    }

    private async Task<VaultKeys> ReadKeysAsync(CancellationToken cancellationToken)
    {
        var identity = await VaultIdentity.ReadAsync(vault, cancellationToken)
            ?? throw Refuse($"{vault.Place} is not a backup vault: it has no vault.json.", "Name the vault with --vault or Pim__Vault__...");
        var keys = await VaultKeys.ReadAsync(vault, identity, cancellationToken);
        if (keys.RecoveryKeyId is null)
        {
            throw Refuse(
                $"The vault {vault.Place} has no recovery key, so it holds no former keys, no region lists and no secrets of a cluster.",
                "A single node restores its current keys from such a vault when you start it. Once the service runs, create a recovery key:"
                + $"{NewLine}  pim vault key");
        }

        if (await ServiceSecrets.FindDamagedAsync(vault, cancellationToken) is [_, ..] damaged)
            _notes.Add($"WARNING: These files of the vault are damaged, and may have had newer secrets: {DamagedFiles.Name(damaged)}.");
        return keys.History.Entries.Count > 0 ? keys : throw Refuse($"The vault {vault.Place} has no intact key.", "Use another copy of the vault.");
    }

    // A claim is a store's own record of its deployment, regions and keys. Folders of former region lists are read too: the settings may be outdated.
    private async Task<List<RegionClaim>> ReadClaimsAsync(VaultKeys keys, CancellationToken cancellationToken)
    {
        var claims = await ReadClaimsAsync(settings.Node.Regions, cancellationToken);
        var seen = RegionNotes.TryReadFile(NodeFiles.RegionNotes(settings.Node))?.Deployment ?? keys.Deployment;
        if (claims.Count > 0 ? claims.TrueForAll(claim => claim.Deployment != keys.Deployment) : seen != keys.Deployment)
        {
            throw Refuse(
                $"The vault {vault.Place} belongs to another deployment ({keys.Deployment}) than {(claims.Count > 0 ? "the regions" : Data)}.",
                "Name this deployment's vault with --vault or Pim__Vault__...");
        }

        var folders = keys.RegionLists.SelectMany(list => list.Regions).Distinct().Select(region => region.ToFolder()).OfType<RegionOptions>()
            .Where(folder => !claims.Exists(claim => claim.Region.Name == folder.Name) && Directory.Exists(settings.Node.PathOf(folder)));
        claims.AddRange(await ReadClaimsAsync([.. folders], cancellationToken));
        return [.. claims.Where(claim => claim.Deployment == keys.Deployment).OrderByDescending(claim => claim.Version).DistinctBy(claim => claim.Region.Name)];
    }

    private async Task<List<RegionClaim>> ReadClaimsAsync(IList<RegionOptions> regions, CancellationToken cancellationToken)
    {
        var claims = new List<RegionClaim>();
        foreach (var region in regions)
        {
            try
            {
                if (await RegionClaim.ReadAsync(settings.Node, region, ids, cancellationToken) is { } claim)
                    claims.Add(claim);
            }
            catch (RegionUnavailableException exception)
            {
                if (exception.Reason != RegionFailure.Missing)
                    _notes.Add($"WARNING: Region {region.Name} cannot be read, so its keys were not checked: {exception.Message}");
            }
        }

        return claims;
    }

    // The names come from the newest store, and missing locations from the vault. A store's list may be forged, so one with a second source is preferred.
    private List<ListedRegion> ChooseRegions(VaultKeys keys, List<RegionClaim> claims)
    {
        List<ListedRegion> configured = [.. settings.Node.Regions.Select(ListedRegion.Of)];
        var lists = keys.RegionLists.Select(list => list.Regions).ToList();
        var claimed = claims.Where(claim => claim.Names.Count is 3 or 5).Select(claim => claim.Names.ToHashSet()).ToList();
        var sources = lists.Append(configured).Select(list => list.Select(region => region.Name)).Concat(claimed);
        var names = claimed.Find(list => sources.Count(list.SetEquals) > 1) ?? claimed.FirstOrDefault()
            ?? [.. (lists.FirstOrDefault() ?? configured).Select(region => region.Name)];
        var recorded = lists.Find(list => names.SetEquals(list.Select(region => region.Name))) ?? [];
        var places = claims.Select(claim => ListedRegion.Of(claim.Region)).Concat(configured.Where(region => region.ToFolder() is not { Path: null }))
            .Concat(recorded).Concat(configured).ToList();
        var order = (names.SetEquals(configured.Select(region => region.Name)) ? configured : recorded).Select(region => region.Name);
        return [.. order.Union(names.Order(StringComparer.Ordinal)).Select(name => places.Find(region => region.Name == name) ?? ListedRegion.Parse(name))];
    }

    // A minority of regions under an unknown key may have been tampered with, and must not stop the restore. The node then applies rule V3a.
    private void CheckUnknown(VaultKeys keys, KeyChoice choice, int regions)
    {
        if (choice.Unknown is not [var (region, key), ..])
            return;
        var cause = Invariant($"Region {region} is authenticated with integrity key {key}, which the vault {vault.Place} lacks: as of {keys.AsOf:u}, it has ")
            + $"{(keys.KeyIds.Count == 0 ? "none" : string.Join(", ", keys.KeyIds))}. It is an older copy of the vault, or its process never had that key.";
        if (2 * choice.Unknown.Count >= regions)
        {
            throw Refuse(
                cause,
                "Use the newest copy of the vault. Only if the key is permanently lost (docs/recover/keys.md, \"Lost integrity key\"), run:"
                + $"{NewLine}  Pim__Replication__LostRecordKeys__0={key} {RestoreAllCommandLine.OfKeys(settings, asksForKey: true)}");
        }

        _notes.Add($"WARNING: {cause}");
    }

    private void Write(KeyFiles files, VaultKeys keys, KeyChoice choice, string? holder, bool hasRegions)
    {
        DataFolder.Create(settings.Node.DataPath);

        // The holder says where a deployment keeps its secrets. Vaults before 0.6.0 record none, but only a single node's could have a node token.
        if (holder == KeyObserver.ClusterSettings || (holder is null && keys.History.Current(KeyKinds.NodeToken).Count == 0))
            files.WriteSettings(choice.Keys);
        if (holder == KeyObserver.ClusterSettings)
            return;

        // The file for rollback detection is written before the keys. Otherwise a node could start, and serve old copies of the regions without a hold.
        if (hasRegions)
            RegionNotes.RestoreFile(NodeFiles.RegionNotes(settings.Node), keys.Deployment, keys.History.ConfigurationVersion);
        if (holder != KeyObserver.ClusterFolder)
            files.WriteRecoveryKeys();
        files.WriteFiles(choice.Keys, choice.Needed);
    }

    private void Describe(VaultKeys keys, KeyChoice choice, List<ListedRegion> regions, int found)
    {
        _notes.Add(Invariant($"The vault's keys last changed at {keys.AsOf:u}. Integrity keys: {string.Join(", ", VaultKeys.IdsOf(choice.Keys))}."));
        _notes.Add($"Regions: {string.Join("; ", regions)}.");
        if (found == 0)
            _notes.Add("No region was found, so these are the newest keys. For copies of regions, repeat this command with their Pim__Regions__... settings.");
        var hasFormerList = keys.RegionLists.Select(list => list.Regions.Select(region => region.Name).ToHashSet())
            .ToList().FindIndex(names => names.SetEquals(regions.Select(region => region.Name))) > 0;
        if (hasFormerList || choice.Needed.Intersect(keys.KeyIds).Except(keys.CurrentKeyIds).Any())
        {
            _notes.Add("The regions are copies from before a key rotation or a change of regions, and may lack changes. After the start, follow pim recover; "
                + "in a cluster, run pim recover begin before the gateways start. Then repeat the rotation or the change, if pim status lacks it.");
        }

        if (settings.Replication.RecordKeys.Count > 0 && choice.Needed.Except(VaultKeys.IdsOf(settings.Replication.RecordKeys)).Any())
            _notes.Add("Pim:Replication:RecordKeys is outdated, and overrides these files: remove it from the settings.");
    }

    private string DescribeClusterStart(string holder) => holder == KeyObserver.ClusterFolder
        ? $"Next, start the cluster's processes with these regions and the data folder {Data}."
        : "Next, give silo.secrets to the silos and gateway.secrets to the gateways, as their environment. The vault process needs the keys of both files, "
            + "and a Pim__Admin__Token of its own. For pim, load the silos' file into this shell:"
            + $"{NewLine}  set -a; . {RestoreAllCommandLine.Quote(NodeFiles.SiloSecrets(settings.Node))}; set +a{NewLine}With Helm, k8s/scripts/pim.sh does "
            + $"all of this. In Kubernetes with kustomize, restore the files with --data k8s/deployment, "
            + $"and apply each cluster's overlay:{NewLine}  kubectl apply -k k8s/overlays/region-east";

    private string DescribeStart(List<ListedRegion> regions) =>
        $"Next, start the node with these settings{(regions.Exists(region => region.ToFolder() is null) ? " and those of the regions' storage" : "")}:"
        + $"{NewLine}  {RestoreAllCommandLine.OfStart(settings, regions)}";

    private static StartRefusedException Refuse(string cause, string advice) => new(NodeExitCode.DataMissing, $"{cause} Nothing was changed. {advice}");
}
