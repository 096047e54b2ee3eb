using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Garbage;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.Verification;

/// <summary>Measures, entry by entry, the bytes that are stored only as a subscriber's history, and finds where to truncate it.</summary>
/// <param name="limit">The history limit in bytes, unless a plan of the account has ever had a higher quota.</param>
/// <remarks>
/// The entries themselves count, and so does each body once an entry replaces or deletes it. The content of photos does not count, so that it cannot displace
/// the history of contacts: <see cref="RetainedPhotos"/> limits it. Not thread-safe.
/// </remarks>
internal sealed class HistoryLength(long limit)
{
    private const int MarksPerLimit = 64;

    private readonly List<(HistoryMark At, long Bytes)> _marks = [];
    private readonly List<HistoryMark> _days = [];
    private HistoryMark _last;
    private long _before;
    private long _put;

    /// <summary>The size of the history so far.</summary>
    public long Bytes { get; private set; }

    /// <summary>Whether the limit is so close that <see cref="GarbageSchedule"/> has to check every change.</summary>
    public bool IsNearLimit { get; private set; }

    /// <summary>Whether the account is deleted but still has items, because the deletion was interrupted.</summary>
    public bool IsLeaving { get; private set; }

    /// <summary>When the account was deleted; <see langword="null"/> if it was not.</summary>
    public DateTimeOffset? DeletedAt { get; private set; }

    /// <summary>When the first unfinished upload expires; <see langword="null"/> if there is none.</summary>
    public DateTimeOffset? UploadExpiry { get; private set; }

    /// <summary>Whether there are entries to drop.</summary>
    public bool NeedsTruncation => Beginning is { Entry.Sequence: > 0 };

    /// <summary>How much an entry adds to history and state together. The limit can only be exceeded once that sum is over twice the limit.</summary>
    /// <remarks>It includes the content of photos, for which the same holds.</remarks>
    public static long GrowthBy(Entry entry) => entry.Bytes.Length + BodiesOf(entry, withPhotos: true).Sum(item => item.Length - item.Body.Length);

    /// <summary>Processes the next entry.</summary>
    /// <param name="before">The state before it.</param>
    /// <param name="entry">The entry.</param>
    public void Take(SubscriberState before, Entry entry)
    {
        Complete(before);
        var bodies = BodiesOf(entry, withPhotos: false);
        _put = bodies.Sum(item => item.Length);
        Bytes += entry.Bytes.Length - bodies.Sum(item => item.Body.Length);
        if (_last.Entry.Sequence > 0 && entry.Time.UtcDateTime.Date > _last.Time.UtcDateTime.Date)
            _days.Add(_last with { Digest = before.Digest });
        _last = new HistoryMark(new EntryChain(entry.Sequence, entry.Hash), entry.Time);
    }

    /// <summary>The newest entry to drop, so that half of the allowed history remains; <see langword="null"/> if the history is within its limit.</summary>
    public HistoryMark? Beginning { get; private set; }

    /// <summary>The last entry of each of the newest days before the truncation point. Their states are kept despite the truncation.</summary>
    public IEnumerable<HistoryMark> Days => _days.Where(day => day.Entry.Sequence < Beginning?.Entry.Sequence).TakeLast(LedgerHead.MaximumMoments);

    /// <summary>Accounts that were deleted before this time are erased permanently.</summary>
    public DateTimeOffset GoneBefore { get; init; } = DateTimeOffset.MinValue;

    /// <summary>Whether the account is to be erased permanently, with all its history.</summary>
    public bool IsGone { get; private set; }

    /// <summary>Whether the account's state is reduced to its id.</summary>
    public bool IsErased { get; private set; }

    /// <summary>Computes the results after the last entry.</summary>
    /// <param name="state">The state after the last one.</param>
    /// <param name="arePhotosNearLimit">See <see cref="RetainedPhotos.IsNearLimit"/>.</param>
    public void End(SubscriberState state, bool arePhotosNearLimit)
    {
        Complete(state);
        DeletedAt = state.Stored.Deletion is { } stored ? StateViews.ToTime(stored.AtUnixMs) : null;
        UploadExpiry = state.UploadSummary is { } uploads ? StateViews.ToTime(uploads.FirstExpiryUnixMs) : null;
        IsErased = state.Stored.Deletion is { IsErased: true };
        IsLeaving = state is { Stored.Deletion: not null, ItemCount: > 0 };
        IsNearLimit = arePhotosNearLimit || Bytes + BytesOf(state) - limit > limit - (limit / GarbageSchedule.MarginsPerLimit);
        if (LostHistory.IsErasable(state, GoneBefore))
        {
            (IsGone, Beginning) = (true, _last with { Digest = state.Digest });
            _days.Clear();
            return;
        }

        // History may use the quota that current data leaves free, so that deleting everything can still be undone after the next garbage collection.
        var free = Math.Max(0, limit - BytesOf(state));
        var given = Bytes - (limit / 2) - (free / 2);
        if (Bytes - free > limit && _marks.Find(mark => mark.Bytes >= given) is { At.Entry.Sequence: > 0 } mark)
            Beginning = mark.At;
    }

    private static List<StoredItem> BodiesOf(Entry entry, bool withPhotos) =>
    [
        .. EntryContent.Parser.ParseFrom(entry.Content).Mutations.Where(mutation => withPhotos || !RetainedPhotos.IsPut(mutation))
            .Select(mutation => mutation.ItemPut?.Item).OfType<StoredItem>(),
    ];

    private static long BytesOf(SubscriberState state) => state.Bytes - state.PhotoContentBytes;

    // Counts the bytes that the previous entry replaced or deleted, which only the state after it shows.
    private void Complete(SubscriberState after)
    {
        limit = after.HighestQuotaOr(limit);
        Bytes += Math.Max(0, _put - (BytesOf(after) - _before));
        _before = BytesOf(after);
        if (_last.Entry.Sequence > 0 && Bytes - (_marks.Count > 0 ? _marks[^1].Bytes : 0) >= limit / MarksPerLimit)
            _marks.Add((_last with { Digest = after.Digest }, Bytes));
    }
}
