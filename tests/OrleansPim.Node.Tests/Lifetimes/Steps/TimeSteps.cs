using OrleansPim.Tests.Lifetimes.Scripts;

namespace OrleansPim.Tests.Lifetimes.Steps;

/// <summary>Scheduled jobs, and the passing of time.</summary>
internal static class TimeSteps
{
    public static IReadOnlyList<StepKind> All { get; } =
    [
        new("backup", 8, _ => string.Empty, BackUpAsync) { IsAlwaysOn = true },
        new("gc", 2, _ => string.Empty, (life, _) => RunAsync(life, "pim gc --grace 0")),
        new("prune", 1, _ => string.Empty, (life, _) => RunAsync(life, "pim vault prune")),
        new("days", 2, choose => $"{choose.Random.Pick([1, 1, 40])}", PassAsync) { Sequels = ["backup", "gc"] },
        new("snapshot", 1, _ => string.Empty, TakeSnapshotAsync),
    ];

    private static async Task<bool> RunAsync(Lifetime life, string line)
    {
        var result = await life.Service.RunAsync(line);
        life.Log($"$ {line} (exit code {result.ExitCode})\n{result.Output}{result.Error}");
        return result.ExitCode == 0;
    }

    public static async Task BackUpAsync(Lifetime life, Step step)
    {
        var isComplete = await RunAsync(life, $"pim vault run{life.Service.VaultOption}");
        if (isComplete && !life.Operator.HasIncident)
            life.Survivors.NoteBackup(life.Service.Disks.Packs);
    }

    // The clock jumps while nothing runs, because the processes' timers do not follow it.
    private static async Task PassAsync(Lifetime life, Step step)
    {
        var wasRunning = life.Service.IsRunning;
        await life.Service.StopAsync();
        life.Service.Clock.Skip(TimeSpan.FromDays(step.Number(0)));
        if (wasRunning)
            await life.Service.StartAsync();
    }

    private static async Task TakeSnapshotAsync(Lifetime life, Step step)
    {
        if (life.Operator.HasIncident)
            return;
        await life.Service.StopAsync();
        life.Service.Disks.TakeSnapshot();
        life.Snapshot = new Snapshot(life.Survivors.Capture(), life.Survivors.Vault);
        Assert.Null(await life.Service.StartAsync());

        // A younger copy cannot be detected (docs/concepts/limits.md).
        await life.Service.OutdateCopiesAsync();
    }
}
