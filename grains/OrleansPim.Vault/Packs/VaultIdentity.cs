using System.Text.Json;
using OrleansPim.Vault.Files;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Packs;

/// <summary>The file <c>vault.json</c>, which names the vault's deployment.</summary>
/// <param name="Format">The version of the format.</param>
/// <param name="Deployment">The random id that the deployment got at its first start.</param>
/// <param name="CreatedAt">The vault's creation time.</param>
internal sealed record VaultIdentity(int Format, Guid Deployment, DateTimeOffset CreatedAt)
{
    private const string FileName = "vault.json";
    private const int MaximumLength = 64 * 1024;

    /// <summary>Reads the vault's identity. If the file is lost, damaged or unreadable, a pack supplies it.</summary>
    /// <returns><see langword="null"/> if there is no vault.</returns>
    /// <exception cref="VaultRefusedException">The vault has files, but this version cannot read an identity from them.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task<VaultIdentity?> ReadAsync(IVaultStore store, CancellationToken cancellationToken)
    {
        byte[]? bytes;
        try
        {
            bytes = await new CheckedReads(store).ReadAsync(FileName, 0, MaximumLength, cancellationToken);
        }
        catch (InvalidDataException exception)
        {
            // The file may exist, so this is not an empty vault.
            return await FindAsync(store, cancellationToken)
                ?? throw new VaultUnavailableException($"{FileName} in the vault {store.Place} is unusable: {exception.Message}.", exception);
        }

        if (bytes is null)
            return await FindAsync(store, cancellationToken);
        try
        {
            var identity = JsonSerializer.Deserialize<VaultIdentity>(bytes, VaultJson.Options);
            return identity is { Format: <= VaultJson.Format }
                ? identity
                : throw new VaultRefusedException(
                    $"The vault {store.Place} has format {identity?.Format}, but this version only reads formats up to {VaultJson.Format}. "
                    + "Install the newer version that wrote it.");
        }
        catch (JsonException)
        {
            return await FindAsync(store, cancellationToken)
                ?? throw new VaultRefusedException($"{FileName} in the vault {store.Place} is damaged, and the vault has no pack. "
                    + "Put back a copy of the vault, or set Pim:Vault:Path to another folder to start a new one.");
        }
    }

    /// <summary>Reads the identity of a vault that must exist.</summary>
    /// <inheritdoc cref="ReadAsync"/>
    public static async Task<VaultIdentity> RequireAsync(IVaultStore store, CancellationToken cancellationToken) =>
        await ReadAsync(store, cancellationToken) ?? throw new VaultRefusedException(
            $"{store.Place} is not a backup vault: it has no vault.json. Check --vault, or the settings Pim__Vault__...");

    private static async Task<VaultIdentity?> FindAsync(IVaultStore store, CancellationToken cancellationToken)
    {
        var (reader, count) = (new PackReader(store), 0);
        var seals = await VaultSeals.ReadAsync(store, cancellationToken);
        await foreach (var pack in PackFiles.ListAsync(store, DateOnly.MinValue, cancellationToken))
        {
            count++;
            try
            {
                var footer = (await reader.OpenAsync(new VaultFile(pack.Name.Path, pack.Length), seals, cancellationToken)).Footer;
                return new VaultIdentity(footer.Format, footer.Deployment, footer.WrittenAt);
            }
            catch (DamagedPackException)
            {
                // Every pack names its deployment, so the next one will do.
            }
        }

        return count == 0 ? null : throw new VaultRefusedException(
            $"The vault {store.Place} has {count} packs, but none of them is readable. "
            + "Restore a copy of the vault, or set Pim:Vault:Path to another folder to start a new one.");
    }

    /// <summary>Creates a vault by writing its identity file.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task<VaultIdentity> CreateAsync(IVaultStore store, Guid deployment, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var identity = new VaultIdentity(VaultJson.Format, deployment, now);
        await store.TryCreateAsync(FileName, [JsonSerializer.SerializeToUtf8Bytes(identity, VaultJson.Options)], cancellationToken);
        return identity;
    }
}
