using System.Text;
using OrleansPim.Formats.Fields;

namespace OrleansPim.Formats.Editing;

/// <summary>Edits contact groups in both of their forms: a group card that lists its members, and the <c>CATEGORIES</c> of each member.</summary>
/// <remarks>UIDs are passed as <see cref="ContactFields.BareUid"/> returns them. UIDs and group names are compared without case.</remarks>
internal static class GroupEdit
{
    /// <summary>Creates a group card in Apple's form, which DAVx5 reads too.</summary>
    public static byte[] Create(string uid, string name, IEnumerable<string> members)
    {
        var empty = $"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{uid}\r\nFN:\r\nN:\r\nX-ADDRESSBOOKSERVER-KIND:group\r\nEND:VCARD\r\n";
        return SetMembers(Rename(Encoding.UTF8.GetBytes(empty), name), members, []);
    }

    /// <summary>Renames a group card. Apple's programs repeat the name in <c>N</c>, and would show semicolons there as part of it.</summary>
    public static byte[] Rename(byte[] body, string name)
    {
        var (card, edit) = (ComponentReader.Read(body), new BodyEdit(body));
        edit.Set(card, "FN", name);
        if (card.Find("N") is { } parts)
            edit.Replace(parts, LineText.Escape(name));
        return edit.ToArray();
    }

    /// <summary>Adds members to a group card, unless it has them, and removes others.</summary>
    public static byte[] SetMembers(byte[] body, IEnumerable<string> added, IEnumerable<string> removed)
    {
        var (card, edit) = (ComponentReader.Read(body), new BodyEdit(body));
        var lines = card.Lines.Where(ContactFields.IsMember).ToLookup(line => ContactFields.BareUid(line.Value), StringComparer.OrdinalIgnoreCase);
        foreach (var line in removed.SelectMany(uid => lines[uid]))
            edit.Remove(line);
        var name = card.Find("KIND") is null ? "X-ADDRESSBOOKSERVER-MEMBER" : "MEMBER";
        foreach (var uid in added.Distinct(StringComparer.OrdinalIgnoreCase).Where(uid => !lines.Contains(uid)))
            edit.Add(card, $"{name}:{ContactFields.UidPrefix}{uid}");
        return edit.ToArray();
    }

    /// <summary>Removes categories from a contact, and then adds those that it lacks. All others stay as they are written.</summary>
    public static byte[] SetCategories(byte[] body, IEnumerable<string> added, IReadOnlyCollection<string> removed)
    {
        var (card, edit) = (ComponentReader.Read(body), new BodyEdit(body));
        var lines = card.Lines.Where(line => line.Name == "CATEGORIES").Select(line => (Line: line, Parts: LineText.EntriesOf(line))).ToList();
        var wanted = added.ToList();
        var missing = wanted.Select(name => ItemTitle.Shorten(name)).ToHashSet(StringComparer.OrdinalIgnoreCase);
        missing.ExceptWith(lines.SelectMany(line => line.Parts).Where(IsKept).Select(NameOf));
        var lacking = wanted.Where(name => missing.Remove(ItemTitle.Shorten(name))).Select(LineText.Escape).ToList();
        if (lines.Count == 0 && lacking.Count > 0)
            edit.Add(card, $"CATEGORIES:{string.Join(',', lacking)}");
        foreach (var (index, (line, parts)) in lines.Index())
        {
            var more = index == 0 ? lacking : [];
            if (more.Count == 0 && parts.All(IsKept))
                continue;
            var value = string.Join(',', parts.Where(part => IsKept(part) && NameOf(part).Length > 0).Concat(more)).ReplaceLineEndings("\\n");
            if (value.Length == 0)
                edit.Remove(line);
            else
                edit.Replace(line, value);
        }

        return edit.ToArray();

        bool IsKept(string part) => !removed.Contains(NameOf(part), StringComparer.OrdinalIgnoreCase);
    }

    /// <summary>Adds another contact's categories. If they reach the parser's limit, its lines are copied whole, so that none is lost.</summary>
    public static byte[] AddCategoriesOf(byte[] body, Component other)
    {
        if (ContactFields.Of(other).Categories is { Count: < ContactFields.MaximumCategories } all)
            return SetCategories(body, all, []);
        var (card, edit) = (ComponentReader.Read(body), new BodyEdit(body));
        foreach (var line in LinesOf(other).Except(LinesOf(card), StringComparer.Ordinal))
            edit.Add(card, line);
        return edit.ToArray();

        static IEnumerable<string> LinesOf(Component contact) =>
            contact.Lines.Where(line => line.Name == "CATEGORIES").Select(line => $"{LineHeader.Of(line)}:{line.Value}");
    }

    private static string NameOf(string written) => ItemTitle.Shorten(EscapedText.Resolve(written).Trim());
}
