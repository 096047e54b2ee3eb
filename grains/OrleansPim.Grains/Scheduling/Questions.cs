using Google.Protobuf;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Scheduling;

/// <summary>Lists and answers the questions that ask the subscriber whether to send a burst of held messages, and updates their notice. Pure.</summary>
/// <remarks>The jobs of a question are outside the outbox's rounds and limits, so they cause no wake-up, no alert and no refusal.</remarks>
internal static class Questions
{
    /// <summary>The open questions, oldest first.</summary>
    public static List<SendingQuestion> List(SubscriberState state, DateTimeOffset now, ByteString recovery) =>
    [
        .. state.Scheduling.Asked.Where(job => IsOpen(state, job, now, recovery)).GroupBy(KeyOf).Select(jobs => new SendingQuestion(
            new Guid(jobs.Last().Id.Span, bigEndian: true), new DeviceId(jobs.Key.Device), StateViews.ToTime(jobs.Key.UnixMs),
            [.. jobs.DistinctBy(job => (job.Uid, job.IsDeletion())).Select(Describe)], jobs.Sum(job => job.Hold.Omitted))),
    ];

    /// <summary>Puts the effects of an answer into an entry whose first mutation changes the outbox.</summary>
    public static RefusalReason? Answer(SubscriberState state, AnswerSendingQuestion answer, DateTimeOffset now, EntryContent entry)
    {
        var (asked, id, change) = (state.Scheduling.Asked.ToList(), FormerEpochs.ToBytes(answer.Id), entry.Mutations[0].SchedulingChanged);
        if (asked.FindIndex(job => job.Id == id) is not (>= 0 and var last))
            return RefusalReason.ItemMissing;
        var jobs = asked[..(last + 1)].FindAll(job => KeyOf(job) == KeyOf(asked[last]));
        if (answer.Sends && jobs.Count + state.Scheduling.Jobs.Count(job => job.ConfirmedUnixMs > 0) > SchedulingLimits.HeldJobs)
            return RefusalReason.LimitReached;
        foreach (var job in jobs)
        {
            if (answer.Sends && !HeldJobs.IsMoot(state, job, now))
                HeldJobs.Release(state, job, now, change);
            else
                change.RemovedJobs.Add(job.Id);
        }

        Complete(state, entry, now);
        return null;
    }

    /// <summary>Bounds the questions after an entry whose first mutation changes the outbox, and adds the mutations of their notice.</summary>
    public static void Complete(SubscriberState state, EntryContent entry, DateTimeOffset now)
    {
        var change = entry.Mutations[0].SchedulingChanged;
        var (gone, added) = (change.RemovedJobs.Concat(change.ReleasedJobs).ToHashSet(), change.Questions.SelectMany(one => one.Jobs).ToHashSet());
        var asked = state.Scheduling.Asked.Concat(state.Scheduling.Jobs.Where(job => added.Contains(job.Id))).Where(job => !gone.Contains(job.Id)).ToList();
        if (asked.SkipLast(SchedulingLimits.HeldJobs).ToList() is [_, ..] oldest)
        {
            change.RemovedJobs.AddRange(oldest.Select(job => job.Id));
            entry.Mutations.Add(NoticeState.Raise(NoteUnsent(oldest, oldest[0].IsDeletion() ? NoticeReason.MassDeletion : NoticeReason.LooksImported, now)));
        }

        // A new question is mailed again, and one that only grows or shrinks is not.
        var (events, notice) = (asked.TakeLast(SchedulingLimits.HeldJobs).DistinctBy(job => job.Uid).Count(), state.FindNotice(NoticeKind.QuestionWaits));
        var isNew = change.Questions.Any(question => state.Scheduling.Asked.All(job => job.Hold.QuestionUnixMs != question.UnixMs));
        if (notice is not null && (events == 0 || isNew))
            entry.Mutations.Add(NoticeState.End(NoticeKind.QuestionWaits));
        if (events > 0 && (added.Count > 0 || (notice is not null && notice.Count != events)))
            entry.Mutations.Add(NoticeState.Raise(new AccountNotice(NoticeKind.QuestionWaits, now) { Count = events }));
    }

    /// <summary>Whether an undo, a later change, a recovery or the passing of time has taken something from the questions.</summary>
    public static bool AreOutdated(SubscriberState state, DateTimeOffset now, ByteString recovery) =>
        state.Scheduling.Asked.Any(job => !IsOpen(state, job, now, recovery))
        || (state.FindNotice(NoticeKind.QuestionWaits) is { } notice && notice.Count != state.Scheduling.Asked.DistinctBy(job => job.Uid).Count());

    /// <summary>The notice that jobs were not sent.</summary>
    public static AccountNotice NoteUnsent(List<StoredJob> jobs, NoticeReason reason, DateTimeOffset now) =>
        jobs is [{ Hold.Omitted: 0 } only]
            ? new AccountNotice(NoticeKind.NotSent, now) { Reason = reason, Uid = only.Uid, Title = only.Hold.Title }
            : new AccountNotice(NoticeKind.NotSent, now) { Reason = reason, Count = jobs.Sum(job => 1 + job.Hold.Omitted) };

    private static bool IsOpen(SubscriberState state, StoredJob job, DateTimeOffset now, ByteString recovery) =>
        !job.IsVoid(state, recovery) && !HeldJobs.IsMoot(state, job, now);

    private static (string Device, long UnixMs) KeyOf(StoredJob job) => (job.Hold.Device, job.Hold.QuestionUnixMs);

    private static HeldEvent Describe(StoredJob job) =>
        new(job.Uid, job.Hold.Title, DateOnly.FromDayNumber(job.Hold.Day), job.IsDeletion(), job.Hold.IsReply, job.Statuses.Length);
}
