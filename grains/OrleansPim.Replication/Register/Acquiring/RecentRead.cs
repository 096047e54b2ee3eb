using OrleansPim.Replication.Regions;

namespace OrleansPim.Replication.Register.Acquiring;

/// <summary>The responses to a read that waited for all regions (rule V2d) and found a chosen value. The request's next step starts from them.</summary>
/// <remarks>
/// An acquisition may pause for any time between its reads and its promises, because each promise is conditional on the version that was read. The age limit
/// only keeps the window of model <c>limit-distant-replay</c> short. Thread-safe.
/// </remarks>
internal sealed class RecentRead(ReplicaClock clock, long beganAt, AnswerCollector answers, RegisterValue value)
{
    private readonly long _endedAt = clock.Timestamp;
    private volatile ReadResult? _result = new(answers, value);

    /// <summary>The timestamp at which the read began. Its value includes every write that was acknowledged before.</summary>
    public long BeganAt => beganAt;

    /// <summary>The voters that were read. The responses are in their order, and mean nothing for other voters (rule V4).</summary>
    public required RegionSet Voters { get; init; }

    /// <summary>An estimate of the responses' memory, in bytes: the payload and 1 KiB of overhead for each replica.</summary>
    public long Size { get; } = (value.Payload.Length + 1024L) * answers.Snapshot().Length;

    /// <summary>The result; <see langword="null"/> once it is too old, or was dropped.</summary>
    public ReadResult? Result => clock.ElapsedSince(_endedAt) <= clock.Patience ? _result : null;

    /// <summary>Whether a quorum has promised one ballot, and has accepted nothing under it yet. Its proposer is probably about to write.</summary>
    public bool ShowsNewLeader => Result is { } result && result.Answers.Snapshot()
        .Select(answer => answer.Record)
        .OfType<RegisterRecord>()
        .Where(record => record.Promised > record.Accepted.Ballot)
        .CountBy(record => record.Promised)
        .Any(promises => promises.Value >= Voters.Quorum.Size);

    /// <summary>Frees the responses.</summary>
    public void Drop() => _result = null;
}

/// <summary>What a read found.</summary>
/// <param name="Answers">Each replica's response, with its version.</param>
/// <param name="Value">The chosen value.</param>
internal sealed record ReadResult(AnswerCollector Answers, RegisterValue Value);

/// <summary>Limits the memory of all <see cref="RecentRead"/> instances of a process. An idle activation may keep its own for hours.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class RecentReads
{
    /// <summary>The total size above which the oldest reads are dropped, in bytes.</summary>
    public const long MaximumSize = 4 * 1024 * 1024;

    private readonly Queue<RecentRead> _reads = new();
    private long _size;

    /// <summary>Adds a read, and drops those that are too old or exceed the limit.</summary>
    public RecentRead Add(RecentRead read)
    {
        lock (_reads)
        {
            _reads.Enqueue(read);
            _size += read.Size;
            while (_reads.TryPeek(out var oldest) && (_size > MaximumSize || oldest.Result is null))
            {
                _size -= oldest.Size;
                _reads.Dequeue().Drop();
            }
        }

        return read;
    }
}
