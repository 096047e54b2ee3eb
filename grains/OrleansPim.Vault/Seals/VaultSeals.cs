using OrleansPim.Vault.Files;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Seals;

/// <summary>Tells what a vault's own process wrote from what somebody else has added.</summary>
/// <remarks>
/// Without a recovery key, the secret lies in a file that there can be only one of, since nothing is ever overwritten: whoever adds files later makes no second one. A recovery
/// key has another secret made, which only that key opens. A vault that never had one was written by former releases: everything counts there. Immutable, and thread-safe.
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

    /// <summary>Those of a vault that never had any.</summary>
    public static VaultSeals None { get; } = new(era: null, includesUnsealed: false);

    /// <summary>Whether there are any; otherwise everything counts.</summary>
    public bool AreThere => _keys.Count > 0;

    /// <summary>The id of the recovery key that locks them, which is the newest one; <see langword="null"/> if none does.</summary>
    public string? RecoveryKeyId => _era?.KeyId;

    /// <summary>Changes whenever another secret seals. It reveals nothing of the secret.</summary>
    public string Id => $"{_era?.KeyId}/{_era?.BeganAt.UtcTicks}";

    /// <summary>Reads them.</summary>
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
            // Who keeps a vault seals it before a recovery key locks anything else: one that a former release has locked never had seals, whatever somebody has added.
            var isFormer = vault is not null && (await vault.ReadLockedAsync(LockedFolders.Keys, cancellationToken)).Count > 0;
            if (isFormer || await files.ReadFirstAsync(cancellationToken) is not { } first)
                return None;
            eras.Add(await ReadEraAsync(files, keyId: null, [first], cancellationToken));
        }

        // A former key may be given first. What it still seals says nothing, since somebody may have seen it: it only tells which key came next.
        var newest = eras[0];
        while (newest.FindNext(eras) is { } next)
            newest = next;
        if (vault is not null)
        {
            if (newest.Ends.FirstOrDefault(end => !vault.Knows(end.Next!)) is { Next: { } missing })
                throw vault.Refuse(missing, $"a file in {SealSheet.Folder}/");

            // Nobody who keeps the vault has made another key than those that are known here.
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
        // Times tell which recovery key came last, whatever the clock says.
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

    /// <summary>Whether there is a recovery key, and another one or none locks what seals.</summary>
    public bool AreOutdated(IVaultStore store) => store is LockedVault { Key: { } key } && key.Id != _era?.KeyId;

    /// <summary>Seals a JSON object, if there is something to seal with.</summary>
    /// <param name="place">Where the file is to lie, up to the hash in its name.</param>
    /// <param name="json">The object.</param>
    public byte[] Seal(string place, byte[] json) => _keys is [var key, ..] ? key.Seal(place, json) : json;

    /// <summary>Whether a file counts.</summary>
    /// <param name="name">Its name, with its folder.</param>
    /// <param name="json">The object in it that says everything of it.</param>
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

    /// <summary>Whether a file has a seal, and does not only count because it was there before.</summary>
    public bool HasSealed(string name, byte[] json) => _keys.Any(key => key.HasSealed(SealFiles.PlaceOf(name), json));

    /// <summary>Adds files to the inventory.</summary>
    /// <returns>The seals with them.</returns>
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

/// <summary>What counts in a vault as long as one recovery key locks it.</summary>
/// <param name="KeyId">The id of that key; <see langword="null"/> for the time before the first one.</param>
/// <param name="Sheets">Those that the key locks, one with a secret at least, and those that were sealed with such a secret.</param>
/// <param name="Volumes">The rest of the inventory.</param>
internal sealed record SealEra(string? KeyId, IReadOnlyList<SealSheet> Sheets, InventoryVolumes Volumes)
{
    /// <summary>When the newest secret was made: a former key that is taken again gets another one.</summary>
    public DateTimeOffset BeganAt { get; } = Sheets.Where(sheet => sheet.Secret is not null).Max(sheet => sheet.WrittenAt);

    /// <summary>The sheets that name a recovery key which came later.</summary>
    public IEnumerable<SealSheet> Ends => Sheets.Where(sheet => sheet.Next is not null && sheet.WrittenAt > BeganAt);

    /// <summary>Finds the one that took this one's place. A change of the key that broke off made none.</summary>
    /// <returns><see langword="null"/> if this one is the newest of them.</returns>
    public SealEra? FindNext(IEnumerable<SealEra> all) => all.FirstOrDefault(era => Ends.Any(end => end.Next == era.KeyId && end.WrittenAt <= era.BeganAt));
}

/// <summary>Lists the trusted files of a vault by name, each pack with the checksum of its footer.</summary>
/// <param name="store">The vault.</param>
/// <param name="writeVolumeAsync">Takes consecutive packs if there are many. The result has only the other files.</param>
/// <param name="cancellationToken">Stops the wait.</param>
internal delegate Task<IReadOnlyDictionary<string, string>> TrustedFiles(
    IVaultStore store, Func<IReadOnlyDictionary<string, string>, Task> writeVolumeAsync, CancellationToken cancellationToken);
