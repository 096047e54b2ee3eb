using OrleansPim.Simulation.Checks;
using OrleansPim.Simulation.Registers;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Simulation.Backups;

/// <summary>Runs a scenario that is written as one asynchronous method.</summary>
internal static class AsyncScenario
{
    /// <exception cref="Violation">The method failed, or did not end within the steps.</exception>
    public static void Complete(RegisterWorld world, Func<Task> play, long maximumSteps)
    {
        var run = Task.Factory.StartNew(play, CancellationToken.None, TaskCreationOptions.None, new SimulatedTasks(world.Scheduler)).Unwrap();
        world.Scheduler.Run(() => run.IsCompleted, TimeSpan.FromDays(1_000), maximumSteps);
        if ((world.Scheduler.Fault ?? run.Exception?.InnerException) is { } fault)
            throw new Violation((fault as Violation)?.Checker ?? "fault", MemoryVault.Mask(fault is Violation ? fault.Message : fault.ToString()));
        if (!run.IsCompletedSuccessfully)
            throw new Violation("liveness", $"The run has not ended after {world.Scheduler.Steps} steps.");
    }
}
