using Google.Protobuf;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Scheduling;

/// <summary>Releases or drops held outbox jobs. The terms and the rules O5 and O6 are in docs/internals/scheduling.md. Pure.</summary>
internal static class HeldJobs
{
    /// <summary>The number of deleted or imported events from which the subscriber must confirm a device's messages.</summary>
    public const int Burst = 5;

    /// <summary>The same for invitations that do not look imported.</summary>
    public const int BurstOfInvitations = 10;

    /// <summary>How long a burst may pause and still be the same one. Android repeats an interrupted sync after a quarter of an hour or more.</summary>
    public const long PauseMs = 30 * 60 * 1000;

    private const int ClockDifferenceMs = 10_000;

    /// <summary>The held jobs, both those of questions and those that wait briefly. The jobs of one event are in order.</summary>
    public static IEnumerable<StoredJob> All(StoredScheduling state) => state.Asked.Concat(Brief(state));

    /// <summary>The jobs that wait briefly.</summary>
    public static IEnumerable<StoredJob> Brief(StoredScheduling state) => state.Jobs.Where(job => job.Hold is not null);

    public static bool IsDeletion(this StoredJob job) => job.Hold?.Kind == HoldKind.Deletion;

    /// <summary>Whether a job is from before a restore or recovery, whose lost history may have delivered or replaced it (rule O6).</summary>
    public static bool IsVoid(this StoredJob job, SubscriberState state, ByteString recovery) => job.Epoch != state.Stored.Epoch || job.Recovery != recovery;

    /// <summary>The person behind a device: empty for the subscriber, or else the recipient of a share.</summary>
    public static string WriterOf(string device) => new DeviceId(device).Person() is null ? string.Empty : device;

    /// <summary>The held deletion of an event that no calendar has got back.</summary>
    public static StoredJob? FindDeletion(SubscriberState state, string uid) =>
        All(state.Scheduling).LastOrDefault(job => job.Uid == uid && job.IsDeletion() && !IsBack(state, job));

    /// <summary>Whether a job is obsolete: its deletion is undone, its new event is gone, or its event has ended while the question was open.</summary>
    public static bool IsMoot(SubscriberState state, StoredJob job, DateTimeOffset now) =>
        (job.Hold.QuestionUnixMs > 0 && job.Hold.OverUnixMs is > 0 and var over && over < now.ToUnixTimeMilliseconds())
        || (job.IsDeletion() ? IsBack(state, job) : !CalendarEvent.WithUid(state, job.Uid).Any() && FindDeletion(state, job.Uid) is null);

    /// <summary>Whether a device's held deletions are part of a <em>wipe</em>: so many deletions that the subscriber is asked before any is sent.</summary>
    public static bool IsWipe(SubscriberState state, IReadOnlyList<StoredJob> deletions) => deletions.Count >= Burst || deletions.Any(
        job => job.Hold.Omitted > 0 || state.Deletions.Reported.Any(window => Covers(window, job) && !DeletionWindows.IsSettled(state, window))
            || state.Scheduling.Asked.Any(asked => asked.IsDeletion() && asked.Hold.Device == job.Hold.Device && job.Hold.ItemSequence <= asked.Hold.Sequence
                && Math.Abs(job.CreatedUnixMs - asked.CreatedUnixMs) <= PauseMs && !IsBack(state, asked)));

    /// <summary>The Unix time (ms) until which a deletion waits in case of a slow wipe. Each deleted item adds <paramref name="paceMs"/>.</summary>
    public static long FindEndOfDeleting(SubscriberState state, StoredJob deletion, long paceMs) => state.Deletions.All
        .Where(window => window.Items <= MassDeletion.MinimumItems && Covers(window, deletion))
        .Select(window => window.FirstUnixMs + (window.Items * paceMs)).DefaultIfEmpty().Max();

    /// <summary>Lets a job be delivered, after the earlier ones of its event (rule O5).</summary>
    public static void Release(SubscriberState state, StoredJob job, DateTimeOffset now, SchedulingChanged change)
    {
        if (change.ReleasedJobs.Contains(job.Id))
            return;

        // Guests who never got the invitation need none before its cancellation.
        foreach (var earlier in All(state.Scheduling).TakeWhile(other => other.Id != job.Id).Where(other => other.Uid == job.Uid && !other.IsDeletion()))
            End(state, earlier, isDropped: job.IsDeletion(), now, change);
        End(job, change);
    }

    /// <summary>Ends the holds that the new job of an event must not overtake.</summary>
    /// <param name="state">The state before the job's entry.</param>
    /// <param name="job">The new job.</param>
    /// <param name="now">The time.</param>
    /// <param name="change">The mutation of the entry.</param>
    public static void MakeWay(SubscriberState state, StoredJob job, DateTimeOffset now, SchedulingChanged change)
    {
        foreach (var earlier in All(state.Scheduling).Where(other => other.Uid == job.Uid && !job.IsUpdate))
        {
            // If no calendar has the UID, the new job brings the deleted event back, or is its cancellation. Otherwise it may be about another person's copy.
            var isReplaced = earlier.IsDeletion() && !CalendarEvent.WithUid(state, job.Uid).Any();
            var isInTheWay = earlier.IsDeletion() ? earlier.Hold.QuestionUnixMs == 0 : job.Hold is null || earlier.Hold.Kind == HoldKind.Copy;
            if (isReplaced || isInTheWay || IsMoot(state, earlier, now))
                End(state, earlier, isDropped: isReplaced, now, change);
        }
    }

    /// <summary>Releases a guest's held decline before an organizer's message stores the deleted event again, which would look like an undo.</summary>
    public static void KeepRefusal(SubscriberState state, string uid, DateTimeOffset now, SchedulingChanged change)
    {
        if (FindDeletion(state, uid) is { Hold.QuestionUnixMs: 0 } job
            && !IsWipe(state, [.. Brief(state.Scheduling).Where(other => other.IsDeletion() && other.Hold.Device == job.Hold.Device)]))
        {
            Release(state, job, now, change);
        }
    }

    private static void End(SubscriberState state, StoredJob job, bool isDropped, DateTimeOffset now, SchedulingChanged change)
    {
        if (change.ReleasedJobs.Contains(job.Id) || change.RemovedJobs.Contains(job.Id))
            return;
        if (isDropped || job.Hold.Kind == HoldKind.Copy || IsMoot(state, job, now))
            change.RemovedJobs.Add(job.Id);
        else
            End(job, change);
    }

    private static void End(StoredJob job, SchedulingChanged change)
    {
        change.ReleasedJobs.Add(job.Id);
        if (job.IsDeletion())
            change.Withdrawn.Add(OwnAddress.DigestOf(job.Uid));
    }

    // Whether the deleted event was stored again, as by an undo, a restore or an import. An edit of an older copy in another calendar does not count.
    private static bool IsBack(SubscriberState state, StoredJob deletion) => CalendarEvent.WithUid(state, deletion.Uid).Any(copy =>
        copy.Item.Sequence > deletion.Hold.Sequence
        && (copy.Calendar == deletion.Hold.Calendar.ToId() || copy.Item.CreatedUnixMs >= deletion.CreatedUnixMs - ClockDifferenceMs));

    // An event that was stored after the wipe began is deleted on purpose.
    private static bool Covers(StoredDeletionWindow window, StoredJob job) =>
        window.Device == job.Hold.Device && window.Key.ToId().Kind == CollectionKind.Calendar && job.Hold.ItemSequence <= window.BeforeSequence
        && Math.Abs(job.CreatedUnixMs - window.FirstUnixMs) <= MassDeletion.Window.TotalMilliseconds;
}
