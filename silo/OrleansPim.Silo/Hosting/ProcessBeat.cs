using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using OrleansPim.Grains.Hosting;
using OrleansPim.Replication.Regions;
using OrleansPim.Silo.AdminApi.Checks;
using OrleansPim.Silo.Processes;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Hosting;

/// <summary>Says now and then that this process lives, so that operators find it, and miss a gateway that does not.</summary>
internal sealed partial class ProcessBeat(
    IGrainFactory grains, NodeSettings settings, AdministrationServer administration, IServer phones, IHostApplicationLifetime lifetime, TimeProvider time,
    IServiceProvider node, ILogger<ProcessBeat> logger, ILocalSiloDetails? silo = null) : BackgroundService
{
    /// <summary>How long one sign is waited for: a silo that hangs must not make this process look silent, or keep it from ending.</summary>
    private static readonly TimeSpan HeartbeatTimeout = TimeSpan.FromSeconds(2);

    private volatile ProcessNote? _note;

    /// <inheritdoc/>
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        if (_note is { SaysGoodbye: true } note)
            await TellAsync(list => list.LeaveAsync(note, CancellationToken.None), CancellationToken.None);
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var startedAt = time.GetUtcNow();

        // Until then it may not listen yet, and which port it takes is not known.
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var registration = lifetime.ApplicationStarted.Register(started.SetResult);
        await started.Task.WaitAsync(stoppingToken);
        if (administration.Address is not { } address)
            return;
        var note = _note = Describe(address, startedAt);
        using var timer = new PeriodicTimer(ProcessListGrain.HeartbeatInterval, time);
        do
            await TellAsync(list => list.NoteAsync(note, stoppingToken), stoppingToken);
        while (await timer.WaitForNextTickAsync(stoppingToken));
    }

    private async Task TellAsync(Func<IProcessListGrain, Task> tell, CancellationToken cancellationToken)
    {
        try
        {
            var told = tell(grains.GetGrain<IProcessListGrain>(0));
            told.Ignore();
            await told.WaitAsync(HeartbeatTimeout, time, cancellationToken);
        }
        catch (Exception exception) when (exception is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            // Silos of an older release keep no list, and one that goes takes it along: the next sign makes it anew.
            LogUnheard(exception.Message);
        }
    }

    private ProcessNote Describe(Uri address, DateTimeOffset startedAt) => new(
        settings.Node.Role.ToString().ToLowerInvariant(),
        Environment.MachineName,
        Advertise(address.ToString()),
        settings.Node.Role.ServesPhones() ? phones.Features.Get<IServerAddressesFeature>()?.Addresses.Select(Advertise).FirstOrDefault() : null,
        new PimGrainsOptions().WriterRelease,
        startedAt)
    {
        Silo = silo?.SiloAddress,
        SaysGoodbye = settings.Node.Role == NodeRole.Gateway,
        BlobFormat = RegionSet.NewestBlobFormat,
        Findings = ProductionCheck.DescribeProcess(node),
    };

    private string Advertise(string url) => AdvertisedUrl.Of(url, AdvertisedUrl.OwnAddresses(silo?.SiloAddress.Endpoint.Address));

    [LoggerMessage(5501, LogLevel.Debug, "No silo recorded the heartbeat of this process: {Reason}")]
    private partial void LogUnheard(string reason);
}
