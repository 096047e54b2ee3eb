using Google.Protobuf;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.State;

/// <summary>Answers questions about a ledger's abandoned epochs. Pure.</summary>
/// <remarks>
/// After an accepted loss or a full restore, a ledger continues in a new epoch. Otherwise sequences that devices have seen would come to mean other
/// entries. A device with a token of an abandoned epoch gets the changes since the last common entry. It is never told to remove an item that was lost.
/// </remarks>
internal static class FormerEpochs
{
    /// <summary>Whether the ledger lists the epoch as abandoned, so that its last entries may be lost.</summary>
    public static bool IsAbandoned(SubscriberState state, Guid epoch) => Find(state, epoch) is not null;

    /// <summary>The last entry that an abandoned epoch shares with the current one, or 0 if they share none.</summary>
    /// <returns><see langword="null"/> if the epoch is not listed as abandoned.</returns>
    public static long? LastCommon(SubscriberState state, Guid epoch) => Find(state, epoch)?.Sequence;

    /// <summary>The last entry that survived the newest loss; <see langword="null"/> if the ledger has had none.</summary>
    public static long? FindNewestLoss(SubscriberState state) =>
        state.Stored.FormerLives.Max(former => (long?)EndOf(former));

    /// <summary>The same, but skips the newest loss if a token of a lost epoch caused it, and was only late evidence of an earlier one.</summary>
    /// <remarks>The lost epoch is then older than the one that the acceptance ended, so it contains none of that one's entries.</remarks>
    public static long? FindNewestLoss(SubscriberState state, Guid lost)
    {
        var lives = state.Stored.FormerLives;
        if (lives is not [_, .., { Sequence: > 0, LastSurviving: 0 } ended, { Sequence: 0, LastSurviving: 0 } witnessed])
            return FindNewestLoss(state);
        var isLateToken = witnessed.Epoch == ToBytes(lost) && EpochStamp.Read(lost) < StampOf(ended);
        return isLateToken ? lives.SkipLast(2).Max(EndOf) : FindNewestLoss(state);
    }

    /// <summary>Returns the id of the epoch that follows a loss. Its stamp is above those of the ancestors that the state lists.</summary>
    public static Guid NewEpoch(SubscriberState state, Guid random, DateTimeOffset time)
    {
        // An abandoned epoch without a surviving entry is not an ancestor: only a mark has named it.
        var ancestors = state.Stored.FormerLives.Where(former => EndOf(former) > 0);
        var newest = ancestors.Select(StampOf).Append(EpochStamp.Read(state.Epoch)).Max() ?? 0;
        return EpochStamp.Write(random, Math.Max(time.ToUnixTimeSeconds(), newest + 1));
    }

    /// <summary>Whether the ledger has continued from a state that lacked earlier entries, at a sequence or after it.</summary>
    public static bool HasGapStateSince(SubscriberState state, long sequence) =>
        state.Stored.FormerLives.Any(former => former.LastSurviving > 0 && former.LastSurviving >= sequence);

    /// <summary>Whether an entry records that the state at a sequence lacks some of the entries before it.</summary>
    public static bool AcceptsGap(Entry entry, long sequence)
    {
        EntryContent content;
        try
        {
            content = EntryContent.Parser.ParseFrom(entry.Content);
        }
        catch (InvalidProtocolBufferException)
        {
            // A replay that applies this entry reports it as lost.
            return false;
        }

        return content.Mutations
            .SelectMany(mutation => mutation.AccountRecordReplaced?.Subscriber?.FormerLives ?? [])
            .Any(former => former.LastSurviving > 0 && former.LastSurviving == sequence);
    }

    /// <summary>Whether an abandoned epoch shares no entry with this ledger. Devices are then known to have tokens of unrelated ledgers.</summary>
    public static bool HasUnrelated(SubscriberState state) => state.Stored.FormerLives.Any(former => former.Sequence == 0);

    /// <summary>Whether an epoch is unknown to a ledger that has already abandoned an unrelated one.</summary>
    public static bool IsFurtherUnrelated(SubscriberState state, Guid epoch) => epoch != state.Epoch && HasUnrelated(state) && !IsAbandoned(state, epoch);

    /// <summary>Converts a token of an abandoned epoch to one of the current epoch. Other requests are returned unchanged.</summary>
    public static SyncRequest Translate(SubscriberState state, SyncRequest request)
    {
        if (request.Epoch is not { } epoch || Find(state, epoch) is not { } former)
            return request;

        // Without a common entry the device gets a first sync, which contains no removals either.
        return former.Sequence == 0
            ? request with { Epoch = null, Since = 0, AtLeast = 0 }
            : request with { Epoch = state.Epoch, Since = Math.Min(request.Since, former.Sequence), AtLeast = Math.Min(request.AtLeast, former.Sequence) };
    }

    /// <summary>Returns the stored form of an epoch.</summary>
    public static ByteString ToBytes(Guid epoch) => ByteString.CopyFrom(epoch.ToByteArray(bigEndian: true));

    private static long EndOf(StoredFormerLife former) => Math.Max(former.Sequence, former.LastSurviving);

    private static long? StampOf(StoredFormerLife former) => EpochStamp.Read(new Guid(former.Epoch.Span, bigEndian: true));

    private static StoredFormerLife? Find(SubscriberState state, Guid epoch)
    {
        if (state.Stored.FormerLives.Count == 0)
            return null;
        var bytes = ToBytes(epoch);
        return state.Stored.FormerLives.FirstOrDefault(former => former.Epoch == bytes);
    }
}
