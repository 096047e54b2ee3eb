using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Register;

namespace OrleansPim.Replication.Ledger.Terms;

/// <summary>A head that this process has committed under a term, and remembers after its activation has ended. Immutable.</summary>
/// <param name="Value">The register's value. Its payload is abridged unless <paramref name="IsWhole"/>.</param>
/// <param name="IsWhole">Whether it has the tail, so that the ledger can be opened from it.</param>
/// <param name="KeptAt">The timestamp of its commit.</param>
internal sealed record KeptHead(RegisterValue Value, bool IsWhole, long KeptAt)
{
    /// <summary>The most memory of one head, in bytes.</summary>
    public const int MaximumSize = 5_000;

    /// <summary>The bytes of its objects, its key, and its place in the table.</summary>
    private const int Overhead = 320;

    /// <summary>Its memory, in bytes.</summary>
    public int Size => Overhead + Value.Payload.Length;

    /// <summary>Returns what fits of a head that was just committed; <see langword="null"/> if nothing does.</summary>
    /// <param name="head">The head.</param>
    /// <param name="value">How it is stored.</param>
    /// <param name="mayAbridge">Whether there is time to compress it again. A busy ledger's head is kept by its upkeep's commit.</param>
    /// <param name="now">The timestamp.</param>
    public static KeptHead? Of(LedgerHead head, RegisterValue value, bool mayAbridge, long now)
    {
        var kept = new KeptHead(value, IsWhole: true, now);
        if (kept.Size > MaximumSize && mayAbridge)
            kept = new KeptHead(value with { Payload = BlobFrame.Compress(head.WriteAbridged(), Brotli.Fast) }, IsWhole: false, now);
        return kept.Size <= MaximumSize ? kept : null;
    }

    /// <summary>Parses the head.</summary>
    public LedgerHead Read(LedgerId id) => IsWhole ? LedgerHead.Read(id, Value.Payload) : LedgerHead.ReadAbridged(Value.Payload);
}

/// <summary>A kept head that includes every entry which was acknowledged before a moment.</summary>
/// <param name="Kept">The head.</param>
/// <param name="ConfirmedAt">The timestamp at which a read began that found its term in force.</param>
internal readonly record struct ConfirmedHead(KeptHead Kept, long ConfirmedAt);
