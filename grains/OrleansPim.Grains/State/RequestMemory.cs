using System.Collections.Immutable;
using Google.Protobuf;
using OrleansPim.Grains.State.Format;
using OrleansPim.Grains.State.Packing;

namespace OrleansPim.Grains.State;

/// <summary>The newest <see cref="RequestId.Remembered"/> requests and their results, which make retries idempotent. Immutable.</summary>
/// <remarks>
/// Requests are kept as serialized snapshot records. This preserves the fields of newer versions, and avoids serializing them for each snapshot, which a small,
/// busy subscriber writes about every 60 changes. Requests read from a snapshot are packed; a later result hides a packed one.
/// </remarks>
internal sealed record RequestMemory
{
    private const int BytesPerAnswer = 200;

    private RequestMemory()
    {
    }

    public static RequestMemory Empty { get; } = new();

    /// <summary>Bytes of heap.</summary>
    public long EstimatedMemory => Packed.EstimatedMemory + AnswerBytes + (Answers.Count * BytesPerAnswer);

    /// <summary>An upper bound of the bytes that the requests take in a snapshot.</summary>
    public long StoredLength => Packed.EstimatedMemory + AnswerBytes + (Answers.Count * 4);

    private PackedRequests Packed { get; init; } = PackedRequests.None;

    /// <summary>How many of the oldest packed requests are forgotten.</summary>
    private int Forgotten { get; init; }

    /// <summary>How many packed requests are neither forgotten nor hidden.</summary>
    private int PackedCount { get; init; }

    private ImmutableDictionary<RequestId, Answer> Answers { get; init; } = ImmutableDictionary<RequestId, Answer>.Empty;

    private ImmutableQueue<(RequestId Id, Answer Answer)> Order { get; init; } = [];

    /// <summary>The length of <see cref="Order"/>. It exceeds the number of answers only if a request was answered again.</summary>
    private int OrderLength { get; init; }

    private long AnswerBytes { get; init; }

    /// <summary>Finds a request's entry and result; <see langword="null"/> if the request is not remembered.</summary>
    public (long Sequence, RequestResult Result)? Find(RequestId id)
    {
        if (Answers.TryGetValue(id, out var answer))
            return (answer.Sequence, Read(answer.Record));
        var position = Packed.IndexOf(id);
        return position >= Forgotten ? (Packed.Get(position).Sequence, Read(Packed.Get(position).Record)) : null;
    }

    /// <summary>Returns the results of the requests after an entry.</summary>
    public IEnumerable<RequestResult> Since(long sequence) => All().Where(request => request.Sequence > sequence).Select(request => Read(request.Record));

    /// <summary>Returns a copy with one more request, dropping the oldest beyond the limit.</summary>
    public RequestMemory Add(RequestId id, long sequence, RequestResult result)
    {
        var request = new StoredRequest
        {
            RequestId = ByteString.CopyFrom(id.Value.ToByteArray(bigEndian: true)),
            Sequence = sequence,
            Result = result.ToByteString(),
        };
        return Add(id, sequence, new StateRecord { Request = request }.ToByteArray());
    }

    /// <summary>Returns a copy with one more serialized request, dropping the oldest beyond the limit.</summary>
    /// <param name="id">The request id in the record.</param>
    /// <param name="sequence">The sequence in the record.</param>
    /// <param name="record">A serialized <see cref="StateRecord"/>. The caller must not modify it afterwards.</param>
    public RequestMemory Add(RequestId id, long sequence, byte[] record)
    {
        var (replaced, answer) = (Answers.GetValueOrDefault(id), new Answer(sequence, record));
        var next = this with
        {
            Answers = Answers.SetItem(id, answer),
            Order = Order.Enqueue((id, answer)),
            OrderLength = OrderLength + 1,
            AnswerBytes = AnswerBytes + record.Length - (replaced?.Record.Length ?? 0),
            PackedCount = replaced is null && Packed.IndexOf(id) >= Forgotten ? PackedCount - 1 : PackedCount,
        };
        while (next.Answers.Count + next.PackedCount > RequestId.Remembered)
            next = next.ForgetOldest();
        return next;
    }

    /// <summary>The same requests in less memory.</summary>
    public RequestMemory Pack() => Of(new PackedRequests([.. All().DistinctBy(request => request.Id)]));

    /// <summary>The records of a snapshot, oldest first.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> ToRecords() => All().Select(request => request.Record);

    private static RequestMemory Of(PackedRequests packed) => Empty with { Packed = packed, PackedCount = packed.Count };

    private static RequestResult Read(ReadOnlyMemory<byte> record) => RequestResult.Parser.ParseFrom(StateRecord.Parser.ParseFrom(record.Span).Request.Result);

    private RequestMemory ForgetOldest()
    {
        if (Forgotten < Packed.Count)
            return this with { Forgotten = Forgotten + 1, PackedCount = Answers.ContainsKey(Packed.Get(Forgotten).Id) ? PackedCount : PackedCount - 1 };
        var next = this with { Order = Order.Dequeue(out var oldest), OrderLength = OrderLength - 1 };

        // A request that was answered again is in the queue twice.
        return Answers.TryGetValue(oldest.Id, out var answer) && answer.Sequence == oldest.Answer.Sequence
            ? next with { Answers = Answers.Remove(oldest.Id), AnswerBytes = AnswerBytes - answer.Record.Length }
            : next;
    }

    private IEnumerable<(RequestId Id, long Sequence, ReadOnlyMemory<byte> Record)> All()
    {
        // Hardly any request is answered twice, and a lookup for each would be most of a small snapshot's cost.
        var (hidesNone, repeatsNone) = (PackedCount == Packed.Count - Forgotten, OrderLength == Answers.Count);
        for (var position = Forgotten; position < Packed.Count; position++)
        {
            if (Packed.Get(position) is var request && (hidesNone || !Answers.ContainsKey(request.Id)))
                yield return request;
        }

        foreach (var (id, queued) in Order)
        {
            if ((repeatsNone ? queued : Answers.GetValueOrDefault(id)) is { } answer && answer.Sequence == queued.Sequence)
                yield return (id, answer.Sequence, answer.Record);
        }
    }

    /// <summary>Collects the requests of a snapshot. The result equals that of adding each and packing them, without a tree for every step.</summary>
    public sealed class Builder
    {
        private readonly List<(RequestId Id, long Sequence, ReadOnlyMemory<byte> Record)> _distinct = [];
        private readonly HashSet<RequestId> _ids = [];

        // Set from the first request that repeats an id or exceeds the limit.
        private RequestMemory? _irregular;

        /// <inheritdoc cref="RequestMemory.Add(RequestId, long, byte[])"/>
        public void Add(RequestId id, long sequence, byte[] record)
        {
            if (_irregular is null && _distinct.Count < RequestId.Remembered && _ids.Add(id))
                _distinct.Add((id, sequence, record));
            else
                _irregular = (_irregular ?? Build()).Add(id, sequence, record);
        }

        public RequestMemory Build() => _irregular?.Pack() ?? Of(new PackedRequests([.. _distinct]));
    }

    private sealed record Answer(long Sequence, byte[] Record);
}
