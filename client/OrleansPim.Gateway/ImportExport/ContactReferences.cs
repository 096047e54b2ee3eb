using System.Buffers;
using System.Text;
using System.Text.RegularExpressions;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Rewrites the UID references between imported contacts: group members and related persons.</summary>
/// <remarks>
/// A contact that already exists keeps its stored UID, so references to its UID in the file must be redirected. For one import; not thread-safe.
/// </remarks>
internal sealed partial class ContactReferences
{
    private const string Urn = "urn:uuid:";

    private static readonly HashSet<string> Properties = ["MEMBER", "X-ADDRESSBOOKSERVER-MEMBER", "RELATED"];

    private readonly Dictionary<string, string> _known = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Whether a contact refers to other contacts.</summary>
    public static bool Are(VCard card) => card.Lines.Any(IsReference);

    /// <summary>Records that a contact of the file is already stored under another UID.</summary>
    public void Add(string uid, string known) => _known[NameOf(uid)] = NameOf(known);

    /// <summary>Returns the contact with its references redirected to the stored UIDs.</summary>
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

    /// <summary>The line's original name, parameters and colon, unfolded.</summary>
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
