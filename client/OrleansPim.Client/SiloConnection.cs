using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Messaging;

namespace OrleansPim.Client;

/// <summary>Starts the Orleans client in the background and retries until a silo responds, so that the host neither waits nor fails.</summary>
/// <remarks>After the first connection, Orleans reconnects by itself. Thread-safe.</remarks>
internal sealed partial class SiloConnection(IServiceProvider services, TimeProvider time, ILogger<SiloConnection> logger)
    : BackgroundService, IClientConnectionRetryFilter
{
    /// <summary>The key under which the hosted services that this class starts are registered.</summary>
    public const string ServiceKey = "OrleansPim.Client";

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    /// <summary>How long calls wait for the first attempt to end, so that a program can call right after its host has started.</summary>
    private static readonly TimeSpan FirstAttemptTimeout = TimeSpan.FromSeconds(15);

    private readonly TaskCompletionSource _firstAttempt = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private IHostedService[] _deferred = [];
    private int _started;
    private volatile bool _isConnected;
    private volatile string? _failure;

    /// <summary>Whether a silo has responded since the start.</summary>
    public bool IsConnected => _isConnected;

    /// <summary>Returns once a call can be sent.</summary>
    /// <exception cref="UnavailableException">No silo has responded yet.</exception>
    public async Task RequireAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _firstAttempt.Task.WaitAsync(FirstAttemptTimeout, time, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            _firstAttempt.TrySetResult();
        }

        if (!_isConnected)
            throw new UnavailableException($"No silo has responded yet. {_failure ?? "The host has not started, or the client is still connecting."}");
    }

    /// <inheritdoc/>
    public override Task StartAsync(CancellationToken cancellationToken)
    {
        // Resolved here, so that an invalid configuration fails the host's start.
        services.GetRequiredService<IGatewayListProvider>();
        _deferred = [.. services.GetKeyedServices<IHostedService>(ServiceKey)];
        return base.StartAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken).ConfigureAwait(false);
        _firstAttempt.TrySetResult();
        for (var index = Interlocked.Exchange(ref _started, 0) - 1; index >= 0; index--)
            await _deferred[index].StopAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async Task<bool> ShouldRetryConnectionAttempt(Exception exception, CancellationToken cancellationToken)
    {
        var isFirst = _failure is null;
        _failure = exception.GetBaseException().Message;
        if (isFirst)
            LogWaiting(_failure);
        _firstAttempt.TrySetResult();
        await Task.Delay(RetryDelay, time, cancellationToken).ConfigureAwait(false);
        return true;
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            foreach (var service in _deferred)
            {
                Interlocked.Increment(ref _started);
                var start = service.StartAsync(stoppingToken);
                AttemptRace.Observe(start);
                await start.WaitAsync(stoppingToken).ConfigureAwait(false);
            }

            _isConnected = true;
            LogConnected();
        }
        catch (Exception) when (stoppingToken.IsCancellationRequested)
        {
            // The host is stopping, and Orleans reports that with the failure of its last attempt.
        }
        finally
        {
            _firstAttempt.TrySetResult();
        }
    }

    [LoggerMessage(8001, LogLevel.Warning, "No OrleansPim silo responds yet, so calls fail as unavailable. Retrying: {Reason}")]
    private partial void LogWaiting(string reason);

    [LoggerMessage(8002, LogLevel.Information, "Connected to OrleansPim.")]
    private partial void LogConnected();
}

/// <summary>Stands in for a subscriber's grain reference, which Orleans can create only after a silo has responded.</summary>
#pragma warning disable CA1852 // DispatchProxy derives from it.
internal class PendingSubscriber : DispatchProxy
#pragma warning restore CA1852
{
    private Func<ISubscriberGrain> _find = null!;

    /// <summary>Returns a reference that is resolved on each call. <see cref="CallPolicy"/> makes no call before the connection exists.</summary>
    public static ISubscriberGrain Of(IGrainFactory grains, SubscriberId id)
    {
        var grain = Create<ISubscriberGrain, PendingSubscriber>();
        ((PendingSubscriber)(object)grain)._find = () => grains.GetGrain<ISubscriberGrain>(id.Value);
        return grain;
    }

    /// <inheritdoc/>
    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
        targetMethod!.Invoke(_find(), BindingFlags.DoNotWrapExceptions, binder: null, args, culture: null);
}
