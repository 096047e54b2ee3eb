namespace OrleansPim.Contracts.Feeds;

/// <summary>A calendar that is generated on demand and never stored: the birthdays of contacts, or a fetched external calendar.</summary>
[GenerateSerializer, Immutable, Alias("pim.Feed")]
public sealed record Feed
{
    /// <summary>The maximum number of external calendars per subscriber.</summary>
    public const int MaximumCount = 12;

    /// <summary>The maximum length of <see cref="Source"/>, in characters.</summary>
    public const int MaximumSourceLength = 2_000;

    private const string Prefix = "feed-";

    /// <summary>Gets the address of the birthday calendar.</summary>
    public static CollectionId Birthdays { get; } = new(CollectionKind.Calendar, Prefix + "birthdays");

    /// <summary>Gets the address of the feed in the subscriber's home.</summary>
    [Id(0)]
    public required CollectionId Id { get; init; }

    /// <summary>Gets the URL of an external calendar, which may contain a password, or <see langword="null"/> for the birthday calendar.</summary>
    [Id(1)]
    public string? Source { get; init; }

    /// <summary>Gets a value indicating whether the feed appears in the subscriber's home.</summary>
    [Id(2)]
    public required bool IsOn { get; init; }

    /// <summary>Gets the properties, such as name and colour, as in <see cref="CollectionInfo.Properties"/>.</summary>
    [Id(3)]
    public required IReadOnlyDictionary<string, string> Properties { get; init; }

    /// <summary>Gets the settings of the feed.</summary>
    [Id(4)]
    public required FeedSettings Settings { get; init; }

    /// <summary>Gets the time when the feed was added.</summary>
    [Id(5)]
    public required DateTimeOffset AddedAt { get; init; }

    /// <summary>Gets the newest fetch that a gateway has reported, or <see langword="null"/> if there is none.</summary>
    [Id(6)]
    public FeedReading? Reading { get; init; }

    /// <summary>Returns the address of the external calendar that a request adds.</summary>
    public static CollectionId AddressOf(RequestId request) => new(CollectionKind.Calendar, $"{Prefix}{request.Value:N}");

    /// <summary>Determines whether an address is reserved for feeds.</summary>
    public static bool IsAddress(CollectionId id) => id == Birthdays
        || (id is { Kind: CollectionKind.Calendar, Name: { } name } && name.StartsWith(Prefix, StringComparison.Ordinal)
            && Guid.TryParseExact(name.AsSpan(Prefix.Length), "N", out _));

    /// <summary>Returns a string that omits the source, to keep it out of logs.</summary>
    public override string ToString() => $"Feed {{ Id = {Id} }}";
}
