using System.Diagnostics.Metrics;
using OrleansPim.Replication.Stores;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Benchmarks.Bill;

/// <summary>Counts the region requests of the node in this process by cause: each one adds to <c>pim.replica.bytes</c> exactly once.</summary>
internal sealed class UsageMeter : IDisposable
{
    private const string FirstRegion = "alpha";
    private const string Messages = "pim.scheduling.messages";

    /// <summary>The length of an immutable blob's key. The metric counts only the keys of a listing.</summary>
    private const double KeyLength = 86;

    private readonly Lock _gate = new();
    private readonly Dictionary<TrafficCause, Usage> _usage = [];
    private readonly MeterListener _listener = new();
    private long _delivered;

    public UsageMeter()
    {
        _listener.InstrumentPublished = static (instrument, listener) =>
        {
            if (instrument.Name is "pim.replica.bytes" or Messages)
                listener.EnableMeasurementEvents(instrument);
        };
        _listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) =>
        {
            var labels = tags.ToArray().ToDictionary(tag => tag.Key, tag => $"{tag.Value}");
            if (instrument.Name != Messages)
                Add(value, labels);
            else if (labels["result"] == "delivered")
                Interlocked.Add(ref _delivered, value);
        });
        _listener.Start();
    }

    /// <summary>The invitations that have reached a subscriber so far.</summary>
    public long Delivered => Interlocked.Read(ref _delivered);

    /// <summary>The usage so far.</summary>
    public Usage Of(TrafficCause cause)
    {
        lock (_gate)
            return _usage.GetValueOrDefault(cause);
    }

    public void Dispose() => _listener.Dispose();

    private void Add(long bytes, Dictionary<string, string> tags)
    {
        var (cause, remote) = (Enum.Parse<TrafficCause>(tags["cause"], ignoreCase: true), tags["region"] == FirstRegion ? 0 : bytes);
        var request = tags["op"] switch
        {
            "read" => new Usage(Reads: 1, RemoteBytes: remote),
            "write" => new Usage(Writes: 1, RemoteBytes: remote, WrittenBytes: bytes),
            _ => new Usage(Listings: 1, RemoteListed: remote / KeyLength),
        };
        lock (_gate)
            _usage[cause] = _usage.GetValueOrDefault(cause) + request;
    }
}

/// <summary>A vault whose requests are counted. It is in the region of the machines, so its traffic is free.</summary>
internal sealed class CountedVault(IVaultStore store) : IVaultStore
{
    private long _reads;
    private long _writes;
    private long _listings;
    private long _bytes;

    public string Place => store.Place;

    /// <summary>The usage so far.</summary>
    public Usage Usage => new(_reads, _writes, _listings);

    /// <summary>The size of all files.</summary>
    public long Bytes => _bytes;

    public Task<IReadOnlyList<VaultFile>> ListAsync(string folder, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _listings);
        return store.ListAsync(folder, cancellationToken);
    }

    public Task<byte[]?> ReadAsync(string name, long offset, int length, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _reads);
        return store.ReadAsync(name, offset, length, cancellationToken);
    }

    public Task<bool> TryCreateAsync(string name, IReadOnlyList<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _writes);
        Interlocked.Add(ref _bytes, content.Sum(part => part.Length));
        return store.TryCreateAsync(name, content, cancellationToken);
    }
}
