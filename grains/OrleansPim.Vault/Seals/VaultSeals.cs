using OrleansPim.Vault.Files;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Seals;

/// <summary>Authenticates vault files by their MACs (seals) and an inventory, to distinguish the backup process's files from forged ones.</summary>
/// <remarks>
/// Without a recovery key, the secret is in a file with a fixed name. Files are never overwritten, so an attacker cannot add another secret later. Each
/// recovery key gets a new secret, which only that key decrypts. A vault without any secret was written by older versions, and all its files are trusted.
/// Immutable, and thread-safe.
/// </remarks>
internal sealed class VaultSeals
{
    private readonly IReadOnlyList<SealKey> _keys;
    private readonly Dictionary<string, string> _files = new(StringComparer.Ordinal);
    private readonly SealEra? _era;
    private readonly bool _includesUnsealed;

    private VaultSeals(SealEra? era, bool includesUnsealed)
    {
        (_era, _includesUnsealed) = (era, includesUnsealed);
        var sheets = era?.Sheets ?? [];
        _keys = [.. sheets.OrderByDescending(sheet => sheet.WrittenAt).Select(sheet => sheet.Secret).OfType<string>().Distinct(StringComparer.Ordinal).Select(secret => new SealKey(secret))];
        foreach (var (name, check) in sheets.SelectMany(sheet => sheet.Files))
            _files[name] = check;
    }

    /// <summary>The seals of a vault that has no secret.</summary>
    public static VaultSeals None { get; } = new(era: null, includesUnsealed: false);

    /// <summary>Whether the vault has a secret. Otherwise all files are trusted.</summary>
    public bool AreThere => _keys.Count > 0;

    /// <summary>The id of the newest recovery key, which encrypts the secret; <see langword="null"/> if the secret is not encrypted.</summary>
    public string? RecoveryKeyId => _era?.KeyId;

    /// <summary>An id that changes whenever the secret changes. It reveals nothing of the secret.</summary>
    public string Id => $"{_era?.KeyId}/{_era?.BeganAt.UtcTicks}";

    /// <summary>Reads a vault's secrets and inventory.</summary>
    /// <exception cref="VaultRefusedException">They are damaged, a newer release wrote them, or the recovery key that opens them is missing.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task<VaultSeals> ReadAsync(IVaultStore store, CancellationToken cancellationToken)
    {
        var vault = store as LockedVault;
        var files = new SealFiles(vault?.Storage ?? store);
        var eras = new List<SealEra>();
        foreach (var (keyId, locked) in vault is null ? [] : await vault.ReadLockedAsync(SealSheet.Folder, cancellationToken))
        {
            var sheets = locked.Select(file => SealSheet.TryRead(file.Name, file.Content)).OfType<SealSheet>().ToList();
            if (sheets.Exists(sheet => sheet.Secret is not null))
                eras.Add(await ReadEraAsync(files, keyId, sheets, cancellationToken));
        }

        if (eras.Count == 0)
        {
            // Seals are encrypted before keys are. Encrypted keys without encrypted seals are thus an older version's, and any first sheet is forged.
            var isFormer = vault is not null && (await vault.ReadLockedAsync(LockedFolders.Keys, cancellationToken)).Count > 0;
            if (isFormer || await files.ReadFirstAsync(cancellationToken) is not { } first)
                return None;
            eras.Add(await ReadEraAsync(files, keyId: null, [first], cancellationToken));
        }

        // A former recovery key may be listed first. Its secret may have leaked, so it is trusted only to name the next key.
        var newest = eras[0];
        while (newest.FindNext(eras) is { } next)
            newest = next;
        if (vault is not null)
        {
            if (newest.Ends.FirstOrDefault(end => !vault.Knows(end.Next!)) is { Next: { } missing })
                throw vault.Refuse(missing, $"a file in {SealSheet.Folder}/");

            // The chain of recovery keys ends with a known one, so files under unknown keys can be ignored.
            vault.IgnoresOtherKeys = true;
        }

        return new VaultSeals(newest, vault?.IncludesUnsealed == true);
    }

    /// <summary>Reads the seals for a process that writes. Creates new ones if the vault has none, or none that the newest recovery key encrypts.</summary>
    /// <param name="store">The vault.</param>
    /// <param name="now">The current time.</param>
    /// <param name="listTrustedAsync">Lists the files that are trusted so far. New seals keep trusting them.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <inheritdoc cref="ReadAsync"/>
    public static async Task<VaultSeals> OpenAsync(IVaultStore store, DateTimeOffset now, TrustedFiles listTrustedAsync, CancellationToken cancellationToken)
    {
        var seals = await ReadAsync(store, cancellationToken);
        var isSealed = seals.AreThere && !seals.AreOutdated(store);
        if (isSealed && !seals._includesUnsealed)
            return seals;
        // The sheets' times order the recovery keys, so they must increase even if the clock went back.
        if (!isSealed && seals._era?.BeganAt is { } before && now <= before)
            now = before.AddMilliseconds(1);

        // The volumes come first, and count only once a sheet has their time. No recovery key locks them, since a reader opens all locked sheets.
        var (key, storage) = (isSealed ? seals._keys[0] : SealKey.New(), (store as LockedVault)?.Storage ?? store);
        var trusted = await listTrustedAsync(
            store, packs => SealFiles.WriteVolumeAsync(storage, new SealSheet(SealSheet.CurrentFormat, now, packs), key, cancellationToken), cancellationToken);
        if (isSealed)
            return await seals.ListAsync(store, trusted, now, cancellationToken);
        if (store is LockedVault { Key: { } recoveryKey } vault && seals.AreThere)
            await SealFiles.WriteAsync(vault.Storage, new SealSheet(SealSheet.CurrentFormat, now, new Dictionary<string, string>()) { Next = recoveryKey.Id }, seals._keys[0], cancellationToken);
        var sheet = new SealSheet(SealSheet.CurrentFormat, now, trusted) { Secret = key.Secret };
        await (store is LockedVault { Key: not null } ? SealFiles.WriteAsync(store, sheet, key, cancellationToken) : SealFiles.WriteFirstAsync(store, sheet, key, cancellationToken));

        // Another process may have been first.
        return await ReadAsync(store, cancellationToken);
    }

