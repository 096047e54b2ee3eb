using Google.Protobuf;
using Google.Protobuf.Collections;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Blobs;

namespace OrleansPim.Grains.State;

/// <summary>Applies and checks the state of scheduling. Pure, and the same in every version.</summary>
internal static class SchedulingState
{
    /// <summary>The length of each list of digests. It is part of the stored format.</summary>
    public const int Remembered = 1_024;

    /// <summary>The most traces of each kind. It is part of the stored format.</summary>
    public const int Traces = 64;

    /// <summary>More jobs, messages or blocked senders than any version keeps.</summary>
    private const int MaximumCount = 2_000;

    private const int IdLength = 16;

    /// <summary>The state of a subscriber who never used scheduling.</summary>
    public static StoredScheduling Empty { get; } = new();

    /// <summary>The mutation for a change.</summary>
    public static Mutation ToMutation(this SchedulingChanged change) => new() { SchedulingChanged = change };

    /// <summary>The state after a mutation. Jobs and messages are shared between states.</summary>
    public static StoredScheduling Apply(StoredScheduling state, SchedulingChanged change, EntryStamp stamp)
    {
        state = change.Clears ? new StoredScheduling { Round = state.Round, InboxSequence = stamp.Sequence } : state;
        return Check(HoldState.Apply(state, change, stamp, Edit(state, change, stamp)));
    }

    /// <summary>Returns the state, or throws if it is malformed.</summary>
    public static StoredScheduling Check(StoredScheduling state) =>
        state is { Jobs.Count: <= MaximumCount, Messages.Count: <= MaximumCount, BlockedSenders.Count: <= MaximumCount }
        && StoredShape.IsTime(state.Delivery?.UntilUnixMs ?? 0) && StoredShape.IsTime(state.Delivery?.RetryUnixMs ?? 0)
        && state.AllJobs().All(job => job.Id.Length == IdLength && StoredShape.IsTime(job.CreatedUnixMs)
            && (job.ShortPlan.IsEmpty && !job.IsNotice ? IsRight(job.Plan) : job.Plan is null) && IsRight(job.Hold))
        && state.Asked.Count <= MaximumCount && state.Asked.All(job => job.Hold is not null)
        && state.Traces.Count <= 2 * Traces && state.Traces.All(trace => trace.Likeness is not null && StoredShape.IsTime(trace.UnixMs))
        && state.Messages.All(message => message is { Id.Length: IdLength, Length: > 0 } && StoredShape.IsTime(message.ReceivedUnixMs)
            && IsRight(message.Content))
            ? state
            : throw StoredShape.Refuse("outbox or inbox");

    /// <summary>The jobs of the outbox and of the questions.</summary>
    public static IEnumerable<StoredJob> AllJobs(this StoredScheduling state) => state.Jobs.Concat(state.Asked);

    /// <summary>What a poll needs; <see langword="null"/> for <see cref="Empty"/>, so that older versions find the summary that they expect.</summary>
    public static SummarizedScheduling? Summarize(StoredScheduling state) => ReferenceEquals(state, Empty) ? null : new SummarizedScheduling
    {
        Options = state.Options,
        InboxSequence = state.InboxSequence,
        WaitingInvitations = state.Messages.Count(message => message.IsWaiting),
        HasEmptyInbox = state is { Messages.Count: 0, BlockedSenders.Count: 0 },
        HasQuestion = state.Asked.Count > 0,
    };

    /// <summary>The content that jobs and messages name.</summary>
    public static IEnumerable<BlobHash> ChunksOf(IEnumerable<StoredJob> jobs, IEnumerable<StoredInboxMessage> messages) =>
        jobs.Select(job => job.Plan).Concat(messages.Select(message => message.Content)).SelectMany(SubscriberState.ChunksOf);

