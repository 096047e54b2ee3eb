using OrleansPim.Replication.Errors;

namespace OrleansPim.Replication.Seals;

/// <summary>What one process knows of the seals of its deployment: its keys, and whether anything has to be sealed.</summary>
/// <remarks>
/// <para>
/// Whoever may write one region could otherwise make up a record with a ballot above all others, and it would be adopted and copied to the rest. A
/// sealed blob is its own proof: as soon as one says that seals are demanded, nothing unsealed counts here any more, whatever else is read. Before that, who
/// has seen anything sealed seals what it writes, so a process that slept through the order to seal loses nothing.
/// </para>
/// <para>
/// Without any key everything whole is believed, as its checksum says, and nothing is written where seals are: that is enough to look for silos.
/// Thread-safe; <see cref="Stage"/> only ever goes up.
/// </para>
/// </remarks>
public sealed class RecordSeals
{
    private readonly Dictionary<RecordKeyId, RecordKey> _keys;
    private readonly HashSet<RecordKeyId> _lost;
    private volatile RecordSealer[] _sealers;
    private int _stage;

    /// <summary>Makes the seals of a process.</summary>
    /// <param name="keys">The first one seals, all of them prove; none for a process that only looks, or a deployment without seals.</param>
    /// <param name="lost">Keys that are lost for good: what names them is believed by its checksum, until everything was sealed anew.</param>
    public RecordSeals(IReadOnlyList<RecordKey> keys, IReadOnlyCollection<RecordKeyId>? lost = null)
    {
        _keys = keys.DistinctBy(key => key.Id).ToDictionary(key => key.Id);
        _sealers = keys.Count == 0 ? [] : [new RecordSealer(keys[0], isDemanded: false), new RecordSealer(keys[0], isDemanded: true)];
        _lost = [.. lost ?? []];
        KeyIds = [.. keys.Select(key => key.Id)];
    }

    /// <summary>The keys of this process; the first one seals.</summary>
    public IReadOnlyList<RecordKeyId> KeyIds { get; }

    /// <summary>Whether this process needs no key, so that it goes on without any as soon as it meets a seal that none of its own proves.</summary>
    /// <remarks>It is then what it would have been had it started without one: it writes nothing, and believes no more than such a process does.</remarks>
    internal bool CanDoWithoutKeys { get; init; }

    /// <summary>What the deployment asks for, as far as this process knows.</summary>
    public SealStage Stage => (SealStage)Volatile.Read(ref _stage);

    /// <summary>Whether this process may write records: not without a key where they are sealed.</summary>
    internal bool MayWrite => Stage == SealStage.Unsealed || _sealers.Length > 0;

    /// <summary>What seals that which is written now; <see langword="null"/> if nothing has to be sealed.</summary>
    /// <exception cref="QuorumUnavailableException">This process has no key, so it may not write.</exception>
    internal RecordSealer? Sealer => (Stage, _sealers) switch
    {
        (SealStage.Unsealed, _) => null,
        (SealStage.Sealing, [var sealing, _]) => sealing,
        (_, [_, var demanding]) => demanding,
        _ => throw new QuorumUnavailableException(NoKey),
    };

    /// <summary>Why nothing is written, for people.</summary>
    internal static string NoKey => "The records of this deployment are sealed, and this process has no record key: it may read them, and write none.";

    /// <summary>The deployment asks for so much at least.</summary>
    internal void Raise(SealStage stage)
    {
        for (var known = Volatile.Read(ref _stage); known < (int)stage;)
        {
            var seen = Interlocked.CompareExchange(ref _stage, (int)stage, known);
            if (seen == known)
                return;
            known = seen;
        }
    }

    /// <summary>Judges a blob that has no seal.</summary>
    internal SealFinding JudgeUnsealed() => Stage == SealStage.Demanded && _sealers.Length > 0 ? SealFinding.Missing : SealFinding.Good;

    /// <summary>Judges a sealed blob whose checksum is right.</summary>
    /// <param name="blob">All of it, up to and with the seal.</param>
    internal SealFinding Judge(ReadOnlySpan<byte> blob)
    {
        if (blob.Length < RecordSealer.Length)
            return SealFinding.Forged;
        var id = RecordSealer.KeyOf(blob);
        if (CanDoWithoutKeys && !_keys.ContainsKey(id) && !_lost.Contains(id))
            _sealers = [];
        if (_sealers.Length > 0 && !_lost.Contains(id))
        {
            if (!_keys.TryGetValue(id, out var key))
                return SealFinding.UnknownKey;
            if (!RecordSealer.IsSealedWith(key, blob))
                return SealFinding.Forged;
        }

        Raise(_sealers.Length > 0 && RecordSealer.SaysDemanded(blob) ? SealStage.Demanded : SealStage.Sealing);
        return SealFinding.Good;
    }

    /// <summary>What is to be done where a store names another key, for people.</summary>
    internal string DescribeUnknown(RecordKeyId id) =>
        $"It is sealed with record key {id}, and this process has {(KeyIds.Count == 0 ? "none" : string.Join(", ", KeyIds))}. Nothing was changed. "
        + "Bring that key back (record.key in the data folder of the node that made it, or Pim:Replication:RecordKeys), and restart. "
        + $"Only if it is lost for good: set Pim:Replication:LostRecordKeys:0 to {id} (docs/troubleshooting.md, \"A lost record key\").";
}
