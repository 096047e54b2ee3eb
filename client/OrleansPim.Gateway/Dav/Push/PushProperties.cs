using System.Runtime.CompilerServices;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Push;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Push;

/// <summary>The properties by which a client finds that a collection offers WebDAV-Push.</summary>
/// <remarks>No answer binds a prefix for their namespace at its root: each binds <c>x</c> itself.</remarks>
internal static class PushProperties
{
    // A listing has the same key for each collection, and it costs a multiplication on the curve.
    private static readonly ConditionalWeakTable<PropertyContext, string> PublicKeys = [];

    public static IReadOnlyList<LiveProperty> All { get; } =
    [
        new(Named("transports"), Has, WriteTransports),
        new(Named("topic"), Has, (resource, context, output) => output.Text(KeysOf(context).TopicOf(resource.Collection!.Id))),
        new(Named("supported-triggers"), Has, (_, _, output) => output.Raw("<x:content-update><d:depth>1</d:depth></x:content-update>"u8)),
    ];

    public static PropertyName Named(string local) => new(PushSender.Namespace, local);

    /// <summary>Whether the changes of a collection are commits in a ledger, the subscriber's own or another's. Photos are not told of.</summary>
    public static bool IsOffered(CollectionId id, CollectionOrigin? origin) => id.Kind != CollectionKind.Photos && (origin is null || ShareId.Of(id) is not null);

    private static bool Has(DavResource resource, PropertyContext context) => resource.Collection is { } collection && IsOffered(collection.Id, collection.Origin);

    private static PushKeys KeysOf(PropertyContext context) => PushKeys.Of(context.Options.SyncTokenKey, context.Subscriber);

    private static void WriteTransports(DavResource resource, PropertyContext context, Utf8XmlWriter output)
    {
        output.Raw("<x:web-push><x:vapid-public-key type=\"p256ecdsa\">"u8);
        output.Text(PublicKeys.GetValue(context, static one => KeysOf(one).PublicKey()));
        output.Raw("</x:vapid-public-key></x:web-push>"u8);
    }
}
