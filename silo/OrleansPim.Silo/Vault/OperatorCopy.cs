using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Clustering.Documents;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Vault.Intake;
using OrleansPim.Vault.Secrets;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Silo.Vault;

/// <summary>The list of operators among the secrets in the vault: without it no token opens anything after a restore of everybody, and one person is enough for every order.</summary>
/// <remarks>Kept as the regions have it, byte for byte: a later release may know more of a person.</remarks>
internal sealed class OperatorCopy(IVaultStore store)
{
    /// <summary>Its name among the secrets, which are files otherwise.</summary>
    public const string FileName = "operators.json";

    // Secrets are read back up to 1 MiB, and this is written in a third more: a list that is longer must not take the keys along. That of 1,000 people is half as long.
    private const int MaximumLength = 700 * 1024;

    /// <summary>Adds the list to the secrets that this process has.</summary>
    /// <param name="secrets">What is in each file, by its name in the data folder.</param>
    /// <param name="settings">What all ledgers share; the regions are only read.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>What the vault is to have. What cannot be read now, or is not known here, stays as the vault has it.</returns>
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
