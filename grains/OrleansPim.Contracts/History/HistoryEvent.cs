namespace OrleansPim.Contracts.History;

/// <summary>What people take for one change: an entry, a restore, or like entries of one device in a row, as when it deletes 46 contacts one by one.</summary>
[GenerateSerializer, Immutable, Alias("pim.HistoryEvent")]
public sealed record HistoryEvent
{
    /// <summary>The most changes of one event that are told in detail.</summary>
    public const int MaximumSamples = 5;

    /// <summary>Its entries and their author, who is <see cref="DeviceId.Administration"/> for staff.</summary>
    [Id(0)]
    public required ChangeSpan Span { get; init; }

    /// <summary>The time of its first entry.</summary>
    [Id(1)]
    public required DateTimeOffset Began { get; init; }

    /// <summary>The time of its last entry.</summary>
    [Id(2)]
    public required DateTimeOffset At { get; init; }

    /// <summary>Whether it brought something back, or undid something.</summary>
    [Id(3)]
    public bool IsRestore { get; init; }

    /// <summary>All that it did; never empty.</summary>
    [Id(4)]
    public required IReadOnlyList<ChangeCount> Counts { get; init; }

    /// <summary>The first of its changes; none unless contents were asked for.</summary>
    [Id(5)]
    public IReadOnlyList<ChangeDetail> Samples { get; init; } = [];

    /// <summary>Whether it removed items, and all of them are there again now.</summary>
    [Id(6)]
    public bool IsBack { get; init; }

    /// <summary>The name of the imported file; <see langword="null"/> for other events, and unless contents were requested.</summary>
    [Id(7)]
    public string? FileName { get; init; }
}
