namespace OrleansPim.Formats;

/// <summary>A body is no valid vCard or calendar object.</summary>
/// <param name="message">What is wrong, with the line where known; no contents.</param>
/// <param name="rule">Which kind of rule it breaks.</param>
public sealed class ContentFormatException(string message, ContentRule rule = ContentRule.Syntax) : Exception(message)
{
    private const int MaximumShownLength = 60;

    /// <summary>Which kind of rule the body breaks.</summary>
    public ContentRule Rule { get; } = rule;

    /// <summary>The text that is malformed, for its owner only; <see langword="null"/> if it is no single one.</summary>
    public string? Line { get; init; }

    /// <summary>Whether the body is well formed, and only beyond a limit.</summary>
    internal bool IsTooLarge { get; init; }

    /// <summary>What is wrong and where, as its owner is told: with the text itself.</summary>
    public string Explanation => string.IsNullOrWhiteSpace(Line) ? Message
        : $"{Message} It says \"{(Line.Length <= MaximumShownLength ? Line.Trim() : $"{Line[..MaximumShownLength].Trim()}…")}\".";
}
