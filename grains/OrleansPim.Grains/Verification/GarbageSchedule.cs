using Google.Protobuf;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Garbage;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Verification;

namespace OrleansPim.Grains.Verification;

/// <summary>Decides from a subscriber's head whether this run of <c>pim gc</c> has to examine the subscriber, and examines it if so.</summary>
/// <remarks>
/// Every subscriber is examined once in a <see cref="Period"/>, at a time derived from its id, so nothing has to be stored for it. That finds the garbage
/// which no head shows: expired content, abandoned uploads, and blobs of crashed writers. Erasure, the history limit and condemned blobs do not wait for
/// it. A finding only selects work: the collection decides again what is garbage. Changes nothing. Thread-safe.
/// </remarks>
internal sealed class GarbageSchedule(LedgerSettings settings)
{
    /// <summary>The time between two regular examinations of a subscriber.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromDays(30);

    /// <summary>The history limit divided by this number is the <em>margin</em>. A history with less than one margin left is near its limit.</summary>
    public const int MarginsPerLimit = 8;

    /// <summary>A subscriber that writes faster than one margin in this time is examined. Slower writing cannot use up the margin within a period.</summary>
    private static readonly TimeSpan MarginTime = Period + TimeSpan.FromDays(2);

    /// <summary>How long an erased account is still examined by every run, in case a run was interrupted between truncating and condemning.</summary>
    private static readonly TimeSpan ErasureTime = TimeSpan.FromDays(7);

    /// <summary>States of this many bytes or more are left to the silo that collects, because they are loaded outside the memory budget.</summary>
    public const long LargeState = 8 * 1024 * 1024;

    /// <summary>Whether the subscriber's regular examination falls after <paramref name="since"/>, and not after <paramref name="until"/>.</summary>
    public static bool HasTurn(string id, DateTimeOffset since, DateTimeOffset until) => Turns.IsBetween(id, Period, since, until);

    /// <summary>Finds the work for one subscriber. Any doubt or failure selects all work, and the collection then reports the failure.</summary>
    public async Task<GarbageFinding> FindAsync(SubscriberId id, GarbageQuestion question, CancellationToken cancellationToken)
    {
        DateTimeOffset? deletedAt = null;
        var hasStoppedBackup = false;
        try
        {
            var blobs = settings.NewBlobs(new LedgerId(id.Value));
            if (await ReadHeadAsync(blobs.Keys, cancellationToken) is not { } head)
                return GarbageFinding.Everything;
            var summary = StateSummary.Read(head);
            deletedAt = summary?.Stored.Deletion is { } deletion ? StateViews.ToTime(deletion.AtUnixMs) : null;
            hasStoppedBackup = MayHaveStoppedBackup(id.Value, summary, question);
            if (!await IsDueAsync(blobs, head, question, cancellationToken))
            {
                var work = head.Condemned.Count > 0 ? GarbageWork.Collect : GarbageWork.None;
                return new GarbageFinding(work, IsExamined: false, question.IsNearLimit) { DeletedAt = deletedAt, HasStoppedBackup = hasStoppedBackup };
            }

            if (head.LoadLength >= LargeState)
                return GarbageFinding.Everything with { DeletedAt = deletedAt, HasStoppedBackup = hasStoppedBackup };
            var garbage = new SubscriberGarbage(settings) { HistoryLimit = question.HistoryLimit, ReadsOneCopy = true };
            var finding = await garbage.ExamineAsync(id, cancellationToken);
            return finding with { HasStoppedBackup = hasStoppedBackup };
        }
        catch (Exception exception) when (exception is ReplicationException or PimException or InvalidProtocolBufferException)
        {
            return GarbageFinding.Everything with { DeletedAt = deletedAt, HasStoppedBackup = hasStoppedBackup };
        }
    }

    // A device whose backup has stopped may never call again, so only a run over all subscribers notices it. Without a summary, the grain is asked in its turn.
    private bool MayHaveStoppedBackup(string id, SubscriberState? summary, GarbageQuestion question)
    {
        if (!settings.Regions.Allows(Features.StoppedBackupNotices))
            return false;
        if (summary is not null)
            return PhotoBackupState.FindUnreportedStops(summary, settings.Time.GetUtcNow()).Any();
        return question.Since is { } since && HasTurn(id, since, question.Until);
    }

    private async Task<LedgerHead?> ReadHeadAsync(LedgerKeys keys, CancellationToken cancellationToken)
    {
        await using var register = settings.NewRegister(keys.Head);
        return await register.ReadAsync(cancellationToken) is { } value ? LedgerHead.Read(keys.Id, value.Payload) : null;
    }

    private async Task<bool> IsDueAsync(LedgerBlobs blobs, LedgerHead head, GarbageQuestion question, CancellationToken cancellationToken)
    {
        if (question.Since is not { } since || HasTurn(blobs.Keys.Id.Value, since, question.Until))
            return true;
        var allowance = question.IsNearLimit ? 0 : (question.Until - since) / MarginTime * question.HistoryLimit / MarginsPerLimit;
        return await HasGrownAsync(blobs, head, since, allowance, cancellationToken) || await NeedsErasureAsync(blobs, head, since, cancellationToken);
    }

