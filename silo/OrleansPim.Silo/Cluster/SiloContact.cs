namespace OrleansPim.Silo.Cluster;

/// <summary>Tracks how many silos are connected, and logs the loss and the recovery of the connection.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed partial class SiloContact(ILogger<SiloContact> logger, NamedSilos? silos = null) : IClusterConnectionStatusObserver
{
    private volatile int _count;

    /// <summary>How many silos are connected.</summary>
    public int Count => _count;

    /// <inheritdoc/>
    public void NotifyGatewayCountChanged(int currentNumberOfGateways, int previousNumberOfGateways, bool connectionRecovered)
    {
        _count = currentNumberOfGateways;
        if (connectionRecovered)
            LogBack(currentNumberOfGateways);
    }

    /// <inheritdoc/>
    public void NotifyClusterConnectionLost()
    {
        _count = 0;
        silos?.Doubt();
        LogLost(silos?.Names ?? "its cluster's silos");
    }

    [LoggerMessage(5013, LogLevel.Error, "No silo is connected, so devices get 503 until one of {Names} responds. "
        + "Check that silos are running and that this gateway can reach them.")]
    private partial void LogLost(string names);

    [LoggerMessage(5014, LogLevel.Information, "Silos are connected again: {Count}.")]
    private partial void LogBack(int count);
}
