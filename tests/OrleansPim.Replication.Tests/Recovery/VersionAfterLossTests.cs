using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Recovery;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Tests.Replication.Recovery;

/// <summary>
/// Goal: what is acknowledged after a loss outranks all that was before it. Method: one region is silent while the others go on, and had seen leaders of whom nobody
/// else remembers anything.
/// </summary>
public sealed class VersionAfterLossTests
{
    private static readonly CancellationToken Stop = CancellationToken.None;

    [Fact]
    public async Task Head_that_begins_anew_outranks_the_one_of_a_region_that_was_silent()
    {
        var trial = new RecoveryTrial();
        var process = await trial.FormAsync();
        await WriteOftenAsync(trial, process, "before");
        trial.Cluster.Lose(2);
        trial.Cluster.Delete(0, "heads/ann");
        trial.Cluster.Delete(1, "heads/ann");

        await trial.Cluster.DriveAsync(VersionAfterLoss.ChooseAsync(SettingsOf(trial, process), Stop));
        await trial.WriteAsync(process, "heads/ann", "acknowledged");
        trial.Cluster.Heal(2);

        Assert.Equal("acknowledged", await trial.ReadAsync(await trial.StartAsync(Stop), "heads/ann"));
    }

    /// <summary>Two regions were put back from copies that agree, so a quorum votes, and somebody declares that changes may be missing. The third may still be found.</summary>
    [Theory, InlineData(false), InlineData(true)]
    public async Task Declared_recovery_outranks_a_region_that_was_silent(bool isLeading)
    {
        var trial = new RecoveryTrial();
        var before = await trial.FormAsync();
        await trial.WriteAsync(before, "heads/ann", "left");
        var copies = new[] { trial.Cluster.Stores[0].TakeSnapshot(), trial.Cluster.Stores[1].TakeSnapshot() };
        await WriteOftenAsync(trial, before, "given up");
        trial.Cluster.Lose(2);
        trial.Cluster.Stores[0].Restore(copies[0]);
        trial.Cluster.Stores[1].Restore(copies[1]);

        var after = await trial.StartAsync(Stop);
        await using var register = trial.Cluster.NewRegister("heads/ann", after.Regions);
        if (isLeading)
            await trial.Cluster.DriveAsync(register.AcquireAsync(Stop).AsTask());
        Assert.Null(await trial.BeginAsync(after));
        Assert.False(register.IsLeader);
        await trial.Cluster.DriveAsync(register.AcquireAsync(Stop).AsTask());
        await trial.Cluster.DriveAsync(register.WriteAsync("acknowledged"u8.ToArray(), trial.Cluster.Ids.NextId(), Stop).AsTask());
        await trial.PassAsync(after, 30);
        trial.Cluster.Heal(2);

        var last = await trial.StartAsync(Stop);
        if (!last.Supervisor.HasQuorum)
            Assert.Null(await trial.BeginAsync(last));
        await trial.InspectAsync(last);
        Assert.Equal("acknowledged", await trial.ReadAsync(last, "heads/ann"));
        Assert.NotNull(last.Regions.Recovery);
    }

    [Fact]
    public async Task Many_who_begin_anew_at_once_change_the_configuration_once()
    {
        var trial = new RecoveryTrial();
        var process = await trial.FormAsync();
        var before = process.Supervisor.Configuration!.Version;
        var answers = new TaskCompletionSource();
        process.Stores[0].BeforeRead = _ => answers.Task;

        var begun = Enumerable.Range(0, 50).Select(_ => VersionAfterLoss.ChooseAsync(SettingsOf(trial, process), Stop)).ToList();
        answers.SetResult();
        await trial.Cluster.DriveAsync(Task.WhenAll(begun));

        await trial.InspectAsync(process);
        Assert.Equal(before + ClusterRecovery.VersionMargin, process.Supervisor.Configuration!.Version);
    }

    [Theory, InlineData("declare"), InlineData("accept a loss"), InlineData("end")]
    public async Task Change_of_the_configuration_that_another_process_overtakes_is_repeated(string change)
    {
        var trial = new RecoveryTrial();
        var recovery = new ClusterRecovery(Guid.NewGuid(), trial.Cluster.Time.GetUtcNow(), RecoveryCause.GoneOn);
        var process = await trial.FormAsync(change == "end" ? recovery : null);
        var before = process.Supervisor.Configuration!.Version;
        var races = Overtake(trial, process, await trial.StartAsync(Stop), times: 1);

        await trial.Cluster.DriveAsync(change switch
        {
            "declare" => process.Recoverer.BeginAsync(RecoveryCause.Declared, Stop),
            "end" => process.Recoverer.EndAsync(recovery.Id, Stop),
            _ => VersionAfterLoss.ChooseAsync(SettingsOf(trial, process), Stop),
        });

        Assert.Single(races, race => race.IsValueCreated);
        var after = (await trial.StartAsync(Stop)).Supervisor.Configuration!;
        Assert.Equal(change == "declare", after.Recovery is { IsUnderWay: true });
        Assert.Equal(change != "end", after.Version >= before + ClusterRecovery.VersionMargin);
    }

    [Fact]
    public async Task Change_of_the_configuration_that_is_always_overtaken_fails_after_four_attempts()
    {
        var trial = new RecoveryTrial();
        var process = await trial.FormAsync();
        var races = Overtake(trial, process, await trial.StartAsync(Stop), times: 10);

        await Assert.ThrowsAnyAsync<ReplicationException>(() => trial.Cluster.DriveAsync(VersionAfterLoss.ChooseAsync(SettingsOf(trial, process), Stop)));

        Assert.Equal(4, races.Count(race => race.IsValueCreated));
    }

    [Fact]
    public async Task Repeated_declaration_does_not_restart_a_recovery_that_an_operator_has_ended()
    {
        var trial = new RecoveryTrial();
        var (process, rival) = (await trial.FormAsync(), await trial.StartAsync(Stop));
        var context = SettingsOf(trial, rival).NewContext();
        var now = trial.Cluster.Time.GetUtcNow();
        process.OvertakeConfigurationWrites(
            times: 1,
            () => VersionAfterLoss.ChangeAsync(rival.Regions, context, before => before with { Recovery = before.Recovery! with { EndedAt = now } }, Stop));

        // The declaration reaches one region, where the rival finds it and ends it.
        process.Stores[0].Way = _ => Task.CompletedTask;
        await trial.Cluster.DriveAsync(process.Recoverer.BeginAsync(RecoveryCause.Declared, Stop));

        Assert.Equal(now, (await trial.StartAsync(Stop)).Supervisor.Configuration!.Recovery!.EndedAt);
    }

    private static List<Lazy<Task>> Overtake(RecoveryTrial trial, RecoveryTrial.Process process, RecoveryTrial.Process rival, int times)
    {
        var context = SettingsOf(trial, rival).NewContext();
        return process.OvertakeConfigurationWrites(times, () => VersionAfterLoss.ChangeAsync(rival.Regions, context, same => same, Stop));
    }

    private static async Task WriteOftenAsync(RecoveryTrial trial, RecoveryTrial.Process process, string value)
    {
        for (var leader = 0; leader < 5; leader++)
            await trial.WriteAsync(process, "heads/ann", value);
    }

    private static LedgerSettings SettingsOf(RecoveryTrial trial, RecoveryTrial.Process process) =>
        new(process.Regions, trial.Cluster.Ids, trial.Cluster.Time, trial.Cluster.Options, new LedgerOptions(), "1.0", NullLogger.Instance);
}
