namespace OrleansPim.Client.Administration;

/// <summary>A mass deletion that can be undone.</summary>
/// <param name="Device">The device that deleted the items.</param>
/// <param name="Kind">The collection's kind.</param>
/// <param name="Collection">The collection's name.</param>
/// <param name="At">The time the deletion began.</param>
/// <param name="Items">The number of items deleted.</param>
/// <param name="OutOf">The number of items before the deletion.</param>
/// <param name="Before">The newest entry before the deletion.</param>
public sealed record MassDeletionFigures(
    string Device, string Kind, string Collection, DateTimeOffset At, int Items, int OutOf, long Before);
