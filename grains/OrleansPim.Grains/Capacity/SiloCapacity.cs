using System.Buffers.Binary;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Options;
using OrleansPim.Grains.Hosting;
using OrleansPim.Replication;

namespace OrleansPim.Grains.Capacity;

/// <summary>The limits that all subscribers of a silo share, and their metrics.</summary>
/// <remarks>Thread-safe; one for a process.</remarks>
internal sealed class SiloCapacity
{
    /// <summary>A refused client is told to wait at least so long, in seconds.</summary>
    public const int ShortestRetry = 2;

    /// <summary>A refused client is told to wait at most so long, in seconds.</summary>
    public const int LongestRetry = 30;

    /// <summary>The reason of a refusal for lack of memory.</summary>
    public const string BudgetIsFull = "The silo is overloaded: active subscribers use its whole memory budget.";

    private readonly IIdSource _ids;
    private readonly Counter<long> _evictions;
    private readonly Counter<long> _refusals;
    private Residency? _oversized;

    public SiloCapacity(IOptions<PimGrainsOptions> options, IMeterFactory meters, IIdSource ids, TimeProvider time)
    {
        _ids = ids;

        // The rest of the heap is for the runtime, the gateway's caches, requests in progress and the garbage collector.
        Memory = new MemoryBudget(options.Value.MemoryBudgetBytes ?? (GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 4), time);
        Queue = new AdmissionQueue(options.Value.OpenCapacity ?? DefaultOpenCapacity(Memory.Limit, Environment.ProcessorCount), time);
        Uploads = new UploadAllowance(time);
        var meter = meters.Create("OrleansPim.Grains");
        meter.CreateObservableGauge("pim.memory.budget", () => Memory.Limit, "By", "The memory that the subscribers of this silo may use.");
        meter.CreateObservableGauge("pim.memory.charged", () => Memory.Charged, "By", "The estimated memory of the subscribers of this silo.");
        meter.CreateObservableGauge("pim.open_queue.length", () => Queue.Length, description: "Ledgers waiting to be opened.");
        _evictions = meter.CreateCounter<long>("pim.evictions", description: "Subscribers evicted from memory to stay within the budget.");
        _refusals = meter.CreateCounter<long>("pim.overload_refusals", description: "Subscriber loads rejected because the silo was overloaded.");
        _evictions.Add(0);
        foreach (var priority in Enum.GetValues<OpenPriority>())
            _refusals.Add(0, TagOf(priority));
    }

    public MemoryBudget Memory { get; }

    public AdmissionQueue Queue { get; }

    /// <summary>The limit on uploaded content that no commit refers to yet.</summary>
    public UploadAllowance Uploads { get; }

    /// <summary>The logins that wait for a commit.</summary>
    public LoginNotes Logins { get; } = new();

    /// <summary>The longest <see cref="State.SubscriberState.StoredLength"/> that a change may lead to: half of the budget.</summary>
    /// <remarks>
    /// A snapshot is due once the entries after the last one are longer than it. <see cref="Admission"/> counts entries half, so it admits every state of
    /// up to two thirds of the budget. The difference is for entries that are committed while a snapshot is written, and for the contacts and
    /// calendars of an account whose photos have reached the limit (<see cref="State.KindLimits.MaximumLengthFor"/>).
    /// </remarks>
    public long MaximumStateLength => Memory.Limit / 2;

    /// <summary>The same for a restore or an undo. It is higher, so that a subscriber at the limit can undo a deletion.</summary>
    public long MaximumRestoredLength => Memory.Limit * 5 / 8;

    /// <summary>The default capacity of the admission queue, in its units: as many as the processors and the memory budget allow.</summary>
    /// <remarks>A unit stands for up to 256 KiB of memory, so the loads in progress need about half of the budget at most.</remarks>
    public static int DefaultOpenCapacity(long budget, int processors) => (int)Math.Clamp(budget / (512 * 1024), 16, 64 * processors);

    /// <summary>Lets a subscriber replay a past state that the budget cannot count in full, unless another one is doing so.</summary>
    public bool TryStartOversized(Residency subscriber) => (Interlocked.CompareExchange(ref _oversized, subscriber, null) ?? subscriber) == subscriber;

    /// <summary>Ends the turn that <see cref="TryStartOversized"/> gave.</summary>
    public void EndOversized(Residency subscriber) => Interlocked.CompareExchange(ref _oversized, null, subscriber);

    public void CountEviction() => _evictions.Add(1);

    public void CountRefusal(OpenPriority priority) => _refusals.Add(1, TagOf(priority));

    /// <summary>Counts a refusal and makes its exception. The wait is random, so that refused clients do not come back together.</summary>
    public UnavailableException Refuse(OpenPriority priority, string reason)
    {
        CountRefusal(priority);
        var jitter = BinaryPrimitives.ReadUInt16LittleEndian(_ids.NextId().ToByteArray()) % (LongestRetry - ShortestRetry + 1);
        return new UnavailableException(reason) { RetryAfter = TimeSpan.FromSeconds(ShortestRetry + jitter) };
    }

    private static KeyValuePair<string, object?> TagOf(OpenPriority priority) => new("priority", priority switch
    {
        >= OpenPriority.Write => "write",
        OpenPriority.Read => "read",
        _ => "background",
    });
}
