namespace OrleansPim.Contracts.Sync;

/// <summary>Asks what changed in a collection since a sequence.</summary>
[GenerateSerializer, Immutable, Alias("pim.SyncRequest")]
public sealed record SyncRequest
{
    /// <summary>The most changes of one page.</summary>
    public const int MaximumLimit = 1_000;

    /// <summary>The longest <see cref="Wait"/>.</summary>
    public static readonly TimeSpan MaximumWait = TimeSpan.FromSeconds(20);

    /// <summary>Which collection.</summary>
    [Id(0)]
    public required CollectionId Collection { get; init; }

    /// <summary>The sequence that the caller has seen (exclusive); 0 for everything there is now.</summary>
    [Id(1)]
    public required long Since { get; init; }

    /// <summary>
    /// How many changes end a page, 1 to <see cref="MaximumLimit"/>. A page never ends inside an entry, since no token could say so: it
    /// may hold more by what is left of its last entry, at most <see cref="Changes.ChangeRequest.MaximumChanges"/> - 1. The
    /// first page of a first sync holds all that is older than the tombstones that are left, if some were forgotten.
    /// </summary>
    [Id(2)]
    public int Limit { get; init; } = MaximumLimit;

    /// <summary>The ledger's epoch that the caller's token carries; <see langword="null"/> on a first sync.</summary>
    [Id(3)]
    public Guid? Epoch { get; init; }

    /// <summary>
    /// How far the ledger had come where the page before was read: an activation that is behind that reads the newest first, or
    /// what changed in between would be in neither page. 0 where no page came before.
    /// </summary>
    [Id(4)]
    public long AtLeast { get; init; }

    /// <summary>Who asks: if the token proves a loss, an operator is told whose token it was. <see langword="null"/> if that is not known.</summary>
    [Id(5)]
    public DeviceId? Device { get; init; }

    /// <summary>
    /// Whether nobody can prove that the token was ever given: then <see cref="AtLeast"/> says how far it claims to be, and <see cref="Since"/> is 0. It is
    /// refused as too old where only the key is another, holds a subscriber who is new here, and is answered with everything there is otherwise.
    /// </summary>
    [Id(6)]
    public bool IsUnproven { get; init; }

    /// <summary>
    /// How long the answer may wait for a change if there is none; 0, which is the default, to <see cref="MaximumWait"/>. It may come earlier without any. What another
    /// cluster changes is seen at the end of the wait.
    /// </summary>
    /// <remarks>A silo of a release that does not know this answers at once.</remarks>
    [Id(7)]
    public TimeSpan Wait { get; init; }

    /// <summary>The request that follows a page; keep it as the sync token. It never skips a change.</summary>
    /// <remarks>
    /// After <see cref="SyncTokenState.TooOld"/> it starts from the beginning, which reports no deletions: discard the local copy first.
    /// After <see cref="SyncTokenState.Ahead"/> it is this request again: keep the local copy, and retry later.
    /// </remarks>
    public SyncRequest After(SyncPage page) => page.Token switch
    {
        SyncTokenState.Valid => this with { Since = page.Sequence, Epoch = page.Epoch, AtLeast = page.LedgerSequence, IsUnproven = false },
        SyncTokenState.TooOld => this with { Since = 0, Epoch = null, AtLeast = 0, IsUnproven = false },
        _ => this,
    };
}
