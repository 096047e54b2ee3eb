namespace OrleansPim.Contracts.History;

/// <summary>Asks for one page of what happened, newest first.</summary>
[GenerateSerializer, Immutable, Alias("pim.HistoryRequest")]
public sealed record HistoryRequest
{
    /// <summary>The most events of one page.</summary>
    public const int MaximumLimit = 100;

    /// <summary>The longest text that is searched for, in characters.</summary>
    public const int MaximumTextLength = 100;

    /// <summary>Only changes before this entry, as given by <see cref="HistoryPage.Earlier"/>; <see langword="null"/> for the newest.</summary>
    /// <remarks>An event that continues beyond the entry is cut there.</remarks>
    [Id(0)]
    public long? Before { get; init; }

    /// <summary>Only events that end after this entry.</summary>
    [Id(1)]
    public long After { get; init; }

    /// <summary>Only events up to this time, for which the whole history is read; counts for the first page alone.</summary>
    [Id(2)]
    public DateTimeOffset? Until { get; init; }

    /// <summary>Only those of this author.</summary>
    [Id(3)]
    public DeviceId? Author { get; init; }

    /// <summary>Only those that removed items.</summary>
    [Id(4)]
    public bool OnlyRemovals { get; init; }

    /// <summary>Only changes of items in whose name or title this stands, in any case; each is an event of its own.</summary>
    [Id(5)]
    public string? Text { get; init; }

    /// <summary>1 to <see cref="MaximumLimit"/>; default 30.</summary>
    [Id(6)]
    public int Limit { get; init; } = 30;

    /// <summary>Whether events have <see cref="HistoryEvent.Samples"/>; otherwise nothing of any item is told.</summary>
    [Id(7)]
    public bool WithContents { get; init; }
}
