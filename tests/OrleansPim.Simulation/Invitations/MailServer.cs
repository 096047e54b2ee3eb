using OrleansPim.Contracts.Scheduling;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Simulation.Invitations;

/// <summary>A mail server that is down at times, is slow, defers mails, and accepts mails without a response.</summary>
internal sealed class MailServer(InvitationCluster cluster)
{
    private readonly SeededRandom _random = cluster.World.SplitRandom();

    public bool IsDown { get; set; }

    /// <summary>Starts and ends outages until the world heals.</summary>
    public void Flap()
    {
        IsDown = !cluster.World.IsHealing && _random.Chance(0.25);
        if (!cluster.World.IsHealing)
            cluster.World.Scheduler.Schedule(_random.Duration(TimeSpan.FromSeconds(0.5), TimeSpan.FromSeconds(3)), Flap);
    }

    public Task<MailOutcome> SendAsync(DeliveryAttempt attempt)
    {
        var (gate, scheduler, response) = (attempt.Sender.Process.Gate, cluster.World.Scheduler, new TaskCompletionSource<MailOutcome>());

        // The sender stops before the server has the mail, or during the commit that records it.
        cluster.Faults.MayInterrupt(attempt.Sender.Process, chance: 0.04, requests: 4);
        gate.Send(() => scheduler.Schedule(NextLatency(), () =>
        {
            var outcome = Judge(attempt);
            scheduler.Schedule(NextLatency(), () => gate.Deliver(() => response.SetResult((attempt.Outcome = outcome).Value)));
        }));
        return response.Task;
    }

    // The slowest responses outlast a deactivation.
    private TimeSpan NextLatency() => cluster.Faults.Happens(FaultKind.AnswerDelayed, 0.01)
        ? TimeSpan.FromSeconds(6)
        : _random.Duration(TimeSpan.FromMilliseconds(5), TimeSpan.FromMilliseconds(200));

    private MailOutcome Judge(DeliveryAttempt attempt)
    {
        if (IsDown)
            return MailOutcome.Unavailable;
        if (cluster.Faults.Happens(FaultKind.CallRefused, 0.15))
            return MailOutcome.Deferred;
        attempt.AcceptedAt = cluster.World.Tick();
        cluster.World.Network.Say($"the mail server accepts {attempt}");
        return cluster.Faults.Happens(FaultKind.AnswerLost, 0.08) ? MailOutcome.InDoubt : MailOutcome.Accepted;
    }
}
