using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using OrleansPim.Client;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Seals;
using OrleansPim.Silo.AdminApi.Checks;
using OrleansPim.Silo.AdminApi.Debugging;
using OrleansPim.Silo.Monitoring.Metrics;
using OrleansPim.Silo.Processes;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Hosting;

/// <summary>Sends this process's heartbeat, so that operators can list the processes and notice a missing gateway.</summary>
internal sealed class ProcessBeat(
    IGrainFactory grains, NodeSettings settings, AdministrationServer administration, IServer phones, IHostApplicationLifetime lifetime, TimeProvider time,
    IServiceProvider node, RecentFailedChecks checks, ILocalSiloDetails? silo = null)
{
    /// <summary>A silo that hangs must not delay the next heartbeat, or keep this process from stopping.</summary>
    private static readonly TimeSpan HeartbeatTimeout = TimeSpan.FromSeconds(2);

    private volatile ProcessNote? _note;

    private IProcessListGrain List => grains.GetGrain<IProcessListGrain>(0);

    public async Task SendAsync(CancellationToken cancellationToken)
    {
        var hasFailedCheck = checks.Exist();
        if ((_note ??= await DescribeAsync(cancellationToken)) is not { } note)
            return;
        await List.NoteAsync(note with { HasFailedCheck = hasFailedCheck }, cancellationToken).WaitOrAbandonAsync(HeartbeatTimeout, time, cancellationToken);
    }

    /// <summary>Reports a gateway's graceful stop, so that the gateway does not count as missing.</summary>
    public Task LeaveAsync() => _note is { SaysGoodbye: true } note
        ? List.LeaveAsync(note, CancellationToken.None).WaitOrAbandonAsync(HeartbeatTimeout, time, CancellationToken.None)
        : Task.CompletedTask;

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
