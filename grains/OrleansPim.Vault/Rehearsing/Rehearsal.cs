using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.Bases;
using OrleansPim.Vault.History;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Restoring;

namespace OrleansPim.Vault.Rehearsing;

/// <summary>A restore test: restores one subscriber into memory as a full restore would, and compares it with the regions' state at the same entry.</summary>
/// <param name="regions">What all ledgers share; only read.</param>
/// <param name="vault">Reads the vault.</param>
internal sealed class Rehearsal(LedgerSettings regions, VaultReader vault)
{
    /// <summary>The number of content chunks that one test reads. The sample varies with the time.</summary>
    private const int SampledChunks = 8;

    /// <summary>Garbage may have been collected while the regions were read.</summary>
    private const int MaximumAttempts = 2;

    /// <summary>Tests a subscriber from its base, and from its whole history if that leaves any doubt.</summary>
    /// <param name="backup">The subscriber's base and later pieces.</param>
    /// <param name="tip">Where the vault process believes that the backup ends; <see langword="null"/> if it does not know the subscriber.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="QuorumUnavailableException">The regions cannot be read now.</exception>
    /// <exception cref="Storage.VaultUnavailableException">The vault cannot be read.</exception>
    public async Task<RehearsalResult> RunAsync(SubscriberBackup backup, SubscriberTip? tip, CancellationToken cancellationToken)
    {
        if (backup.TryLoad() is { } recent && await RunAsync(recent, tip, cancellationToken) is var result
            && (result.Difference is null || backup.Base is null))
        {
            return result;
        }

        return await RunAsync(await vault.ReadWholeAsync(backup.Subscriber, cancellationToken), tip, cancellationToken) with { IsBaseUnusable = true };
    }

    private static string? Compare(SubscriberState kept, (SubscriberState? State, string? Failure) living)
    {
        if (living.State is null)
            return living.Failure;
        var (some, others) = (RecordHashes.Of(kept), RecordHashes.Of(living.State));
        if (!some.SetEquals(others))
            others = [.. WithFirstCreation(living.State, kept).Select(record => BlobHash.Of(record.Span))];
        var (lacking, surplus) = (others.Count(record => !some.Contains(record)), some.Count(record => !others.Contains(record)));
        return lacking + surplus == 0 ? null
            : $"differs from the regions when restored to change {kept.Sequence}: {lacking} records are only in the regions, "
                + $"and {surplus} are only in the vault";
    }

    // If a faulty snapshot has lost an item, the entry that stores it again creates it in the regions, and replaces it in the complete history. So the regions
    // keep a later creation time for good, which no repair changes. A restore has the true one.
    private static IEnumerable<ReadOnlyMemory<byte>> WithFirstCreation(SubscriberState living, SubscriberState kept)
    {
        CollectionState? collection = null;
        foreach (var bytes in living.ToRecords())
        {
            var record = StateRecord.Parser.ParseFrom(bytes.Span);
            if (record.Collection is { } stored)
                collection = kept.FindCollection(stored.Key.ToId());
            if (record.Item is { } item && collection?.Items.Find(item.Name) is { } first && first.CreatedUnixMs < item.CreatedUnixMs)
            {
                item.CreatedUnixMs = first.CreatedUnixMs;
                yield return record.ToByteArray();
            }
            else
            {
                yield return bytes;
            }
        }
    }

    private async Task<RehearsalResult> RunAsync(VaultHistory history, SubscriberTip? tip, CancellationToken cancellationToken)
    {
        // A permanently deleted account has nothing to restore.
        if (history.IsEnded && !history.HasData && tip is not { IsEnded: false })
        {
            return await ReadLivingAsync(history.Subscriber, history.Tip, cancellationToken) is { State.IsDeleted: false }
                ? new RehearsalResult(history, "has ended in the vault, but its account is not deleted") { IsMissing = true }
                : new RehearsalResult(history, null);
        }

        var replay = new HistoryReplay(vault.Packs, history, SubscriberState.Empty)
        {
            Start = await BaseImage.TryOpenAsync(history, vault.Keys, mayBePartial: false, cancellationToken),
        };
        await replay.RunAsync(cancellationToken);
        if ((FindGap(history, replay, tip) ?? await CheckContentAsync(history, replay, cancellationToken)) is { } lack)
            return new RehearsalResult(history, lack) { IsMissing = true, Suspects = replay.Unreadable };
        var living = await ReadLivingAsync(history.Subscriber, replay.Chain, cancellationToken);
        if (Compare(replay.State, living) is not { } difference)
            return new RehearsalResult(history, null) { Verified = replay };
        var isErasedSince = living.State is null && replay.State.IsDeleted && await IsErasedAsync(history.Subscriber, cancellationToken);
        return new RehearsalResult(history, isErasedSince ? null : difference);
    }

