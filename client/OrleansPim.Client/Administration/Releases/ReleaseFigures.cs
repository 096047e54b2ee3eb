namespace OrleansPim.Client.Administration;

/// <summary>The entries that one service version wrote to a subscriber's ledger.</summary>
/// <param name="Release">The version's self-reported name.</param>
/// <param name="Entries">The number of entries.</param>
/// <param name="FirstSequence">The sequence number of the first entry.</param>
/// <param name="FirstAt">The time of the first entry, by the writer's clock.</param>
/// <param name="LastSequence">The sequence number of the last entry.</param>
/// <param name="LastAt">The time of the last entry, by the writer's clock.</param>
public sealed record ReleaseFigures(
    string Release, long Entries, long FirstSequence, DateTimeOffset FirstAt, long LastSequence, DateTimeOffset LastAt);
