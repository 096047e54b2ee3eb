using System.Collections.Frozen;
using System.Text;
using OrleansPim.Gateway.Dav.NextcloudFiles;
using OrleansPim.Gateway.Dav.Push;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc3744Principals;
using OrleansPim.Gateway.Dav.Rfc4791CalDav;
using OrleansPim.Gateway.Dav.Rfc4918Locking;
using OrleansPim.Gateway.Dav.Rfc6352CardDav;
using OrleansPim.Gateway.Dav.Rfc6578Sync;
using OrleansPim.Gateway.Dav.Rfc6638Scheduling;
using OrleansPim.Gateway.Dav.Sharing;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc4918WebDav;

/// <summary>A WebDAV property whose value the server computes.</summary>
/// <param name="name">The property's name. A namespace without a predefined prefix is bound to <c>x</c>.</param>
/// <param name="has">Whether a resource has it.</param>
/// <param name="write">Writes the content of the property's element.</param>
/// <param name="bound">The namespace prefix, if only responses that can contain this property declare it.</param>
internal sealed class LiveProperty(
    PropertyName name, Func<DavResource, PropertyContext, bool> has, Action<DavResource, PropertyContext, Utf8XmlWriter> write, string? bound = null)
{
    private readonly byte[] _start = Encoding.UTF8.GetBytes(
        (bound ?? XmlNamespaces.PrefixOf(name.Namespace)) is { } prefix ? $"<{prefix}:{name.Local}>" : $"<x:{name.Local} xmlns:x=\"{name.Namespace}\">");
    private readonly byte[] _end = Encoding.UTF8.GetBytes($"</{bound ?? XmlNamespaces.PrefixOf(name.Namespace) ?? "x"}:{name.Local}>");

    public PropertyName Name { get; } = name;

    /// <summary>Whether <c>allprop</c> includes the property. That is true only for properties of RFC 4918.</summary>
    public bool IsInAllProperties { get; init; }

    /// <summary>Whether a client may set it, which replaces the server's value.</summary>
    public bool IsSettable { get; init; }

    public bool Has(DavResource resource, PropertyContext context) => has(resource, context);

    /// <summary>Writes the whole element.</summary>
    public void Write(DavResource resource, PropertyContext context, Utf8XmlWriter output)
    {
        output.Raw(_start);
        write(resource, context, output);
        output.Raw(_end);
    }
}

/// <summary>The registry of all live properties.</summary>
internal static class LiveProperties
{
    public static FrozenDictionary<PropertyName, LiveProperty> All { get; } = new[]
    {
        WebDavProperties.All, PrincipalProperties.All, LockProperties.All, SyncProperties.All, CardDavProperties.All, CalDavProperties.All, PhotoProperties.All,
        ShareProperties.All,
        PushProperties.All,
        SchedulingProperties.All,
        NextcloudProperties.All,
    }.SelectMany(family => family).ToFrozenDictionary(property => property.Name);
}
