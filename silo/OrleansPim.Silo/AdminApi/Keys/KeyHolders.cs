using OrleansPim.Client.Administration;
using OrleansPim.Clustering.Membership;
using OrleansPim.Replication.Repair.Encryption;
using OrleansPim.Replication.Seals;
using OrleansPim.Silo.Processes;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Vault;

namespace OrleansPim.Silo.AdminApi.Keys;

/// <summary>Checks, before a rotation, that every live process has the new integrity key first in its list of keys.</summary>
/// <remarks>
/// A process without the key would stop serving. Version 0.5.0 always seals with its first key, whichever key the regions name as active. So no key may
/// be retired while that version runs, and a rollback to it needs the active key first in the list.
/// </remarks>
internal sealed class KeyHolders(OlderSilos silos, ILocalSiloDetails self, IGrainFactory grains, NodeSettings settings, VaultContact? vault = null)
{
    /// <summary>The vault process's route. Like the status page, it needs no token.</summary>
    public const string VaultRoute = "/first-key";

    /// <summary>What the vault process reports until a backup has stored its keys.</summary>
    public const string NoBackup = "no backup";

    /// <summary>Returns the refusal, which names the processes; <see langword="null"/> if all have the key.</summary>
    /// <exception cref="Replication.Errors.ReplicationException">The silos cannot be listed now.</exception>
    /// <exception cref="Replication.Stores.RegionUnavailableException">The same.</exception>
    public async Task<string?> FindObstacleAsync(RecordKeyId key, CancellationToken cancellationToken)
    {
        // This silo is left out: the caller knows its keys, which may have changed since its last heartbeat.
        var holders = (await silos.FindFirstKeysAsync(cancellationToken))
            .Where(silo => !silo.Address.Equals(self.SiloAddress)).Select(silo => (Name: $"the silo {silo.Name}", silo.FirstKey)).ToList();
        if (settings.Node.Role != NodeRole.All)
        {
            if (await grains.GetGrain<IProcessListGrain>(0).GetCompleteAsync(cancellationToken) is not { } processes)
                return $"The list of gateways was restarted a moment ago: wait ten seconds. {RotationCheck.Again}";

            // A gateway without any key writes nothing.
            holders.AddRange(
                from seen in processes
                where seen is { HasEnded: false, Process: { Silo: null, FirstKey: not "" } } && seen.Silence.TotalSeconds <= ProcessFigures.MaximumSilence
                select ($"the gateway {seen.Process.Host} ({seen.Process.Phones})", seen.Process.FirstKey));
        }

        if (vault is not null)
            holders.Add(($"the vault process at {vault.Answer.Report.Url}", await vault.TryGetAsync(VaultRoute, cancellationToken)));
        var others = holders.Where(holder => holder.FirstKey != key.ToString()).Select(holder => $"{holder.Name} {Describe(holder.FirstKey)}").ToList();
        return others.Count == 0
            ? null
            : $"Not all processes have integrity key {key} as their first key: {string.Join("; ", others)}. "
                + $"Give all of them the same Pim:Replication:RecordKeys, and restart them one at a time. {RotationCheck.Again}";
    }

    private static string Describe(string? firstKey) => firstKey switch
    {
        null => "runs a version before 0.6.0, is still starting, or does not respond",
        "" => "has no key",
        NoBackup => "has completed no backup since its start (see pim vault status)",
        _ => $"has key {firstKey} first",
    };
}
