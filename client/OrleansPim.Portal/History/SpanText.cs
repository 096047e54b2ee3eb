using System.Globalization;
using OrleansPim.Contracts.History;

namespace OrleansPim.Portal.History;

/// <summary>Changes as forms and addresses name them: <c>12-57-phone</c> for a span, <c>12-0</c> for a single one.</summary>
internal static class SpanText
{
    public static string Of(ChangeSpan span) => string.Create(CultureInfo.InvariantCulture, $"{span.First}-{span.Last}-{span.Author}");

    public static string Of(ChangeId change) => string.Create(CultureInfo.InvariantCulture, $"{change.Sequence}-{change.Index}");

    // The collection comes last, because the name of a folder may contain slashes.
    public static string Of(UndoPart part) => $"{part.Change}/{part.Kind}/{part.Item?.Value}/{part.Collection.Kind}/{part.Collection.Name}";

    /// <exception cref="BadHttpRequestException">It is none.</exception>
    public static UndoPart ReadPart(string? text) => text?.Split('/', 5) is [var change, var kind, var item, var collectionKind, var collection]
        && Enum.TryParse<ChangeKind>(change, out var what) && Enum.TryParse<ItemKind>(kind, out var of)
        && Enum.TryParse<CollectionKind>(collectionKind, out var home)
            ? new UndoPart(new CollectionId(home, collection), of, what, item.Length == 0 ? null : new ItemName(item))
            : throw new BadHttpRequestException("The value does not identify a preview row.");

    /// <exception cref="BadHttpRequestException">It is none.</exception>
    public static ChangeSpan ReadSpan(string? text) =>
        text?.Split('-', 3) is [var first, var last, var author] && ReadEntry(first) is { } from && ReadEntry(last) is { } to && from <= to
            ? new ChangeSpan(from, to, author.Length == 0 ? null : new DeviceId(author))
            : throw new BadHttpRequestException("The value does not identify any changes.");

    /// <exception cref="BadHttpRequestException">It is none.</exception>
    public static ChangeId ReadChange(string? text) =>
        text?.Split('-') is [var entry, var index] && ReadEntry(entry) is { } sequence && int.TryParse(index, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? new ChangeId(sequence, number)
            : throw new BadHttpRequestException("The value does not identify a change.");

    /// <returns><see langword="null"/> if it is not the number of an entry.</returns>
    public static long? ReadEntry(string text) => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var sequence) && sequence > 0 ? sequence : null;
}
