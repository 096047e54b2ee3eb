using System.Diagnostics.Metrics;
using Microsoft.Extensions.Options;
using OrleansPim.Outbound.Network;

namespace OrleansPim.Gateway.Requests.Limits;

/// <summary>The limits on the resources that the clients of one gateway share. docs/reference/sizes.md lists them.</summary>
/// <remarks>
/// Thread-safe; one for a process. Clients that have not signed in have limits of their own, so they cannot take anything from a subscriber. Small and
/// large bodies are separate too, so uploads cannot block polls.
/// </remarks>
internal sealed class GatewayLimits
{
    /// <summary>The most memory of a request that counts as small, in bytes.</summary>
    public const int SmallBytes = 64 * 1024;

    /// <summary>The limit on anonymous connections with the smallest heap. Half of it is enough for a thousand phones behind one NAT address.</summary>
    public const int FewestAnonymousConnections = 2_048;

    /// <summary>The name of the limit that refuses a suspended device or subscriber.</summary>
    public const string SuspensionName = "suspension";

    /// <summary>The name of the silos' limit on uploaded content that no commit references yet.</summary>
    public const string UploadsName = "uncommitted_uploads";

    /// <summary>The name of the silos' limit on one subscriber's waiting history pages and previews.</summary>
    public const string HistoryReadsName = "history_reads";

    /// <summary>The name of <see cref="ImportMemory"/>.</summary>
    public const string ImportMemoryName = "import_memory";

    /// <summary>The limit on anonymous connections with the largest heaps. It bounds the search for a connection to close.</summary>
    private const int MostAnonymousConnections = 16_384;

    private const long GiB = 1024 * 1024 * 1024;

    /// <summary>A smaller heap gets the limits of this one, because lower shares would refuse ordinary clients.</summary>
    private const long SmallestHeap = 256 * 1024 * 1024;

    /// <param name="options">The gateway's settings.</param>
    /// <param name="meters">Owns the meter.</param>
    /// <param name="heapLimit">In bytes; by default that of this process.</param>
    /// <param name="cpu">The shares of the process, if its grains use them too.</param>
    /// <param name="files">The limit of open files; by default that of this process.</param>
    public GatewayLimits(IOptions<GatewayOptions> options, IMeterFactory meters, long? heapLimit = null, CpuShares? cpu = null, OpenFileLimit? files = null)
    {
        Cpu = cpu ?? CpuShares.OfProcess();
        var heap = Math.Max(heapLimit ?? GC.GetGCMemoryInfo().TotalAvailableMemoryBytes, SmallestHeap);

        // Each limit has a total for the gateway, and then a share for one subscriber or IP address.
        SmallBodies = new("small_bodies", heap / 16, heap / 256);
        LargeBodies = new("large_bodies", heap / 4, heap / 16);
        AnonymousSmallBodies = new("anonymous_small_bodies", heap / 32, heap / 128);
        AnonymousLargeBodies = new("anonymous_large_bodies", heap / 32, heap / 128);
        Responses = new("responses", heap / 8, heap / 32);
        Pages = new("pages", total: 1_024, share: 32);
        ListBytes = Math.Max(heap / 8, CacheBudget.Of(options.Value, heap).Digests);
        Lists = new("lists", total: 2 * ListBytes, share: ListBytes);
        Imports = new("imports", total: 16, share: 2);
        ImportMemory = new(ImportMemoryName, heap / 4, heap / 8);
        TemporaryFiles = new("temporary_files", total: 6 * GiB, share: 2 * GiB);
        Thumbnails = new("thumbnails", total: 1_024, share: 128);

        // Thunderbird asks for each guest separately, on up to six connections.
        BusySearches = new("busy_searches", total: 32, share: 6);

        // The table leaves some sockets free. Otherwise no new connection would be accepted, and so no idle one closed.
        Sockets = (files ?? OpenFileLimit.OfProcess).GatewayConnections;
        var places = Sockets - (Sockets / 8);

        // A connection with an unfinished request head of the greatest length takes about 100 KiB.
        var anonymous = (int)Math.Min(Math.Clamp(heap / (512 * 1024), FewestAnonymousConnections, MostAnonymousConnections), places / 2);
        var known = Math.Min((heap / (64 * 1024)) + options.Value.MaximumEventStreams, places - anonymous);
        var signedIn = new SharedLimit("connections", known, share: Math.Min(256, known / 4));
        Connections = new(anonymous, signedIn);
        OverflowForms = new((int)Math.Min(heap / 32 / SmallBytes, MostAnonymousConnections), signedIn);
        meters.Create(RequestInstruments.MeterName).CreateObservableCounter(
            "pim.limit.refusals", ReadRefusals, description: "Refusals by a limit on the gateway's resources.");
    }

