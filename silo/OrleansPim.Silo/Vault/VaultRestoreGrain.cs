using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.Metering;
using OrleansPim.Grains.Push;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Restoring;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Silo.Vault;

/// <summary>An activation beside the subscriber's own, which that one goes on after: the ledger fences whoever is behind.</summary>
internal sealed class VaultRestoreGrain(
    VaultCatalog vault, LedgerSettings settings, GrainInstruments instruments, ILedgerWitness witness, MembershipWatch silos,
    IWebhookOutlet? webhooks = null) : Grain, IVaultRestoreGrain
{
    /// <inheritdoc/>
    public async Task<(long To, RestoreResult Result, string? LeftOut)> RestoreAsync(
        long? sequence, DateTimeOffset? time, bool onlyMissing, bool isDryRun, bool fromFork, CancellationToken cancellationToken)
    {
        try
        {
            await using var subscriber = new SubscriberLedger(SubscriberId.Parse(this.GetPrimaryKeyString()), settings, instruments, witness, silos);
            var history = await vault.FindAsync(this.GetPrimaryKeyString(), cancellationToken);
            using var change = UnconfirmedChange.Begin(isDryRun ? null : webhooks, subscriber);
            var done = await new VaultRestore(subscriber, vault.Store)
                .RunAsync(history, new VaultRestoreRequest(new HistoryMoment(sequence, time), onlyMissing, isDryRun, fromFork), cancellationToken);
            if (!isDryRun)
                await TellAsync(cancellationToken);
            return (done.To, done.Result, done.LeftOut);
        }
        catch (ReplicationException exception)
        {
            throw ReplicationErrors.ToPim(exception);
        }
        catch (Exception exception) when (exception is VaultRefusedException or VaultUnavailableException or DamagedPackException)
        {
            // A pack that was pruned meanwhile is looked for no more.
            vault.Forget();
            throw new UnavailableException(exception.Message);
        }
    }

    // The subscriber's own activation would answer from its memory for some seconds more.
    private async Task TellAsync(CancellationToken cancellationToken)
    {
        try
        {
            await GrainFactory.GetGrain<ISubscriberGrain>(this.GetPrimaryKeyString()).GetInfoAsync(ReadConsistency.Linearizable, cancellationToken);
        }
        catch (UnavailableException)
        {
            // It held the subscriber, and looks again by itself.
        }
    }
}

/// <summary>Brings one subscriber back from the vault of this node. The grain's key is the subscriber's id.</summary>
[Alias("pim.IVaultRestoreGrain")]
internal interface IVaultRestoreGrain : IGrainWithStringKey
{
    /// <summary>Makes everything as it was after an entry, or at a time.</summary>
    /// <param name="sequence">The entry; <see langword="null"/> for none.</param>
    /// <param name="time">The time; <see langword="null"/> for none.</param>
    /// <param name="onlyMissing">Whether only what is missing now comes back.</param>
    /// <param name="isDryRun">Whether it is only told what would be done.</param>
    /// <param name="fromFork">Whether the items of the subscriber's forks are restored instead.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>The newest entry that counted, what was done, and which backed-up changes were left out.</returns>
    /// <exception cref="InvalidException">The vault does not know the subscriber, or not how everything was then.</exception>
    /// <remarks>A whole history may be read for it, and much be stored: it is waited for longer than for other answers.</remarks>
    [Alias("Restore"), ResponseTimeout("00:10:00")]
    Task<(long To, RestoreResult Result, string? LeftOut)> RestoreAsync(
        long? sequence, DateTimeOffset? time, bool onlyMissing, bool isDryRun, bool fromFork, CancellationToken cancellationToken);
}
