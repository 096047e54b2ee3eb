namespace OrleansPim.Contracts.Silos;

/// <summary>Decides at which beats one silo is probed, and counts the beats without its answer.</summary>
/// <remarks>It counts beats and not time, so a process that resumes after a pause suspects nobody. Not thread-safe.</remarks>
internal sealed class ProbeSchedule
{
    /// <summary>The time between two beats.</summary>
    public static readonly TimeSpan Beat = TimeSpan.FromMilliseconds(100);

    /// <summary>The most beats that a silo may miss, however slow the cluster is.</summary>
    public const int MostMisses = 30;

    /// <summary>For how many beats a process stays busy after a call. That is the Orleans timeout of a call.</summary>
    public const int BusyBeats = 300;

    /// <summary>The beats between two probes of an idle process.</summary>
    public const int IdleBeats = 50;

    /// <summary>The beats after which an unanswered probe is repeated, because it may have been lost with its connection.</summary>
    private const int RepeatBeats = 10;

    private int _beatsSinceProbe = IdleBeats;

    /// <summary>The beats since the oldest unanswered probe, including the beat that sent it.</summary>
    public int Misses { get; private set; }

    /// <summary>Counts a beat.</summary>
    /// <param name="interval">The beats from an answer to the next probe.</param>
    /// <returns>Whether the caller must send a probe.</returns>
    public bool Advance(int interval)
    {
        if (Misses > 0)
        {
            Misses++;
            return Misses % RepeatBeats == 0;
        }

        _beatsSinceProbe++;
        if (_beatsSinceProbe < interval)
            return false;
        _beatsSinceProbe = 0;
        Misses = 1;
        return true;
    }

    public void NoteAnswer() => Misses = 0;
}

/// <summary>Tells a probing loop whether its process has made or served calls recently.</summary>
/// <remarks><see cref="Note"/> is thread-safe. One loop calls <see cref="Advance"/>.</remarks>
internal sealed class RecentCalls
{
    private volatile bool _hasCall;
    private int _busyBeats;

    /// <summary>The result of the last <see cref="Advance"/>.</summary>
    public bool IsBusy => _busyBeats > 0;

    /// <summary>Records a call. The flag is rarely written, so that processors do not compete for it.</summary>
    public void Note()
    {
        if (!_hasCall)
            _hasCall = true;
    }

    /// <summary>Counts a beat.</summary>
    /// <returns>Whether the process is busy.</returns>
    public bool Advance()
    {
        _busyBeats = _hasCall ? ProbeSchedule.BusyBeats : Math.Max(0, _busyBeats - 1);
        _hasCall = false;
        return IsBusy;
    }
}
