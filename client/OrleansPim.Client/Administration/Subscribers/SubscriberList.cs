namespace OrleansPim.Client.Administration;

/// <summary>One page of subscribers, in ordinal order.</summary>
/// <param name="Subscribers">The subscriber ids, in ordinal order.</param>
/// <param name="After">The value to pass as <c>after</c> for the next page, or <see langword="null"/> on the last page.</param>
public sealed record SubscriberList(IReadOnlyList<string> Subscribers, string? After)
{
    /// <summary>The maximum page size.</summary>
    public const int MaximumLimit = 1_000;

    /// <summary>The default page size.</summary>
    public const int DefaultLimit = 100;
}
