using System.Text.Json;
using OrleansPim.Replication.Blobs;
using OrleansPim.Vault.Files;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Secrets;

/// <summary>The service's own secrets at one time. Without them, no earlier token or record is valid. Each version is stored in two files.</summary>
/// <param name="Format">The version of the format.</param>
/// <param name="WrittenAt">The time of writing. The newest version is the valid one.</param>
/// <param name="Files">The content of each file, by its name in the data folder.</param>
internal sealed record ServiceSecrets(int Format, DateTimeOffset WrittenAt, IReadOnlyDictionary<string, byte[]> Files)
{
    /// <summary>The vault folder of all versions.</summary>
    public const string Folder = LockedFolders.Secrets;

    private const int MaximumLength = 1024 * 1024;

    private const int MaximumSuperseded = 1000;
    private const string Suffix = ".json";
    private const string CopySuffix = ".copy.json";

    private static readonly DateTimeOffset LastTime = DateTimeOffset.MaxValue.AddYears(-1);

    /// <summary>The hashes of the damaged versions that existed when this one was written, and are therefore older.</summary>
    public IReadOnlyList<string>? Supersedes { get; init; }

    /// <summary>Reads the newest intact version.</summary>
    /// <returns><see langword="null"/> if there are none.</returns>
    /// <exception cref="VaultRefusedException">A newer release wrote some.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task<ServiceSecrets?> ReadAsync(IVaultStore store, CancellationToken cancellationToken) =>
        await ListAsync(store, await VaultSeals.ReadAsync(store, cancellationToken), cancellationToken) is [.., var newest] ? newest.Secrets : null;

    /// <summary>Reads the intact, authenticated versions with the names of their files, oldest first.</summary>
    /// <remarks>An older version appears once for each of its files. The newest appears once, so deleting those before it keeps its copy.</remarks>
    /// <inheritdoc cref="ReadAsync"/>
    public static async Task<IReadOnlyList<(string Name, ServiceSecrets Secrets)>> ListAsync(
        IVaultStore store, VaultSeals seals, CancellationToken cancellationToken) =>
        (await ReadAllAsync(store, seals, cancellationToken)).Versions is [.. var older, var newest]
            ? [.. older.SelectMany(version => version.Names.Select(name => (name, version.Secrets))), (newest.Name, newest.Secrets)]
            : [];

    /// <summary>Finds the damaged files that have no intact copy, and may be newer than the result of <see cref="ReadAsync"/>.</summary>
    /// <inheritdoc cref="ReadAsync"/>
    public static async Task<IReadOnlyList<string>> FindDamagedAsync(IVaultStore store, CancellationToken cancellationToken)
    {
        var (versions, damaged) = await ReadAllAsync(store, await VaultSeals.ReadAsync(store, cancellationToken), cancellationToken);
        return [.. damaged.Where(name => versions.LastOrDefault()?.Secrets.Supersedes?.Contains(HashIn(name)) != true)];
    }

    /// <summary>Adds a version, unless the newest one has the same content, both of its files, and supersedes all damaged versions.</summary>
    /// <inheritdoc cref="ReadAsync"/>
    public static async Task KeepAsync(
        IVaultStore store, VaultSeals seals, IReadOnlyDictionary<string, byte[]> files, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var (versions, damaged) = await ReadAllAsync(store, seals, cancellationToken);
        var (last, superseded) = (versions.LastOrDefault(), damaged.Select(HashIn).Distinct().Take(MaximumSuperseded).ToList());
        if (files.Count == 0 || (last is { HasCopy: true } && IsSame(last.Secrets.Files, files) && !LockedVault.IsFileOutdated(store, last.Name)
            && !superseded.Except(last.Secrets.Supersedes ?? []).Any()))
        {
            return;
        }

        // The new version must sort last, even if the clock went back.
        var writtenAt = last?.Secrets.WrittenAt is { } before && before >= now && before < LastTime ? before.AddMilliseconds(1) : now;
        var secrets = new ServiceSecrets(VaultJson.PlainFormat, writtenAt, files) { Supersedes = superseded.Count > 0 ? superseded : null };
        var bytes = seals.Seal(Folder, JsonSerializer.SerializeToUtf8Bytes(secrets, VaultJson.Options));
        await store.TryCreateAsync($"{Folder}/{BlobHash.Of(bytes)}{Suffix}", [bytes], cancellationToken);
        await store.TryCreateAsync($"{Folder}/{BlobHash.Of(bytes)}{CopySuffix}", [bytes], cancellationToken);
    }

