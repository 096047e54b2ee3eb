using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger.Format;

namespace OrleansPim.Replication.Ledger;

/// <summary>Two hashes of a state. Applying an entry updates them, so they show whether a snapshot or a summary has lost something (rule D1).</summary>
/// <param name="Summary">The hash of the parts that a summary has too.</param>
/// <param name="Content">The hash of the other parts.</param>
internal readonly record struct LedgerDigest(ulong Summary, ulong Content)
{
    /// <summary>Reads a stored digest; <see langword="null"/> if there is none.</summary>
    public static LedgerDigest? Of(StoredDigest? stored) => stored is null ? null : new LedgerDigest(stored.Summary, stored.Content);

    /// <summary>Returns the state if it has the digest that its writer recorded, or if there is none.</summary>
    /// <exception cref="CorruptReplicasException">It has another one.</exception>
    public static TState Check<TState>(TState state, LedgerDigest? recorded, long sequence)
        where TState : class, ILedgerState<TState> => recorded is null || state.Digest == recorded
        ? state
        : throw new CorruptReplicasException($"The state at entry {sequence} does not have the digest that its writer recorded.") { IsContradiction = true };

    public StoredDigest ToStored(ulong entry = 0) => new() { Summary = Summary, Content = Content, Entry = entry };
}
