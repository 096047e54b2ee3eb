namespace OrleansPim.Contracts.Feeds;

/// <summary>
/// Changes a feed. Properties that are <see langword="null"/> are left unchanged. The change adds the birthday calendar when it is first switched, and an
/// external calendar if <see cref="Source"/> is set.
/// </summary>
[GenerateSerializer, Immutable, Alias("pim.PutFeed")]
public sealed record PutFeed : FeedChange
{
    /// <summary>Gets the address of the feed; see <see cref="Feed.Id"/>.</summary>
    [Id(0)]
    public required CollectionId Id { get; init; }

    /// <summary>Gets the URL of a new external calendar.</summary>
    [Id(1)]
    public string? Source { get; init; }

    /// <summary>Gets a value indicating whether the feed appears in the subscriber's home. A new feed does.</summary>
    [Id(2)]
    public bool? IsOn { get; init; }

    /// <summary>Gets the properties to set. A <see langword="null"/> value removes the property.</summary>
    [Id(3)]
    public IReadOnlyDictionary<string, string?>? Properties { get; init; }

    /// <summary>Gets the new settings, which replace all existing ones.</summary>
    [Id(4)]
    public FeedSettings? Settings { get; init; }

    /// <summary>Gets a fetch to record. It is ignored unless it is newer than the recorded one.</summary>
    [Id(5)]
    public FeedReading? Reading { get; init; }

    /// <summary>Returns a string that omits the source, to keep it out of logs.</summary>
    public override string ToString() => $"PutFeed {{ Id = {Id} }}";
}
