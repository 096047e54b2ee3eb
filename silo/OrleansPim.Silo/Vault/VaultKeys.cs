using OrleansPim.Replication.Seals;
using OrleansPim.Silo.Regions;
using OrleansPim.Silo.Settings;
using OrleansPim.Vault.Files;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Secrets;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Silo.Vault;

/// <summary>The keys and region lists that a vault has. Reading them changes nothing, and needs neither a node nor the regions.</summary>
/// <param name="Deployment">The deployment that the vault belongs to.</param>
/// <param name="RecoveryKeyId">The newest recovery key; <see langword="null"/> if none locks the vault.</param>
/// <param name="Secrets">The newest copy of the service's secrets; <see langword="null"/> if there is none.</param>
/// <param name="History">The key history, with all keys that older copies of the secrets have.</param>
internal sealed record VaultKeys(Guid Deployment, string? RecoveryKeyId, ServiceSecrets? Secrets, KeyHistory History)
{
    /// <summary>Whether the seals prove that no recovery key locks the vault.</summary>
    public bool IsUnlocked { get; init; }

    /// <summary>When the keys or the region list last changed in the vault; <see langword="null"/> if it has none.</summary>
    public DateTimeOffset? AsOf => History.Entries.Count == 0 ? null : History.Entries.Max(entry => entry.CurrentSince ?? entry.FirstSeen);

    /// <summary>The ids of all integrity keys, the most recently used first.</summary>
    public IReadOnlyList<RecordKeyId> KeyIds => IdsOf(History.All(KeyKinds.Integrity));

    /// <summary>The ids of the integrity keys that were last in use.</summary>
    public IReadOnlyList<RecordKeyId> CurrentKeyIds => IdsOf(History.Current(KeyKinds.Integrity));

    /// <summary>Whether the vault has the sync token key.</summary>
    public bool HasSyncTokenKey => History.Current(KeyKinds.SyncToken).Count > 0;

    /// <summary>The region lists, the current one first.</summary>
    public IReadOnlyList<RegionList> RegionLists =>
        [.. History.Of(KeyKinds.Regions).Select(entry => new RegionList(entry.FirstSeen, [.. entry.Values.Select(ListedRegion.Parse)]))];

    /// <summary>Reads the vault of the settings.</summary>
    /// <returns><see langword="null"/> if there is no vault.</returns>
    /// <exception cref="VaultRefusedException">The recovery key is missing or wrong, the seals are damaged, or a newer version wrote the vault.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task<VaultKeys?> ReadAsync(NodeSettings settings, TimeProvider time, CancellationToken cancellationToken)
    {
        using var vault = VaultPlace.Open(settings, time);
        return await VaultIdentity.ReadAsync(vault, cancellationToken) is { } identity ? await ReadAsync(vault, identity, cancellationToken) : null;
    }

    /// <summary>Reads a vault that is open.</summary>
    /// <inheritdoc cref="ReadAsync(NodeSettings, TimeProvider, CancellationToken)"/>
    public static async Task<VaultKeys> ReadAsync(IVaultStore vault, VaultIdentity identity, CancellationToken cancellationToken)
    {
        var seals = await VaultSeals.ReadAsync(vault, cancellationToken);
        var history = (await KeyHistoryFiles.ReadAsync(vault, seals, cancellationToken)).History;

        // Version 0.1.0b locked a vault without seals.
        var recoveryKey = seals.RecoveryKeyId ?? (!seals.AreThere && vault is LockedVault locked
            ? (await locked.ReadLockedAsync(LockedFolders.Secrets, cancellationToken)).Select(files => files.KeyId).FirstOrDefault()
            : null);
        return new VaultKeys(
            identity.Deployment,
            recoveryKey,
            await ServiceSecrets.ReadAsync(vault, cancellationToken),
            await KeyHistoryFiles.AddServiceSecretsAsync(history, vault, seals, cancellationToken))
        {
            IsUnlocked = seals is { AreThere: true, RecoveryKeyId: null },
        };
    }

    /// <summary>The id of an integrity key; <see langword="null"/> if the text is too short for one.</summary>
    public static RecordKeyId? IdOf(string key) => key.Trim().Length >= RecordKey.MinimumLength ? new RecordKey(key).Id : null;

    /// <summary>The ids of integrity keys.</summary>
    public static IReadOnlyList<RecordKeyId> IdsOf(IEnumerable<string> keys) => [.. keys.Select(IdOf).OfType<RecordKeyId>().Distinct()];
}

/// <summary>The regions that a deployment has had together.</summary>
/// <param name="FirstSeen">When a backup first saw them.</param>
/// <param name="Regions">The regions, in the order of the settings.</param>
internal sealed record RegionList(DateTimeOffset FirstSeen, IReadOnlyList<ListedRegion> Regions);
