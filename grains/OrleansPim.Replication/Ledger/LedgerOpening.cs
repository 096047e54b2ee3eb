using OrleansPim.Replication.Register;
using OrleansPim.Replication.Register.Acquiring;

namespace OrleansPim.Replication.Ledger;

/// <summary>The options for opening a ledger.</summary>
/// <typeparam name="TState">The ledger's state.</typeparam>
internal sealed record LedgerOpening<TState>
{
    /// <summary>
    /// Whether the leadership is acquired before the head is read: the previous writer is fenced, and the next commit is one round trip.
    /// A ledger that another process writes all the time is never current if it is read first and acquired afterwards.
    /// </summary>
    public bool Leads { get; init; }

    /// <summary>Whether a change waits for the ledger. Another process's term then ends beside the load and the acquisition (rule T3).</summary>
    public bool IsForChange { get; init; }

    /// <summary>Whether a ledger without a head is opened as an empty one. The caller knows that it never had one.</summary>
    public bool MayCreate { get; init; }

    /// <summary>Whether the state may be <see cref="ILedgerState{TSelf}.IsPartial">partial</see>. It also is if <see cref="Known"/> is.</summary>
    public bool MayBePartial { get; init; }

    /// <summary>A committed state that is still in memory: only the entries after it are read.</summary>
    public LedgerMemory<TState>? Known { get; init; }

    /// <summary>
    /// An earlier head, from <see cref="LedgerHead.WithoutTail"/>. Its blobs are loaded while the current head is read. It is only a hint:
    /// the hash chain has to lead from the result to the current head, or the ledger is read again from that head.
    /// </summary>
    public LedgerHead? Earlier { get; init; }

    /// <summary>Whether no other writer is known to be active; see <see cref="QuorumRegister.Uncontested"/>.</summary>
    public bool IsUncontested { get; init; }

    /// <summary>A read of the head that takes the place of the opening's own, if it is still recent. The ledger's age then counts from that read.</summary>
    public RecentRead? LastRead { get; init; }

    /// <summary>The value of a kept head, which takes the place of the opening's read if its blobs can be loaded. The ledger is then unconfirmed.</summary>
    public RegisterValue? Kept { get; init; }

    /// <summary>Awaited before any blob is read, and again if a kept head is given up, with the head to load. Its failure ends the opening.</summary>
    public Func<LedgerHead, Task>? BeforeLoad { get; init; }
}