    /// <summary>Finds the files without a MAC that can be adopted as an older release's, because all their secrets are in trusted versions too.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task<IReadOnlyList<string>> FindKnownAsync(IVaultStore store, VaultSeals seals, IReadOnlyList<string> unsealed, CancellationToken cancellationToken)
    {
        var (found, files) = (new List<string>(), unsealed.Where(name => name.StartsWith($"{Folder}/", StringComparison.Ordinal)).ToList());
        var known = files.Count == 0 ? [] : await ListAsync(store, seals, cancellationToken);
        foreach (var name in files)
        {
            if (await store.ReadAsync(name, 0, MaximumLength, cancellationToken) is { } bytes && VaultJson.TryRead<ServiceSecrets>(bytes) is { } secrets
                && secrets.Files.All(file => known.Any(one => one.Secrets.Files.TryGetValue(file.Key, out var content) && content.AsSpan().SequenceEqual(file.Value))))
            {
                found.Add(name);
            }
        }

        return found;
    }

    private static async Task<(List<StoredVersion> Versions, List<string> Damaged)> ReadAllAsync(
        IVaultStore store, VaultSeals seals, CancellationToken cancellationToken)
    {
        var (versions, damaged) = (new List<StoredVersion>(), new List<string>());
        var files = (await store.ListAsync(Folder, cancellationToken)).Where(file => BlobHash.TryParse(HashIn(file.Name), out _)
            && file.Name[(Folder.Length + 1 + HashIn(file.Name).Length)..] is Suffix or CopySuffix);
        foreach (var twins in files.GroupBy(file => HashIn(file.Name)).Select(twins => twins.OrderBy(file => file.Name.Length).ToList()))
        {
            if (await ReadIntactAsync(store, twins, cancellationToken) is not var (name, bytes))
            {
                damaged.AddRange(twins.Select(file => file.Name));
            }
            else if (seals.Prove(name, bytes))
            {
                NewerFormat.Refuse(name, bytes, VaultJson.PlainFormat);

                // Every backup run calls this, so the copy is only compared by its length.
                var hasCopy = twins is [var original, var copy] && original.Name == name && original.Length == copy.Length;
                if (VaultJson.TryRead<ServiceSecrets>(bytes) is { } secrets && secrets.Files.Values.All(content => content is not null))
                    versions.Add(new StoredVersion(name, [.. twins.Select(file => file.Name)], secrets, seals.HasSealed(name, bytes), hasCopy));
            }
        }

        // A version that is neither sealed nor locked is older than those that are, or forged, whatever time it claims.
        return ([.. versions.OrderBy(one => one.IsSealed).ThenBy(one => LockedVault.IsLocked(store, one.Name)).ThenBy(one => one.Secrets.WrittenAt)], damaged);
    }

    // A failure of the storage counts only if the other file does not have the content either.
    private static async Task<(string Name, byte[] Bytes)?> ReadIntactAsync(IVaultStore store, List<VaultFile> twins, CancellationToken cancellationToken)
    {
        VaultUnavailableException? failure = null;
        foreach (var name in twins.Select(file => file.Name))
        {
            try
            {
                if (await store.ReadAsync(name, 0, MaximumLength, cancellationToken) is { } bytes && $"{BlobHash.Of(bytes)}" == HashIn(name))
                    return (name, bytes);
            }
            catch (VaultUnavailableException exception)
            {
                failure ??= exception;
            }
        }

        return failure is null ? null : throw failure;
    }

    private static string HashIn(string name) => name[(Folder.Length + 1)..].Split('.')[0];

    private static bool IsSame(IReadOnlyDictionary<string, byte[]> some, IReadOnlyDictionary<string, byte[]> others) =>
        some.Count == others.Count && some.All(file => others.TryGetValue(file.Key, out var other) && file.Value.AsSpan().SequenceEqual(other));

    private sealed record StoredVersion(string Name, IReadOnlyList<string> Names, ServiceSecrets Secrets, bool IsSealed, bool HasCopy);
}
