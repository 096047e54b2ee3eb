using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Clustering.Documents;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Vault.Intake;
using OrleansPim.Vault.Secrets;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Silo.Vault;

/// <summary>Backs up the operator list with the secrets. Without it, a full restore would lose all named tokens and two-person approval.</summary>
/// <remarks>The list is copied byte for byte, because a later version may have added fields.</remarks>
internal sealed class OperatorCopy(IVaultStore store)
{
    /// <summary>The list's name among the secrets, which are otherwise files of the data folder.</summary>
    public const string FileName = "operators.json";

    // Secrets are read back only up to 1 MiB, and Base64 adds a third, so a longer list would make the keys unreadable too.
    // A list of 1,000 operators needs about half of this limit.
    private const int MaximumLength = 700 * 1024;

    /// <summary>Adds the list to the secrets that this process has.</summary>
    /// <param name="secrets">The content of each file, by its name in the data folder.</param>
    /// <param name="settings">The ledger settings. The regions are only read.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>The secrets to back up. If the list is unavailable or this process has no secrets, the vault's copy of that part is kept.</returns>
    /// <exception cref="VaultUnavailableException">The vault cannot be read.</exception>
    public async Task<IReadOnlyDictionary<string, byte[]>> AddToAsync(IReadOnlyDictionary<string, byte[]> secrets, LedgerSettings settings, CancellationToken cancellationToken)
    {
        var list = await TryReadAsync(settings, cancellationToken);
        var kept = secrets.Count > 0 && list is not null ? null : (await ServiceSecrets.ReadAsync(store, cancellationToken))?.Files;
        var all = new Dictionary<string, byte[]>(secrets.Count > 0 ? secrets : kept ?? secrets, StringComparer.Ordinal);
        if ((list ?? kept?.GetValueOrDefault(FileName)) is { } newest)
            all[FileName] = newest;
        return all;
    }

    private static async Task<byte[]?> TryReadAsync(LedgerSettings settings, CancellationToken cancellationToken)
    {
        var regions = ReadOnlyRegions.Of(settings);
        await using var documents = new DocumentPool(regions.Regions, regions.Ids, regions.Time, regions.RegisterOptions, NullLogger<DocumentPool>.Instance);
        try
        {
            return await OperatorStore.ListIn(documents).CopyAsync(cancellationToken) is { Length: <= MaximumLength } list ? list : null;
        }
        catch (ReplicationException)
        {
            // The next run tries again, and subscribers' changes do not wait for it.
            return null;
        }
    }
}
