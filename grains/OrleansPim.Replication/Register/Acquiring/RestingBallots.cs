using System.IO.Hashing;
using System.Runtime.InteropServices;

namespace OrleansPim.Replication.Register.Acquiring;

/// <summary>The ballots of a process's ended leaderships, under which its next writer of a register may continue without promises (rule T1).</summary>
/// <param name="capacity">The most ballots. At least the newest half of that many are kept.</param>
/// <remarks>
/// <para>A resting ballot is a paused leader that has forgotten its version tokens:</para>
/// <para>1. A leadership rests at most once, as it ends, and only if all its writes were chosen. So no value follows its last one under that ballot.</para>
/// <para>2. <see cref="Take"/> removes the ballot, so it has one holder at a time (rule B1).</para>
/// <para>
/// 3. The holder continues only if all N replicas show that last value, and none shows a higher promise. Another proposer needs the promises of a quorum, which
/// includes an honest replica, so it has written nothing before that read. After it, the version tokens fence the holder like any leader.
/// </para>
/// <para>Ballots are unique, so two names with the same hash only cost each other their ballot. Thread-safe.</para>
/// </remarks>
internal sealed class RestingBallots(int capacity = 65_536)
{
    /// <summary>The most memory that one ballot takes, in bytes.</summary>
    public const int BytesPerBallot = 128;

    private readonly Lock _gate = new();
    private Dictionary<ulong, RestingBallot> _newer = [];
    private Dictionary<ulong, RestingBallot> _older = [];

    /// <summary>Keeps the ballot of a leadership that has just ended.</summary>
    public void Add(RegisterName name, RestingBallot ballot)
    {
        var key = KeyOf(name);
        lock (_gate)
        {
            _older.Remove(key);
            if (_newer.Count >= capacity / 2)
                (_older, _newer) = (_newer, []);
            _newer[key] = ballot;
        }
    }

    /// <summary>Removes and returns a register's ballot; <see langword="null"/> if it has none.</summary>
    public RestingBallot? Take(RegisterName name)
    {
        var key = KeyOf(name);
        lock (_gate)
            return _newer.Remove(key, out var ballot) || _older.Remove(key, out ballot) ? ballot : null;
    }

    private static ulong KeyOf(RegisterName name) => XxHash3.HashToUInt64(MemoryMarshal.AsBytes(name.Key.Value.AsSpan()));
}

/// <summary>What remains of a leadership.</summary>
/// <param name="Last">Its ballot, and the version of its last value.</param>
/// <param name="ConfigurationId">The voters that promised the ballot (rule V4).</param>
internal readonly record struct RestingBallot(AcceptedAt Last, long ConfigurationId);
