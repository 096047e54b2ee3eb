using System.Globalization;
using OrleansPim.Formats.Editing;

namespace OrleansPim.Formats.Scheduling;

/// <summary>The instances that the organizer has removed or moved. A guest's master lists them, to identify the guest's own <c>EXDATE</c> values.</summary>
/// <remarks>
/// The value is a format number and then the entries, separated by slashes. An entry is <c>R</c> (removed) or <c>M</c> (moved), and a key.
/// That of a moved instance ends with <c>=</c> and its <c>SEQUENCE</c>.
/// </remarks>
internal sealed class ReceivedExceptions
{
    public const string Property = "X-PIM-EXCEPTIONS";

    private const string Format = "1";

    /// <summary>A longer list is not kept, and counts as unknown.</summary>
    private const int MaximumEntries = 1_000;

    private readonly HashSet<string> _entries;
    private readonly ILookup<string, string> _sequences;

    private ReceivedExceptions(string[] entries) =>
        (_entries, _sequences) = ([.. entries], entries.Select(entry => entry.Split('=', 2)).ToLookup(parts => parts[0], parts => parts[^1]));

    /// <returns><see langword="null"/> if the copy has no list.</returns>
    public static ReceivedExceptions? Of(ScheduledEvent copy) =>
        copy.Master?.Component.Find(Property)?.Value.Trim().Split('/', MaximumEntries + 2) is [Format, .. { Length: <= MaximumEntries } entries]
            ? new(entries)
            : null;

    /// <summary>The value for a request with a master; <see langword="null"/> if it would be too long.</summary>
    public static string? TextOf(ScheduledEvent message) => TextOf(message.Excluded.Select(Removed).Concat(message.Overrides
        .Where(one => one.Value.IsCancelled || !message.IsAtUsualTime(one.Value))
        .Select(one => one.Value.IsCancelled ? Removed(one.Key) : $"{Moved(one.Key)}={one.Value.Sequence}")));

    /// <summary>Adds cancelled instances to the list of a copy, if it has one.</summary>
    public static void AddRemoved(BodyEdit edit, ScheduledEvent copy, IEnumerable<DateTime> keys)
    {
        if (Of(copy) is { } known)
            edit.Set(copy.Master!.Component, Property, TextOf(known._entries.Concat(keys.Select(Removed))) ?? string.Empty);
    }

    public bool IsRemoved(DateTime key) => _entries.Contains(Removed(key));

    public bool IsMoved(DateTime key) => _sequences.Contains(Moved(key));

    /// <returns><see langword="null"/> unless the instance is moved.</returns>
    public int? SequenceOfMoved(DateTime key) =>
        int.TryParse(_sequences[Moved(key)].FirstOrDefault(), NumberStyles.None, CultureInfo.InvariantCulture, out var sequence) ? sequence : null;

    private static string Removed(DateTime key) => $"R{MessageWriter.TextOf(key)}";

    private static string Moved(DateTime key) => $"M{MessageWriter.TextOf(key)}";

    private static string? TextOf(IEnumerable<string> entries) => entries.Distinct().Take(MaximumEntries + 1).ToList() is { Count: <= MaximumEntries } all
        ? string.Join('/', all.Order(StringComparer.Ordinal).Prepend(Format))
        : null;
}
