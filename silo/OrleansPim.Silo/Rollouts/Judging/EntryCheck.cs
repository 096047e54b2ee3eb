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
    /// <param name="receipts">A gateway's records of one subscriber's acknowledged changes; at least one.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="ReplicationException">The entries cannot be read, for a reason that is not known to be the new version's fault.</exception>
    public static async Task<EntryFindings> RunAsync(
        LedgerSettings ledgers, Rollout rollout, IReadOnlyList<ChangeReceipt> receipts, CancellationToken cancellationToken)
    {
        var (id, found) = (new LedgerId(receipts[0].Subscriber), new EntryFindings([], [], []));
        try
        {
            var head = await ReadHeadAsync(ledgers, id, receipts.Max(receipt => receipt.Sequence), cancellationToken);
            var bySequence = receipts.Where(receipt => receipt.Sequence >= 1 && receipt.Sequence <= head?.Sequence).ToLookup(receipt => receipt.Sequence);
            AddMissing(receipts.Where(receipt => !bySequence.Contains(receipt.Sequence)));
            if (head is null || bySequence.Count == 0)
                return found;
            var after = Math.Max(0, bySequence.Min(group => group.Key) - 1 - LookBack);
            return await LedgerHistory.AggregateAsync(
                ledgers.NewBlobs(id), head, after, DateTimeOffset.MinValue, found, (_, entry) => Add(entry, bySequence[entry.Sequence]), cancellationToken);
        }
        catch (CorruptReplicasException exception) when (exception.IsTooNew)
        {
            return new EntryFindings([new RolloutFault("The new version writes a format that the old version cannot read.") { Subscriber = id.Value }], [], []);
        }

        EntryFindings Add(Entry entry, IEnumerable<ChangeReceipt> named)
        {
            var own = named.FirstOrDefault(receipt => receipt.Request == entry.RequestId);
            AddMissing(named.Where(receipt => receipt.Request != entry.RequestId));
            if (!rollout.IsNew(entry.WriterRelease))
                return found;
            if (own is not null)
                found.OfNewVersion.Add((own, entry.Time));
            if (FindDamage(rollout, entry, own) is not { } damage)
                return found;
            found.Faulty.AddRange(own is null ? [] : [own]);
            found.Faults.Add(new RolloutFault($"A ledger entry {damage}.")
            {
                Subscriber = id.Value,
                Damage = new DamagedSubscriber(id.Value, entry.WriterRelease, entry.Time, entry.Time),
            });
            return found;
        }

        void AddMissing(IEnumerable<ChangeReceipt> missing)
        {
            foreach (var receipt in missing)
            {
                found.Faulty.Add(receipt);
                found.Faults.Add(new RolloutFault("An acknowledged change is not in the regions.") { Subscriber = id.Value });
            }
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

/// <summary>The result of an <see cref="EntryCheck"/>.</summary>
/// <param name="Faults">The reasons to stop the rollout.</param>
/// <param name="Faulty">The receipts whose entries are wrong or missing.</param>
/// <param name="OfNewVersion">The receipts whose entries the new version wrote, with the times of these entries.</param>
internal sealed record EntryFindings(List<RolloutFault> Faults, List<ChangeReceipt> Faulty, List<(ChangeReceipt Receipt, DateTimeOffset Time)> OfNewVersion);
