namespace OrleansPim.Contracts.Subscribers;

/// <summary>Describes why a subscriber is on hold.</summary>
/// <remarks>
/// The silo that serves the subscriber keeps the hold in memory. The next silo detects it again from the stores, a node's memory or a device's next sync.
/// </remarks>
[GenerateSerializer, Immutable, Alias("pim.SubscriberHold")]
public sealed record SubscriberHold
{
    /// <summary>Gets the reason for the hold.</summary>
    [Id(0)]
    public required HeldReason Reason { get; init; }

    /// <summary>Gets the start of the hold, as far as the silo knows.</summary>
    [Id(1)]
    public required DateTimeOffset Since { get; init; }

    /// <summary>Gets the sequence number of the newest readable entry, or <see langword="null"/> if no entry is readable.</summary>
    [Id(2)]
    public long? Sequence { get; init; }

    /// <summary>Gets the sequence number that a device or node saw earlier, or <see langword="null"/> if there is none.</summary>
    [Id(3)]
    public long? Witnessed { get; init; }

    /// <summary>
    /// Gets a value indicating whether <see cref="Witnessed"/> is from the same epoch of the ledger, so that the two sequence numbers are comparable.
    /// </summary>
    [Id(4)]
    public bool IsSameEpoch { get; init; }

    /// <summary>Gets the devices whose sync tokens revealed the loss. The list is empty if the evidence was the silo's own memory, or there was none.</summary>
    [Id(5)]
    public IReadOnlyList<DeviceId> Devices { get; init; } = [];

    /// <summary>Gets a human-readable description of the unreadable data, or an empty string.</summary>
    [Id(6)]
    public string Detail { get; init; } = string.Empty;

    /// <summary>Gets the number of changes that were found to be missing, or <see langword="null"/> if no check was made.</summary>
    [Id(7)]
    public long? Missing { get; init; }

    /// <summary>Gets the maximum number of acknowledged changes that may be missing, or <see langword="null"/> if it is unknown.</summary>
    public long? MayBeMissing => Missing is { } found ? found : Witnessed is { } witnessed && IsSameEpoch ? Math.Max(0, witnessed - (Sequence ?? 0)) : null;
}
