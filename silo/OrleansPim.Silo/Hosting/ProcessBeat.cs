using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Seals;
using OrleansPim.Silo.AdminApi.Checks;
using OrleansPim.Silo.AdminApi.Debugging;
using OrleansPim.Silo.Monitoring.Metrics;
using OrleansPim.Silo.Processes;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Hosting;

/// <summary>Says now and then that this process lives, so that operators find it, and miss a gateway that does not.</summary>
internal sealed class ProcessBeat(
    IGrainFactory grains, NodeSettings settings, AdministrationServer administration, IServer phones, IHostApplicationLifetime lifetime, TimeProvider time,
    IServiceProvider node, RecentFailedChecks checks, ILocalSiloDetails? silo = null) : IPeriodicJob
{
    /// <summary>How long one sign is waited for: a silo that hangs must not make this process look silent, or keep it from ending.</summary>
    private static readonly TimeSpan HeartbeatTimeout = TimeSpan.FromSeconds(2);

    private volatile ProcessNote? _note;

    public TimeSpan Period => ProcessListGrain.HeartbeatInterval;

    public int FailureEvent => 5501;

    public bool RunsAtStart => true;

    /// <inheritdoc/>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var hasFailedCheck = checks.Exist();
        if ((_note ??= await DescribeAsync(cancellationToken)) is not { } note)
            return;
        await TellAsync(list => list.NoteAsync(note, cancellationToken), cancellationToken);
        if (hasFailedCheck)
            await TellAsync(list => list.NoteFailedCheckAsync(note, cancellationToken), cancellationToken);
    }

    /// <inheritdoc/>
    public Task StopAsync() =>
        _note is { SaysGoodbye: true } note ? TellAsync(list => list.LeaveAsync(note, CancellationToken.None), CancellationToken.None) : Task.CompletedTask;

    // Silos of an older version keep no list, and the list is lost with its silo. The next heartbeat recreates it.
    public bool IsExpected(Exception failure) => true;

    private Task TellAsync(Func<IProcessListGrain, Task> tell, CancellationToken cancellationToken)
    {
        var told = tell(grains.GetGrain<IProcessListGrain>(0));
        told.Ignore();
        return told.WaitAsync(HeartbeatTimeout, time, cancellationToken);
    }

    // The ports are known only once the process has started.
    private async Task<ProcessNote?> DescribeAsync(CancellationToken cancellationToken)
    {
        var (startedAt, started) = (time.GetUtcNow(), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        using var registration = lifetime.ApplicationStarted.Register(started.SetResult);
        await started.Task.WaitAsync(cancellationToken);
        return administration.Address is { } address ? Describe(address, startedAt) : null;
    }

    private ProcessNote Describe(Uri address, DateTimeOffset startedAt) => new(
        settings.Node.Role.ToString().ToLowerInvariant(),
        Environment.MachineName,
        Advertise(address.ToString()),
        settings.Node.Role.ServesPhones() ? phones.Features.Get<IServerAddressesFeature>()?.Addresses.Select(Advertise).FirstOrDefault() : null,
        settings.Version,
        startedAt)
    {
        Silo = silo?.SiloAddress,
        SaysGoodbye = settings.Node.Role == NodeRole.Gateway,
        BlobFormat = RegionSet.NewestBlobFormat,
        Regions = settings.Node.Regions.Count,
        FirstKey = node.GetService<RecordSeals>()?.Keys.FirstId ?? string.Empty,
        Findings = ProductionCheck.DescribeProcess(node),
        TimeZones = ZoneDatabase.Current.Version,
        DebugAgent = grains.CreateObjectReference<IDebugAgent>(node.GetRequiredService<DebugAgent>()).GetGrainId().ToString(),
    };

    private string Advertise(string url) => AdvertisedUrl.Of(url, AdvertisedUrl.OwnAddresses(silo?.SiloAddress.Endpoint.Address));
}
