using OrleansPim.Replication.Regions;
using OrleansPim.Simulation.Registers;
using OrleansPim.TestKit.Simulation;
using OrleansPim.Vault.Intake;

namespace OrleansPim.Simulation.Backups;

/// <summary>The regions, the vault and the choices of one run.</summary>
internal sealed class BackupWorld
{
    public static readonly Guid Deployment = new("5e1f0f3e-6c1c-4a3d-9a53-000000000051");

    private readonly ProcessClock _clock;

    public BackupWorld(RegisterWorld regions)
    {
        (Regions, Random) = (regions, regions.SplitRandom());
        _clock = new ProcessClock(new ProcessGate(regions.Scheduler, "world"));
        (HarmsPacks, Retention) = (Random.Chance(0.3), TimeSpan.FromDays(10 + Random.Next(25)));
        (SortLength, RangeLength) = (Random.Pick([300, 2_000, 20_000]), Random.Pick([3_000, 20_000, 200_000]));
        Backlogs = SortLength == 2_000 ? BacklogPace.Unlimited : new BacklogPace(TimeSpan.Zero, TimeSpan.Zero);
    }

    public RegisterWorld Regions { get; }

    public SeededRandom Random { get; }

    public MemoryVault Vault { get; } = new();

    /// <summary>Every file that the product ever wrote, as it was written.</summary>
    public MemoryVault Archive { get; } = new();

    /// <summary>The files whose reads fail.</summary>
    public HashSet<string> Unreadable { get; } = new(StringComparer.Ordinal);

    /// <summary>The regions that were unreachable for so long that a restore may continue without them, and leave their copies to the scrub.</summary>
    public HashSet<RegionName> SilentRegions { get; } = [];

    /// <summary>The files that the storage refuses to delete.</summary>
    public HashSet<string> Protected { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether packs are damaged for good. Otherwise only caches are, and nothing may be lost.</summary>
    public bool HarmsPacks { get; }

    /// <summary>How long each backup run catches up, and copies photos. Without any time, it examines one ledger, and copies one chunk.</summary>
    public BacklogPace Backlogs { get; }

    public TimeSpan Retention { get; }

    public int SortLength { get; }

    public int RangeLength { get; }

    /// <summary>Whether a pruning runs. Garbage is collected without the usual grace, so it must wait for the backup that follows.</summary>
    public bool IsPruning { get; set; }

    /// <summary>What the configuration says of recoveries.</summary>
    public Recoveries Recoveries { get; private set; } = new(Latest: null);

    /// <summary>The full restore that is unfinished.</summary>
    public ClusterRecovery? Recovery => Recoveries.Restore;

    public DateTimeOffset Now => _clock.GetUtcNow();

    public Task PassAsync(TimeSpan time) => Task.Delay(time, _clock);

    /// <summary>Waits for a random time.</summary>
    public Task PauseAsync(int maximumMilliseconds) => PassAsync(TimeSpan.FromMilliseconds(1 + Random.Next(maximumMilliseconds)));

    public void Say(string what) => Regions.Network.Say(MemoryVault.Mask(what));

    public void Reach(string state)
    {
        Regions.Reach($"backup: {state}");
        Say(state);
    }

    /// <summary>Starts a process. Processes that write to the vault at the same time need different slots, from 0 to 7.</summary>
    public VaultProcess Start(string role, int slot = 0) => new(this, role, slot);

    /// <summary>Runs work on the regions in a process of its own.</summary>
    public async Task RunAsync(string role, Func<VaultProcess, Task> work)
    {
        var process = Start(role);
        await process.JoinAsync();
        await work(process);
        process.Kill();
    }

    /// <summary>Tells all processes of a change of the configuration, as their next inspection would.</summary>
    public void Announce(Recoveries recoveries)
    {
        Recoveries = recoveries;
        foreach (var process in Regions.Living)
            process.Regions.Learn(recoveries.Latest, recoveries.Displaced);
    }
}
