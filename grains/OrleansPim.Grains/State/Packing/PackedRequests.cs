namespace OrleansPim.Grains.State.Packing;

/// <summary>Remembered requests as a snapshot had them, oldest first, in arrays instead of a tree. Immutable.</summary>
internal sealed class PackedRequests
{
    private const int BytesPerRequest = 28;

    private readonly Guid[] _ids;
    private readonly long[] _sequences;
    private readonly int[] _starts;
    private readonly byte[] _records;

    /// <summary>Takes requests with distinct ids.</summary>
    public PackedRequests(IReadOnlyList<(RequestId Id, long Sequence, ReadOnlyMemory<byte> Record)> requests)
    {
        _ids = [.. requests.Select(request => request.Id.Value)];
        _sequences = [.. requests.Select(request => request.Sequence)];
        _starts = new int[requests.Count + 1];
        _records = new byte[requests.Sum(request => request.Record.Length)];
        for (var index = 0; index < requests.Count; index++)
        {
            requests[index].Record.Span.CopyTo(_records.AsSpan(_starts[index]));
            _starts[index + 1] = _starts[index] + requests[index].Record.Length;
        }
    }

    public static PackedRequests None { get; } = new([]);

    public int Count => _ids.Length;

    /// <summary>Bytes of heap.</summary>
    public long EstimatedMemory => (Count * BytesPerRequest) + _records.Length;

    /// <summary>The position of a request; -1 if it is not there. A scan of a thousand ids takes about a microsecond.</summary>
    public int IndexOf(RequestId id) => Array.IndexOf(_ids, id.Value);

    public (RequestId Id, long Sequence, ReadOnlyMemory<byte> Record) Get(int position) =>
        (new RequestId(_ids[position]), _sequences[position], _records.AsMemory(_starts[position].._starts[position + 1]));
}
