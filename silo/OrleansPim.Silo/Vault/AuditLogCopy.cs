using System.Globalization;
using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Clustering.Documents;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Vault.Files;
using OrleansPim.Vault.Intake;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Silo.Vault;

/// <summary>The copy of the audit log in the vault. An attacker who can write only to the regions cannot change it.</summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class AuditLogCopy(IVaultStore store)
{
    private const int Format = 1;
    private const int MaximumNames = 16;
    private const int MaximumLength = 64 * 1024 * 1024;

    private AuditCheckpoint? _known;

    /// <summary>Copies new audit entries to the vault, provided that they continue the vault's chain.</summary>
    /// <param name="settings">The ledger settings. The regions are only read.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>A description of entries that were removed or altered in the regions; <see langword="null"/> if there are none.</returns>
    /// <exception cref="ReplicationException">The regions cannot be read now.</exception>
    /// <exception cref="VaultUnavailableException">The vault cannot be read or written.</exception>
    public async Task<string?> RunAsync(LedgerSettings settings, CancellationToken cancellationToken)
    {
        var regions = ReadOnlyRegions.Of(settings);
        await using var documents = new DocumentPool(regions.Regions, regions.Ids, regions.Time, regions.RegisterOptions, NullLogger<DocumentPool>.Instance);
        if ((await store.ListAsync(LockedVault.Orders, cancellationToken)).Count == 0)
            _known = MarkOf([]);
        _known ??= MarkOf(await ReadAsync(cancellationToken));
        var newest = await AuditLog.ReadNewestAsync(documents, cancellationToken);
        if (newest.Last < _known.Number)
            return $"Audit log entries {newest.Last + 1} to {_known.Number} are missing from the regions; the vault {store.Place} has them in "
                + $"{LockedVault.Orders}.";
        var isOutdated = LockedVault.IsOutdated(store, LockedVault.Orders);
        if (newest.LastHash == _known.Hash && !isOutdated)
            return null;
        var entries = new List<AuditEntry>(newest.Entries);
        for (var page = newest; page.Pages > 0 && (page.First > _known.Number || isOutdated); entries.InsertRange(0, page.Entries))
            page = await AuditLog.ReadPageAsync(documents, page.Pages, cancellationToken);
        if (_known.Number > 0 && entries.Find(entry => entry.Number == _known.Number)?.Hash != _known.Hash)
            return $"Audit log entry {_known.Number}, or an earlier one, differs between the regions and the vault {store.Place}, which has it in "
                + $"{LockedVault.Orders}.";
        await WriteAsync([.. entries.Where(entry => isOutdated || entry.Number > _known.Number)], cancellationToken);
        _known = new AuditCheckpoint(newest.Last, newest.LastHash);
        return null;
    }

    /// <summary>Reads the entries that form an unbroken chain from the first one, oldest first.</summary>
    /// <exception cref="VaultUnavailableException">The vault cannot be read.</exception>
    public async Task<IReadOnlyList<AuditEntry>> ReadAsync(CancellationToken cancellationToken) =>
        (await ReadAllAsync(skipsUnreadable: false, cancellationToken)).Chain;

    /// <summary>Reads the log for a full restore: the chain, and then the entries behind a damaged, unreadable or missing file.</summary>
    /// <remarks>Their files are authenticated like all others. They get new numbers and hashes, because the log in the regions allows no gap.</remarks>
    /// <returns>The entries, and a message if entries are lost.</returns>
    /// <exception cref="VaultUnavailableException">The vault cannot be read.</exception>
    public async Task<(IReadOnlyList<AuditEntry> Entries, string? Gap)> SalvageAsync(CancellationToken cancellationToken)
    {
        var (entries, detached, damaged) = await ReadAllAsync(skipsUnreadable: true, cancellationToken);

        // An earlier restore may have renumbered them already. A damaged file is harmless if a later backup has copied its entries again.
        var (last, texts) = (entries.Count, entries.Select(entry => entry.Text).ToHashSet(StringComparer.Ordinal));
        foreach (var entry in detached.Where(entry => entry.Number > last + 1 && texts.Add(entry.Text)))
            entries.Add(entry.MoveAfter(MarkOf(entries).Hash, entries.Count + 1));
        var lost = damaged.Where(name => FirstNumberOf(name) > last).ToList();
        if (lost.Count == 0 && entries.Count == last)
            return (entries, null);
        var cause = lost.Count == 0 ? $"a file of {LockedVault.Orders} is missing" : $"unreadable or damaged: {DamagedFiles.Name(lost)}";
        return (entries, $"The audit log lacks entries after number {last} ({cause})."
            + (entries.Count == last ? string.Empty : $" The {entries.Count - last} intact later entries were restored with new numbers and hashes."));
    }

    /// <summary>Finds the unsealed files that an older version wrote: those whose entries are all in the authenticated chain.</summary>
    /// <exception cref="VaultUnavailableException">The vault cannot be read.</exception>
    public async Task<IReadOnlyList<string>> FindKnownAsync(IReadOnlyList<string> unsealed, CancellationToken cancellationToken)
    {
        var (found, files) = (new List<string>(), unsealed.Where(name => name.StartsWith($"{LockedVault.Orders}/", StringComparison.Ordinal)).ToList());
        var known = files.Count == 0 ? [] : (await ReadAsync(cancellationToken)).ToHashSet();
        foreach (var name in files)
        {
            if (await store.ReadAsync(name, 0, MaximumLength, cancellationToken) is { } bytes && VaultJson.TryRead<OrderPart>(bytes) is { Format: Format } part && part.Entries.All(known.Contains))
                found.Add(name);
        }

        return found;
    }

    private static AuditCheckpoint MarkOf(IReadOnlyList<AuditEntry> entries) =>
        entries is [.., var last] ? new AuditCheckpoint(last.Number, last.Hash) : new AuditCheckpoint(0, string.Empty);

    private static long FirstNumberOf(string name) =>
        long.TryParse(name[(LockedVault.Orders.Length + 1)..].Split('-')[0], NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;

    private async Task WriteAsync(IReadOnlyList<AuditEntry> entries, CancellationToken cancellationToken)
    {
        if (entries.Count == 0)
            return;
        var (seals, place) = (await VaultSeals.ReadAsync(store, cancellationToken), string.Create(CultureInfo.InvariantCulture, $"{LockedVault.Orders}/{entries[0].Number:D10}"));
        for (var attempt = 0; attempt < MaximumNames; attempt++)
        {
            // A damaged file may have the name already.
            var part = new OrderPart(Format, entries) { Attempt = attempt > 0 ? attempt : null };
            var bytes = seals.Seal(place, JsonSerializer.SerializeToUtf8Bytes(part, VaultJson.Options));
            var name = $"{place}-{BlobHash.Of(bytes)}.json";
            if (await store.TryCreateAsync(name, [bytes], cancellationToken))
                return;
            await store.ListAsync(LockedVault.Orders, cancellationToken);
            if (await store.ReadAsync(name, 0, bytes.Length + 1, cancellationToken) is { } found && found.AsSpan().SequenceEqual(bytes))
                return;
        }

        throw new VaultUnavailableException($"The audit log cannot be copied to the vault {store.Place}: damaged files have every name that was tried.");
    }

    private async Task<(List<AuditEntry> Chain, List<AuditEntry> Detached, List<string> Damaged)> ReadAllAsync(
        bool skipsUnreadable, CancellationToken cancellationToken)
    {
        var (chain, detached, damaged) = (new List<AuditEntry>(), new List<AuditEntry>(), new List<string>());
        var seals = await VaultSeals.ReadAsync(store, cancellationToken);
        foreach (var file in await store.ListAsync(LockedVault.Orders, cancellationToken))
        {
            if (await TryReadAsync(file, skipsUnreadable, cancellationToken) is not { } bytes
                || !file.Name.EndsWith($"-{BlobHash.Of(bytes)}.json", StringComparison.Ordinal))
            {
                damaged.Add(file.Name);
                continue;
            }

            if (!seals.Prove(file.Name, bytes))
                continue;
            NewerFormat.Refuse(file.Name, bytes, Format);
            foreach (var entry in VaultJson.TryRead<OrderPart>(bytes) is { Format: Format } part ? part.Entries : [])
            {
                // Two processes may have written the same entries.
                if (entry.Number == chain.Count + 1 && entry.Follows(MarkOf(chain).Hash))
                    chain.Add(entry);
                else if (entry.Number > chain.Count)
                    detached.Add(entry);
            }
        }

        return (chain, detached, damaged);
    }

    // Only a restore's paced vault proves that a file is unreadable, which takes minutes.
    private async Task<byte[]?> TryReadAsync(VaultFile file, bool skipsUnreadable, CancellationToken cancellationToken)
    {
        try
        {
            return await store.ReadAsync(file.Name, 0, (int)file.Length, cancellationToken);
        }
        catch (VaultUnavailableException exception) when (skipsUnreadable && exception.IsUnreadable == true)
        {
            return null;
        }
    }

    private sealed record OrderPart(int Format, IReadOnlyList<AuditEntry> Entries)
    {
        /// <summary>Only changes the file's hash, and thereby its name.</summary>
        public int? Attempt { get; init; }
    }
}
