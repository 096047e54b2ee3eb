using System.Text;
using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Fields;
using OrleansPim.Gateway.Dav.Rfc3253Reports;
using OrleansPim.Gateway.Dav.Rfc6352CardDav;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Adds to a contact the properties that only another vCard of the same person has, and finds those on which the two differ.</summary>
/// <remarks>
/// No information is removed unless the caller names a differing property. A number, a day or a company may be replaced by a more complete form of it.
/// </remarks>
internal static class ContactMerge
{
    /// <summary>Stands for the name with all its parts among the differing properties.</summary>
    public const string Name = "FN";

    // Properties that are not merged on their own: the card's metadata, names and labels.
    private static readonly HashSet<string> OfCard =
    [
        "VERSION", "UID", "PRODID", "REV", "FN", "N", "PROFILE", "KIND",
        "X-ADDRESSBOOKSERVER-KIND", "CLIENTPIDMAP", "SORT-STRING", "X-ABSHOWAS", "X-ABLABEL", "X-ABADR",
    ];

    // The properties of which a person has one value.
    private static readonly string[] Single = ["BDAY", "PHOTO", "LOGO", "ANNIVERSARY", "GENDER", "ORG", "TITLE", "ROLE", "GEO", "TZ", "KEY", "SOUND"];

    /// <summary>Returns the contact with the missing properties added.</summary>
    /// <param name="body">The existing contact.</param>
    /// <param name="there">The existing contact, parsed from this same buffer.</param>
    /// <param name="otherBody">The other vCard, in version 3.0 or 4.0.</param>
    /// <param name="maximumLength">The longest result, in bytes.</param>
    /// <param name="taken">The properties, as <see cref="FindDiffering"/> names them, for which the other card's value wins.</param>
    /// <returns><see langword="null"/> if the other card adds nothing.</returns>
    /// <exception cref="ItemTooLargeException">The result has too many bytes or lines.</exception>
    public static byte[]? Add(ReadOnlyMemory<byte> body, VCard there, ReadOnlyMemory<byte> otherBody, int maximumLength, IEnumerable<string>? taken = null)
    {
        var (other, numbers) = (Convert(there, otherBody), new MergedNumbers());
        var replaced = Single.Where(name => SingleValues.IsFuller(other, there, name)).Concat(taken ?? []).ToHashSet(StringComparer.Ordinal);
        if (replaced.Contains(Name))
            replaced.UnionWith(["N", "SORT-STRING", "X-ABSHOWAS"]);
        var (edit, labels) = (new BodyEdit(body), new MergedLabels(there, other));
        var lacking = FindLacking(there, JoinedLines.Join(edit, there, other), replaced, numbers, labels);
        var filled = lacking.Select(line => line.Name).ToHashSet(StringComparer.Ordinal);
        var writer = new MergedLines(there, other);
        foreach (var line in there.Lines)
        {
            if (replaced.Contains(line.Name) || (IsBlank(line) && filled.Contains(line.Name)))
                edit.Remove(line);
            else if (labels.FindLabelled(line) is not null)
                edit.Replace(line, writer.WriteOwn(Complete(line)));
            else if (numbers.FindFuller(line) is { } fuller)
                edit.Replace(line, ContactValue.ValueFor(line, ContactValue.TextOf(fuller)));
        }

        // Version 3.0 requires the name in parts.
        if (replaced.Contains(Name) && !filled.Contains("N"))
            lacking.Add(new ContentLine(string.Empty, "N", [], ";;;;"u8.ToArray(), default));
        var merged = Append(edit.ToArray(), writer.WriteOthers(lacking.Select(Complete)));
        ItemTooLargeException.ThrowIfTooManyLines(merged);
        return body.Span.SequenceEqual(merged) ? null : merged.Length <= maximumLength ? merged : throw new ItemTooLargeException(maximumLength);

        ContentLine Complete(ContentLine line)
        {
            var labelled = labels.FindLabelled(line) ?? line;
            if (numbers.FindFuller(line) is not { } fuller)
                return labelled;
            var value = Encoding.UTF8.GetBytes(ContactValue.ValueFor(line, ContactValue.TextOf(fuller)));
            return new ContentLine(labelled.Group, line.Name, labelled.Parameters, value, default);
        }
    }

    /// <summary>The single-valued properties, and <see cref="Name"/>, for which the other card has a value that <see cref="Add"/> would leave out.</summary>
    /// <exception cref="ItemTooLargeException">The other card has too many lines in the contact's version.</exception>
    public static List<string> FindDiffering(VCard there, ReadOnlyMemory<byte> otherBody)
    {
        var other = Convert(there, otherBody);
        var differing = Single.Where(name => SingleValues.Differ(there, other, name)).ToList();
        if (SingleValues.HasOtherName(other, there))
            differing.Insert(0, Name);
        return differing;
    }

    /// <summary>The other card in the version of the contact.</summary>
    public static ReadOnlyMemory<byte> InVersionOf(VCard there, ReadOnlyMemory<byte> otherBody)
    {
        IBodySelection version = there.Version == "4.0" ? NewerVCard.Instance : OlderVCard.ForStoring;
        return version.Apply(otherBody)!.Value;
    }

    private static VCard Convert(VCard there, ReadOnlyMemory<byte> otherBody)
    {
        var converted = InVersionOf(there, otherBody);
        ItemTooLargeException.ThrowIfTooManyLines(converted.Span);
        return VCard.Read(converted);
    }

    private static List<ContentLine> FindLacking(VCard there, List<ContentLine> others, HashSet<string> replaced, MergedNumbers numbers, MergedLabels labels)
    {
        foreach (var line in there.Lines.Where(line => line.Name == "TEL"))
            numbers.Add(line, isOwn: true);
        var known = there.Lines.DistinctBy(KeyOf).ToDictionary(KeyOf, StringComparer.Ordinal);
        foreach (var line in there.Lines)
            labels.AddOwn(line, FirstOf(line));
        var names = there.Lines.Where(ContactFields.SaysSomething).Select(line => line.Name).ToHashSet(StringComparer.Ordinal);
        return others.FindAll(IsLacking);

        bool IsLacking(ContentLine line)
        {
            if (!ContactFields.SaysSomething(line) && line.Name != Name)
                return false;
            if (replaced.Contains(line.Name))
                return true;
            if (OfCard.Contains(line.Name) || (Single.Contains(line.Name) && names.Contains(line.Name)))
                return false;
            var isNew = line.Name == "TEL" ? numbers.Add(line, isOwn: false) : known.TryAdd(KeyOf(line), line);
            var needsLine = labels.AddOther(line, FirstOf(line));
            return isNew || needsLine;
        }

        ContentLine FirstOf(ContentLine line) => line.Name == "TEL" ? numbers.FirstOf(line) : known[KeyOf(line)];
    }

    /// <summary>Whether a line is empty and would hide an added value, because clients show only the first property of its name.</summary>
    private static bool IsBlank(ContentLine line) =>
        (Single.Contains(line.Name) || JoinedLines.Names.Contains(line.Name)) && !ContactFields.SaysSomething(line);

    private static byte[] Append(ReadOnlySpan<byte> body, byte[] lines)
    {
        // The last line is END:VCARD, in upper or lower case.
        var end = body.TrimEnd(" \t\r\n"u8).LastIndexOf((byte)'\n') + 1;
        return [.. body[..end], .. lines, .. body[end..]];
    }

    private static string KeyOf(ContentLine line) => $"{line.Name}:{(line.Name == "EMAIL" ? line.Text.Trim().ToUpperInvariant() : line.Text.Trim(' ', ';'))}";
}
