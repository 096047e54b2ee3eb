using System.Diagnostics;
using System.Numerics;
using System.Security.Cryptography;

namespace OrleansPim.Replication.Register.Leading;

/// <summary>Counts the replicas' responses to one write, and determines its outcome.</summary>
/// <remarks>
/// <para>With one bit for each replica, the outcome is set once:</para>
/// <para>1. Chosen, as soon as <c>count(_accepted) >= quorum</c>.</para>
/// <para>2. Otherwise when <c>count(_failed) > N - quorum</c>, or the leadership ends. It is Unknown if <c>(_accepted | _possiblyStored) != 0</c>.</para>
/// <para>3. If no replica can have the value, it is Fenced if a higher ballot was seen, and otherwise NotSent.</para>
/// <para>Not thread-safe: the leadership's lock guards it.</para>
/// </remarks>
internal sealed class PendingWrite(LaneTarget target, Quorum quorum)
{
    private readonly TaskCompletionSource<WriteOutcome> _outcome = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<string> _failures = [];
    private uint _accepted;
    private uint _failed;
    private uint _possiblyStored;
    private bool _fenced;

    /// <summary>The value being written.</summary>
    public LaneTarget Target { get; } = target;

    /// <summary>Completes when the outcome is determined.</summary>
    public Task<WriteOutcome> Outcome => _outcome.Task;

    /// <summary>Whether the write concluded without being chosen. No lane may send it any more.</summary>
    public bool IsLost { get; private set; }

    /// <summary>Builds an error message with the required quorum, the number of successes, and each region's failure.</summary>
    public string Describe() =>
        $"Version {Target.Accepted.Version} needs {quorum.Size} of {quorum.Replicas} regions and has {BitOperations.PopCount(_accepted)}: "
        + string.Join("; ", _failures);

    /// <summary>The write is about to be sent to a replica, which may store it from now on.</summary>
    public void Send(int replica) => _possiblyStored |= 1u << replica;

    /// <summary>The replica definitely did not store the value, and no earlier request can still store it.</summary>
    public void Withdraw(int replica) => _possiblyStored &= ~(1u << replica);

    /// <summary>The replica has accepted the value.</summary>
    public void Accept(int replica)
    {
        _accepted |= 1u << replica;
        _failed &= ~(1u << replica);
        if (BitOperations.PopCount(_accepted) >= quorum.Size)
            _outcome.TrySetResult(WriteOutcome.Chosen);
    }

    /// <summary>The delivery to the replica failed for now.</summary>
    public void Fail(int replica, string failure, bool fenced)
    {
        _fenced |= fenced;
        if ((_accepted & (1u << replica)) != 0 || (_failed & (1u << replica)) != 0)
            return;
        _failed |= 1u << replica;
        _failures.Add(failure);
        if (BitOperations.PopCount(_failed) > quorum.Tolerated)
            Conclude();
    }

    /// <summary>Sets the outcome by case 2 or 3, unless it is already set.</summary>
    public void Conclude()
    {
        var outcome = (_accepted | _possiblyStored) != 0 ? WriteOutcome.Unknown : _fenced ? WriteOutcome.Fenced : WriteOutcome.NotSent;
        IsLost |= _outcome.TrySetResult(outcome);
    }

    /// <summary>Passes an unexpected exception to the waiting writer.</summary>
    public void Break(Exception exception) => _outcome.TrySetException(exception);
}

/// <summary>A value that the lanes deliver to the replicas.</summary>
/// <param name="Index">The number of the write within its leadership, from 1. Accepting the adopted value again counts as a write.</param>
/// <param name="Accepted">The leadership's ballot and the value's version.</param>
/// <param name="WriteId">The id of the attempt that proposed the value.</param>
/// <param name="Payload">The value.</param>
internal sealed record LaneTarget(int Index, AcceptedAt Accepted, Guid WriteId, ReadOnlyMemory<byte> Payload)
{
    private byte[]? _digest;

    /// <summary>The SHA-256 of the value, computed once for all regions.</summary>
    public ReadOnlySpan<byte> Digest => _digest ??= SHA256.HashData(Payload.Span);

    /// <summary>The trace activity of the write; <see langword="null"/> without tracing.</summary>
    public Activity? Cause { get; } = Activity.Current;

    /// <summary>Whether <paramref name="record"/> holds this value, under the same ballot and version.</summary>
    public bool IsIn(RegisterRecord record) => record.Accepted == Accepted && record.WriteId == WriteId;
}

/// <summary>The outcome of one write.</summary>
internal enum WriteOutcome
{
    /// <summary>A quorum has accepted the value.</summary>
    Chosen,

    /// <summary>No replica has the value or ever will, because another proposer took over.</summary>
    Fenced,

    /// <summary>No replica has the value or ever will, because too few replicas were reachable.</summary>
    NotSent,

    /// <summary>Some replica has the value, or may have it.</summary>
    Unknown,
}
