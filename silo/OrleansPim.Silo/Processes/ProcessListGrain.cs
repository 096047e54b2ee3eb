namespace OrleansPim.Silo.Processes;

/// <summary>Remembers who was heard of; begins anew wherever it is activated, and is full again after one <see cref="HeartbeatInterval"/>.</summary>
internal sealed class ProcessListGrain(TimeProvider time, ISiloStatusOracle silos) : Grain, IProcessListGrain
{
    /// <summary>The time between two heartbeats of a process.</summary>
    public static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(5);

    /// <summary>How long a silent process is still shown: whoever looks for it should see that it was there.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromMinutes(2);

    /// <summary>The most processes; whoever reaches a silo can call a grain.</summary>
    public const int MaximumCount = 1_000;

    private readonly Dictionary<ProcessNote, long> _processes = [];
    private readonly HashSet<ProcessNote> _left = [];
    private readonly Dictionary<ProcessNote, long> _failedChecks = [];
    private readonly long _activatedAt = time.GetTimestamp();

    /// <inheritdoc/>
    public Task NoteAsync(ProcessNote note, CancellationToken cancellationToken)
    {
        Forget();
        if (_processes.Count < MaximumCount || _processes.ContainsKey(note))
            _processes[note] = time.GetTimestamp();
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public async Task LeaveAsync(ProcessNote note, CancellationToken cancellationToken)
    {
        await NoteAsync(note, cancellationToken);
        if (_processes.ContainsKey(note))
            _left.Add(note);
    }

    /// <inheritdoc/>
    public Task NoteFailedCheckAsync(ProcessNote note, CancellationToken cancellationToken)
    {
        if (_processes.ContainsKey(note))
            _failedChecks[note] = time.GetTimestamp();
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task<IReadOnlyList<ProcessSighting>> GetAsync(CancellationToken cancellationToken)
    {
        Forget();
        return Task.FromResult<IReadOnlyList<ProcessSighting>>(
        [
            .. _processes.Select(seen => new ProcessSighting(seen.Key, time.GetElapsedTime(seen.Value))
            {
                HasEnded = HasEnded(seen.Key),
                HasFailedCheck = _failedChecks.ContainsKey(seen.Key),
            }),
        ]);
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<ProcessSighting>?> GetCompleteAsync(CancellationToken cancellationToken) =>
        time.GetElapsedTime(_activatedAt) < 2 * HeartbeatInterval ? null : await GetAsync(cancellationToken);

    // The cluster knows it sooner than anybody could from its silence.
    private bool HasEnded(ProcessNote process) =>
        _left.Contains(process) || (process.Silo is { } silo && silos.GetApproximateSiloStatus(silo) is SiloStatus.Dead or SiloStatus.None);

    private void Forget()
    {
        foreach (var (note, _) in _processes.Where(seen => time.GetElapsedTime(seen.Value) > Memory).ToList())
            _processes.Remove(note);
        foreach (var (note, _) in _failedChecks.Where(seen => time.GetElapsedTime(seen.Value) > 3 * HeartbeatInterval).ToList())
            _failedChecks.Remove(note);
        _left.RemoveWhere(note => !_processes.ContainsKey(note));
    }
}

/// <summary>Which silos and gateways serve a cluster, as each says of itself; for operators alone, and in memory only.</summary>
[Alias("pim.IProcessListGrain")]
internal interface IProcessListGrain : IGrainWithIntegerKey
{
    /// <summary>A process says that it lives.</summary>
    [Alias("Note")]
    Task NoteAsync(ProcessNote note, CancellationToken cancellationToken);

    /// <summary>A gateway says that it ends in peace.</summary>
    [Alias("Leave")]
    Task LeaveAsync(ProcessNote note, CancellationToken cancellationToken);

    /// <summary>A listed process reports that one of its checks has recently failed. It repeats that with each heartbeat. New in 0.6.0.</summary>
    [Alias("NoteFailedCheck")]
    Task NoteFailedCheckAsync(ProcessNote note, CancellationToken cancellationToken);

    /// <summary>All processes that have reported lately.</summary>
    [Alias("Get")]
    Task<IReadOnlyList<ProcessSighting>> GetAsync(CancellationToken cancellationToken);

    /// <summary>The same; <see langword="null"/> while the list is so new that a running process may not have reported yet.</summary>
    [Alias("GetComplete")]
    Task<IReadOnlyList<ProcessSighting>?> GetCompleteAsync(CancellationToken cancellationToken);
}

/// <summary>A process that was heard of.</summary>
/// <param name="Process">What it said of itself last.</param>
/// <param name="Silence">How long ago that was.</param>
[GenerateSerializer, Immutable, Alias("pim.ProcessSighting")]
internal sealed record ProcessSighting([property: Id(0)] ProcessNote Process, [property: Id(1)] TimeSpan Silence)
{
    /// <summary>Whether it has left its cluster, or is a silo that was declared dead.</summary>
    [Id(2)]
    public bool HasEnded { get; init; }

    /// <summary>Whether one of its checks has withheld a result in the last few minutes.</summary>
    [Id(3)]
    public bool HasFailedCheck { get; init; }
}
