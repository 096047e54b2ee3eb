using OrleansPim.Grains.Scheduling;
using OrleansPim.Simulation.Registers;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Simulation.Invitations;

/// <summary>Kills and pauses silos around commits and deliveries, and skips the minutes that leases and retries take.</summary>
internal sealed class InvitationFaults(RegisterWorld world, RunLimits limits)
{
    private readonly SeededRandom _random = world.SplitRandom();

    /// <summary>The time that all clocks have skipped.</summary>
    public TimeSpan Skipped { get; private set; }

    /// <summary>Whether the world is healed, and everything that the faults delayed has arrived.</summary>
    public bool HaveEnded { get; set; }

    /// <summary>Whether faults happen: after the subscribers are created, and until the world heals.</summary>
    private bool AreOn { get => field && !world.IsHealing; set; }

    /// <summary>Starts the faults, and skips time until the world heals.</summary>
    public void Begin()
    {
        AreOn = true;
        world.Scheduler.Schedule(TimeSpan.FromSeconds(1), SkipAgain);
    }

    /// <summary>Decides whether a fault happens now.</summary>
    public bool Happens(FaultKind kind, double chance) => AreOn && !limits.Without.Contains(kind) && _random.Chance(chance);

    /// <summary>Advances all clocks, as if every process had been suspended.</summary>
    public void Skip(TimeSpan time)
    {
        Skipped += time;
        world.Processes.ForEach(process => process.Clock.Leap = Skipped);
        world.Network.Say($"{time.TotalSeconds:F0} s are skipped");
    }

    /// <summary>May kill or pause a process within its next requests.</summary>
    public void MayInterrupt(SimulatedProcess process, double chance, int requests)
    {
        if (Happens(FaultKind.ProcessKilled, chance))
            process.Gate.StopAfter(1 + _random.Next(requests), () => Kill(process.Gate));
        else if (Happens(FaultKind.ProcessFrozen, chance))
            process.Gate.StopAfter(1 + _random.Next(requests), () => Pause(process.Gate));
    }

    private void SkipAgain()
    {
        if (!AreOn)
            return;
        Skip(_random.Chance(0.3) ? OutboxRules.LeaseDuration : OutboxRules.FirstWait);
        world.Scheduler.Schedule(_random.Duration(TimeSpan.FromSeconds(0.7), TimeSpan.FromSeconds(4)), SkipAgain);
    }

    private bool MayStop(ProcessGate gate) => AreOn && !gate.IsDead && !gate.IsFrozen && world.Living.Count(process => !process.Gate.IsFrozen) >= 2;

    private void Kill(ProcessGate gate)
    {
        if (!MayStop(gate))
            return;
        gate.Kill();
        world.Network.Say($"FAULT {gate.Name} is killed");
        world.Scheduler.Schedule(_random.Duration(TimeSpan.FromMilliseconds(10), TimeSpan.FromSeconds(1)), () =>
        {
            if (AreOn && !world.DeceivesNewcomers)
                world.StartProcess().Begin();
        });
    }

    private void Pause(ProcessGate gate)
    {
        if (!MayStop(gate))
            return;
        gate.Freeze();
        world.Network.Say($"FAULT {gate.Name} freezes");
        world.Scheduler.Schedule(_random.Duration(TimeSpan.FromSeconds(0.5), TimeSpan.FromSeconds(5)), gate.Wake);
        if (_random.Chance(0.5))
            world.Scheduler.Schedule(TimeSpan.FromMilliseconds(100), () => Skip(OutboxRules.LeaseDuration));
    }
}
