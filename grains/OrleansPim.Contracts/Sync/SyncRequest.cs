namespace OrleansPim.Contracts.Sync;

/// <summary>A request for the changes to a collection since a sequence number.</summary>
[GenerateSerializer, Immutable, Alias("pim.SyncRequest")]
public sealed record SyncRequest
{
    /// <summary>The maximum value of <see cref="Limit"/>.</summary>
    public const int MaximumLimit = 1_000;

    /// <summary>The maximum value of <see cref="Wait"/>.</summary>
    public static readonly TimeSpan MaximumWait = TimeSpan.FromSeconds(20);

    /// <summary>Gets the collection to sync.</summary>
    [Id(0)]
    public required CollectionId Collection { get; init; }

    /// <summary>Gets the last sequence number that the caller has seen, or 0 to get all current items.</summary>
    [Id(1)]
    public required long Since { get; init; }

    /// <summary>
    /// Gets the number of changes after which a page ends: 1 to <see cref="MaximumLimit"/>. A token cannot point into an entry, so a page includes the rest of
    /// its last entry: at most <see cref="Changes.ChangeRequest.MaximumChanges"/> - 1 more changes. If tombstones were discarded, the first page of an initial
    /// sync contains everything older than the remaining tombstones. After a data loss, a first page may contain the whole collection.
    /// </summary>
    [Id(2)]
    public int Limit { get; init; } = MaximumLimit;

    /// <summary>Gets the ledger epoch in the caller's token, or <see langword="null"/> for an initial sync.</summary>
    [Id(3)]
    public Guid? Epoch { get; init; }

    /// <summary>
    /// Gets the ledger's sequence number when the previous page was read, or 0 if there was none. An activation that is behind it catches up first, so that no
    /// change is lost between the pages.
    /// </summary>
    [Id(4)]
    public long AtLeast { get; init; }

    /// <summary>
    /// Gets the requesting device, or <see langword="null"/> if it is unknown. If the token reveals a data loss, the device is reported to operators.
    /// </summary>
    [Id(5)]
    public DeviceId? Device { get; init; }

    /// <summary>
    /// Gets a value indicating whether the token cannot be verified as one that the service issued. If so, <see cref="AtLeast"/> is the position that it
    /// claims, and <see cref="Since"/> is 0. Such a token is refused as too old if only the key differs, puts a subscriber who is new to this service on hold,
    /// and otherwise gets all current items.
    /// </summary>
    [Id(6)]
    public bool IsUnproven { get; init; }

    /// <summary>
    /// Gets how long to wait for a change if there is none: 0 (the default) to <see cref="MaximumWait"/>. The call may return earlier without changes. Changes
    /// made through another cluster are seen at the end of the wait.
    /// </summary>
    /// <remarks>An older silo that does not know this property returns immediately.</remarks>
    [Id(7)]
    public TimeSpan Wait { get; init; }

    /// <summary>
    /// Gets a fingerprint of the key that signs the caller's tokens. With it, an <see cref="IsUnproven">unproven</see> token puts the subscriber on hold only
    /// within 30 days after the key has changed. With 0, the default, it always can.
    /// </summary>
    [Id(53)]
    public long TokenKey { get; init; }

    /// <summary>Returns the request that follows a page. Store it as the sync token. It never skips a change.</summary>
    /// <remarks>
    /// After <see cref="SyncTokenState.TooOld"/> it starts from the beginning, which reports no deletions: see
    /// <see cref="InvalidReason.PositionExpired"/> for the local copy.
    /// After <see cref="SyncTokenState.Ahead"/> it is this request again: keep the local copy, and retry later.
    /// </remarks>
    public SyncRequest After(SyncPage page) => page.Token switch
    {
        SyncTokenState.Valid => this with { Since = page.Sequence, Epoch = page.Epoch, AtLeast = page.LedgerSequence, IsUnproven = false },
        SyncTokenState.TooOld => this with { Since = 0, Epoch = null, AtLeast = 0, IsUnproven = false },
        _ => this,
    };
}
