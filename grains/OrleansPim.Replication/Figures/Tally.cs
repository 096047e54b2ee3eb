namespace OrleansPim.Replication.Figures;

/// <summary>Counts events by kind since the process started.</summary>
/// <typeparam name="TKind">An enumeration with consecutive values from 0, which keeps the number of metric series small.</typeparam>
/// <remarks>This type is thread-safe.</remarks>
public sealed class Tally<TKind>
    where TKind : struct, Enum
{
    private static readonly TKind[] AllKinds = Enum.GetValues<TKind>();

    private readonly long[] _counts = new long[AllKinds.Length];

    /// <summary>Gets every kind with its count, including kinds with a count of zero.</summary>
    public IEnumerable<(TKind Kind, long Count)> Counts => AllKinds.Select((kind, index) => (kind, Interlocked.Read(ref _counts[index])));

    /// <summary>Gets the number of events of the specified kind.</summary>
    public long this[TKind kind] => Interlocked.Read(ref _counts[Array.IndexOf(AllKinds, kind)]);

    /// <summary>It happened.</summary>
    internal void Add(TKind kind, long times = 1) => Interlocked.Add(ref _counts[Array.IndexOf(AllKinds, kind)], times);
}
