using System.Buffers;
using System.Text;
using System.Text.RegularExpressions;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>What contacts of one import say of each other by their UIDs: who is in a group, and whose sister somebody is.</summary>
/// <remarks>
/// Somebody who is there already keeps the UID that phones know, so whatever speaks of them by the file's has to follow. For one import; not thread-safe.
/// </remarks>
internal sealed partial class ContactReferences
{
    private const string Urn = "urn:uuid:";

    private static readonly HashSet<string> Properties = ["MEMBER", "X-ADDRESSBOOKSERVER-MEMBER", "RELATED"];

    private readonly Dictionary<string, string> _known = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Whether a contact speaks of others.</summary>
    public static bool Are(VCard card) => card.Lines.Any(IsReference);

    /// <summary>Notes down that a person of the file is there under another UID.</summary>
    public void Add(string uid, string known) => _known[NameOf(uid)] = NameOf(known);

    /// <summary>Writes a contact with the UIDs under which the others are there.</summary>
    public byte[] Follow(byte[] body)
    {
        var card = ComponentReader.Read(body);
        if (!card.Lines.Any(line => IsReference(line) && _known.ContainsKey(NameOf(line.Value))))
            return body;
        var output = new ArrayBufferWriter<byte>(body.Length);
        ContentLineWriter.WriteSource(output, card.Begin);
        foreach (var line in card.Lines)
        {
            if (IsReference(line) && _known.GetValueOrDefault(NameOf(line.Value)) is { } known)
                ContentLineWriter.WriteFolded(output, $"{HeaderOf(line)}{Urn}{known}");
            else
                ContentLineWriter.WriteSource(output, line);
        }

        ContentLineWriter.WriteSource(output, card.End!);
        return output.WrittenSpan.ToArray();
    }

    /// <summary>All that stands before the value, as it was written.</summary>
    private static string HeaderOf(ContentLine line)
    {
        var source = Fold().Replace(Encoding.UTF8.GetString(line.Source.Span), string.Empty).TrimEnd('\r', '\n');
        return source[..^line.Value.Length];
    }

    [GeneratedRegex(@"\r?\n[ \t]")]
    private static partial Regex Fold();

    private static bool IsReference(ContentLine line) => Properties.Contains(line.Name) && line.Value.TrimStart().StartsWith(Urn, StringComparison.OrdinalIgnoreCase);

    private static string NameOf(string uid) => uid.Trim() is var name && name.StartsWith(Urn, StringComparison.OrdinalIgnoreCase) ? name[Urn.Length..] : name;
}