    /// <summary>The heap that the state keeps, in bytes.</summary>
    public static long EstimateMemory(StoredScheduling state) =>
        (800L * (state.Jobs.Count + state.Messages.Count)) + (100L * state.BlockedSenders.Count) + state.AllJobs().Sum(job => job.ShortPlan.Length)
        + (800L * (state.Asked.Count + state.AllJobs().Count(job => job.Hold is not null))) + (300L * state.Traces.Count)
        + (8L * (state.Received.Count + state.KnownSenders.Count + state.Withdrawn.Count + state.MemberEvents.Count + state.Forwarded.Count));

    /// <summary>A copy of the counts of the day of <paramref name="time"/>, to edit.</summary>
    public static StoredDailyCounts CountsAt(this StoredScheduling state, DateTimeOffset time)
    {
        var day = (int)(time - DateTimeOffset.UnixEpoch).TotalDays;
        return state.Counts?.Day == day ? state.Counts.Clone() : new StoredDailyCounts { Day = day };
    }

    private static StoredScheduling Edit(StoredScheduling state, SchedulingChanged change, EntryStamp stamp) => new()
    {
        Options = change.Options ?? state.Options,
        Jobs = { Merge(HoldState.Move(state, change, stamp), change.RemovedJobs, change.Jobs, job => job.Id).Select(job => Advance(job, change)) },
        Messages = { Merge(state.Messages, change.RemovedMessages, change.Messages, message => message.Id).Select(message => Hide(message, change)) },
        InboxSequence = change.Messages.Count + change.RemovedMessages.Count + change.HiddenMessages.Count > 0 ? stamp.Sequence : state.InboxSequence,
        Received = { Append(state.Received, change.Received) },
        KnownSenders = { Append(state.KnownSenders, change.KnownSenders) },
        BlockedSenders = { state.BlockedSenders.Except(change.UnblockedSenders).Union(change.BlockedSenders) },
        Withdrawn = { Append(state.Withdrawn, change.Withdrawn) },
        Forwarded = { state.Forwarded.Except(change.RemovedForwarded).Union(change.Forwarded).TakeLast(Remembered) },
        MemberEvents = { Append(state.MemberEvents, change.MemberEvents).Except(change.RemovedMemberEvents) },
        Round = change.HasRound ? change.Round : state.Round,
        Delivery = change.Delivery ?? state.Delivery,
        Counts = change.Counts ?? state.Counts,
        NoticePace = change.NoticePace ?? state.NoticePace,
    };

    private static StoredJob Advance(StoredJob job, SchedulingChanged change) =>
        change.Progress.FirstOrDefault(progress => progress.Id == job.Id) is { } found ? new StoredJob(job) { Statuses = found.Statuses } : job;

    private static StoredInboxMessage Hide(StoredInboxMessage message, SchedulingChanged change) =>
        change.HiddenMessages.Contains(message.Id) ? new StoredInboxMessage(message) { IsHidden = true } : message;

    private static bool IsRight(StoredContent? content) =>
        content is { Chunks.Count: > 0 } && content.Chunks.Append(content.Sha256).All(hash => hash.Length == BlobHash.Length);

    private static bool IsRight(StoredHold? hold) => hold is null || (hold is { Likeness: not null, Calendar: not null, Day: >= 0 }
        && hold.Day <= DateOnly.MaxValue.DayNumber && StoredShape.IsTime(hold.QuestionUnixMs));

    private static IEnumerable<ulong> Append(RepeatedField<ulong> present, RepeatedField<ulong> added) =>
        added.Count == 0 ? present : present.Except(added).Union(added).TakeLast(Remembered);

    private static List<T> Merge<T>(IEnumerable<T> present, RepeatedField<ByteString> removed, RepeatedField<T> put, Func<T, ByteString> idOf)
    {
        var gone = removed.ToHashSet();
        var merged = present.Where(one => !gone.Contains(idOf(one))).ToList();
        foreach (var one in put)
        {
            if (merged.FindIndex(other => idOf(other) == idOf(one)) is >= 0 and var index)
                merged[index] = one;
            else
                merged.Add(one);
        }

        return merged;
    }
}
