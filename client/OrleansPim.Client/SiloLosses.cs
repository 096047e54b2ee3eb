namespace OrleansPim.Client;

/// <summary>Signals pending calls when the connection to a silo is lost, because calls sent to or through that silo may never get a response.</summary>
/// <remarks>
/// The connection to a crashed silo is lost at once. The connection to a hung silo is lost when that silo is declared dead and leaves the Orleans gateway list.
/// Orleans does not notify the pending calls, and those that another silo had forwarded get no response. Thread-safe.
/// </remarks>
#pragma warning disable CA1001 // A source without a timer holds nothing, and calls may wait for it until the process ends.
public sealed class SiloLosses : IClusterConnectionStatusObserver
#pragma warning restore CA1001
{
    private CancellationTokenSource _next = new();

    /// <summary>Cancelled when the next silo is lost.</summary>
    internal CancellationToken Next => Volatile.Read(ref _next).Token;

    /// <inheritdoc/>
    public void NotifyGatewayCountChanged(int currentNumberOfGateways, int previousNumberOfGateways, bool connectionRecovered)
    {
        if (currentNumberOfGateways >= previousNumberOfGateways)
            return;

        // Cancels asynchronously, so that hundreds of continuations do not run on the Orleans notification thread.
        _ = Interlocked.Exchange(ref _next, new CancellationTokenSource()).CancelAsync();
    }

    /// <summary>Does nothing: the loss of the last silo is also reported as a change in the number of silos.</summary>
    public void NotifyClusterConnectionLost()
    {
    }
}
