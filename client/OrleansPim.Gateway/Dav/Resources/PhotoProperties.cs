using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Photos;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Resources;

/// <summary>The properties of photos that extend RFC 4918, in the service's own namespace.</summary>
internal static class PhotoProperties
{
    /// <summary><c>{urn:orleanspim}taken-at</c>: the <see cref="PhotoDate"/>, if the photo has one.</summary>
    public static readonly PropertyName TakenAt = new(XmlNamespaces.Pim, "taken-at");

    public static IReadOnlyList<LiveProperty> All { get; } =
    [
        new(TakenAt, static (resource, _) => resource.Item is { } item && PhotoDate.Of(item) is not null,
            static (resource, _, output) => output.Text(PhotoDate.Of(resource.Item!)!)),
    ];
}
