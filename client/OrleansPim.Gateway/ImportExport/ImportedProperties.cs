using System.Text;
using System.Xml;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Validates an archive's WebDAV properties like those that a phone sets, because listings include them as XML.</summary>
internal static class ImportedProperties
{
    private static readonly PropertyName Update = PropertyName.Dav("propertyupdate");
    private static readonly PropertyName Set = PropertyName.Dav("set");

    /// <returns>Those that can be set, and the names of the others.</returns>
    public static (Dictionary<string, string?> Values, IReadOnlyList<string> Refused) Read(
        IReadOnlyDictionary<string, string> properties, DavPathKind kind = DavPathKind.Collection)
    {
        var elements = new List<DavElement>();
        var refused = new List<string>();
        foreach (var (name, value) in properties)
        {
            if (ElementOf(PropertyName.FromExpanded(name), value) is { } element)
                elements.Add(element);
            else
                refused.Add(name);
        }
        var update = PropertyUpdate.Read(Nest(Update, Nest(Set, Nest(PropertySelection.Prop, [.. elements]))), isCreation: false, kind);
        refused.AddRange(elements.Select(element => element.Name.Expanded).Where(name => !update.Values.ContainsKey(name)));
        return (update.Values, refused);
    }

    /// <summary>Splits properties into groups that each fit into one change. Several requests may have set more than one change can hold.</summary>
    public static IEnumerable<IReadOnlyDictionary<string, string?>> Split(IEnumerable<KeyValuePair<string, string?>> properties)
    {
        const int MaximumBytes = ChangeRequest.MaximumStoredBytes / 2;
        var (part, bytes) = (new Dictionary<string, string?>(StringComparer.Ordinal), 0);
        foreach (var (name, value) in properties)
        {
            var length = Encoding.UTF8.GetByteCount(name) + Encoding.UTF8.GetByteCount(value ?? string.Empty);
            if (part.Count == PutCollectionProperties.MaximumCount || (part.Count > 0 && bytes + length > MaximumBytes))
            {
                yield return part;
                (part, bytes) = (new Dictionary<string, string?>(StringComparer.Ordinal), 0);
            }
            part.Add(name, value);
            bytes += length;
        }
        if (part.Count > 0)
            yield return part;
    }

    /// <returns><see langword="null"/> if the name or the value is not valid as an XML property.</returns>
    private static DavElement? ElementOf(PropertyName name, string? value)
    {
        if (!name.IsElement || value is null)
            return null;
        try
        {
            if (!value.StartsWith('<'))
                return new DavElement(name, [], [new DavText(XmlConvert.VerifyXmlChars(value))], string.Empty);
            var element = XmlRequestReader.Read(Encoding.UTF8.GetBytes(value));
            return element.Name == name ? element : null;
        }
        catch (Exception exception) when (exception is XmlException or HttpRefusal)
        {
            return null;
        }
    }

    private static DavElement Nest(PropertyName name, params DavNode[] content) => new(name, [], content, string.Empty);
}
