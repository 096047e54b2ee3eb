using OrleansPim.Grains.State;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Verification;

namespace OrleansPim.Grains.Verification;

/// <summary>Verifies all of a subscriber's data in every region: existence record, head, history, snapshots, and the state's content.</summary>
/// <remarks>Thread-safe, since runs share no state. It reads the stores directly and calls no grain.</remarks>
internal sealed class SubscriberVerification(LedgerSettings settings)
{
    /// <inheritdoc cref="ReplicaVerification.LateWriteTimeout"/>
    public TimeSpan LateWriteTimeout { get; private init; }

    /// <summary>Creates a verification that waits for the writes that are still on their way to a region, instead of reporting them as problems.</summary>
    public static SubscriberVerification ForLiveLedgers(LedgerSettings settings) => new(settings) { LateWriteTimeout = settings.Options.BlobTimeout };

    /// <summary>Creates a function that searches for all blobs that a subscriber's ledger references, and reports the lost ones.</summary>
    public static Func<LedgerId, CancellationToken, Task<LedgerLoss>> NewSearch(LedgerSettings settings) => new LedgerSearch<SubscriberState>(settings).FindAsync;

    /// <summary>Verifies one subscriber; changes nothing.</summary>
    /// <exception cref="InvalidException">No such subscriber was ever provisioned.</exception>
    public async Task<VerificationFindings> RunAsync(SubscriberId id, CancellationToken cancellationToken)
    {
        var isRestoring = settings.Regions.Restore is not null;
        var findings = new VerificationFindings();
        var replicas = new ReplicaVerification(settings, findings) { LateWriteTimeout = LateWriteTimeout };
        var ledger = new LedgerVerification<SubscriberState>(new LedgerId(id.Value), findings, replicas);
        var state = await ledger.RunAsync(cancellationToken);
        if (state is null && !ledger.Exists && findings.ProblemCount == 0)
            throw new InvalidException(InvalidReason.UnknownSubscriber, "No such subscriber was ever provisioned.");
        var keys = new LedgerKeys(new LedgerId(id.Value));
        foreach (var chunk in state?.Chunks() ?? [])
            await replicas.ReadAsync("content", keys.Content(chunk), chunk, cancellationToken);
        if (findings.ProblemCount == 0)
            await ledger.CompareSnapshotsAsync(settings, cancellationToken);
        if (findings.ProblemCount > 0 && isRestoring)
            throw new UnavailableException("A full restore from the vault is in progress, so some blobs may not be restored yet. Verify again when it has ended.");
        if (findings.ProblemCount > 0 && ledger.Head is { } head)
            await EnsureNothingWasCollectedAsync(keys, head, cancellationToken);
        return findings;
    }

    // A blob that only an older head referenced may have been garbage collected, which is no loss.
    private async Task EnsureNothingWasCollectedAsync(LedgerKeys keys, LedgerHead head, CancellationToken cancellationToken)
    {
        try
        {
            if (await CollectedMeanwhile.IsSoAsync(settings, keys, head, cancellationToken))
                throw new UnavailableException("Garbage collection ran during the verification, so the result is inconclusive. Verify again.");
        }
        catch (ReplicationException)
        {
            // The head is no longer readable, so report the findings as they are.
        }
    }
}