    /// <summary>Whether there is a recovery key, and the current secret is not encrypted with it.</summary>
    public bool AreOutdated(IVaultStore store) => store is LockedVault { Key: { } key } && key.Id != _era?.KeyId;

    /// <summary>Adds a MAC to a JSON object, if the vault has a secret.</summary>
    /// <param name="place">The file's path up to the hash in its name.</param>
    /// <param name="json">The object.</param>
    public byte[] Seal(string place, byte[] json) => _keys is [var key, ..] ? key.Seal(place, json) : json;

    /// <summary>Whether a file is trusted.</summary>
    /// <param name="name">Its name, with its folder.</param>
    /// <param name="json">The JSON object that carries the MAC: the whole file, or its footer or table.</param>
    /// <param name="isListed">For a pack, whether it is the one that <see cref="FindAsync"/> describes.</param>
    public bool Prove(string name, byte[] json, bool? isListed = null) =>
        !AreThere || _includesUnsealed || (isListed ?? _files.ContainsKey(name)) || HasSealed(name, json);

    /// <summary>The checksum that the inventory has for a pack's path, which may be empty; <see langword="null"/> if it does not have the pack.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async ValueTask<string?> FindAsync(string pack, CancellationToken cancellationToken) =>
        _files.GetValueOrDefault(pack) ?? (_era is null ? null : await _era.Volumes.FindAsync(pack, cancellationToken));

    /// <summary>Whether the inventory names a file that is not a pack.</summary>
    public bool Lists(string name) => _files.ContainsKey(name);

    /// <summary>Whether <see cref="FindAsync"/> may find a pack.</summary>
    public bool MayList(string pack) => _files.ContainsKey(pack) || _era?.Volumes.MayList(pack) == true;

    /// <summary>Whether a file has a valid MAC, regardless of the inventory.</summary>
    public bool HasSealed(string name, byte[] json) => _keys.Any(key => key.HasSealed(SealFiles.PlaceOf(name), json));

    /// <summary>Adds files to the inventory.</summary>
    /// <returns>The seals with the extended inventory.</returns>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task<VaultSeals> ListAsync(IVaultStore store, IReadOnlyDictionary<string, string> files, DateTimeOffset now, CancellationToken cancellationToken)
    {
        await SealFiles.WriteAsync(store, new SealSheet(SealSheet.CurrentFormat, now, files), _keys[0], cancellationToken);
        return await ReadAsync(store, cancellationToken);
    }

    private static async Task<SealEra> ReadEraAsync(SealFiles files, string? keyId, IReadOnlyList<SealSheet> sheets, CancellationToken cancellationToken)
    {
        List<string> secrets = [.. sheets.Select(sheet => sheet.Secret).OfType<string>()];
        var (all, volumes) = await files.ReadMoreAsync(secrets, cancellationToken);
        all.InsertRange(0, sheets);
        var times = all.Select(sheet => SealFiles.TextOf(sheet.WrittenAt)).ToHashSet(StringComparer.Ordinal);
        return new SealEra(keyId, all, new InventoryVolumes(files, volumes.FindAll(volume => times.Contains(volume.WrittenAt)), secrets));
    }
}

/// <summary>The secrets and the inventory of a vault during the period of one recovery key.</summary>
/// <param name="KeyId">The id of that key; <see langword="null"/> for the time before the first one.</param>
/// <param name="Sheets">The sheets that the key encrypts, at least one of them with a secret, and those that such a secret authenticates.</param>
/// <param name="Volumes">The rest of the inventory.</param>
internal sealed record SealEra(string? KeyId, IReadOnlyList<SealSheet> Sheets, InventoryVolumes Volumes)
{
    /// <summary>When the newest secret was created. A former recovery key that is used again gets a new secret.</summary>
    public DateTimeOffset BeganAt { get; } = Sheets.Where(sheet => sheet.Secret is not null).Max(sheet => sheet.WrittenAt);

    /// <summary>The sheets that name a recovery key which came later.</summary>
    public IEnumerable<SealSheet> Ends => Sheets.Where(sheet => sheet.Next is not null && sheet.WrittenAt > BeganAt);

    /// <summary>Finds the era that replaced this one. An interrupted key change creates none.</summary>
    /// <returns><see langword="null"/> if this era is the newest.</returns>
    public SealEra? FindNext(IEnumerable<SealEra> all) => all.FirstOrDefault(era => Ends.Any(end => end.Next == era.KeyId && end.WrittenAt <= era.BeganAt));
}

/// <summary>Lists the trusted files of a vault by name, each pack with the checksum of its footer.</summary>
/// <param name="store">The vault.</param>
/// <param name="writeVolumeAsync">Takes consecutive packs if there are many. The result has only the other files.</param>
/// <param name="cancellationToken">Stops the wait.</param>
internal delegate Task<IReadOnlyDictionary<string, string>> TrustedFiles(
    IVaultStore store, Func<IReadOnlyDictionary<string, string>, Task> writeVolumeAsync, CancellationToken cancellationToken);
