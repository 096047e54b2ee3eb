using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Seals.Encryption;

namespace OrleansPim.Replication.Seals;

/// <summary>Represents the record authentication state of one process: its integrity keys, and whether the deployment requires MACs (seals).</summary>
/// <remarks>
/// <para>
/// Without MACs, an attacker with write access to one region could forge a record with a ballot above all others, which would be adopted and copied to the
/// other regions. An authenticated blob is proof in itself: as soon as one states that MACs are required, this process accepts no unauthenticated data,
/// regardless of what else it reads. Before that, a process that has seen any authenticated data authenticates its own writes, so a process that missed the
/// command to add MACs loses nothing.
/// </para>
/// <para>
/// A process without any key trusts all data with a valid checksum, and writes nothing to a deployment that uses MACs. That is sufficient to discover silos.
/// This type is thread-safe. <see cref="Stage"/> never decreases.
/// </para>
/// </remarks>
public sealed class RecordSeals
{
    private readonly HashSet<RecordKeyId> _lost;
    private volatile bool _isKeyless;
    private int _stage;

    /// <summary>Initializes the authentication state of a process.</summary>
    /// <param name="keys">
    /// The integrity keys. Those that are not retired verify MACs. The one that the regions use creates MACs; in new regions, that is the first.
    /// Empty for a read-only process, or for a deployment without MACs.
    /// </param>
    /// <param name="lost">
    /// The ids of permanently lost keys. Data that references one is trusted by its checksum until all data has been authenticated again.
    /// </param>
    public RecordSeals(IReadOnlyList<RecordKey> keys, IReadOnlyCollection<RecordKeyId>? lost = null)
    {
        _lost = [.. lost ?? []];
        _isKeyless = keys.Count == 0;
        Keys = new ProcessKeys(keys, _lost);
        DataKeys = new DataKeys([.. keys], _lost);
    }

    /// <summary>Gets the ids of this process's keys, in the order in which they were given, except those that a rotation has retired.</summary>
    public IReadOnlyList<RecordKeyId> KeyIds => Keys.Ids;

    /// <summary>The keys that encrypt the regions.</summary>
    internal DataKeys DataKeys { get; }

    /// <summary>This process's keys.</summary>
    internal ProcessKeys Keys { get; }

    /// <summary>Reads the keys again when the regions name one that the process lacks, if another process may have added it.</summary>
    internal Func<IReadOnlyList<RecordKey>>? ReadKeys { get; init; }

    /// <summary>Whether this process continues without keys once it meets a MAC under a key that it lacks.</summary>
    /// <remarks>It then behaves like a process that started without keys: it writes nothing, and trusts only what such a process trusts.</remarks>
    internal bool CanDoWithoutKeys { get; init; }

    /// <summary>Gets the level of authentication that the deployment requires, as known to this process.</summary>
    public SealStage Stage => (SealStage)Volatile.Read(ref _stage);

    /// <summary>Whether this process may write records. In a deployment with MACs, that needs a key.</summary>
    internal bool MayWrite => Stage == SealStage.Unsealed || Sealers.Count > 0;

    /// <summary>The sealer for new writes; <see langword="null"/> if the deployment uses no MACs.</summary>
    /// <exception cref="QuorumUnavailableException">This process has no key, so it may not write.</exception>
    internal RecordSealer? Sealer => (Stage, Sealers) switch
    {
        (SealStage.Unsealed, _) => null,
        (SealStage.Sealing, [var sealing, _]) => sealing,
        (_, [_, var demanding]) => demanding,
        _ => throw new QuorumUnavailableException(NoKey),
    };

    /// <summary>The error message for a write without a key.</summary>
    internal static string NoKey =>
        "The records of this deployment are authenticated (sealed), and this process has no integrity key: it can read records but cannot write them.";

    private IReadOnlyList<RecordSealer> Sealers => _isKeyless ? [] : Keys.Sealers;

    /// <summary>Adds keys before the existing ones. That alone does not change which key creates MACs.</summary>
    internal void Add(IReadOnlyList<RecordKey> keys)
    {
        DataKeys.Add(keys);
        Keys.Prepend(keys);
    }

    /// <summary>Adopts the key ring of a configuration.</summary>
    /// <inheritdoc cref="DataKeys.Learn"/>
    internal void Learn(DeploymentKeys chosen)
    {
        if (chosen.Ring?.Active is { } active)
            FindKey(active);
        DataKeys.Learn(chosen);
        Keys.Learn(DataKeys);
        Keys.Retire(chosen.Ring?.Retired ?? [], isChosen: true);
    }

    /// <summary>Whether the settings declare a key as permanently lost.</summary>
    internal bool IsLost(RecordKeyId key) => _lost.Contains(key);

    /// <summary>Raises the required level of authentication to at least this stage.</summary>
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

    /// <summary>Evaluates a blob that has no MAC.</summary>
    internal SealFinding JudgeUnsealed() => Stage == SealStage.Demanded && !_isKeyless ? SealFinding.Missing : SealFinding.Good;

    /// <summary>Verifies the MAC of a blob with a valid checksum.</summary>
    /// <param name="blob">The blob up to and including the seal.</param>
    internal SealFinding Judge(ReadOnlySpan<byte> blob)
    {
        if (blob.Length < RecordSealer.Length)
            return SealFinding.Forged;
        var id = RecordSealer.KeyOf(blob);
        if (!_isKeyless && !_lost.Contains(id))
        {
            var key = FindKey(id);
            if (key is null && CanDoWithoutKeys && !Keys.Retired.Contains(id))
                _isKeyless = true;
            else if (key is null)
                return SealFinding.UnknownKey;
            else if (!RecordSealer.IsSealedWith(key, blob))
                return SealFinding.Forged;
            else
                Keys.NoteUse(id);
        }

        Raise(!_isKeyless && RecordSealer.SaysDemanded(blob) ? SealStage.Demanded : SealStage.Sealing);
        return SealFinding.Good;
    }

    private RecordKey? FindKey(RecordKeyId id)
    {
        if (ReadKeys is null || Keys.Find(id) is not null || Keys.Retired.Contains(id))
            return Keys.Find(id);
        if (ReadKeys() is var keys && keys.Any(key => key.Id == id))
            Add(keys);
        return Keys.Find(id);
    }
}
