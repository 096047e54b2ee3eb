using System.Collections.Immutable;
using OrleansPim.Replication.Seals.Encryption;

namespace OrleansPim.Replication.Seals;

/// <summary>The integrity keys of one process: which of them verify, and which one seals. The regions decide both (rules K5 and K6).</summary>
/// <remarks>
/// <para>A retired key verifies nothing. Of the others, the first that applies seals:</para>
/// <para>
/// 1. A key that the known ring has never used, and whose seal was seen since the last read of the ring began. The process has then missed a rotation. It
/// must read a record before it can replace one, so it never seals with the former key over the new one.
/// </para>
/// <para>2. The ring's active key. If that is declared as lost, the process's first key.</para>
/// <para>3. The first key whose seal was seen. That decides before the ring is read, and in a deployment without one.</para>
/// <para>4. The first key.</para>
/// <para>Thread-safe.</para>
/// </remarks>
internal sealed class ProcessKeys
{
    private readonly Lock _gate = new();
    private readonly IReadOnlySet<RecordKeyId> _lost;
    private volatile State _state = new([], [], [], [], Ring: null);

    public ProcessKeys(IEnumerable<RecordKey> keys, IReadOnlySet<RecordKeyId> lost)
    {
        _lost = lost;
        Prepend(keys);
    }

    /// <summary>All keys, also the retired ones, in the order of the settings.</summary>
    public IReadOnlyList<RecordKey> All => _state.All;

    /// <summary>The id of the first of them, as the process reports it to others; empty if it has no key.</summary>
    public string FirstId => All is [var first, ..] ? first.Id.ToString() : string.Empty;

    /// <summary>The ids of the keys that are not retired, in that order.</summary>
    public IReadOnlyList<RecordKeyId> Ids => _state.Ids;

    /// <summary>The keys that are not retired.</summary>
    public IEnumerable<RecordKey> Verifying => _state.Verifying.Values;

    /// <summary>The key that seals; <see langword="null"/> if there is none.</summary>
    public RecordKeyId? Sealing => _state.Sealing;

    /// <summary>The sealing key's two sealers: [0] while seals are optional, [1] once they are required. Empty if no key seals.</summary>
    public IReadOnlyList<RecordSealer> Sealers => _state.Sealers;

    /// <summary>The keys whose seals were seen.</summary>
    public ImmutableHashSet<RecordKeyId> Seen => _state.Seen;

    /// <summary>The retired keys, including those that the process lacks. The set only grows.</summary>
    public ImmutableHashSet<RecordKeyId> Retired => _state.Retired;

    /// <summary>Returns a key, unless the process lacks it or it is retired.</summary>
    public RecordKey? Find(RecordKeyId id) => _state.Verifying.GetValueOrDefault(id);

    /// <summary>Puts keys in front of the others.</summary>
    public void Prepend(IEnumerable<RecordKey> keys) => Change(state => state with { All = [.. keys.Concat(state.All).DistinctBy(key => key.Id)] });

    /// <summary>Records that the regions use a key.</summary>
    public void NoteUse(RecordKeyId id)
    {
        if (!_state.Seen.Contains(id))
            Change(state => state with { Seen = state.Seen.Add(id) });
    }

    /// <summary>Takes over the newest ring that the process knows.</summary>
    public void Learn(DataKeys keys) => Change(state => state with { Ring = keys.Ring });

    /// <summary>Records that a read of the ring began after these keys were seen, so that their seals are no sign of a missed rotation.</summary>
    public void Settle(ImmutableHashSet<RecordKeyId> seen)
    {
        if (!seen.IsSubsetOf(_state.Settled))
            Change(state => state with { Settled = state.Settled.Union(seen) });
    }

    /// <summary>Retires keys. Each key that the process has must prove its own retirement, so that the holder of a retired key can retire no other.</summary>
    /// <param name="keys">The retired keys of an authenticated ring.</param>
    /// <param name="isChosen">Whether a quorum has stored that ring. Only then is it believed about keys that the process lacks.</param>
    public void Retire(IEnumerable<RetiredKey> keys, bool isChosen)
    {
        var proven = keys.Where(key => !Retired.Contains(key.Id) && (Find(key.Id) is { } own ? key.IsProvenBy(own) : isChosen)).ToList();
        if (proven.Count > 0)
            Change(state => state with { Retired = state.Retired.Union(proven.Select(key => key.Id)) });
    }

    private void Change(Func<State, State> change)
    {
        lock (_gate)
        {
            var next = change(_state);
            var verifying = next.All.Where(key => !next.Retired.Contains(key.Id)).ToList();
            var sealing = Choose(next, verifying.FindAll(key => !_lost.Contains(key.Id))) ?? verifying.FirstOrDefault();
            _state = next with
            {
                Verifying = verifying.ToDictionary(key => key.Id),
                Ids = verifying.ConvertAll(key => key.Id),
                Sealing = sealing?.Id,
                Sealers = sealing is null ? [] : [new RecordSealer(sealing, isDemanded: false), new RecordSealer(sealing, isDemanded: true)],
            };
        }
    }

    private RecordKey? Choose(State state, List<RecordKey> keys)
    {
        var seen = keys.FindAll(key => state.Seen.Contains(key.Id));
        if (state.Ring is not { Active: { } active } ring)
            return seen.FirstOrDefault() ?? keys.FirstOrDefault();
        var missed = seen.Find(key => !state.Settled.Contains(key.Id) && !ring.HasUsed(key.Id));
        return missed ?? keys.Find(key => key.Id == active) ?? (_lost.Contains(active) ? null : seen.FirstOrDefault()) ?? keys.FirstOrDefault();
    }

    private sealed record State(
        IReadOnlyList<RecordKey> All, ImmutableHashSet<RecordKeyId> Retired, ImmutableHashSet<RecordKeyId> Seen, ImmutableHashSet<RecordKeyId> Settled,
        KeyRing? Ring)
    {
        public Dictionary<RecordKeyId, RecordKey> Verifying { get; init; } = [];

        public IReadOnlyList<RecordKeyId> Ids { get; init; } = [];

        public RecordKeyId? Sealing { get; init; }

        public IReadOnlyList<RecordSealer> Sealers { get; init; } = [];
    }
}
