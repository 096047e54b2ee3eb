namespace OrleansPim.Silo.Processes;

/// <summary>Keeps the last heartbeat of each process. A new activation is empty, and is complete after one <see cref="HeartbeatInterval"/>.</summary>
internal sealed class ProcessListGrain(TimeProvider time, ISiloStatusOracle silos) : Grain, IProcessListGrain
{
    /// <summary>The time between two heartbeats of a process.</summary>
    public static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(5);

    /// <summary>How long a silent process is still listed, so that an operator sees that it existed.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromMinutes(2);

    /// <summary>The most processes. The list needs a limit, because any client of the cluster can call a grain.</summary>
    public const int MaximumCount = 1_000;

    private readonly Dictionary<ProcessNote, (long At, bool HasFailedCheck)> _processes = [];
    private readonly HashSet<ProcessNote> _left = [];
    private readonly long _activatedAt = time.GetTimestamp();

    /// <inheritdoc/>
    public Task NoteAsync(ProcessNote note, CancellationToken cancellationToken)
    {
        Forget();
        var process = note with { HasFailedCheck = false };
        if (_processes.Count < MaximumCount || _processes.ContainsKey(process))
            _processes[process] = (time.GetTimestamp(), note.HasFailedCheck);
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
    public Task<IReadOnlyList<ProcessSighting>> GetAsync(CancellationToken cancellationToken)
    {
        Forget();
        return Task.FromResult<IReadOnlyList<ProcessSighting>>(
        [
            .. _processes.Select(seen => new ProcessSighting(seen.Key, time.GetElapsedTime(seen.Value.At))
            {
                HasEnded = HasEnded(seen.Key),
                HasFailedCheck = seen.Value.HasFailedCheck && time.GetElapsedTime(seen.Value.At) <= 3 * HeartbeatInterval,
            }),
        ]);
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<ProcessSighting>?> GetCompleteAsync(CancellationToken cancellationToken) =>
        time.GetElapsedTime(_activatedAt) < 2 * HeartbeatInterval ? null : await GetAsync(cancellationToken);

    // The membership shows a silo's end sooner than its missing heartbeats do.
    private bool HasEnded(ProcessNote process) =>
        _left.Contains(process) || (process.Silo is { } silo && silos.GetApproximateSiloStatus(silo) is SiloStatus.Dead or SiloStatus.None);

    private void Forget()
    {
        foreach (var (note, _) in _processes.Where(seen => time.GetElapsedTime(seen.Value.At) > Memory).ToList())
            _processes.Remove(note);
        _left.RemoveWhere(note => !_processes.ContainsKey(note));
    }
}

/// <summary>Lists the silos and gateways of a cluster by their heartbeats, in memory only.</summary>
[Alias("pim.IProcessListGrain")]
internal interface IProcessListGrain : IGrainWithIntegerKey
{
    /// <summary>Records a heartbeat.</summary>
    [Alias("Note")]
    Task NoteAsync(ProcessNote note, CancellationToken cancellationToken);

    /// <summary>Records a gateway's graceful stop.</summary>
    [Alias("Leave")]
    Task LeaveAsync(ProcessNote note, CancellationToken cancellationToken);

    /// <summary>All processes that have reported lately.</summary>
    [Alias("Get")]
    Task<IReadOnlyList<ProcessSighting>> GetAsync(CancellationToken cancellationToken);

    /// <summary>The same; <see langword="null"/> while the list is so new that a running process may not have reported yet.</summary>
    [Alias("GetComplete")]
    Task<IReadOnlyList<ProcessSighting>?> GetCompleteAsync(CancellationToken cancellationToken);
}

/// <summary>A listed process.</summary>
/// <param name="Process">Its last heartbeat.</param>
/// <param name="Silence">The age of that heartbeat.</param>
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
