using OrleansPim.Contracts.Silos;

namespace OrleansPim.Client;

/// <summary>Signals pending calls when a silo is lost, because calls sent to or through that silo may never get a response.</summary>
/// <remarks>
/// The connection to a crashed silo is lost at once. A hung silo is lost when the other silos report that it does not answer, or when it is declared dead.
/// Orleans does not notify the pending calls, and those that another silo had forwarded get no response. Thread-safe.
/// </remarks>
#pragma warning disable CA1001 // A source without a timer holds nothing, and calls may wait for it until the process ends.
public sealed class SiloLosses : IClusterConnectionStatusObserver
#pragma warning restore CA1001
{
    private CancellationTokenSource _next = new();
    private volatile bool _hasConnected;

    /// <summary>The calls that a loss could affect.</summary>
    internal RecentCalls Calls { get; } = new();

    /// <summary>Whether a silo has ever been connected.</summary>
    internal bool HasConnected => _hasConnected;

    /// <summary>Cancelled when the next silo is lost.</summary>
    internal CancellationToken Next => Volatile.Read(ref _next).Token;

    /// <inheritdoc/>
    public void NotifyGatewayCountChanged(int currentNumberOfGateways, int previousNumberOfGateways, bool connectionRecovered)
    {
        _hasConnected = true;
        if (currentNumberOfGateways < previousNumberOfGateways)
            Signal();
    }

    /// <summary>Does nothing: the loss of the last silo is also reported as a change in the number of silos.</summary>
    public void NotifyClusterConnectionLost()
    {
    }

    /// <summary>Reports a loss. It cancels asynchronously, so that hundreds of continuations do not run on the caller's thread.</summary>
    internal void Signal() => _ = Interlocked.Exchange(ref _next, new CancellationTokenSource()).CancelAsync();
}
