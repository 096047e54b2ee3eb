namespace OrleansPim.Client.Fields;

/// <summary>A day whose year may be unknown.</summary>
/// <param name="Year">The year, or null.</param>
/// <param name="Month">The month, from 1.</param>
/// <param name="Day">The day of the month, from 1.</param>
public sealed record ContactDate(int? Year, int Month, int Day);
