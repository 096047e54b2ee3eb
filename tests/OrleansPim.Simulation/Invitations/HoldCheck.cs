using Google.Protobuf;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Simulation.Checks;

namespace OrleansPim.Simulation.Invitations;

/// <summary>Follows each held job through the entries of one ledger, and checks why its hold has ended.</summary>
internal sealed class HoldCheck(InvitationCluster cluster, int subscriber)
{
    public const string Released = "invitations: a held deletion was released";
    public const string Undone = "invitations: a held deletion was undone";
    public const string Confirmed = "invitations: a question was answered with yes";

    private const int Burst = 5;

    private readonly List<HeldJob> _held = [];

    /// <summary>The round in which each released job returned to the outbox.</summary>
    public Dictionary<ByteString, long> Rounds { get; } = [];

    /// <summary>The lines of an event whose deletion is still held; empty if there is none.</summary>
    public string[] FindDeleted(string uid) => _held.FindLast(job => job.Uid == uid && job.Deleted is not null)?.Deleted ?? [];

    /// <param name="entry">The entry's sequence, time and request.</param>
    /// <param name="before">The state before it.</param>
    /// <param name="after">The state after it.</param>
    /// <exception cref="Violation">A hold has ended without a reason.</exception>
    public void Follow((long Sequence, DateTimeOffset Time, Guid Request) entry, SubscriberState before, SubscriberState after)
    {
        var (answer, jobs) = (cluster.History.Answers.TryGetValue(entry.Request, out var sends) ? sends : (bool?)null, after.Scheduling.AllJobs().ToList());
        var ended = _held.FindAll(job => jobs.Find(stored => stored.Id == job.Id)?.Hold is null);
        var released = ended.FindAll(job => jobs.Exists(stored => stored.Id == job.Id));
        var added = jobs.ExceptBy(before.Scheduling.AllJobs().Select(job => job.Id), job => job.Id).Where(job => !job.IsUpdate).ToList();
        foreach (var job in ended)
        {
            var isFollowed = added.Exists(later => later.Uid == job.Uid) || released.Exists(later => later.Uid == job.Uid && later.Sequence > job.Sequence);
            var fault = released.Contains(job)
                ? FindWrongRelease(job, entry.Time, answer, isFollowed, before, after)
                : FindWrongDrop(job, answer, before, after);
            if (fault is not null)
                throw new Violation("hold", $"Entry {entry.Sequence} of subscriber {subscriber} {fault}: the job of entry {job.Sequence}, about {job.Uid}.");
        }

        if (answer is null && released.Where(job => job.IsOfBurst).DistinctBy(job => job.Uid).CountBy(job => (job.Device, job.Deleted is null))
            .Any(pair => pair.Value >= Burst))
        {
            throw new Violation("hold", $"Entry {entry.Sequence} of subscriber {subscriber} sends a wipe or an import without an answer.");
        }

        released.ForEach(job => Rounds[job.Id] = after.Scheduling.Round);
        _held.RemoveAll(ended.Contains);
        _held.AddRange(added.Where(job => job.Hold is not null).Select(job => new HeldJob(
            job.Id, job.Uid, job.Hold.Device, entry.Sequence, StateViews.ToTime(job.CreatedUnixMs),
            Find(after, job.Uid) is null ? EventText.Read(Find(before, job.Uid)!.Item.Body.Span) : null,
            IsOfBurst: job.Hold.Kind is HoldKind.Deletion or HoldKind.Import)));
    }

    private static CalendarEvent? Find(SubscriberState state, string uid) => CalendarEvent.WithUid(state, uid).FirstOrDefault();

    private string? FindWrongRelease(HeldJob job, DateTimeOffset time, bool? answer, bool isFollowed, SubscriberState before, SubscriberState after)
    {
        var wasAsked = before.Scheduling.Asked.Any(stored => stored.Id == job.Id);
        if (answer is false || (wasAsked && answer is null && !isFollowed))
            return "sends without the person's consent";
        cluster.World.Reach(wasAsked && answer is true ? Confirmed : job.Deleted is null ? "invitations: a held event was released" : Released);

        // The organizer's message may bring back the event that a guest has declined.
        return job.Deleted is null ? null
            : Find(before, job.Uid) is not null ? "sends an undone deletion"
            : !wasAsked && time < job.CreatedAt + Activation.HoldTime && Find(after, job.Uid) is null ? "does not wait"
            : null;
    }

    // A deletion is dropped if its event is back or comes back with a job, and a new event if it is gone.
    private string? FindWrongDrop(HeldJob job, bool? answer, SubscriberState before, SubscriberState after)
    {
        var isMoot = job.Deleted is null ? Find(before, job.Uid) is null : (Find(before, job.Uid) ?? Find(after, job.Uid)) is not null;
        if (job.Deleted is not null && isMoot)
            cluster.World.Reach(Undone);
        return isMoot || answer is false || cluster.History.IsAfterRecovery ? null : "drops messages that are still true";
    }

    private sealed record HeldJob(ByteString Id, string Uid, string Device, long Sequence, DateTimeOffset CreatedAt, string[]? Deleted, bool IsOfBurst);
}
