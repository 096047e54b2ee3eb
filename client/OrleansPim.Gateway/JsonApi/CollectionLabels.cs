using System.Xml;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Feeds;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Converts a collection's display name and color to and from the WebDAV properties that phones use.</summary>
internal static class CollectionLabels
{
    private static readonly PropertyName Color = PropertyName.FromExpanded(FeedSource.Colour);

    /// <returns>The properties to set. A <see langword="null"/> value removes the property.</returns>
    /// <exception cref="HttpRefusal">The name or the color is malformed.</exception>
    public static Dictionary<string, string?> Read(string? displayName, string? color)
    {
        if (displayName is not null && (displayName.Length > JsonApiLimits.DisplayNameLength || !displayName.All(IsPrintable)))
            throw HttpRefusal.BadRequest($"The displayName is limited to {JsonApiLimits.DisplayNameLength} characters, without control characters.");
        if (color is { Length: > 0 } && !(color is ['#', ..] && color.Length is 7 or 9 && color.Skip(1).All(char.IsAsciiHexDigit)))
            throw HttpRefusal.BadRequest("The color must be #RRGGBB or #RRGGBBAA.");
        var properties = new Dictionary<string, string?>(StringComparer.Ordinal);
        if (displayName is not null)
            properties[WebDavProperties.DisplayName.Expanded] = Encode(WebDavProperties.DisplayName, displayName);
        if (color is not null)
            properties[Color.Expanded] = Encode(Color, color);
        return properties;
    }

    /// <summary>The collection, with its display name and color as plain text.</summary>
    public static CollectionModel ModelOf(CollectionInfo info) => CollectionModel.Of(info) with
    {
        DisplayName = Decode(info.Properties.GetValueOrDefault(WebDavProperties.DisplayName.Expanded)),
        Color = Decode(info.Properties.GetValueOrDefault(Color.Expanded))?.Trim(),
    };

    /// <summary>The text of a stored property.</summary>
    public static string? Decode(string? stored)
    {
        try
        {
            return stored is null ? null : DeadPropertyCodec.TextOf(stored);
        }
        catch (HttpRefusal)
        {
            // The client library can store text that only looks like XML. It must not fail the listing.
            return stored;
        }
    }

    private static string? Encode(PropertyName name, string text) =>
        text.Length == 0 ? null : DeadPropertyCodec.Encode(new DavElement(name, [], [new DavText(text)], Language: string.Empty));

    // The JSON reader has already refused unpaired surrogates.
    private static bool IsPrintable(char character) => !char.IsControl(character) && (XmlConvert.IsXmlChar(character) || char.IsSurrogate(character));
}
