using System.Runtime.CompilerServices;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Requests.Xml;
using OrleansPim.Outbound.Push;

namespace OrleansPim.Gateway.Dav.Push;

/// <summary>The properties by which a client finds that a collection offers WebDAV-Push.</summary>
/// <remarks>The root element of a response does not declare their namespace, so each property declares the prefix <c>x</c> itself.</remarks>
internal static class PushProperties
{
    // Cached per request: all collections in a listing have the same key, and deriving it costs an elliptic curve multiplication.
    private static readonly ConditionalWeakTable<PropertyContext, string> PublicKeys = [];

    public static IReadOnlyList<LiveProperty> All { get; } =
    [
        new(Named("transports"), Has, WriteTransports),
        new(Named("topic"), Has, (resource, context, output) => output.Text(KeysOf(context).TopicOf(resource.Collection!.Id))),
        new(Named("supported-triggers"), Has, (_, _, output) => output.Raw("<x:content-update><d:depth>1</d:depth></x:content-update>"u8)),
    ];

    public static PropertyName Named(string local) => new(PushSender.Namespace, local);

    /// <summary>Whether a collection supports push: an address book or a calendar that is stored in a ledger, whether owned or shared.</summary>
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
