using OrleansPim.Grains.Capacity;
using OrleansPim.Grains.Holds;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Register;
using OrleansPim.Simulation.Checks;
using OrleansPim.Simulation.Registers;
using OrleansPim.Simulation.Scenarios;
using OrleansPim.Simulation.Subscribers;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Simulation.Crowded;

/// <summary>
/// Goal: the promises hold while subscribers compete for memory, and every silo serves every subscriber once the faults stop. Method: the faults and
/// checks of <see cref="SubscriberScenario"/>, on silos with a budget that cannot hold all subscribers. Devices sign in and are revoked, also on hold.
/// Operators undo changes, truncate histories and finalize the upgrade.
/// </summary>
internal sealed class CrowdedScenario : Scenario
{
    /// <summary>The first seed of these runs.</summary>
    public const ulong FirstSeed = 1_800_000_000;

    private const int Subscribers = 4;
    private const int MaximumSeconds = 10;

    private readonly CrowdedBook _book;

    public CrowdedScenario(ulong seed, bool isTraced, RunLimits limits)
        : base(new RegisterWorld(seed, isTraced, Adjust(limits, seed), nameOf: index => new LedgerKeys(SubscriberBook.LedgerOf(index)).Head))
    {
        _book = new CrowdedBook(new SubscriberBook(World));
        World.Work = (process, name) => new CrowdedDevice(_book, process, name).RunAsync();
        World.CheckDurability = _book.Subscribers.CheckDurability;
        World.HasLedgers = true;
    }

    /// <inheritdoc/>
    protected override void Play()
    {
        try
        {
            PlayAndCheck();
        }
        finally
        {
            _book.CloseMeters();
        }
    }

    private void PlayAndCheck()
    {
        World.Network.Say($"crowded silos: {World.Profile}");
        var first = Form();
        foreach (var account in _book.Accounts)
            Complete(() => new CrowdedDevice(_book, first, "first").CreateAsync(account), $"{account.History.Id} is created");
        var random = World.SplitRandom();
        World.Scheduler.Schedule(random.Duration(TimeSpan.Zero, World.Profile.Duration / 2), FinalizeSomewhere);
        World.Scheduler.Schedule(random.Duration(TimeSpan.Zero, World.Profile.Duration), () => first.Start(_book.SiloOf(first).RushAsync));
        Break(first);

        var healer = HealStores();
        World.CheckDurability();
        Complete(() => InsistAsync(healer, () => healer.Supervisor.FinalizeUpgradeAsync(CancellationToken.None)), "the upgrade is finalized");
        Complete(() => ConvergeAsync(healer, HoldRegister.Name, mayBeAbsent: true, static _ => Task.CompletedTask), "the pending revocations converge");
        foreach (var process in World.Living)
            Complete(() => EndHoldsAsync(process), $"{process.Gate.Name} ends its holds");
        foreach (var process in World.Living)
            Complete(() => _book.SiloOf(process).Holds.RefreshAsync(CancellationToken.None), $"{process.Gate.Name} learns that the holds have ended");
        foreach (var account in _book.Accounts)
            CheckProgress(account, healer);
        foreach (var process in World.Living)
            Complete(_book.SiloOf(process).EndAsync, $"{process.Gate.Name} releases its memory");
        foreach (var account in _book.Accounts)
            Complete(() => InsistAsync(healer, () => new CrowdedCheck(_book, account, healer).RunAsync()), $"{account.History.Id} is read back");
        Complete(() => CheckPasswordsAsync(healer), "a new silo checks all passwords");
    }

    // Every other run has no fault that stops a garbage collection.
    private static RunLimits Adjust(RunLimits limits, ulong seed) => limits with
    {
        Without = [.. limits.Without, FaultKind.RegionReplaced],
        Seconds = Math.Min(limits.Seconds, MaximumSeconds),
        FewestRegisters = Subscribers,
        HasMuchGarbage = seed % 2 == 0,
        StartsUnfinalized = true,
    };

    private void FinalizeSomewhere()
    {
        if (World.IsHealing)
            return;
        var process = World.Living.Last();
        process.Start(async () =>
        {
            try
            {
                _book.IsFinalizing = true;
                await process.Supervisor.FinalizeUpgradeAsync(CancellationToken.None);
                if (!World.IsHealing)
                    World.Reach(CrowdedPaths.Finalized);
            }
            catch (ReplicationException)
            {
                World.Scheduler.Schedule(TimeSpan.FromMilliseconds(500), FinalizeSomewhere);
            }
        });
    }

    private async Task EndHoldsAsync(SimulatedProcess process)
    {
        var silo = _book.SiloOf(process);
        foreach (var account in _book.Accounts.Where(account => account.HasHolds))
        {
            while (!await silo.DeactivateAsync(account.History.Index))
                await Task.Delay(TimeSpan.FromMilliseconds(100), process.Clock);
            await silo.ForgetHoldAsync(account.History);
        }
    }

    // The silos that lived through the faults must recover too: a leaked reservation or queue unit would show only there.
    private void CheckProgress(CrowdedAccount account, SimulatedProcess healer)
    {
        var history = account.History;
        foreach (var name in (RegisterName[])[history.Keys.Existence, history.Keys.Head])
            Complete(() => ConvergeAsync(healer, name, mayBeAbsent: false, static _ => Task.CompletedTask), $"{name} converges");
        foreach (var process in World.Living)
        {
            var device = new CrowdedDevice(_book, process, $"last-{process.Gate.Name}");
            Complete(() => InsistAsync(healer, () => device.ProveProgressAsync(account)), $"{process.Gate.Name} serves {history.Id}");
        }

        Complete(() => InsistAsync(healer, () => new CrowdedOperator(_book, healer).CollectAsync(account)), $"the garbage of {history.Id} is collected");
    }

    private async Task CheckPasswordsAsync(SimulatedProcess healer)
    {
        var silo = _book.SiloOf(healer);
        foreach (var account in _book.Accounts)
        {
            var owner = await silo.CallAsync(account.History, grain => grain.AuthenticateAsync(account.OwnerPassword, CancellationToken.None));
            if (owner.Device is null)
                throw new Violation("password", $"The first password of {account.History.Id} is denied.");
            if (account.History.Index == 0 && silo.Charged == MemoryBudget.ActivationBytes)
                World.Reach(CrowdedPaths.PasswordFromSummary);
            foreach (var login in account.Logins.Where(login => login.IsRevoked))
            {
                if (await silo.CallAsync(account.History, grain => grain.AuthenticateAsync(login.Password, CancellationToken.None)) is { Device: not null })
                    throw new Violation("password", $"A new silo accepts the revoked password of {login.Device}.");
            }
        }
    }
}
