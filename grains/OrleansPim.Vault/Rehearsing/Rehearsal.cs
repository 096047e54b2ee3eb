using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Restoring;

namespace OrleansPim.Vault.Rehearsing;

/// <summary>Brings one subscriber back from the vault alone, into memory, and compares the outcome with what the regions say of the same entry.</summary>
/// <param name="regions">What all ledgers share; only read.</param>
/// <param name="packs">Reads the packs.</param>
internal sealed class Rehearsal(LedgerSettings regions, PackReader packs)
{
    /// <summary>How many parts of photos and long bodies are read each time; other ones the next time.</summary>
    private const int SampledChunks = 8;

    /// <summary>Garbage may have been collected while the regions were read.</summary>
    private const int MaximumAttempts = 2;

    /// <summary>Does it.</summary>
    /// <returns>What is wrong, as the rest of a sentence after the subscriber's id; <see langword="null"/> if all is as it is in the regions.</returns>
    /// <exception cref="QuorumUnavailableException">The regions cannot be read now.</exception>
    /// <exception cref="Storage.VaultUnavailableException">The vault cannot be read.</exception>
    public async Task<string?> RunAsync(VaultHistory history, CancellationToken cancellationToken)
    {
        // Of an account that was deleted for good, nothing is to come back.
        if (history.IsEnded)
            return null;
        var replay = new HistoryReplay(packs, history, SubscriberState.Empty);
        await foreach (var run in replay.ReadAsync(cancellationToken))
            cancellationToken.ThrowIfCancellationRequested();
        if (replay.Lost.Count > 0)
            return $"is missing the changes {string.Join(", ", replay.Lost)}: the packs that contained them are damaged or missing, "
                + "or the changes cannot be applied";
        if (replay.Chain != history.Tip)
            return $"is restored up to change {replay.Chain.Sequence} instead of {history.Tip.Sequence}";
        return await CheckContentAsync(history, replay.State, cancellationToken)
            ?? Compare(replay.State, await ReadLivingAsync(history, cancellationToken));
    }

    private static string? Compare(SubscriberState kept, (SubscriberState? State, string? Failure) living)
    {
        if (living.State is null)
            return living.Failure;
        var (some, others) = (Digest(kept), Digest(living.State));
        var (lacking, surplus) = (others.Count(record => !some.Contains(record)), some.Count(record => !others.Contains(record)));
        return lacking + surplus == 0 ? null
            : $"differs from the regions when restored to change {kept.Sequence}: {lacking} records are only in the regions, "
                + $"and {surplus} are only in the vault";
    }

    private static HashSet<BlobHash> Digest(SubscriberState state) => [.. state.ToRecords().Select(record => BlobHash.Of(record.Span))];

    private async Task<string?> CheckContentAsync(VaultHistory history, SubscriberState state, CancellationToken cancellationToken)
    {
        var chunks = state.Chunks().Distinct().ToList();
        if (chunks.Count(chunk => !history.Content.ContainsKey(chunk)) is > 0 and var missing)
            return $"is missing {missing} parts of photos or large items";
        var first = (int)(regions.Time.GetUtcNow().ToUnixTimeSeconds() % Math.Max(1, chunks.Count));
        try
        {
            foreach (var chunk in chunks.Concat(chunks).Skip(first).Take(Math.Min(SampledChunks, chunks.Count)))
                await packs.ReadAsync(history.Content[chunk].Pack, history.Content[chunk].Piece, cancellationToken);
            return null;
        }
        catch (DamagedPackException exception)
        {
            return $"is missing a part of a photo or large item. {exception.Message}";
        }
    }

    // Not only where the history ends: phones go on writing meanwhile.
    private async Task<(SubscriberState? State, string? Failure)> ReadLivingAsync(VaultHistory history, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                var blobs = regions.NewBlobs(history.Subscriber);
                await using var register = regions.NewRegister(blobs.Keys.Head);
                if (await register.ReadAsync(cancellationToken) is not { } value)
                    return (null, "is in the vault but not in any region");
                var head = LedgerHead.Read(history.Subscriber, value.Payload);

                // Mostly the vault has the newest entry, and no older one has to be read.
                return head.Chain == history.Tip || await blobs.ContainsAsync(head, history.Tip, cancellationToken)
                    ? (await new LedgerReplay<SubscriberState>(blobs, head, NullLogger.Instance).RunAsync(history.Tip.Sequence, cancellationToken), null)
                    : (null, $"has a different history in the regions than in the vault, where it ends at change {history.Tip.Sequence}");
            }
            catch (CorruptReplicasException) when (attempt < MaximumAttempts)
            {
                // Read again, from the newest head.
            }
            catch (CorruptReplicasException exception)
            {
                return (null, $"cannot be compared, because the regions cannot be trusted: {exception.Message}");
            }
        }
    }
}
