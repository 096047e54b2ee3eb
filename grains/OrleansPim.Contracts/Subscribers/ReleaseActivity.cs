namespace OrleansPim.Contracts.Subscribers;

/// <summary>Summarizes the entries that one software version wrote to a subscriber's ledger.</summary>
/// <param name="Release">The version, as recorded in each entry; at most 64 characters.</param>
/// <param name="Entries">The number of entries.</param>
/// <param name="FirstSequence">The sequence number of the first entry.</param>
/// <param name="FirstAt">The time of the first entry, by the clock of its writer.</param>
/// <param name="LastSequence">The sequence number of the last entry.</param>
/// <param name="LastAt">The time of the last entry, by the clock of its writer.</param>
[GenerateSerializer, Immutable, Alias("pim.ReleaseActivity")]
public readonly record struct ReleaseActivity(
    [property: Id(0)] string Release,
    [property: Id(1)] long Entries,
    [property: Id(2)] long FirstSequence,
    [property: Id(3)] DateTimeOffset FirstAt,
    [property: Id(4)] long LastSequence,
    [property: Id(5)] DateTimeOffset LastAt);