    // An erasure removes the earlier entries from the regions, possibly before the next backup has its own entry.
    private async Task<bool> IsErasedAsync(LedgerId id, CancellationToken cancellationToken)
    {
        if (await regions.ReadHeadAsync(id, cancellationToken) is not { } head)
            return false;
        var (newest, _) = await ReadLivingAsync(id, head.Chain, cancellationToken);
        return newest is { Stored.Deletion.IsErased: true };
    }

    // The replay may get further than the tip: another vault process may have written more, or cut the same entries differently.
    private static string? FindGap(VaultHistory history, HistoryReplay replay, SubscriberTip? tip) =>
        replay.Lost.Count > 0
            ? $"is missing the changes {string.Join(", ", replay.Lost)}: the packs that contained them are damaged or missing, or the changes cannot be applied"
        : (history.Base is not null && replay.Start is null) || replay.Chain.Sequence == 0 || replay.Chain.Sequence < tip?.Tip.Sequence
            ? $"is restored up to change {replay.Chain.Sequence} instead of {(tip?.Tip ?? history.Tip).Sequence}"
        : null;

    private async Task<string?> CheckContentAsync(VaultHistory history, HistoryReplay replay, CancellationToken cancellationToken)
    {
        var chunks = replay.State.Chunks().Distinct().ToList();
        var missing = chunks.FindAll(chunk => !history.Content.ContainsKey(chunk));
        if (missing.Count > 0 && !await AreLostInRegionsAsync(history.Subscriber, missing, cancellationToken))
            return $"is missing {MissingData.DescribeContent(missing.Count)}";
        chunks.RemoveAll(chunk => !history.Content.ContainsKey(chunk));
        var first = (int)(regions.Time.GetUtcNow().ToUnixTimeSeconds() % Math.Max(1, chunks.Count));
        foreach (var chunk in chunks.Concat(chunks).Skip(first).Take(Math.Min(SampledChunks, chunks.Count)))
        {
            var stored = history.Content[chunk];
            try
            {
                await vault.Packs.ReadAsync(stored, cancellationToken);
            }
            catch (DamagedPackException exception)
            {
                if (await AreLostInRegionsAsync(history.Subscriber, [chunk], cancellationToken))
                    continue;
                replay.Unreadable.Add(stored.Pack);
                return $"is missing a part of a photo or large item. {exception.Message}";
            }
        }

        return null;
    }

    // No backup can supply what the regions lack too. The loss search reports that, and an operator can give it up.
    private async Task<bool> AreLostInRegionsAsync(LedgerId id, List<BlobHash> chunks, CancellationToken cancellationToken)
    {
        var blobs = regions.NewBlobs(id);
        try
        {
            foreach (var chunk in chunks)
            {
                if (await blobs.Blobs.TryReadAsync(blobs.Keys.Content(chunk), chunk, cancellationToken) is not null)
                    return false;
            }

            return true;
        }
        catch (ReplicationException)
        {
            // The regions may have it, so the vault's gap counts.
            return false;
        }
    }

    // Reads the regions' state at the vault's last entry, which may be before the head, because phones keep writing.
    private async Task<(SubscriberState? State, string? Failure)> ReadLivingAsync(LedgerId id, EntryChain at, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                var blobs = regions.NewBlobs(id);
                await using var register = regions.NewRegister(blobs.Keys.Head);
                if (await register.ReadAsync(cancellationToken) is not { } value)
                    return (null, "is in the vault but not in any region");
                var head = LedgerHead.Read(id, value.Payload);
                // Mostly the vault has the newest entry, and no older one has to be read.
                return head.Chain == at || await blobs.ContainsAsync(head, at, cancellationToken)
                    ? (await new LedgerReplay<SubscriberState>(blobs, head, NullLogger.Instance).RunAsync(at.Sequence, cancellationToken), null)
                    : (null, $"has a different history in the regions than in the vault, where it ends at change {at.Sequence}");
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

/// <summary>The result of one subscriber's restore test.</summary>
/// <param name="History">What was replayed.</param>
/// <param name="Difference">What is wrong, as the rest of a sentence after the subscriber's id; <see langword="null"/> if nothing is.</param>
internal sealed record RehearsalResult(VaultHistory History, string? Difference)
{
    /// <summary>The finished replay, if its state equals that in the regions.</summary>
    public HistoryReplay? Verified { get; init; }

    /// <summary>Whether the vault lacks data, which the regions may still have.</summary>
    public bool IsMissing { get; init; }

    /// <summary>The packs from which a piece could not be read.</summary>
    public IReadOnlyList<Pack> Suspects { get; init; } = [];

    /// <summary>Whether the subscriber's base was of no use, so that the whole history was read.</summary>
    public bool IsBaseUnusable { get; init; }
}
