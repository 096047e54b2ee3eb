using Google.Protobuf;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Silo.Rollouts.Judging;

/// <summary>Reads a subscriber's newest entries from the regions, without asking its grain, and compares them with the requests that gateways sent.</summary>
internal static class EntryCheck
{
    /// <summary>How many entries before the first receipt are searched for damage that no request caused, such as a faulty migration.</summary>
    private const int LookBack = 8;

    /// <param name="ledgers">The ledgers.</param>
    /// <param name="rollout">Names the version whose entries are checked.</param>
    /// <param name="receipts">The receipts of one subscriber; at least one.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="ReplicationException">The entries cannot be read, for a reason that is not known to be the new version's fault.</exception>
    public static async Task<IReadOnlyList<EntryFault>> RunAsync(
        LedgerSettings ledgers, Rollout rollout, IReadOnlyList<ChangeReceipt> receipts, CancellationToken cancellationToken)
    {
        var id = new LedgerId(receipts[0].Subscriber);
        try
        {
            var head = await ReadHeadAsync(ledgers, id, receipts.Max(receipt => receipt.Sequence), cancellationToken);
            if (head is null || receipts.Any(receipt => receipt.Sequence < 1 || receipt.Sequence > head.Sequence))
                return [new EntryFault("An acknowledged change is not in the regions.", null)];
            var bySequence = receipts.ToLookup(receipt => receipt.Sequence);
            var after = Math.Max(0, receipts.Min(receipt => receipt.Sequence) - 1 - LookBack);
            return await LedgerHistory.AggregateAsync(
                ledgers.NewBlobs(id), head, after, DateTimeOffset.MinValue, new List<EntryFault>(), Add, cancellationToken);

            List<EntryFault> Add(List<EntryFault> faults, Entry entry)
            {
                if (bySequence[entry.Sequence].Any(receipt => receipt.Request != entry.RequestId))
                    faults.Add(new EntryFault("An acknowledged change is not in the regions.", null));
                else if (rollout.IsNew(entry.WriterRelease) && FindDamage(rollout, entry, bySequence[entry.Sequence].FirstOrDefault()) is { } damage)
                    faults.Add(new EntryFault($"A ledger entry {damage}.", new DamagedSubscriber(id.Value, entry.WriterRelease, entry.Time, entry.Time)));
                return faults;
            }
        }
        catch (CorruptReplicasException exception) when (exception.IsTooNew)
        {
            return [new EntryFault("The new version writes a format that the old version cannot read.", null)];
        }
    }

    // A linearizable read may fence the writer, so it only decides the doubtful cases: the replicas keep disagreeing, or an acknowledged entry seems missing.
    private static async Task<LedgerHead?> ReadHeadAsync(LedgerSettings ledgers, LedgerId id, long acknowledged, CancellationToken cancellationToken)
    {
        try
        {
            if (await ledgers.ObserveHeadAsync(id, cancellationToken) is { } head && head.Sequence >= acknowledged)
                return head;
        }
        catch (QuorumUnavailableException)
        {
            // The read below fails too if the cause is an outage.
        }

        return await ledgers.ReadHeadAsync(id, cancellationToken);
    }

    private static string? FindDamage(Rollout rollout, Entry entry, ChangeReceipt? receipt)
    {
        try
        {
            var content = EntryContent.Parser.ParseFrom(entry.Content);

            // An older entry without a receipt may be from an earlier rollout of the same version, and reverted already.
            return receipt is not null ? receipt.Effects.FindDifference(content)
                : entry.Time >= rollout.StartedAt ? RequestEffects.FindUnrequested(content)
                : null;
        }
        catch (InvalidProtocolBufferException)
        {
            return "cannot be parsed by the old version";
        }
    }
}

/// <summary>A reason to stop a rollout.</summary>
/// <param name="Reason">A sentence that names no subscriber.</param>
/// <param name="Damage">What a revert can repair; <see langword="null"/> if nothing.</param>
internal sealed record EntryFault(string Reason, DamagedSubscriber? Damage);

/// <summary>A change that a silo acknowledged to a gateway.</summary>
/// <param name="Subscriber">The owner of the ledger.</param>
/// <param name="Request">The request id, as in the entry.</param>
/// <param name="Sequence">The entry that the silo named.</param>
/// <param name="Effects">What the gateway asked for.</param>
[GenerateSerializer, Immutable, Alias("pim.ChangeReceipt")]
internal sealed record ChangeReceipt(
    [property: Id(0)] string Subscriber, [property: Id(1)] Guid Request, [property: Id(2)] long Sequence, [property: Id(3)] RequestEffects Effects);
