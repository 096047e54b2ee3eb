using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Blobs;

namespace OrleansPim.Grains.Verification;

/// <summary>Gathers the content of the photos in the retention window, as far back as the limit for photos allows.</summary>
/// <param name="limit">The quota, unless a plan of the account has ever had a higher one; <see langword="null"/> for no limit.</param>
/// <remarks>
/// <para>
/// The <i>weight</i> of a state is the content of its photos plus all content that later entries add. It bounds what the regions store to keep that state and
/// all later ones. A state keeps its photos while its weight is at most twice the quota, or at most one quota was added after it. So a wipe can be undone.
/// </para>
/// <para>
/// The rule is applied after each entry, with the quota of that time, and no state weighs more than an earlier one. So every run gives up at least what an
/// earlier run did, and nothing has to be stored. To bound memory, states are kept or given up in spans, whose weights differ by at most one step. Only a
/// higher default quota, or a truncation, which moves the steps, can make content that was given up count as kept again.
/// Not thread-safe.
/// </para>
/// </remarks>
internal sealed class RetainedPhotos(long? limit)
{
    // A step is the quota divided by this number.
    private const int StepsPerLimit = 64;

    private readonly List<Span> _spans = [];
    private long _added;
    private long? _removedAtStep;
    private long? _removedAtWindow;

    /// <summary>Whether little enough may be added before photos are given up that <see cref="GarbageSchedule"/> has to check every change.</summary>
    public bool IsNearLimit { get; private set; }

    /// <summary>Whether a mutation stores a photo whose body is content.</summary>
    public static bool IsPut(Mutation mutation) => mutation.ItemPut is { Item.Content: not null } put && put.Key.ToId().Kind == CollectionKind.Photos;

    /// <summary>Takes the next entry, whether or not it is in the window.</summary>
    /// <param name="before">The state before it.</param>
    /// <param name="puts">Its mutations for which <see cref="IsPut"/> holds.</param>
    /// <param name="isKept">Whether it is in the window. If not, no earlier entry is.</param>
    public void Take(SubscriberState before, IEnumerable<Mutation> puts, bool isKept)
    {
        // The steps count from the beginning of the history, so that they do not move with the window.
        var removed = _added - before.PhotoContentBytes;
        var isStep = removed - (_removedAtStep ??= removed) > StepOf(before);
        _removedAtStep = isStep ? removed : _removedAtStep;
        _removedAtWindow = isKept ? _removedAtWindow ?? _removedAtStep : null;
        if (!isKept)
            _spans.Clear();
        else if (isStep || _spans.Count == 0)
            _spans.Add(new Span(_removedAtStep.Value, [.. before.Collections.Values.Where(collection => collection.Id.Kind == CollectionKind.Photos)], []));
        _spans.LastOrDefault()?.AddedBeforeLast = _added;
        GiveUp(before);
        foreach (var photo in puts.Select(put => put.ItemPut.Item).DistinctBy(photo => (photo.Content, photo.Length)))
        {
            _added += before.Copies.Has(photo) ? 0 : photo.Length;
            _spans.LastOrDefault()?.Added.UnionWith(SubscriberState.ChunksOf(photo.Content));
        }
    }

    /// <summary>Returns the content to keep, apart from that of the state after the last entry.</summary>
    /// <param name="state">The state after the last entry.</param>
    public IEnumerable<BlobHash> End(SubscriberState state)
    {
        GiveUp(state);
        IsNearLimit = _added - _removedAtWindow > AllowedIn(state) - (QuotaOf(state) / GarbageSchedule.MarginsPerLimit);
        return _spans.Take(1).SelectMany(span => span.Folders.SelectMany(SubscriberState.ChunksOf)).Concat(_spans.SelectMany(span => span.Added));
    }

    // A later span has a lower weight and fewer bytes added after it, so only the oldest spans are removed.
    private void GiveUp(SubscriberState state)
    {
        var (quota, allowed) = (QuotaOf(state), AllowedIn(state) + StepOf(state));
        _spans.RemoveAll(span => _added - span.Removed > allowed && _added - span.AddedBeforeLast > quota);
    }

    private Int128 AllowedIn(SubscriberState state) => (Int128)QuotaOf(state) + Math.Max(QuotaOf(state), state.PhotoContentBytes);

    private long QuotaOf(SubscriberState state) => state.HighestQuotaOr(limit ?? long.MaxValue);

    private long StepOf(SubscriberState state) => QuotaOf(state) / StepsPerLimit;

    /// <summary>Consecutive states.</summary>
    /// <param name="Removed">The bytes of content that had been added and removed again when the span's step began.</param>
    /// <param name="Folders">The photos of the first state.</param>
    /// <param name="Added">The chunks that the entries up to the next span name.</param>
    private sealed record Span(long Removed, List<CollectionState> Folders, HashSet<BlobHash> Added)
    {
        /// <summary>The bytes of content that were added before the span's last state.</summary>
        public long AddedBeforeLast { get; set; }
    }
}
