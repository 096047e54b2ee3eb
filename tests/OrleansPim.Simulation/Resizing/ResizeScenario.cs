using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Simulation.Background;
using OrleansPim.Simulation.Checks;
using OrleansPim.Simulation.Registers;

namespace OrleansPim.Simulation.Resizing;

/// <summary>
/// A run in which three regions become five, and then any three. In each direction one region fails at a random moment, and the coordinator may be killed,
/// paused or doubled, or get the former regions as its target for a while.
/// </summary>
internal abstract class ResizeScenario(ulong seed, bool isTraced) : BackgroundScenario(seed, isTraced, spares: 2)
{
    /// <summary>The first seed of these runs.</summary>
    public new const ulong FirstSeed = 1_600_000_000;

    protected static readonly int[] Five = [0, 1, 2, 3, 4];

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(20);

    // A resize without faults takes about this long.
    private static readonly TimeSpan Usual = TimeSpan.FromSeconds(30);

    private readonly List<SimulatedProcess> _coordinators = [];
    private int[] _target = [];
    private int _faults;

    /// <summary>The regions that the configuration lists.</summary>
    protected int[] Listed => [.. Five.Where(region => World.IsNamed(NameOf(region)))];

    /// <inheritdoc/>
    protected override void Play()
    {
        World.Profile.ReplicaTimeout = new RegisterOptions().ReplicaTimeout;
        Begin();
        Resize(Five);
        AfterResize();
        var leaving = Random.Next(Five.Length);
        var alsoLeaving = (leaving + 1 + Random.Next(Five.Length - 1)) % Five.Length;
        Resize([.. Five.Except([leaving, alsoLeaving])]);
        AfterResize();
        World.IsHealing = true;
        End();
    }

    /// <summary>Forms three regions, and starts the load.</summary>
    protected abstract void Begin();

    /// <summary>Called when a resize and its faults have ended.</summary>
    protected abstract void AfterResize();

    /// <summary>Ends the load, and checks what was acknowledged.</summary>
    protected abstract void End();

    /// <summary>Starts a process with a supervisor, and waits until it can serve.</summary>
    protected SimulatedProcess StartServing(int[] settings)
    {
        var process = World.StartProcess(settings);
        process.Watch();
        Await(() => Listed.All(region => process.Regions.Regions.Any(known => known.Name == NameOf(region) && known.Standing.HasVote)), "a process is ready");
        return process;
    }

    private static RegionName NameOf(int region) => new($"r{region}");

    private void Resize(int[] target)
    {
        var before = Listed;
        _target = target;
        StartCoordinator();
        Await(() => _faults == 0, "the resize begins");
        Later(Usual, FailRegion);
        Later(Usual, () => DisturbCoordinator(before, target));
        bool IsDone() => _faults == 0 && World.Configuration() is { Resize: null } && Listed.SequenceEqual(target) && target.All(World.IsGood);
        Pass(Limit, IsDone);
        if (!IsDone())
            throw new Violation("liveness", $"The resize has not ended: {string.Join("; ", _coordinators.Select(Describe))}");
        Pass(TimeSpan.FromSeconds(3));
        _coordinators.ForEach(coordinator => coordinator.Gate.Kill());
        _coordinators.Clear();
        World.Reach($"resize: {target.Length} regions");

        static string Describe(SimulatedProcess process) => $"{process.Resizer.State.Coordinator?.Activity}, {process.Resizer.State.Failure}";
    }

    private void Later(TimeSpan atMost, Action action)
    {
        _faults++;
        World.Scheduler.Schedule(Random.Duration(TimeSpan.Zero, atMost), () =>
        {
            action();
            _faults--;
        });
    }

    private void FailRegion()
    {
        var (region, resize) = (Random.Next(Five.Length), World.Configuration()!.Resize);
        var step = resize?.NextVoters is { } next ? $", next {next.Count}" : "";
        World.Reach($"resize: a region fails with {resize?.Voters.Count ?? Listed.Length} voters{step}");
        if (Random.Chance(0.3))
        {
            World.Network.Say($"FAULT r{region} is deleted");
            World.Remove(region);
            return;
        }

        World.Network.Say($"FAULT r{region} is out");
        World.Network.SetOutage(region, true);
        Later(Usual, () => World.Network.SetOutage(region, false));
    }

    private void DisturbCoordinator(int[] before, int[] target)
    {
        var gate = _coordinators[0].Gate;
        switch (Random.Next(4))
        {
            case 0:
                gate.Kill();
                break;
            case 1:
                gate.Freeze();
                Later(2 * Usual, gate.Wake);
                break;
            case 2 when World.Configuration()!.Resize is not null:
                _target = before;
                World.Reach("resize: turned back");
                Later(Usual, () =>
                {
                    _target = target;
                    StartCoordinator();
                });
                break;
        }

        StartCoordinator();
    }

    private void StartCoordinator()
    {
        var (process, target) = (World.StartProcess(Five), _target);
        _coordinators.Add(process);
        process.Watch();
        _faults++;
        process.Start(async () =>
        {
            // An operator repeats a command whose outcome is unknown, unless a later command has replaced it.
            while (target == _target && !await TryOrderAsync(process, target))
                await Task.Delay(TimeSpan.FromMilliseconds(500), process.Clock);
            _faults--;

            // An earlier command may have arrived later.
            while (target == _target)
            {
                await Task.Delay(Usual, process.Clock);
                if (target == _target && World.Configuration()!.Resize is null && !Listed.SequenceEqual(target))
                    await TryOrderAsync(process, target);
            }
        });
    }

    private async Task<bool> TryOrderAsync(SimulatedProcess process, int[] target)
    {
        try
        {
            var refusal = await process.Resizer.OrderAsync([.. target.Select(NameOf)], CancellationToken.None);
            World.Network.Say($"{process.Gate.Name} is asked for {string.Join(' ', target)}: {refusal ?? "accepted"}");

            // A store that has left must be emptied before it can join again.
            if (refusal?.Contains("must be", StringComparison.Ordinal) == true && World.Configuration()!.Resize is null)
                Array.ForEach([.. target.Except(Listed)], World.Remove);
            return refusal is null;
        }
        catch (ReplicationException exception)
        {
            World.Network.Say($"{process.Gate.Name} is asked for {string.Join(' ', target)}: {exception.Message}");
            return false;
        }
    }
}
