using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Stores.Metering;

/// <summary>Counts the bytes of one kind of operation on one region's store, by cause.</summary>
internal sealed class ByteGauge
{
    private readonly ReplicaInstruments _instruments;
    private readonly KeyValuePair<string, object?>[][] _tags;

    public ByteGauge(ReplicaInstruments instruments, string region, string operation)
    {
        _instruments = instruments;
        _tags = [.. Enum.GetNames<TrafficCause>().Select(cause => Tags(region, operation, cause))];

        // Prometheus sees an increase only in a series that existed before.
        foreach (var tags in _tags)
            instruments.Bytes.Add(0, tags);
    }

    /// <param name="key">The key of the blob, or the prefix of a listing.</param>
    /// <param name="bytes">How many were transferred.</param>
    public void Add(string key, long bytes) => _instruments.Bytes.Add(bytes, _tags[(int)RegionTraffic.CauseOf(key)]);

    private static KeyValuePair<string, object?>[] Tags(string region, string operation, string cause) =>
        [new("region", region), new("op", operation), new("cause", cause.ToLowerInvariant())];
}
