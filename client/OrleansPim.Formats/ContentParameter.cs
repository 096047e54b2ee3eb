namespace OrleansPim.Formats;

/// <summary>One parameter of a content line.</summary>
/// <param name="Name">The parameter name, in upper case.</param>
/// <param name="Values">The values, without quotes.</param>
public sealed record ContentParameter(string Name, IReadOnlyList<string> Values);
