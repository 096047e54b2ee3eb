using Google.Protobuf;

namespace OrleansPim.Replication.Ledger.Format;

/// <summary>Adds a shallow copy to the generated protobuf class.</summary>
internal sealed partial class HeadRecord
{
    /// <summary>Returns a copy with its own lists but shared elements. This is safe because a reference in a head is never modified.</summary>
    /// <remarks>Every commit copies the head, and a deep copy would allocate about forty unchanged objects.</remarks>
    public HeadRecord Share()
    {
        var copy = new HeadRecord
        {
            LedgerId = LedgerId,
            Sequence = Sequence,
            LastHash = LastHash,
            WriterRelease = WriterRelease,
            Index = Index,
            Summary = Summary,
            Digest = Digest,
            Term = Term,
            Condemnations = Condemnations,
            CondemnedUnixMs = CondemnedUnixMs,
            BeginsWithSnapshot = BeginsWithSnapshot,
            _unknownFields = UnknownFieldSet.Clone(_unknownFields),
        };
        copy.Snapshots.Add(Snapshots);
        copy.Segments.Add(Segments);
        copy.Tail.Add(Tail);
        copy.Condemned.Add(Condemned);
        copy.Moments.Add(Moments);
        return copy;
    }
}
