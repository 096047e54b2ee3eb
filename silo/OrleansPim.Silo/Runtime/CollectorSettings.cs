using System.Globalization;
using System.Runtime;

namespace OrleansPim.Silo.Runtime;

/// <summary>The settings of the .NET garbage collector that decide whether large arrays fit under a memory limit.</summary>
/// <remarks>
/// The program's runtime configuration suits commits: the server collector, and a threshold of 2 MiB for large objects. Under a memory limit, the first can
/// fill the heap with garbage, and the second keeps freed memory committed. Work on the vault therefore needs the runtime's defaults.
/// </remarks>
/// <param name="IsServer">Whether the server collector is used.</param>
/// <param name="LargeObjectThreshold">The size from which an object is on the large object heap, in bytes.</param>
/// <param name="HeapLimit">The limit in bytes, or 0 if there is none. The runtime also derives it from a container's memory limit.</param>
internal sealed record CollectorSettings(bool IsServer, long LargeObjectThreshold, long HeapLimit)
{
    public const long DefaultThreshold = 85_000;

    /// <summary>The most that all heaps together allocate between two collections, in bytes; 0 if the runtime decides.</summary>
    public long YoungBudget { get; init; }

    /// <summary>The number of heaps.</summary>
    public int Heaps { get; init; } = 1;

    /// <summary>The settings of this process.</summary>
    public static CollectorSettings Current
    {
        get
        {
            var values = GC.GetConfigurationVariables();
            var heaps = GCSettings.IsServerGC ? (int)(values.GetValueOrDefault("HeapCount") as long? ?? 0) : 1;
            heaps = heaps > 0 ? heaps : Environment.ProcessorCount;
            return new CollectorSettings(
                GCSettings.IsServerGC,
                values.GetValueOrDefault("LOHThreshold") as long? ?? DefaultThreshold,
                values.GetValueOrDefault("GCHeapHardLimit") as long? ?? 0)
            {
                YoungBudget = heaps * (values.GetValueOrDefault("GCGen0MaxBudget") as long? ?? 0),
                Heaps = heaps,
            };
        }
    }

    /// <summary>The runtime's variables, without their prefix, that would make these settings suit the vault. The runtime reads them as hexadecimal.</summary>
    public IEnumerable<(string Name, string Value)> Corrections
    {
        get
        {
            if (IsServer)
                yield return ("gcServer", "0");
            if (LargeObjectThreshold > DefaultThreshold)
                yield return ("GCLOHThreshold", $"{DefaultThreshold:X}");
        }
    }

    /// <summary>The variable that keeps garbage to a quarter of a heap limit, if one is needed. It is for the roles that serve requests.</summary>
    /// <remarks>Otherwise garbage commits the whole heap. Large arrays then fail although little is in use, and each failure pauses the process.</remarks>
    public IEnumerable<(string Name, string Value)> ServingCorrections =>
        HeapLimit > 0 && YoungBudget > HeapLimit / 4 ? [("GCGen0MaxBudget", $"{HeapLimit / 4 / Heaps:X}")] : [];

    /// <summary>All variables for the roles that work on the vault. Their garbage needs the same limit, and their collector has one heap.</summary>
    public IEnumerable<(string Name, string Value)> VaultCorrections =>
        Corrections.Concat((this with { Heaps = 1, YoungBudget = YoungBudget / Heaps }).ServingCorrections);

    /// <summary>The corrections as an operator sets them; empty if there are none.</summary>
    public string DescribeCorrections() => string.Join(" and ", Corrections.Select(variable => $"DOTNET_{variable.Name}={variable.Value}"));

    /// <summary>Returns the remedy if a lack of memory caused a failure of work on the vault, and otherwise <see langword="null"/>.</summary>
    public static string? FindRemedy(Exception failure) => failure switch
    {
        OutOfMemoryException => Current.DescribeShortage(),
        AggregateException several => several.InnerExceptions.Select(FindRemedy).FirstOrDefault(remedy => remedy is not null),
        _ => failure.InnerException is { } inner ? FindRemedy(inner) : null,
    };

    /// <summary>Returns the remedy for a lack of memory, or else the failure's own message.</summary>
    public static string Explain(Exception failure) => FindRemedy(failure) ?? failure.Message;

    public string DescribeShortage() =>
        (HeapLimit > 0 ? string.Create(CultureInfo.InvariantCulture, $"The process ran out of memory: its heap is limited to {HeapLimit >> 20:N0} MiB. ")
            : "The process ran out of memory. ")
        + (DescribeCorrections() is { Length: > 0 } corrections ? $"Set {corrections}, or give it more memory" : "Give it more memory")
        + " (docs/operate/capacity-planning.md, \"Vault memory\").";
}