    /// <summary>Bytes of memory for subscribers' requests that need at most <see cref="SmallBytes"/>.</summary>
    public SharedLimit SmallBodies { get; }

    /// <summary>Bytes of memory for subscribers' other requests.</summary>
    public SharedLimit LargeBodies { get; }

    /// <summary>Bytes of memory for forms without a session that need at most <see cref="SmallBytes"/>.</summary>
    public SharedLimit AnonymousSmallBodies { get; }

    /// <summary>Bytes of memory for other forms without a session.</summary>
    public SharedLimit AnonymousLargeBodies { get; }

    /// <summary>The small forms of addresses that found <see cref="AnonymousSmallBodies"/> full. The oldest are aborted to make room.</summary>
    public ConnectionTable OverflowForms { get; }

    /// <summary>Bytes of memory for responses that need more than <see cref="SmallBytes"/>: listings, reports, downloads and exports.</summary>
    public SharedLimit Responses { get; }

    /// <summary>The portal pages that wait for their turn to expand or search a calendar.</summary>
    public SharedLimit Pages { get; }

    /// <summary>The imports and previews that have a temporary file.</summary>
    public SharedLimit Imports { get; }

    /// <summary>Bytes of memory for what imports read and parse. An import may run for an hour, so it must not take the memory of phones' uploads.</summary>
    public SharedLimit ImportMemory { get; }

    /// <summary>Bytes in temporary files. The total fits the temporary volume of <c>k8s/base</c>.</summary>
    public SharedLimit TemporaryFiles { get; }

    /// <summary>The requests that wait for a thumbnail. A page of the history may ask for 100 at once.</summary>
    public SharedLimit Thumbnails { get; }

    /// <summary>The running searches for other subscribers' busy time.</summary>
    public SharedLimit BusySearches { get; }

    /// <summary>The open connections, if the host limits them.</summary>
    public ConnectionTable Connections { get; }

    /// <summary>The most open sockets, with those of proxies and those that are being closed.</summary>
    public int Sockets { get; }

    /// <summary>The shares of the CPU time.</summary>
    public CpuShares Cpu { get; }

    /// <summary>The requests that could not wait for their share of <see cref="Cpu"/>.</summary>
    public RefusalCounter CpuTime { get; } = new("cpu_time");

    /// <summary>The rate limit of <see cref="DeviceTraffic"/>.</summary>
    public RefusalCounter DeviceRequests { get; } = new("device_requests");

    /// <summary>The memory at which a subscriber's list of contacts, events or photos in the portal stops growing, in bytes.</summary>
    public long ListBytes { get; }

    /// <summary>Bytes of memory for long lists while they are built (<see cref="ListMemory"/>).</summary>
    public SharedLimit Lists { get; }

    /// <summary>The limit on open event streams.</summary>
    public RefusalCounter EventStreams { get; } = new("event_streams");

    /// <summary>The uploads that a silo has refused.</summary>
    public RefusalCounter Uploads { get; } = new(UploadsName);

    /// <summary>The reads of a history that a silo has refused.</summary>
    public RefusalCounter HistoryReads { get; } = new(HistoryReadsName);

    /// <summary>The requests of suspended devices and accounts.</summary>
    public RefusalCounter Suspensions { get; } = new(SuspensionName);

    private static IEnumerable<Measurement<long>> Read(string name, OutcomeCounter<Exceeded> refusals) =>
        refusals.Read("exceeded").Select(series => new Measurement<long>(series.Value, new("limit", name), series.Tags[0]));

    private IEnumerable<Measurement<long>> ReadRefusals() =>
        new[] { SmallBodies, LargeBodies, AnonymousSmallBodies, AnonymousLargeBodies, Responses, Pages, Lists, Imports, TemporaryFiles, Thumbnails }
            .Concat([BusySearches, ImportMemory]).SelectMany(limit => Read(limit.Name, limit.Refusals))
            .Concat(Read(ConnectionTable.Name, Connections.Evictions))
            .Concat(Read("anonymous_forms", OverflowForms.Evictions))
            .Concat(new[] { CpuTime, DeviceRequests, EventStreams, HistoryReads, Suspensions, Uploads }.SelectMany(limit => Read(limit.Name, limit.Refusals)));
}

/// <summary>The name and the refusals of a limit that is not a <see cref="SharedLimit"/>.</summary>
internal sealed record RefusalCounter(string Name)
{
    public OutcomeCounter<Exceeded> Refusals { get; } = new();
}
