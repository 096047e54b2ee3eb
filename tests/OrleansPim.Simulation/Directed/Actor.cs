using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Recovery;
using OrleansPim.Simulation.Registers;

namespace OrleansPim.Simulation.Directed;

/// <summary>One process of a directed scenario: it does what it is told, and looks at the stores only when it is told.</summary>
internal sealed class Actor(RegisterWorld world, SimulatedProcess process)
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private RecordedRegister? _register;

    /// <summary>The process.</summary>
    public SimulatedProcess Process { get; } = process;

    /// <summary>Its name on the network.</summary>
    public string Name => Process.Gate.Name;

    /// <summary>What it was told last of the register.</summary>
    public string Answer => Register.Answer;

    private RecordedRegister Register => _register ??= new RecordedRegister(world, Process, world.Histories[0], Name);

    /// <summary>Looks at the stores once; a rebuild that it starts goes on in the background.</summary>
    public Task InspectAsync() => Process.Supervisor.InspectAsync(CancellationToken.None);

    /// <summary>Looks at the stores once, and finishes the rebuild that this starts.</summary>
    public async Task RebuildAsync()
    {
        await InspectAsync();
        await Process.Supervisor.WaitForRebuildAsync();
    }

    /// <summary>Reads the register.</summary>
    public Task ReadAsync() => Register.ReadAsync(Patience);

    /// <summary>Becomes the register's leader.</summary>
    public Task AcquireAsync() => Register.AcquireAsync(Patience);

    /// <summary>A person has it go on from whatever is left.</summary>
    public async Task DecideAsync()
    {
        await using var register = Process.NewRegister(world.Histories[0].Name);
        await register.AcquireAfterLossAsync(CancellationToken.None);
    }

    /// <summary>Writes the next value, if it still leads.</summary>
    public Task WriteAsync() => Register.WriteAsync();

    /// <summary>Becomes the leader and writes one value to all stores that it can reach.</summary>
    /// <exception cref="AbandonedException">The value was not acknowledged.</exception>
    public async Task LeadAsync()
    {
        await AcquireAsync();
        await WriteAsync();
        if (!Register.IsLeader)
            throw new AbandonedException($"{Name} should have written.");
        await Register.FlushAsync(TimeSpan.FromSeconds(1));
    }

    /// <summary>Writes one value to all stores that it can reach. Like a ledger in memory, it acquires the register only if its leadership has ended.</summary>
    public async Task ContinueAsync()
    {
        if (!Register.IsLeader)
            await AcquireAsync();
        await WriteAsync();
        await Register.FlushAsync(TimeSpan.FromSeconds(1));
    }

    /// <summary>Prepares for the register to begin anew, although a store is silent.</summary>
    public Task BeginAnewAsync() => VersionAfterLoss.ChooseAsync(Process.NewLedgerSettings(new LedgerOptions()), CancellationToken.None);

    /// <summary>Ends its leadership: what laggards lack, they lack from now on.</summary>
    public async Task EndAsync()
    {
        if (_register is { } register)
            await register.EndAsync();
        _register = null;
    }
}

/// <summary>A directed scenario went another way than the one it was written for; what happened so far is judged all the same.</summary>
internal sealed class AbandonedException(string message) : Exception(message);
