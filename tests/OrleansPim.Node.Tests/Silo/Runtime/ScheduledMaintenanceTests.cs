using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Client;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Silo.Faults;
using OrleansPim.Silo.Hosting;
using OrleansPim.Silo.Monitoring.Metrics;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Subscribers.Garbage;
using OrleansPim.Silo.Vault;
using OrleansPim.TestKit;
using OrleansPim.Tests.Cli;
using OrleansPim.Vault.Pruning;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Silo.Runtime;

/// <summary>Goal: a single node maintains itself and reports that; a cluster's processes never do. Method: the real jobs in a whole node.</summary>
[Trait("Category", "Slow")]
public sealed class ScheduledMaintenanceTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(true, true), InlineData(false, false, "--Pim:Replication:AutomaticGc=false", "--Pim:Vault:AutomaticPruning=false")]
    [InlineData(false, false, "--Pim:Role=silo", "--Pim:Vault:AutomaticPruning=true"), InlineData(false, false, "--Pim:Role=vault")]
    public async Task Only_a_single_node_has_the_jobs(bool collects, bool prunes, params string[] settings)
    {
        await using var folders = new RunningNode { MoreArguments = settings };
        await using var node = PimNode.Build(folders.Arguments, TextWriter.Null);
        var services = node.Services.GetRequiredService<IServiceProviderIsService>();

        Assert.Equal((collects, prunes), (services.IsService(typeof(GarbageJob)), services.IsService(typeof(PruningJob))));
    }

    [Fact]
    public async Task Vault_process_refuses_to_prune()
    {
        await using var folders = new RunningNode { MoreArguments = ["--Pim:Role=vault", "--Pim:Vault:AutomaticPruning=true"] };

        Assert.Equal(NodeExitCode.WrongSetting, Assert.Throws<StartRefusedException>(() => PimNode.Build(folders.Arguments, TextWriter.Null)).ExitCode);
    }

    [Fact]
    public async Task Node_collects_and_prunes_when_due_and_remembers_both_after_a_restart()
    {
        await using var node = new RunningNode { MoreArguments = ["--Pim:Demo:Subscriber=", "--Pim:Faults:Allowed=true"] };
        await node.InitializeAsync();
        var phone = await CommandLine.AddPhoneAsync(node, "ann");
        foreach (var name in (string[])["Bob", "Robert"])
            (await phone.PutCardAsync("b.vcf", $"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:b\r\nFN:{name}\r\nEND:VCARD\r\n")).EnsureSuccess();
        await Get<IGrainFactory>().GetGrain<ISubscriberGrain>("ann").WriteChunkAsync(new([1, 2, 3]), Stop);
        await AwaitMetricsAsync("pim_gc_last_success_timestamp_seconds{} 0", "pim_items_overwritten_total{} 1");
        await Get<VaultKeeper>().RunAsync();

        await RunAsync<PruningJob>(node, MaintenanceSchedule.StartDelay);
        await RunAsync<GarbageJob>(node, MaintenanceSchedule.StartDelay);
        Assert.False(Get<VaultKeeper>().State.Pruning!.IsRecorded);
        Assert.Contains("unreferenced blobs: 1 ", (await CommandLine.RunAsync(node, "gc", "--dry-run")).Output, StringComparison.Ordinal);
        Get<ShiftedClock>().Offset = TimeSpan.FromDays(29);
        await Get<VaultKeeper>().RunAsync();
        await RunAsync<PruningJob>(node, MaintenanceSchedule.StartDelay);
        await RunAsync<GarbageJob>(node, TimeSpan.FromDays(30));
        Assert.Contains("unreferenced blobs: 0 ", (await CommandLine.RunAsync(node, "gc", "--dry-run")).Output, StringComparison.Ordinal);
        var (collected, pruned) = (Get<GarbageWatch>().Cursor!.LastSuccess!.Value, Get<VaultKeeper>().State.Pruning!);

        await node.StopAsync();
        await node.StartAsync();
        await node.AwaitReadyAsync();
        Get<ShiftedClock>().Offset = TimeSpan.FromDays(29);
        await Get<VaultKeeper>().RunAsync();
        await RunAsync<PruningJob>(node, MaintenanceSchedule.StartDelay);
        await RunAsync<GarbageJob>(node, MaintenanceSchedule.StartDelay);

        Assert.Equal((true, pruned), (pruned.IsRecorded, Get<VaultKeeper>().State.Pruning));
        await AwaitMetricsAsync($"pim_gc_last_success_timestamp_seconds{{}} {collected.ToUnixTimeSeconds()}", "pim_vault_erasures_overdue{} 0");

        T Get<T>()
            where T : notnull => node.Node.Services.GetRequiredService<T>();

        Task AwaitMetricsAsync(params string[] lines) => node.AwaitAsync("/metrics", (_, text) => lines.All(text.Split('\n').Contains));
    }

    /// <summary>The node's own backup gives the vault files with the wrong date, so the pruner's check of the clock passes.</summary>
    [Fact]
    public async Task Clock_that_stays_years_ahead_for_a_weekend_erases_no_account_and_prunes_no_backup()
    {
        await using var node = new RunningNode { MoreArguments = ["--Pim:Demo:Subscriber=", "--Pim:Faults:Allowed=true"] };
        await node.InitializeAsync();
        var (services, phone) = (node.Node.Services, await CommandLine.AddPhoneAsync(node, "ann"));
        var keeper = services.GetRequiredService<VaultKeeper>();
        var ann = services.GetRequiredService<PimOperatorClient>().Subscriber(SubscriberId.Parse("ann"));
        (await phone.PutCardAsync("b.vcf", "BEGIN:VCARD\r\nVERSION:3.0\r\nUID:b\r\nFN:Bob\r\nEND:VCARD\r\n")).EnsureSuccess();
        await ann.DeleteAccountAsync(Stop);
        await CommandLine.RunAsync(node, "gc");
        await keeper.RunAsync();
        var packs = Directory.GetFiles(Path.Combine(keeper.Place, "packs"), "*", SearchOption.AllDirectories);

        services.GetRequiredService<ShiftedClock>().Offset = TimeSpan.FromDays(730);
        await keeper.RunAsync();
        await RunAsync<PruningJob>(node, TimeSpan.FromDays(3));
        await RunAsync<GarbageJob>(node, TimeSpan.FromDays(3));
        services.GetRequiredService<ShiftedClock>().Offset = TimeSpan.Zero;

        Assert.NotEmpty(packs);
        Assert.Equal((packs.Length, null), (packs.Count(File.Exists), (await Record.ExceptionAsync(() => ann.ReturnAccountAsync(Stop)))?.Message));
    }

    [Fact]
    public async Task Pruning_waits_for_the_end_of_a_recovery()
    {
        await using var node = new RunningNode { MoreArguments = ["--Pim:Faults:Allowed=true", "--Pim:Vault:Retention=3650.00:00:00"] };
        await node.InitializeAsync();
        var keeper = node.Node.Services.GetRequiredService<VaultKeeper>();
        await keeper.RunAsync();
        node.Node.Services.GetRequiredService<ShiftedClock>().Offset = TimeSpan.FromDays(29);
        await keeper.RunAsync();

        Assert.Equal(0, (await CommandLine.RunAsync(node, "recover", "begin")).ExitCode);
        await RunAsync<PruningJob>(node, MaintenanceSchedule.StartDelay);
        Assert.Equal((null, false), (keeper.State.Error, keeper.State.Pruning!.IsRecorded));

        Assert.Equal(0, (await CommandLine.RunAsync(node, "recover", "--all")).ExitCode);
        await RunAsync<PruningJob>(node, MaintenanceSchedule.StartDelay);
        Assert.True(keeper.State.Pruning!.IsRecorded);
        Assert.Equal(TimeSpan.FromDays(3650), await VaultRetention.ReadAsync(node.Node.Services.GetRequiredService<IVaultStore>(), setting: null, Stop));
    }

    [Fact]
    public async Task Account_that_no_run_erases_is_reported_until_one_does()
    {
        await using var node = new RunningNode { MoreArguments = ["--Pim:Demo:Subscriber=", "--Pim:Faults:Allowed=true", "--Pim:Vault:Enabled=false"] };
        await node.InitializeAsync();
        await CommandLine.AddPhoneAsync(node, "ann");
        await node.Node.Services.GetRequiredService<PimClient>().Operator.Subscriber(SubscriberId.Parse("ann")).DeleteAccountAsync(Stop);
        await CommandLine.RunAsync(node, "gc");
        await AwaitOverdueAsync(0);

        node.Node.Services.GetRequiredService<ShiftedClock>().Offset = TimeSpan.FromDays(36);
        await AwaitOverdueAsync(1);
        await CommandLine.RunAsync(node, "gc");
        await AwaitOverdueAsync(0);

        async Task AwaitOverdueAsync(int value)
        {
            await node.Node.Services.GetRequiredService<GarbageWatch>().RunAsync(Stop);

            // The other nodes of this process have a gauge of the same name, and /metrics may show theirs.
            var (meters, values) = (node.Node.Services.GetRequiredService<IMeterFactory>(), new List<long>());
            using var listener = new MeterListener();
            listener.InstrumentPublished = (gauge, _) =>
            {
                if (gauge.Name == "pim.gc.erasure_overdue" && gauge.Meter.Scope == meters)
                    listener.EnableMeasurementEvents(gauge);
            };
            listener.SetMeasurementEventCallback<long>((_, measured, _, _) => values.Add(measured));
            listener.Start();
            listener.RecordObservableInstruments();
            Assert.Equal(value, Assert.Single(values));
        }
    }

    // The job has a clock of its own, on which its waits pass at once.
    private static async Task RunAsync<TJob>(RunningNode node, TimeSpan uptime)
        where TJob : IPeriodicJob
    {
        await node.Node.Services.GetRequiredService<GarbageWatch>().RunAsync(Stop);
        var clock = new TestClock(node.Node.Services.GetRequiredService<TimeProvider>().GetUtcNow());
        var job = ActivatorUtilities.CreateInstance<TJob>(node.Node.Services, clock);
        await job.RunAsync(Stop);
        clock.Advance(uptime);
        await job.RunAsync(Stop);
    }
}
