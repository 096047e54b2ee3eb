using System.Globalization;
using System.Text.RegularExpressions;

namespace OrleansPim.Silo.Security.Audit;

/// <summary>How far the trail reached at some time: enough to prove later that it was changed or cut.</summary>
/// <param name="Number">The newest order.</param>
/// <param name="Hash">Its hash, which depends on all before it.</param>
internal sealed partial record AuditCheckpoint(long Number, string Hash)
{
    /// <summary>Reads what somebody wrote down.</summary>
    /// <returns>The mark; <see langword="null"/> if this is none.</returns>
    public static AuditCheckpoint? Find(string text) => Pattern().Match(text) is { Success: true } match
        && long.TryParse(match.Groups[1].ValueSpan, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        ? new AuditCheckpoint(number, match.Groups[2].Value)
        : null;

    /// <summary>As people write it down.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Number}:{Hash}");

    [GeneratedRegex(@"^([0-9]{1,18}):([0-9a-f]{64})\s*\z")]
    private static partial Regex Pattern();
}
