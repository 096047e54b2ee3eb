namespace OrleansPim.Silo.Runtime;

/// <summary>Stops the node with an error once a background service has failed.</summary>
/// <remarks>
/// The host's own reaction is an ordinary stop, which nothing can tell from one on request. A timer looks at the services, because the host reports their
/// tasks to nobody while it starts, and a start may wait long. It allocates nothing meanwhile, so it also works when the heap is full.
/// </remarks>
internal sealed class ServiceWatch(IServiceProvider node, NodeStop stop, IHostApplicationLifetime lifetime) : IHostedLifecycleService, IDisposable
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private BackgroundService[] _services = [];
    private ITimer? _timer;

    /// <summary>Adds the watch in place of the host's reaction. The host still logs the failure.</summary>
    public static void AddTo(IServiceCollection services) => services.AddHostedService<ServiceWatch>()
        .Configure<HostOptions>(host => host.BackgroundServiceExceptionBehavior = BackgroundServiceExceptionBehavior.Ignore);

    public Task StartingAsync(CancellationToken cancellationToken)
    {
        _services = [.. node.GetServices<IHostedService>().OfType<BackgroundService>()];
        _timer = TimeProvider.System.CreateTimer(_ => Check(), null, Period, Period);
        return Task.CompletedTask;
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Dispose() => _timer?.Dispose();

    private void Check()
    {
        foreach (var service in _services)
        {
            // In this order: a service that had ended before any stop began was not ended by it.
            if (service.ExecuteTask is not ({ IsFaulted: true } or { IsCanceled: true }) || lifetime.ApplicationStopping.IsCancellationRequested)
                continue;
            var name = service.GetType().GenericTypeArguments.FirstOrDefault(service.GetType()).Name;
            var reason = service.ExecuteTask.Exception?.InnerException?.ToString() ?? "It was cancelled.";
            stop.Because(NodeExitCode.Failed, $"The background service {name} failed. Start the node again; no acknowledged change is lost. {reason}");
        }
    }
}
