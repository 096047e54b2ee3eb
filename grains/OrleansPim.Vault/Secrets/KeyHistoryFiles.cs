using System.Text;
using System.Text.Json;
using OrleansPim.Replication.Blobs;
using OrleansPim.Vault.Files;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Secrets;

/// <summary>The stored versions of the <see cref="KeyHistory"/>. They exist only under a recovery key, and each has two files.</summary>
/// <remarks>Software before 0.6.0 neither reads nor prunes these files, so a rollback loses no key.</remarks>
/// <param name="Versions">The authenticated versions that have an intact file.</param>
internal sealed record KeyHistoryFiles(IReadOnlyList<KeyHistoryVersion> Versions)
{
    private const string Place = $"{ServiceSecrets.Folder}/history";
    private const int MaximumLength = 16 * 1024 * 1024;

    /// <summary>The union of all versions.</summary>
    public KeyHistory History => Versions.Aggregate(KeyHistory.Empty, (history, version) => history.Merge(version.History));

    /// <summary>Reads all versions.</summary>
    /// <exception cref="VaultRefusedException">The recovery key is missing, or a file has a newer format.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task<KeyHistoryFiles> ReadAsync(IVaultStore store, VaultSeals seals, CancellationToken cancellationToken)
    {
        var versions = new List<KeyHistoryVersion>();
        var files = (await store.ListAsync(ServiceSecrets.Folder, cancellationToken)).Select(file => file.Name)
            .Where(name => name.StartsWith($"{Place}-", StringComparison.Ordinal) && LockedVault.IsLocked(store, name));
        foreach (var names in files.GroupBy(name => name.Split('.')[0]))
        {
            var intact = await ReadIntactAsync(store, names, cancellationToken);
            if (intact is not [var (name, bytes), ..] || !seals.Prove(name, bytes))
                continue;
            NewerFormat.Refuse(name, bytes, KeyHistory.CurrentFormat);
            if (VaultJson.TryRead<KeyHistory>(bytes) is { } history)
                versions.Add(new KeyHistoryVersion([.. names], history, intact.Count(file => !LockedVault.IsFileOutdated(store, file.Name)) > 1));
        }

        return new KeyHistoryFiles(versions);
    }

    /// <summary>Adds the keys that only the <see cref="ServiceSecrets"/> have, because an older version wrote them or the vault had no recovery key.</summary>
    /// <inheritdoc cref="ReadAsync"/>
    public static async Task<KeyHistory> AddServiceSecretsAsync(KeyHistory history, IVaultStore store, VaultSeals seals, CancellationToken cancellationToken)
    {
        foreach (var (age, (_, secrets)) in (await ServiceSecrets.ListAsync(store, seals, cancellationToken)).Reverse().Index())
        {
            foreach (var (kind, content) in secrets.Files.Where(file => file.Key is KeyKinds.Integrity or KeyKinds.SyncToken or KeyKinds.NodeToken))
            {
                // Until a rotation has finished, the regions need the former key too.
                var former = kind == KeyKinds.Integrity ? secrets.Files.GetValueOrDefault(KeyKinds.FormerIntegrity, []) : [];
                string[] values = [.. Encoding.UTF8.GetString(former).Split('\n').Prepend(Encoding.UTF8.GetString(content))
                    .Select(value => value.Trim()).Where(value => value.Length > 0).Distinct(StringComparer.Ordinal)];
                if (values.Except(history.All(kind), StringComparer.Ordinal).Any())
                    history = history.With(new KeyHistoryEntry(kind, values, secrets.WrittenAt) { CurrentSince = age == 0 ? secrets.WrittenAt : null });
            }
        }

        return history;
    }

    /// <summary>Adds a version.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task WriteAsync(LockedVault vault, VaultSeals seals, KeyHistory history, CancellationToken cancellationToken)
    {
        var bytes = seals.Seal(Place, JsonSerializer.SerializeToUtf8Bytes(history, VaultJson.Options));
        await vault.TryCreateAsync($"{Place}-{BlobHash.Of(bytes)}.json", [bytes], cancellationToken);
        await vault.TryCreateAsync($"{Place}-{BlobHash.Of(bytes)}.copy.json", [bytes], cancellationToken);
    }

    /// <summary>The files of each version whose entries are all in a later version that has two intact files and was written by the given time.</summary>
    public IEnumerable<string> FindSuperseded(DateTimeOffset since) => Versions
        .Where(old => Versions.Any(later => later.IsSafe && later.History.WrittenAt > old.History.WrittenAt && later.History.WrittenAt <= since
            && later.History.Covers(old.History)))
        .SelectMany(old => old.Names);

    // A failure of the storage counts only if no other file has the content.
    private static async Task<List<(string Name, byte[] Bytes)>> ReadIntactAsync(
        IVaultStore store, IEnumerable<string> names, CancellationToken cancellationToken)
    {
        var (intact, failure) = (new List<(string, byte[])>(), (VaultUnavailableException?)null);
        foreach (var name in names)
        {
            try
            {
                if (await store.ReadAsync(name, 0, MaximumLength, cancellationToken) is { } bytes
                    && name.Contains($"{BlobHash.Of(bytes)}", StringComparison.Ordinal))
                {
                    intact.Add((name, bytes));
                }
            }
            catch (VaultUnavailableException exception)
            {
                failure ??= exception;
            }
        }

        return intact.Count == 0 && failure is not null ? throw failure : intact;
    }
}

/// <summary>One stored version of the history.</summary>
/// <param name="Names">Its files.</param>
/// <param name="History">Its content.</param>
/// <param name="IsSafe">Whether two of its files are intact, and locked with the newest recovery key.</param>
internal sealed record KeyHistoryVersion(IReadOnlyList<string> Names, KeyHistory History, bool IsSafe);
