using System.Globalization;
using System.Text.Json;
using OrleansPim.Drills.Checks;

namespace OrleansPim.Drills.Workload;

/// <summary>Records a workload: every request as a line on disk, and every operation in memory for the consistency checks.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class WorkloadHistory : IAsyncDisposable
{
    private const double MomentMilliseconds = 20;

    private readonly Lock _lock = new();
    private readonly List<(double At, long Tick)> _moments = [];
    private readonly StreamWriter _file;
    private readonly List<RequestRecord> _requests = [];
    private readonly Dictionary<(string Subscriber, string Item), List<Operation>> _operations = [];
    private readonly TimeProvider _time;
    private readonly long _start;
    private long _ticks;

    /// <param name="path">The file; an old one is replaced.</param>
    /// <param name="time">The clock.</param>
    public WorkloadHistory(string path, TimeProvider time)
    {
        _file = new StreamWriter(path, append: false);
        _time = time;
        _start = time.GetTimestamp();
    }

    /// <summary>Milliseconds since the workload began.</summary>
    public double Now => _time.GetElapsedTime(_start).TotalMilliseconds;

    /// <summary>Every request so far.</summary>
    public IReadOnlyList<RequestRecord> Requests
    {
        get
        {
            lock (_lock)
                return [.. _requests];
        }
    }

    /// <summary>The registers: every contact with its operations.</summary>
    public IReadOnlyDictionary<(string Subscriber, string Item), List<Operation>> Operations => _operations;

    /// <summary>Advances and returns the logical clock that orders the events of all devices.</summary>
    public long Tick()
    {
        lock (_lock)
        {
            _ticks++;
            if (_moments.Count == 0 || Now - _moments[^1].At >= MomentMilliseconds)
                _moments.Add((Now, _ticks));
            return _ticks;
        }
    }

    /// <summary>Returns a value of <see cref="Tick"/> that has at least the given age; 0 if the workload had not begun then.</summary>
    public long TickBefore(TimeSpan age)
    {
        lock (_lock)
        {
            var index = _moments.FindLastIndex(moment => moment.At <= Now - age.TotalMilliseconds);
            return index < 0 ? 0 : _moments[index].Tick;
        }
    }

    /// <summary>When the history was last restarted after a total loss, in milliseconds since the workload began.</summary>
    public double BeganAnewAt { get; private set; } = double.NegativeInfinity;

    /// <summary>
    /// Checks the history so far, and restarts it after a total loss. Earlier reads are dropped. Writes that were acknowledged shortly before the loss get an
    /// unknown outcome, because the restore may lack them. Older acknowledged writes must survive.
    /// </summary>
    /// <param name="age">The age from which an acknowledged write must survive.</param>
    /// <returns>The violations so far, and the number of acknowledged writes that may be lost.</returns>
    public (IReadOnlyList<string> Faults, int MayBeLost) BeginAnew(TimeSpan age)
    {
        var kept = TickBefore(age);
        var (faults, mayBeLost) = (new List<string>(), 0);
        lock (_lock)
        {
            BeganAnewAt = Now;
            foreach (var ((subscriber, item), operations) in _operations)
            {
                if (HistoryChecker.FindFault(operations) is { } fault)
                    faults.Add($"{subscriber} {item}: {fault}");
                operations.RemoveAll(static operation => operation.Kind == OperationKind.Read);
                foreach (var write in operations.Where(write => write.Outcome == OperationOutcome.Done && write.ReturnedAt > kept))
                {
                    (write.Outcome, write.ReturnedAt) = (OperationOutcome.Unknown, long.MaxValue);
                    mayBeLost++;
                }
            }
        }

        return (faults, mayBeLost);
    }

    /// <summary>Records the start of an operation.</summary>
    public Operation Begin(string subscriber, string item, Operation operation)
    {
        lock (_lock)
        {
            if (!_operations.TryGetValue((subscriber, item), out var operations))
                _operations.Add((subscriber, item), operations = []);
            operations.Add(operation);
        }

        return operation;
    }

    /// <summary>Records a finished request, with or without a response.</summary>
    public void Add(RequestRecord request)
    {
        lock (_lock)
        {
            _requests.Add(request);
            _file.WriteLine(JsonSerializer.Serialize(request, JsonSerializerOptions.Web));
        }
    }

    /// <summary>Identifies a write in a report, by its version and the start of its id.</summary>
    public static string Describe(Operation write) =>
        string.Create(CultureInfo.InvariantCulture, $"change v{write.Version} ({write.WriteId.ToString("N")[..8]})");

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _file.DisposeAsync();
}
