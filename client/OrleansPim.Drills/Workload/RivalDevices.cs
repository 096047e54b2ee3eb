namespace OrleansPim.Drills.Workload;

/// <summary>Additional workload devices that use a second (rival) cluster, and run until they are disposed.</summary>
internal sealed class RivalDevices : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly GrainConnection _grains;
    private readonly Task _running;

    /// <param name="devices">The devices; they start at once.</param>
    /// <param name="grains">The client library's connection, which is disposed with the devices.</param>
    /// <param name="begunAt">The start time, in milliseconds since the workload began.</param>
    public RivalDevices(IReadOnlyList<WorkloadDevice> devices, GrainConnection grains, double begunAt)
    {
        _grains = grains;
        BegunAt = begunAt;
        _running = Task.WhenAll(devices.Select(device => device.RunAsync(_stop.Token)));
    }

    /// <summary>When they began, in milliseconds since the workload began.</summary>
    public double BegunAt { get; }

    /// <summary>Stops the devices, and waits for their outstanding requests.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(false);
        await _grains.DisposeAsync().ConfigureAwait(false);
        _stop.Dispose();
    }
}
