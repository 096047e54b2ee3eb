using System.Globalization;
using System.Text.RegularExpressions;

namespace OrleansPim.Silo.Security.Audit;

/// <summary>A position in the audit log with its hash, which can later prove that the log was altered or truncated.</summary>
/// <param name="Number">The number of the newest entry.</param>
/// <param name="Hash">Its hash, which depends on all before it.</param>
internal sealed partial record AuditCheckpoint(long Number, string Hash)
{
    /// <summary>Parses a checkpoint.</summary>
    /// <returns>The checkpoint; <see langword="null"/> if the text is invalid.</returns>
    public static AuditCheckpoint? Find(string text) => Pattern().Match(text) is { Success: true } match
        && long.TryParse(match.Groups[1].ValueSpan, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        ? new AuditCheckpoint(number, match.Groups[2].Value)
        : null;

    /// <summary>Formats the checkpoint as <c>NUMBER:HASH</c>.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Number}:{Hash}");

    [GeneratedRegex(@"^([0-9]{1,18}):([0-9a-f]{64})\s*\z")]
    private static partial Regex Pattern();
}
