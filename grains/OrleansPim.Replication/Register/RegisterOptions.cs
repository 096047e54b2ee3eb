using System.ComponentModel.DataAnnotations;
using OrleansPim.Replication.Register.Acquiring;

namespace OrleansPim.Replication.Register;

/// <summary>Specifies the limits of register operations.</summary>
public sealed class RegisterOptions
{
    /// <summary>
    /// Gets or sets how long a replica may take to respond before it is treated as unavailable. The range is 50 ms to 60 s; the default is 2 s.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.050", "00:01:00")]
    public TimeSpan ReplicaTimeout { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Gets or sets the delay before the first retry of a failed write to a lagging replica. The delay doubles up to <see cref="LaneMaximumDelay"/>. The range
    /// is 1 ms to 60 s; the default is 100 ms.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.001", "00:01:00")]
    public TimeSpan LaneDelay { get; set; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Gets or sets the maximum delay between retries of a write to a lagging replica. The range is 1 ms to 60 s; the default is 5 s.</summary>
    [Range(typeof(TimeSpan), "00:00:00.001", "00:01:00")]
    public TimeSpan LaneMaximumDelay { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>Gets or sets the maximum number of attempts to acquire a contended register. The range is 1 to 100; the default is 10.</summary>
    [Range(1, 100)]
    public int MaximumAcquireAttempts { get; set; } = 10;

    /// <summary>Whether the stores repeat their requests and time them out themselves, so that a failed request is final.</summary>
    internal bool IsPaced { get; private set; }

    /// <summary>Set if the stores refuse writes.</summary>
    internal WriterWait? WriterWait { get; init; }

    /// <summary>Returns a copy with <see cref="IsPaced"/>.</summary>
    internal RegisterOptions ForPacedStores(TimeSpan timeout)
    {
        var copy = (RegisterOptions)MemberwiseClone();
        (copy.IsPaced, copy.ReplicaTimeout) = (true, timeout);
        return copy;
    }

    /// <summary>Returns a copy that makes at most the given number of attempts to acquire a register.</summary>
    internal RegisterOptions LimitAcquireAttempts(int attempts)
    {
        var copy = (RegisterOptions)MemberwiseClone();
        copy.MaximumAcquireAttempts = Math.Min(MaximumAcquireAttempts, attempts);
        return copy;
    }
}
