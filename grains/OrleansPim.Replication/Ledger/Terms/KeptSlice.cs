using OrleansPim.Replication.Register;

namespace OrleansPim.Replication.Ledger.Terms;

/// <summary>The current term of one slice, and the heads that are kept under it.</summary>
/// <remarks>
/// A ledger has at most one <see cref="Slot"/>. Each writer of this process replaces it by an empty one before it sends a head, and may fill only that one. A
/// writer knows the previous head before it does so, and so the slot of a later head is always the later slot (rule T3). Thread-safe.
/// </remarks>
internal sealed class KeptSlice(Tenure tenure, TermOptions options, TimeProvider time)
{
    /// <summary>How long a head is kept without a commit. An account in use commits daily, to record the last use of a device.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromDays(2);

    private readonly Lock _gate = new();
    private readonly TermPause _pause = new(options, time);
    private Dictionary<LedgerId, Slot> _slots = [];
    private ulong _number;

    // A ledger that has newer entries than its kept head, and the last read of the terms that began before that was seen.
    private (LedgerId Id, long Read)? _suspect;

    /// <summary>The number of the term, as of the last <see cref="Confirm"/>.</summary>
    public ulong Number => Volatile.Read(ref _number);

    /// <summary>Whether a kept head was found outdated, so that the next read of the terms must show that its term has ended.</summary>
    public bool HasSuspect
    {
        get
        {
            lock (_gate)
                return _suspect is not null;
        }
    }

    /// <summary>Drops a ledger's kept head, and returns the slot for the next one.</summary>
    /// <param name="id">The ledger.</param>
    /// <param name="mayNameTerm">Whether a new head may name a term at all.</param>
    public Slot Reserve(LedgerId id, bool mayNameTerm)
    {
        lock (_gate)
        {
            Remove(id);
            return _slots[id] = new Slot(this, id, tenure.Keeper, mayNameTerm && _pause.IsOver ? new Term(tenure.Keeper, _number) : null);
        }
    }

    /// <summary>Returns a ledger's kept head; <see langword="null"/> if it has none.</summary>
    public KeptHead? Find(LedgerId id)
    {
        lock (_gate)
            return _slots.GetValueOrDefault(id)?.Head is { } kept && !IsExpired(kept) ? kept : null;
    }

    /// <summary>Drops the kept head if the regions have a later one. If that has other entries, the term must have ended before.</summary>
    /// <param name="id">The ledger.</param>
    /// <param name="value">A chosen value of its head.</param>
    /// <param name="lastRead">The number of the last read of the terms that has begun.</param>
    /// <returns>Whether the entries differ.</returns>
    public bool Compare(LedgerId id, RegisterValue value, long lastRead)
    {
        if (Find(id) is not { } kept || value.Version < kept.Value.Version || value.WriteId == kept.Value.WriteId)
            return false;
        var differs = LedgerHead.Read(id, value.Payload).Chain != kept.Read(id).Chain;
        lock (_gate)
        {
            if (!ReferenceEquals(_slots.GetValueOrDefault(id)?.Head, kept))
                return false;
            Remove(id);
            _suspect ??= differs ? (id, lastRead) : null;
            return differs;
        }
    }

    /// <summary>Takes over the number of the term in force. If the term has ended, all heads and slots are dropped.</summary>
    /// <param name="number">The number, which is at least <see cref="Number"/>.</param>
    /// <param name="read">The number of the read that found it.</param>
    /// <returns>A ledger that got other entries although the term is still in force; <see langword="null"/> if there is none.</returns>
    public LedgerId? Confirm(ulong number, long read)
    {
        lock (_gate)
        {
            if (number == _number)
                return _suspect is { } suspect && suspect.Read < read ? suspect.Id : null;
            tenure.Release(_slots.Values.Sum(slot => (long)(slot.Head?.Size ?? 0)));
            (_slots, _number, _suspect) = ([], number, null);
            _pause.Begin();
            return null;
        }
    }

    /// <summary>Frees the heads that have outlived <see cref="Lifetime"/>.</summary>
    public void DropExpired()
    {
        lock (_gate)
        {
            foreach (var (id, slot) in _slots)
            {
                if (slot.Head is { } kept && IsExpired(kept))
                    Remove(id);
            }
        }
    }

    private bool IsExpired(KeptHead kept) => time.GetElapsedTime(kept.KeptAt) >= Lifetime;

    private void Remove(LedgerId id)
    {
        if (_slots.Remove(id, out var slot))
            tenure.Release(slot.Head?.Size ?? 0);
    }

    private void Close(Slot slot, KeptHead? kept)
    {
        if (kept is not null)
            tenure.MakeRoom(kept.Size);
        lock (_gate)
        {
            if (_slots.GetValueOrDefault(slot.Id) != slot)
                return;
            if (kept is not null && tenure.TryCharge(kept.Size))
                slot.Head = kept;
            else
                _slots.Remove(slot.Id);
        }
    }

    /// <summary>The place of one ledger's head.</summary>
    /// <param name="slice">Its slice.</param>
    /// <param name="id">The ledger.</param>
    /// <param name="keeper">This process's keeper id. The writer need not end a term with this id, because the ledger's kept head is dropped already.</param>
    /// <param name="term">The term that the next head may name; <see langword="null"/> if there is none.</param>
    internal sealed class Slot(KeptSlice slice, LedgerId id, ulong keeper, Term? term)
    {
        public LedgerId Id => id;

        public ulong Keeper => keeper;

        public Term? Term => term;

        /// <summary>The head, once it is kept. The slice's lock guards it.</summary>
        public KeptHead? Head { get; set; }

        /// <summary>Ends the write, once. It keeps a head that was committed under <see cref="Term"/>, unless another writer has begun since.</summary>
        public void Close(KeptHead? kept) => slice.Close(this, kept);
    }
}
