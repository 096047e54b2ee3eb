namespace OrleansPim.Contracts.Scheduling;

/// <summary>Describes what a subscriber can do with invitations.</summary>
[GenerateSerializer, Immutable, Alias("pim.SchedulingInfo")]
public sealed record SchedulingInfo
{
    /// <summary>Gets a value indicating whether the operator has enabled scheduling.</summary>
    [Id(0)]
    public bool IsEnabled { get; init; }

    /// <summary>Gets a value indicating whether the operator has enabled invitations by mail.</summary>
    [Id(1)]
    public bool IsMailEnabled { get; init; }

    /// <summary>Gets the address that identifies the subscriber, in lower case, or <see langword="null"/> if none is proved.</summary>
    [Id(2)]
    public string? Address { get; init; }

    /// <summary>Gets the proof of <see cref="Address"/>.</summary>
    [Id(3)]
    public AddressProof Proof { get; init; }

    /// <summary>Gets a value indicating whether the subscriber has chosen to send no invitations and no replies.</summary>
    [Id(4)]
    public bool SendsNothing { get; init; }

    /// <summary>Gets a value indicating whether all subscribers may read the busy time. Otherwise only that of shared calendars is visible.</summary>
    [Id(5)]
    public bool SharesBusyTime { get; init; }

    /// <summary>Gets the sequence number of the entry that last changed the inbox, or 0.</summary>
    [Id(6)]
    public long InboxSequence { get; init; }

    /// <summary>Gets the number of strangers' invitations that wait in the inbox.</summary>
    [Id(7)]
    public int WaitingInvitations { get; init; }

    /// <summary>Gets the subscriber's further and former addresses, or <see langword="null"/> if there are none.</summary>
    [Id(20)]
    public IReadOnlyList<OtherAddress>? OtherAddresses { get; init; }

    /// <summary>
    /// Gets a value indicating whether subscribers can have other addresses, and send in their own name from calendars that are shared with them.
    /// Both wait until the upgrade to 0.6.0 is finalized.
    /// </summary>
    [Id(21)]
    public bool HasIdentities { get; init; }

    /// <summary>Gets a value indicating whether the subscriber has chosen to get no mail for notices, except those about the storage.</summary>
    [Id(260)]
    public bool OmitsNoticeMails { get; init; }

    /// <summary>Gets a value indicating whether a <see cref="SendingQuestion"/> may be open.</summary>
    [Id(280)]
    public bool HasQuestion { get; init; }

    /// <summary>Gets a value indicating whether the subscriber can exchange messages with other subscribers.</summary>
    public bool IsActive => IsEnabled && Address is not null;

    /// <summary>Gets a value indicating whether the service reaches every guest, so that a client need not send mail itself.</summary>
    public bool IsComplete => IsActive && IsMailEnabled && Proof == AddressProof.Confirmed && !SendsNothing;
}
