using System.Globalization;
using System.Text.Json;
using System.Xml;
using System.Xml.Linq;
using OrleansPim.Silo.Rollouts.Trials;

namespace OrleansPim.Silo.Rollouts.Gateways;

/// <summary>Lists what a device relies on in a trial's result, as values by their paths. It knows HTTP, JSON and WebDAV, and no feature. Pure.</summary>
/// <remarks>
/// The new version must have every value of the old one, and may have more. So an added field or property is no difference, but an added element of a list
/// is, because each list has its length as a value. A path is the part's name for a report, then a bar, then a rest that may have content.
/// </remarks>
internal static class ResponseValues
{
    private static readonly XNamespace Dav = "DAV:";
    private static readonly XmlReaderSettings Xml = new() { DtdProcessing = DtdProcessing.Prohibit };

    public static Dictionary<string, string> Of(TrialResult result)
    {
        var values = new Dictionary<string, string> { ["whether something changes"] = result.Change is null ? "no" : "yes" };
        if (result.Change is { } change)
        {
            foreach (var (path, value) in change)
                values[$"the change ({path})"] = value;
            return values;
        }

        values["the status"] = result.Status.ToString(CultureInfo.InvariantCulture);
        if (result.Status >= StatusCodes.Status400BadRequest || result.MediaType == "text/html")
            return values;
        if (result.ETag is { } tag)
            values["the ETag"] = tag;
        if (result.Location is { } location)
            values["the location"] = location.Split('?', '#')[0];
        if (!TryAddStructure(values, result))
            values["the body"] = CallValues.Hash(result.Body);
        return values;
    }

    /// <summary>The name of a value's part, which has none of the subscriber's content.</summary>
    public static string PartOf(string path) => path.Split('|')[0];

    private static bool TryAddStructure(Dictionary<string, string> values, TrialResult result)
    {
        try
        {
            if (result.MediaType?.EndsWith("json", StringComparison.Ordinal) == true)
                AddJson(values, "the body|", JsonElement.Parse(result.Body));
            else if (result.MediaType?.EndsWith("xml", StringComparison.Ordinal) == true)
                AddXml(values, "the body|", ReadXml(result.Body));
            else
                return false;
            return true;
        }
        catch (Exception exception) when (exception is JsonException or XmlException)
        {
            // A stored file may have such a media type, and any content.
            return false;
        }
    }

    private static XElement ReadXml(byte[] body)
    {
        using var reader = XmlReader.Create(new MemoryStream(body), Xml);
        var root = XElement.Load(reader, LoadOptions.PreserveWhitespace);
        const int MaximumDepth = 32;
        return root.Descendants().Any(element => element.Ancestors().Skip(MaximumDepth).Any()) ? throw new XmlException("It is nested too deeply.") : root;
    }

    private static void AddJson(Dictionary<string, string> values, string path, JsonElement value)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Object:
                values[path] = "object";
                foreach (var field in value.EnumerateObject())
                    AddJson(values, $"{path}/{field.Name}", field.Value);
                break;
            case JsonValueKind.Array:
                values[path] = $"{value.GetArrayLength()} elements";
                foreach (var (index, element) in value.EnumerateArray().Index())
                    AddJson(values, $"{path}/{index}", element);
                break;
            default:
                values[path] = $"{value.ValueKind} {value}";
                break;
        }
    }

    private static void AddXml(Dictionary<string, string> values, string path, XElement element)
    {
        values[path] = element.HasElements ? string.Empty : element.Value.Trim(' ');
        foreach (var attribute in element.Attributes().Where(attribute => !attribute.IsNamespaceDeclaration))
            values[$"{path}@{attribute.Name}"] = attribute.Value;
        if (element.Name == Dav + "multistatus")
            values[$"{path}#members"] = element.Elements(Dav + "response").Count().ToString(CultureInfo.InvariantCulture);
        foreach (var same in ChildrenOf(element).GroupBy(NameOf))
        {
            values[$"{path}/{same.Key}#"] = same.Count().ToString(CultureInfo.InvariantCulture);
            foreach (var (index, child) in same.Index())
                AddXml(values, $"{path}/{same.Key}/{index}", child);
        }
    }

    // The members of a multistatus have no order.
    private static string NameOf(XElement element) =>
        element.Name == Dav + "response" ? $"member {element.Element(Dav + "href")?.Value}" : element.Name.ToString();

    // A member's properties are grouped by their status. One that is not found may be supported later, and locks are in one gateway's memory.
    private static IEnumerable<XElement> ChildrenOf(XElement element)
    {
        foreach (var child in element.Elements())
        {
            if (child.Name != Dav + "propstat")
            {
                yield return child;
                continue;
            }

            if (child.Element(Dav + "status")?.Value.Contains(" 200", StringComparison.Ordinal) != true)
                continue;
            foreach (var property in child.Elements(Dav + "prop").Elements().Where(property => property.Name != Dav + "lockdiscovery"))
                yield return property;
        }
    }
}
