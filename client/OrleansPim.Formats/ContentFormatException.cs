namespace OrleansPim.Formats;

/// <summary>The exception that is thrown when a body is not a valid vCard or calendar object.</summary>
/// <param name="message">A description of the problem, with the line number where known. It must not include the body's contents.</param>
/// <param name="rule">The kind of rule that the body violates.</param>
public sealed class ContentFormatException(string message, ContentRule rule = ContentRule.Syntax) : Exception(message)
{
    private const int MaximumShownLength = 60;

    /// <summary>Gets the kind of rule that the body violates.</summary>
    public ContentRule Rule { get; } = rule;

    /// <summary>Gets the malformed text, or <see langword="null"/> if no single text is at fault. Show it only to the body's owner.</summary>
    public string? Line { get; init; }

    /// <summary>Whether the body is well formed, and only beyond a limit.</summary>
    internal bool IsTooLarge { get; init; }

    /// <summary>Gets a description of the problem for the body's owner, including the malformed text.</summary>
    public string Explanation => string.IsNullOrWhiteSpace(Line) ? Message
        : $"{Message} It says \"{(Line.Length <= MaximumShownLength ? Line.Trim() : $"{Line[..MaximumShownLength].Trim()}…")}\".";
}
