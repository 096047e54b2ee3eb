using OrleansPim.Contracts.Feeds;

namespace OrleansPim.Contracts.Subscribers;

/// <summary>The operator's view of a subscriber: metadata and statistics, without item contents.</summary>
[GenerateSerializer, Immutable, Alias("pim.SubscriberInfo")]
public sealed record SubscriberInfo
{
    /// <summary>Gets the id of the subscriber.</summary>
    [Id(0)]
    public required SubscriberId Id { get; init; }

    /// <summary>Gets the sequence number of the newest committed entry.</summary>
    [Id(1)]
    public required long Sequence { get; init; }

    /// <summary>
    /// Gets the ledger's epoch, a random id that is created at provisioning. A reader that has seen this epoch does not trust a ledger with a different one.
    /// </summary>
    [Id(2)]
    public required Guid Epoch { get; init; }

    /// <summary>Gets the time of provisioning.</summary>
    [Id(3)]
    public required DateTimeOffset CreatedAt { get; init; }

    /// <summary>Gets the collections.</summary>
    [Id(4)]
    public required IReadOnlyList<CollectionInfo> Collections { get; init; }

    /// <summary>Gets the devices.</summary>
    [Id(5)]
    public required IReadOnlyList<DeviceInfo> Devices { get; init; }

    /// <summary>Gets the total size of all item bodies and unfinished uploads, in bytes.</summary>
    [Id(6)]
    public required long Bytes { get; init; }

    /// <summary>
    /// Gets the part of <see cref="Bytes"/> that unfinished uploads take. It is <see langword="null"/> until the upgrade to version 0.6.0 is finalized:
    /// uploads cannot resume then, and <see cref="ContentReference.MaximumLengthBeforeFinalizing"/> applies.
    /// </summary>
    [Id(210)]
    public long? UploadBytes { get; init; }

    /// <summary>Gets the number of segments that the head refers to.</summary>
    [Id(7)]
    public required int Segments { get; init; }

    /// <summary>Gets the subscriber's grants and share mounts. It is <see langword="null"/> only from an older silo without sharing.</summary>
    [Id(30)]
    public SharingInfo? Shares { get; init; }

    /// <summary>
    /// Gets the secret calendar URLs, the birthday calendar and the external calendars. It is <see langword="null"/> only from an older silo without feeds.
    /// </summary>
    [Id(40)]
    public FeedsInfo? Feeds { get; init; }

    /// <summary>Gets the recorded mass deletions, oldest first.</summary>
    [Id(8)]
    public IReadOnlyList<MassDeletion> MassDeletions { get; init; } = [];

    /// <summary>
    /// Gets the time from which every point can be restored, if older history was discarded, or <see langword="null"/> if the history is complete.
    /// </summary>
    [Id(9)]
    public DateTimeOffset? HistorySince { get; init; }

    /// <summary>Gets the individual earlier points in time that can also be restored, oldest first.</summary>
    [Id(10)]
    public IReadOnlyList<DateTimeOffset> EarlierMoments { get; init; } = [];

    /// <summary>Gets the time when the account was deleted, or <see langword="null"/> if it is not deleted.</summary>
    [Id(11)]
    public DateTimeOffset? DeletedAt { get; init; }

    /// <summary>Gets the suspension, or <see langword="null"/> if there is none. It stays if the account is deleted and restored.</summary>
    [Id(120)]
    public AccountSuspension? Suspension { get; init; }

    /// <summary>Gets the plan, or <see langword="null"/> if the account has the deployment's defaults.</summary>
    [Id(121)]
    public AccountPlan? Plan { get; init; }

    /// <summary>Gets the <see cref="ProvisionRequest.Generation"/> of the account.</summary>
    [Id(122)]
    public int Generation { get; init; }

    /// <summary>Gets a value indicating whether the account's number has passed to another account. The id stays this account's.</summary>
    [Id(123)]
    public bool IsRecycled { get; init; }

    /// <summary>Gets the digits of the number that the carrier has set; empty if it has removed it, <see langword="null"/> if it has done neither.</summary>
    [Id(330)]
    internal string? Number { get; init; }

    /// <summary>Gets the provider's identity of the number's last holder.</summary>
    [Id(331)]
    internal Guid? FormerHolder { get; init; }

    /// <summary>Gets a value indicating whether staff let a former holder of the number link the account.</summary>
    [Id(332)]
    internal bool AdmitsFormerHolder { get; init; }

    /// <summary>Gets a value indicating whether only the id is left of the account.</summary>
    [Id(333)]
    internal bool IsErased { get; init; }

    /// <summary>Gets the number of files in <see cref="CollectionId.ImportLog"/>: 0 if nothing was imported, or all imports were undone.</summary>
    /// <remarks>It is <see langword="null"/> until the upgrade to version 0.6.0 is finalized. Imports then keep no log, and cannot hide photos.</remarks>
    [Id(250)]
    public int? ImportLogFiles { get; init; }

    /// <summary>Gets the status.</summary>
    public AccountStatus Status => DeletedAt is not null ? AccountStatus.Deleted : Suspension is not null ? AccountStatus.Suspended : AccountStatus.Active;

    /// <summary>Gets the progress of a running restore, or <see langword="null"/> if there is none.</summary>
    [Id(12)]
    public RestoreUnderWay? Restore { get; init; }

    /// <summary>Gets the profile. It is <see langword="null"/> only from an older silo without profiles.</summary>
    [Id(13)]
    public SubscriberProfile? Profile { get; init; }

    /// <summary>
    /// Gets a value indicating whether staff replaced the subscriber's own e-mail address in the profile. If so, messages to that address may reach staff.
    /// </summary>
    [Id(14)]
    public bool IsEmailByStaff { get; init; }

    /// <summary>Gets the devices that receive push notifications. It is <see langword="null"/> only from an older silo without push.</summary>
    [Id(50)]
    public IReadOnlyList<DeviceId>? PushDevices { get; init; }

    /// <summary>Gets a value indicating whether <see cref="IPhotoBackupGrain.GetPhotoBackupsAsync"/> has anything to return.</summary>
    [Id(230)]
    public bool HasPhotoBackups { get; init; }

    /// <summary>Gets a value indicating whether any photo folder has a file, even one that <see cref="CallContext.FolderPath"/> leaves out.</summary>
    [Id(301)]
    internal bool HasPhotos { get; init; }

    /// <summary>Gets a recent rollback that the subscriber has not dismissed, or <see langword="null"/> if there is none.</summary>
    [Id(45)]
    public AccountRollback? Rollback { get; init; }

    /// <summary>Gets the pause of the devices' listings, or <see langword="null"/> if there is none.</summary>
    [Id(300)]
    public ListingPause? ListingPause { get; init; }

    /// <summary>Gets a value indicating whether devices are on hold for <see cref="HeldReason.TotalLoss"/>.</summary>
    [Id(85)]
    public bool AwaitsData { get; init; }

    /// <summary>Gets the remembered browsers and other state of the web portal. It is <see langword="null"/> only from an older silo.</summary>
    [Id(47)]
    public SignInInfo? SignIn { get; init; }

    /// <summary>Gets a value indicating whether <see cref="INoticeGrain.GetNoticesAsync"/> may return any.</summary>
    [Id(260)]
    public bool HasNotices { get; init; }

    /// <summary>Gets what the subscriber can do with invitations, or <see langword="null"/> if the silo has scheduling disabled.</summary>
    [Id(51)]
    public SchedulingInfo? Scheduling { get; init; }
}
