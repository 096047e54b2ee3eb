using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Recovery;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Replication.Repair;

namespace OrleansPim.Tests.Replication.Recovery;

/// <summary>A formed deployment on simulated stores, and processes that start on what is left of it.</summary>
internal sealed class RecoveryTrial(int regions = 3, int seed = 1)
{
    private static readonly CancellationToken Stop = CancellationToken.None;

    public SimulatedCluster Cluster { get; } = new(regions, seed, isFormed: false);

    /// <summary>One process.</summary>
    public sealed record Process(IReadOnlyList<HookedRegionStore> Stores, RegionSet Regions, RegionSupervisor Supervisor, RegionRecoverer Recoverer)
    {
        /// <summary>Runs a rival during each of the next attempts to change the configuration, between the attempt's promise and its value.</summary>
        /// <returns>One race for each attempt. Its value is created when the race takes place.</returns>
        public List<Lazy<Task>> OvertakeConfigurationWrites(int times, Func<Task> rival)
        {
            List<Lazy<Task>> races = [.. Enumerable.Range(0, times).Select(_ => new Lazy<Task>(rival))];
            foreach (var store in Stores)
            {
                var writes = 0;
                store.Way = key =>
                    key == ConfigurationRegister.Name.Key && Interlocked.Increment(ref writes) is var write && write % 2 == 0 && write <= 2 * times
                        ? races[(write / 2) - 1].Value
                        : Task.CompletedTask;
            }

            return races;
        }
    }

    /// <summary>Forms it.</summary>
    /// <param name="recovery">What is under way from the first moment on; <see langword="null"/> if nothing is.</param>
    public async Task<Process> FormAsync(ClusterRecovery? recovery = null)
    {
        var process = NewProcess(Stop);
        await Cluster.DriveAsync(recovery is null ? process.Supervisor.FormAsync(Stop) : process.Supervisor.FormAsync(Cluster.Ids.NextId(), recovery, Stop));
        return process;
    }

    /// <summary>A process that knows nothing yet but what it sees.</summary>
    public async Task<Process> StartAsync(CancellationToken stopping)
    {
        var process = NewProcess(stopping);
        await InspectAsync(process);
        return process;
    }

    public async Task InspectAsync(Process process)
    {
        await Cluster.DriveAsync(process.Supervisor.InspectAsync(Stop));
        await Cluster.DriveAsync(process.Supervisor.WaitForRebuildAsync());
        await Cluster.DriveAsync(process.Supervisor.InspectAsync(Stop));
    }

    /// <summary>Orders it, and waits until it has ended.</summary>
    public async Task<string?> BeginAsync(Process process)
    {
        var refusal = await Cluster.DriveAsync(process.Recoverer.BeginAsync(RecoveryCause.Declared, Stop));
        await Cluster.DriveAsync(process.Recoverer.WaitAsync());
        return refusal;
    }

    public async Task WriteAsync(Process process, string name, string value)
    {
        await using var register = Cluster.NewRegister(name, process.Regions);
        await Cluster.DriveAsync(register.AcquireAsync(Stop).AsTask());
        await Cluster.DriveAsync(register.WriteAsync(Encoding.UTF8.GetBytes(value), Cluster.Ids.NextId(), Stop).AsTask());
        await Cluster.DriveAsync(register.FlushAsync(TimeSpan.FromSeconds(1)).AsTask());
    }

    public async Task<string?> ReadAsync(Process process, string name)
    {
        await using var register = Cluster.NewRegister(name, process.Regions);
        return await Cluster.DriveAsync(register.ReadAsync(Stop).AsTask()) is { } value ? Encoding.UTF8.GetString(value.Payload.Span) : null;
    }

    /// <summary>Puts an immutable blob into some stores.</summary>
    public async Task<BlobKey> PutAsync(string text, params int[] stores)
    {
        var content = Encoding.UTF8.GetBytes(text);
        var key = new BlobKey($"content/ann/{Convert.ToHexStringLower(SHA256.HashData(content))}");
        foreach (var store in stores)
            await Cluster.Stores[store].TryWriteAsync(key, content, null, Stop);
        return key;
    }

    /// <summary>Some witnessed raises, so that a copy of now is older than what comes after.</summary>
    public async Task PassAsync(Process process, int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            Cluster.Time.Advance(TimeSpan.FromSeconds(1));
            await Cluster.DriveAsync(process.Supervisor.InspectAsync(Stop));
            await Cluster.DriveAsync(Task.Delay(TimeSpan.FromMilliseconds(50), Cluster.Time));
        }
    }

    private Process NewProcess(CancellationToken stopping)
    {
        List<HookedRegionStore> stores = [.. Cluster.Faults.Select(store => new HookedRegionStore(store))];
        var seals = Cluster.NewSeals();
        var regions = new RegionSet([.. stores.Select((store, index) => new Region(new RegionName($"r{index}"), store, seals))]);
        var supervisor = new RegionSupervisor(regions, Cluster.Ids, Cluster.Time, Cluster.Options, new SupervisorOptions(), NullLogger.Instance);
        return new Process(stores, regions, supervisor, new RegionRecoverer(regions, supervisor, Cluster.Ids, Cluster.Time, Cluster.Options, NullLogger.Instance, stopping));
    }
}
