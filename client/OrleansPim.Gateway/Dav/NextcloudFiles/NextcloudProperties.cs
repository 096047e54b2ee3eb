using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.NextcloudFiles;

/// <summary>The properties and response headers that Nextcloud's apps need. Only a <see cref="FilesMount"/> has them.</summary>
internal static class NextcloudProperties
{
    private const string OwnCloud = "http://owncloud.org/ns", Nextcloud = "http://nextcloud.org/ns";

    /// <summary>The prefixes of their namespaces. The iOS app finds an element by its prefix.</summary>
    public static ReadOnlySpan<byte> Declarations => " xmlns:oc=\"http://owncloud.org/ns\" xmlns:nc=\"http://nextcloud.org/ns\""u8;

    public static IReadOnlyList<LiveProperty> All { get; } =
    [
        Of("id", static (resource, context, output) => output.Raw(IdOf(context.Subscriber, PathOf(resource)))),
        Of("fileid", static (resource, context, output) => output.Number(NumberOf(context.Subscriber, PathOf(resource)))),
        Of("permissions", static (resource, context, output) => output.Raw(PermissionsOf(resource, context.Mount!.Device.Scope))),
        Of("owner-id", static (_, context, output) => output.Text(FilesMount.UserOf(context.Subscriber))),
        Of("size", static (resource, _, output) => output.Number(resource.Item!.Length), static resource => resource.Item is not null),
        Of(
            "checksums",
            static (resource, _, output) => output.Raw($"<oc:checksum>{ChecksumHeader.Prefix}{resource.Item!.Content!.Sha256}</oc:checksum>"),
            static resource => resource.Item?.Content is not null),

        // After a loss, the epoch is new. The desktop app then uploads the files that the listing lacks, instead of deleting them.
        Of("data-fingerprint", static (_, context, output) => output.Raw($"{context.Info!.Epoch:N}"), static resource => resource.Collection is not null),

        // The Android app asks for a thumbnail of each file unless it is told not to.
        new(new PropertyName(Nextcloud, "has-preview"), IsMounted, static (_, _, output) => output.Raw("false"u8), "nc"),
    ];

    /// <summary>The ETag of a folder, without quotes. It changes with everything below the folder, and no value is reused, even after a data loss.</summary>
    public static string TagOf(SubscriberInfo info, CollectionInfo folder) =>
        string.Create(CultureInfo.InvariantCulture, $"{info.Epoch:N}-{folder.Sequence}");

    /// <summary>Adds the headers by which an app records the file or folder that it has just stored.</summary>
    public static void WriteHeaders(DavCall call)
    {
        var response = call.Http.Response;
        response.Headers["OC-FileId"] = IdOf(call.Path.Owner, (call.Path.Kind == DavPathKind.Item ? call.Path.AsFolder : call.Path.Collection).Name);
        if (response.Headers.ETag is { Count: > 0 } tag)
            response.Headers["OC-ETag"] = tag;
    }

    private static LiveProperty Of(string local, Action<DavResource, PropertyContext, Utf8XmlWriter> write, Func<DavResource, bool>? has = null) =>
        new(new PropertyName(OwnCloud, local), (resource, context) => IsMounted(resource, context) && has?.Invoke(resource) != false, write, "oc");

    private static bool IsMounted(DavResource resource, PropertyContext context) => context.Mount is not null && resource.Holds == CollectionKind.Photos;

    private static string PathOf(DavResource resource) =>
        resource.Item is { } item ? $"{item.Collection.Name}/{item.Name.Value}".TrimStart('/') : resource.Collection!.Id.Name;

    // An item has no identity besides its path. An id that came from its bytes would be shared by copies, and the apps keep one file for each id.
    private static long NumberOf(SubscriberId owner, string path) =>
        (long)(BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes($"{owner.Value}/{path}"))) >> 2) + 1;

    private static string IdOf(SubscriberId owner, string path) => string.Create(CultureInfo.InvariantCulture, $"{NumberOf(owner, path):D8}ocpim");

    // G: read. N, V: rename and move. C, K: add files and folders. D: delete. W: replace.
    private static string PermissionsOf(DavResource resource, DeviceScope scope) => (resource.Item, scope) switch
    {
        (null, DeviceScope.AddPhotos) => "GNVCK",
        (null, _) => "GDNVCK",
        (_, DeviceScope.AddPhotos) => "GNV",
        _ => "GDNVW",
    };
}
