using Microsoft.Extensions.Logging;
using OrleansPim.Replication;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;

namespace OrleansPim.Clustering.Documents;

/// <summary>Keeps the proposers of the documents used last, so that the next write of each takes one round trip and no read.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class DocumentPool(RegionSet regions, IIdSource ids, TimeProvider time, RegisterOptions options, ILogger<DocumentPool> logger)
    : IAsyncDisposable
{
    /// <summary>How many idle proposers are kept; each holds the value that it wrote last.</summary>
    public const int MaximumIdle = 1_024;

    private readonly Lock _gate = new();
    private readonly Dictionary<RegisterName, LinkedListNode<Place>> _places = [];
    private readonly LinkedList<Place> _newestFirst = [];

    /// <summary>The clock of all proposers.</summary>
    public TimeProvider Time => time;

    /// <summary>How many proposers are kept now.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
                return _places.Count;
        }
    }

    /// <summary>Whether a kept proposer leads a document at a version.</summary>
    /// <inheritdoc cref="RegisterDocument.LeadsAt"/>
    public bool LeadsAt(RegisterName name, long version)
    {
        lock (_gate)
            return _places.TryGetValue(name, out var node) && node.Value.Document.LeadsAt(version);
    }

    /// <summary>Reads one document.</summary>
    /// <inheritdoc cref="RegisterDocument.ReadAsync"/>
    public async Task<RegisterValue?> ReadAsync(RegisterName name, CancellationToken cancellationToken)
    {
        var place = Enter(name);
        try
        {
            return await place.Document.ReadAsync(cancellationToken);
        }
        finally
        {
            await LeaveAsync(place);
        }
    }

    /// <summary>Writes one document, if its version is still the expected one.</summary>
    /// <inheritdoc cref="RegisterDocument.TryWriteAsync"/>
    public Task<WriteResult> TryWriteAsync(RegisterName name, long expected, ReadOnlyMemory<byte> payload, CancellationToken cancellationToken) =>
        TryWriteAboveAsync(name, expected, payload, atLeast: 0, cancellationToken);

    /// <summary>Like <see cref="TryWriteAsync"/>, with a new version of at least <paramref name="atLeast"/>.</summary>
    /// <inheritdoc cref="RegisterDocument.TryWriteAboveAsync"/>
    public async Task<WriteResult> TryWriteAboveAsync(
        RegisterName name, long expected, ReadOnlyMemory<byte> payload, long atLeast, CancellationToken cancellationToken)
    {
        var place = Enter(name);
        try
        {
            return await place.Document.TryWriteAboveAsync(expected, payload, atLeast, cancellationToken);
        }
        finally
        {
            await LeaveAsync(place);
        }
    }

    /// <summary>Applies a change to one document, and returns its result once a quorum has its payload. A null payload writes nothing.</summary>
    /// <inheritdoc cref="UpdateLoop.RunConditionalAsync"/>
    public Task<T> ChangeAsync<T>(
        RegisterName name, UpdateLoop loop, Func<RegisterValue?, (byte[]? Payload, T Result)> change, CancellationToken cancellationToken)
    {
        return loop.RunConditionalAsync($"{name}", AttemptAsync, cancellationToken);

        async Task<(bool, T)> AttemptAsync()
        {
            var value = await ReadAsync(name, cancellationToken);
            var (payload, result) = change(value);
            return (payload is null || (await TryWriteAsync(name, value?.Version ?? 0, payload, cancellationToken)).IsDone, result);
        }
    }

    /// <summary>Ends all leaderships.</summary>
    public async ValueTask DisposeAsync()
    {
        List<Place> places;
        lock (_gate)
        {
            places = [.. _newestFirst];
            _newestFirst.Clear();
            _places.Clear();
        }

        foreach (var place in places)
            await place.Document.DisposeAsync();
    }

    private Place Enter(RegisterName name)
    {
        lock (_gate)
        {
            if (_places.TryGetValue(name, out var node))
                _newestFirst.Remove(node);
            else
                _places.Add(name, node = new LinkedListNode<Place>(new Place(name, NewDocument(name))));
            _newestFirst.AddFirst(node);
            node.Value.Users++;
            return node.Value;
        }
    }

    private async ValueTask LeaveAsync(Place place)
    {
        var evicted = new List<Place>(1);
        lock (_gate)
        {
            place.Users--;
            for (var node = _newestFirst.Last; node is not null && _places.Count > MaximumIdle;)
            {
                var (candidate, newer) = (node, node.Previous);
                node = newer;
                if (candidate.Value.Users > 0)
                    continue;
                _newestFirst.Remove(candidate);
                _places.Remove(candidate.Value.Name);
                evicted.Add(candidate.Value);
            }
        }

        foreach (var gone in evicted)
            await gone.Document.DisposeAsync();
    }

    private RegisterDocument NewDocument(RegisterName name) => new(new QuorumRegister(name, regions, ids, time, options, logger), ids);

    private sealed class Place(RegisterName name, RegisterDocument document)
    {
        public RegisterName Name => name;

        public RegisterDocument Document => document;

        public int Users { get; set; }
    }
}
