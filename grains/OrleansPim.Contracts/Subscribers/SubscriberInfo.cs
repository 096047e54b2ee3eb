using OrleansPim.Contracts.Feeds;

namespace OrleansPim.Contracts.Subscribers;

/// <summary>One subscriber as an operator sees it: figures, no contents.</summary>
[GenerateSerializer, Immutable, Alias("pim.SubscriberInfo")]
public sealed record SubscriberInfo
{
    /// <summary>Who.</summary>
    [Id(0)]
    public required SubscriberId Id { get; init; }

    /// <summary>The newest committed entry.</summary>
    [Id(1)]
    public required long Sequence { get; init; }

    /// <summary>The ledger's epoch: random, made at provisioning; another epoch of the ledger has another, and is not believed by whoever saw this one.</summary>
    [Id(2)]
    public required Guid Epoch { get; init; }

    /// <summary>When it was provisioned.</summary>
    [Id(3)]
    public required DateTimeOffset CreatedAt { get; init; }

    /// <summary>Its collections.</summary>
    [Id(4)]
    public required IReadOnlyList<CollectionInfo> Collections { get; init; }

    /// <summary>Its devices.</summary>
    [Id(5)]
    public required IReadOnlyList<DeviceInfo> Devices { get; init; }

    /// <summary>Bytes of all item bodies.</summary>
    [Id(6)]
    public required long Bytes { get; init; }

    /// <summary>Segments that the head names.</summary>
    [Id(7)]
    public required int Segments { get; init; }

    /// <summary>What it shares, and what is shared with it; <see langword="null"/> only from a silo of a release that knows no shares.</summary>
    [Id(30)]
    public SharingInfo? Shares { get; init; }

    /// <summary>Its secret links, birthdays and outside calendars; <see langword="null"/> only from a silo of a release that knows none.</summary>
    [Id(40)]
    public FeedsInfo? Feeds { get; init; }

    /// <summary>Mass deletions that are remembered, oldest first.</summary>
    [Id(8)]
    public IReadOnlyList<MassDeletion> MassDeletions { get; init; } = [];

    /// <summary>From when on one can go back to every moment, once older history was given up; <see langword="null"/> while all of it is there.</summary>
    [Id(9)]
    public DateTimeOffset? HistorySince { get; init; }

    /// <summary>Single moments before that to which one can go back as well, oldest first.</summary>
    [Id(10)]
    public IReadOnlyList<DateTimeOffset> EarlierMoments { get; init; } = [];

    /// <summary>When the account was deleted; <see langword="null"/> if it was not.</summary>
    [Id(11)]
    public DateTimeOffset? DeletedAt { get; init; }

    /// <summary>A restore that goes on; <see langword="null"/> if there is none.</summary>
    [Id(12)]
    public RestoreUnderWay? Restore { get; init; }

    /// <summary>Who the subscriber is; <see langword="null"/> only from a silo of a release that knows no profiles.</summary>
    [Id(13)]
    public SubscriberProfile? Profile { get; init; }

    /// <summary>Whether somebody of the service put the profile's e-mail address in the place of the subscriber's own: what is sent to it may reach them.</summary>
    [Id(14)]
    public bool IsEmailByStaff { get; init; }

    /// <summary>The devices that hear of changes at once; <see langword="null"/> only from a silo of a release that knows no push.</summary>
    [Id(50)]
    public IReadOnlyList<DeviceId>? PushDevices { get; init; }

    /// <summary>A recent rollback that the subscriber has not dismissed; <see langword="null"/> if there is none.</summary>
    [Id(45)]
    public AccountRollback? Rollback { get; init; }
}
