using OrleansPim.Drills.Checks;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;
using OrleansPim.Simulation.Checks;
using OrleansPim.Simulation.Registers;

namespace OrleansPim.Simulation.Resizing;

/// <summary>
/// Goal: a process with outdated voters gets nothing acknowledged that a later quorum misses. Method: at each step, a process reads the configuration for the
/// last time, and keeps working on bare registers. After each resize, every process reaches only a bare quorum of the voters that it knows.
/// </summary>
internal sealed class OutdatedResizeScenario(ulong seed, bool isTraced) : ResizeScenario(seed, isTraced)
{
    private readonly List<RegisterHistory> _histories = [];
    private readonly List<SimulatedProcess> _workers = [];
    private int _clients;
    private bool _isSplit;

    /// <inheritdoc/>
    protected override void Begin()
    {
        var first = Form();
        AddRegisters(3);
        StartWork(first);
        StartWork(StartServing(Five));
        (World.Network.AnswerLoss, World.Network.Duplication, World.Network.Lateness) = (0.002, 0.01, 0.002);
        _workers[1].Start(() => LeaveProcessesBehindAsync(_workers[1]));
    }

    /// <inheritdoc/>
    protected override void AfterResize()
    {
        _isSplit = true;
        for (var round = 0; round < 4; round++)
        {
            AddRegisters(1);
            foreach (var process in _workers)
            {
                var voters = process.Regions.Voters.Current;
                foreach (var cut in voters.Regions.OrderBy(_ => Random.Next(1_000)).Take(voters.Quorum.Tolerated))
                    World.Network.Cut(process.Gate.Name, cut.Name.Value[^1] - '0', isCut: true);
            }

            World.Network.RefusesAtOnce = true;
            Pass(TimeSpan.FromSeconds(2));
            World.Network.RefusesAtOnce = false;
            _workers.ForEach(process => Array.ForEach(Five, region => World.Network.Cut(process.Gate.Name, region, isCut: false)));
        }

        _isSplit = false;
        Complete(ConvergeAllAsync, "the registers are repaired");
    }

    /// <inheritdoc/>
    protected override void End()
    {
        World.Network.Heal();
        Await(() => _clients == 0, "every client has its answer");
        foreach (var history in _histories)
        {
            DurabilityChecker.Check(World, history);
            if (HistoryChecker.FindFault(history.Operations) is { } fault)
                throw new Violation("linearizability", $"{history.Name}: {fault}");
        }
    }

    private void AddRegisters(int count)
    {
        for (var added = 0; added < count; added++)
            _histories.Add(new RegisterHistory(new RegisterName(new BlobKey($"heads/{_histories.Count}"))));
    }

    private async Task ConvergeAllAsync()
    {
        foreach (var history in _histories.ToList())
        {
            await InsistAsync(_workers[1], async () =>
            {
                await using var register = _workers[1].NewRegister(history.Name);
                await register.HealAsync(TimeSpan.FromSeconds(1), CancellationToken.None);
            });
        }
    }

    private async Task LeaveProcessesBehindAsync(SimulatedProcess current)
    {
        for (var known = current.Regions.Voters; !World.IsHealing; await Task.Delay(TimeSpan.FromSeconds(1), current.Clock))
        {
            if (known == current.Regions.Voters)
                continue;
            known = current.Regions.Voters;
            AddRegisters(1);
            var process = World.StartProcess(Five);
            await process.Supervisor.InspectAsync(CancellationToken.None);
            StartWork(process);
        }
    }

    private void StartWork(SimulatedProcess process)
    {
        _workers.Add(process);
        _clients++;
        process.Start(() => WorkAsync(process));
    }

    private async Task WorkAsync(SimulatedProcess process)
    {
        var registers = new Dictionary<RegisterHistory, RecordedRegister>();
        while (!World.IsHealing)
        {
            await Task.Delay(Random.Duration(TimeSpan.Zero, TimeSpan.FromMilliseconds(_isSplit ? 200 : 2_000)), process.Clock);
            var history = Random.Chance(0.5) ? _histories[^1] : Random.Pick(_histories);
            if (!registers.TryGetValue(history, out var register))
                registers[history] = register = new RecordedRegister(World, process, history, process.Gate.Name);
            if (Random.Chance(0.25))
                await register.ReadAsync(TimeSpan.FromSeconds(30));
            else if (!register.IsLeader)
                await register.AcquireAsync(TimeSpan.FromSeconds(30));

            // Half of the new leaders keep their tokens for later.
            if (register.IsLeader && Random.Chance(0.5))
                await register.WriteAsync();
        }

        foreach (var register in registers.Values)
            await register.EndAsync();
        _clients--;
    }
}