    // Reads only the segments that were filled since the last run, and only as long as the allowance lasts.
    private static async Task<bool> HasGrownAsync(
        LedgerBlobs blobs, LedgerHead head, DateTimeOffset since, double allowance, CancellationToken cancellationToken)
    {
        var recent = head.Segments.Where(segment => segment.LastTimeUnixMs >= since.ToUnixTimeMilliseconds()).ToList();
        var growth = Sum(head.Tail);
        for (var index = 0; index < recent.Count && growth <= allowance; index++)
        {
            var entries = await blobs.ReadSegmentAsync(recent[index], cancellationToken);

            // Only if the head's oldest entry is new can the index, which is not read, have new ones too.
            if (recent[index].FirstSequence == head.Index?.LastSequence + 1 && Entry.Read(entries[0]).Time >= since)
                return true;
            growth += Sum(entries);
        }

        return growth > allowance;

        long Sum(IEnumerable<ByteString> entries) => entries.Select(Entry.Read).Where(entry => entry.Time >= since).Sum(HistoryLength.GrowthBy);
    }

    private async Task<bool> NeedsErasureAsync(LedgerBlobs blobs, LedgerHead head, DateTimeOffset since, CancellationToken cancellationToken)
    {
        // Only an erasure truncates the whole history, and this one has blobs left.
        if (head.Condemned.Count > 0 && head.Beginning?.Sequence == head.Sequence)
            return true;
        var (now, retention) = (settings.Time.GetUtcNow(), SubscriberGarbage.DefaultRetention);
        var state = StateSummary.Read(head);
        if (state is null)
        {
            // An older version wrote the head, or the summary is too long. The deletion of an account is its last change, so only these times matter.
            var changed = NewestTime(head);
            if (changed < since && (now - changed <= retention || since - changed > retention + ErasureTime))
                return false;
            if (head.LoadLength >= LargeState)
                return true;
            state = await new LedgerReplay<SubscriberState>(blobs, head, settings.Logger).RunAsync(cancellationToken);
        }

        if (state.Stored.Deletion is not { } deletion)
            return false;
        var deleted = StateViews.ToTime(deletion.AtUnixMs);
        var awaitsErasure = ErasedAccounts.IsDue(state, now) && settings.Regions.Allows(Features.ErasedAccounts);
        return awaitsErasure || state.ItemCount > 0 || deleted - now > SubscriberGarbage.ClockTolerance
            || (now - deleted > retention && (head.Beginning?.Sequence != head.Sequence || since - deleted <= retention + ErasureTime));
    }

    private static DateTimeOffset NewestTime(LedgerHead head) => head switch
    {
        { Tail: [.., var entry] } => Entry.Read(entry).Time,
        { Segments: [.., var segment] } => DateTimeOffset.FromUnixTimeMilliseconds(Math.Clamp(segment.LastTimeUnixMs, Entry.EarliestTime, Entry.LatestTime)),
        _ => DateTimeOffset.MinValue,
    };
}

/// <summary>What a run of <c>pim gc</c> knows about one subscriber.</summary>
/// <param name="Since">When the last complete run began; <see langword="null"/> to examine the subscriber in any case.</param>
/// <param name="Until">When this run began.</param>
/// <param name="HistoryLimit">See <see cref="SubscriberGarbage.HistoryLimit"/>.</param>
/// <param name="IsNearLimit">Whether the history was near its limit at the last examination.</param>
[GenerateSerializer, Immutable, Alias("pim.GarbageQuestion")]
internal sealed record GarbageQuestion(
    [property: Id(0)] DateTimeOffset? Since,
    [property: Id(1)] DateTimeOffset Until,
    [property: Id(2)] long HistoryLimit,
    [property: Id(3)] bool IsNearLimit);

/// <summary>What a run of <c>pim gc</c> has to do for one subscriber.</summary>
/// <param name="Work">The work.</param>
/// <param name="IsExamined">Whether the subscriber was due, so that this run reads its whole history.</param>
/// <param name="IsNearLimit">Whether the history is near its limit, as far as is known.</param>
[GenerateSerializer, Immutable, Alias("pim.GarbageFinding")]
internal sealed record GarbageFinding([property: Id(0)] GarbageWork Work, [property: Id(1)] bool IsExamined, [property: Id(2)] bool IsNearLimit)
{
    /// <summary>The collecting silo has to examine the subscriber itself.</summary>
    public static readonly GarbageFinding Everything = new(GarbageWork.Everything, IsExamined: true, IsNearLimit: false);

    /// <summary>When the account was deleted; <see langword="null"/> if it was not, or if that is unknown.</summary>
    [Id(3)]
    public DateTimeOffset? DeletedAt { get; init; }

    /// <summary>Whether the subscriber may be owed the notice that a photo backup has stopped.</summary>
    [Id(4)]
    public bool HasStoppedBackup { get; init; }

    /// <summary>Whether the account is deleted, and still has data in the regions after the run that began at a time has collected it.</summary>
    public bool AwaitsErasure(CollectedGarbage collected, bool hasFailed, DateTimeOffset started) => DeletedAt is { } deletedAt
        && (started - deletedAt <= SubscriberGarbage.DefaultRetention || hasFailed || collected.Waiting > 0 || collected.IsTruncationPending);
}

/// <summary>The part of a collection that a subscriber needs.</summary>
[GenerateSerializer, Alias("pim.GarbageWork")]
internal enum GarbageWork
{
    /// <summary>No work.</summary>
    None = 0,

    /// <summary>Condemn or delete blobs.</summary>
    Collect = 1,

    /// <summary>Examine the subscriber, truncate its history if necessary, and collect.</summary>
    Everything = 2,
}
