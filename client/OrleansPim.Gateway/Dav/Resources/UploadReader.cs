using System.Security.Cryptography;
using Microsoft.AspNetCore.StaticFiles;
using Microsoft.Extensions.Options;
using Microsoft.Net.Http.Headers;
using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Media;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;

namespace OrleansPim.Gateway.Dav.Resources;

/// <summary>Reads the body of a PUT and refuses what its collection does not take, before anything is stored.</summary>
internal sealed class UploadReader(IOptions<GatewayOptions> options)
{
    private const string DefaultPhotoType = ItemUpload.UnknownType;

    private static readonly FileExtensionContentTypeProvider Extensions = NewExtensions();

    // The default media types of HTTP libraries. They say nothing about the body, so its content decides.
    private static readonly HashSet<string> Unspecific = new(StringComparer.OrdinalIgnoreCase)
    {
        "application/xml", "text/xml", "text/plain", DefaultPhotoType, "application/x-www-form-urlencoded",
    };

    private readonly GatewayOptions _options = options.Value;

    /// <exception cref="HttpRefusal">The body is too long, of a wrong type, or malformed.</exception>
    public async Task<Upload> ReadAsync(DavCall call)
    {
        var kind = call.Path.Collection.Kind;
        if (call.Http.Request.Headers.ContentRange.Count > 0)
            throw HttpRefusal.BadRequest("Partial PUT is not supported (RFC 9110 section 14.5).");
        if (call.Http.Request.ContentType?.TrimStart().StartsWith("multipart/form-data", StringComparison.OrdinalIgnoreCase) == true)
            throw new HttpRefusal(StatusCodes.Status415UnsupportedMediaType, "Send the file itself as the request body, not a multipart form.");
        if (kind == CollectionKind.Photos)
            return await ReadPhotoAsync(call);
        CheckMediaType(call.Http.Request.ContentType, kind);
        var length = call.Http.Request.ContentLength;
        if (length > PutItem.MaximumInlineLength && length <= _options.MaximumItemLength)
            await CheckRoomAsync(call, length.Value);
        var body = await BodyReader.ReadAsync(call.Http, _options.MaximumItemLength, Preconditions.MaximumSize(kind));
        RequestBudget.Of(call.Http).ReserveParsedItem(body.Span);
        var (uid, component, contentType) = Identify(body, kind);
        var hasOrganizer = kind == CollectionKind.Calendar && OrganizerScan.MayHaveOrganizer(body.Span);
        var repeats = kind == CollectionKind.Calendar && EventLikeness.MayRepeat(body.Span);
        if (ItemUpload.IsSentWhole(call.Subscriber, body.Length))
            return new Upload(contentType, BodyReader.ToArray(body), null, uid, component) { MayHaveOrganizer = hasOrganizer, MayRepeat = repeats };

        // With a Content-Length, the quota was checked above.
        if (length is null)
            await CheckRoomAsync(call, body.Length);
        using var stream = BodyReader.Open(body);
        var content = await call.Subscriber.WriteContentAsync(stream, call.Cancellation);
        return new Upload(contentType, null, content, uid, component) { MayHaveOrganizer = hasOrganizer, MayRepeat = repeats };
    }

    /// <summary>Validates a body, and creates the change that stores it inline.</summary>
    /// <exception cref="HttpRefusal">The body is not what its collection takes.</exception>
    public static PutItem NewPut(CollectionId collection, ItemName name, byte[] body, string? contentType)
    {
        if (collection.Kind == CollectionKind.Photos)
        {
            return new PutItem
            {
                Collection = collection,
                Name = name,
                Body = body,
                ContentType = PhotoType(contentType, name, MediaFormat.Of(body)),
                TakenAt = TakenTime.Find(FileParts.Of(body)),
            };
        }
        var (uid, component, type) = Identify(body, collection.Kind);
        return new PutItem { Collection = collection, Name = name, Body = body, ContentType = type, Uid = uid, Component = component };
    }

    /// <summary>Checks a body and finds what the ledger indexes.</summary>
    /// <exception cref="HttpRefusal">It is malformed.</exception>
    public static (string Uid, string Component, string ContentType) Identify(ReadOnlyMemory<byte> body, CollectionKind kind)
    {
        try
        {
            return IdentifyOwn(body, kind);
        }
        catch (ContentFormatException exception)
        {
            throw HttpRefusal.Refused(PreconditionOf(exception.Rule, kind), exception.Message);
        }
    }

    /// <summary>Like <c>Identify</c>, but throws the parser's exception, for callers that show the malformed text to its owner.</summary>
    /// <exception cref="ContentFormatException">It is malformed.</exception>
    public static (string Uid, string Component, string ContentType) IdentifyOwn(ReadOnlyMemory<byte> body, CollectionKind kind) =>
        ItemFormat.Identify(kind, body);

    /// <summary>The media type of a photo: the client's if it names an image or video, otherwise the one that the bytes or the name show.</summary>
    /// <param name="contentType">What the client sent. It counts only if it is well formed and short, because it goes back into a header.</param>
    /// <param name="name">The name of the photo.</param>
    /// <param name="format">The <see cref="PhotoBody.Format"/>, if the bytes are known.</param>
    /// <remarks>File managers and scripts often send no type or a default one, and would show the photo as an unknown file afterwards.</remarks>
    public static string PhotoType(string? contentType, ItemName name, string? format = null)
    {
        const int MaximumTypeLength = 128;
        var sent = MediaTypeHeaderValue.TryParse(contentType, out var type) && type is { MediaType.Length: <= MaximumTypeLength, MatchesAllSubTypes: false }
            && !type.SubType.Equals("octet-stream", StringComparison.OrdinalIgnoreCase) ? type.MediaType.ToString() : null;
        if (sent is not null && IsPhotoType(sent))
            return sent;
        var usual = Extensions.TryGetContentType(name.Value, out var known) ? known : DefaultPhotoType;
        return format ?? (sent is null || (Unspecific.Contains(sent) && IsPhotoType(usual)) ? usual : sent);
    }

    /// <summary>Whether a file of that name is a photo or a video.</summary>
    public static bool IsPhoto(string name) => Extensions.TryGetContentType(name, out var type) && IsPhotoType(type);

    private static bool IsPhotoType(string type) =>
        type.StartsWith("image/", StringComparison.OrdinalIgnoreCase) || type.StartsWith("video/", StringComparison.OrdinalIgnoreCase);

    private static FileExtensionContentTypeProvider NewExtensions()
    {
        // Adds the formats of phones and cameras, which web servers seldom know.
        var extensions = new FileExtensionContentTypeProvider();
        foreach (var (extension, type) in ItemUpload.CameraTypes)
            extensions.Mappings[extension] = type;
        return extensions;
    }

    private static Precondition PreconditionOf(ContentRule rule, CollectionKind kind) => rule switch
    {
        ContentRule.Supported => Preconditions.SupportedData(kind),
        ContentRule.ObjectResource => Preconditions.ValidObject,
        ContentRule.Component => Preconditions.SupportedComponent,
        _ => Preconditions.ValidData(kind),
    };

    /// <summary>Refuses other media types; a client that names none means the one that belongs here.</summary>
    private static void CheckMediaType(string? contentType, CollectionKind kind)
    {
        if (string.IsNullOrWhiteSpace(contentType))
            return;
        var isMatch = MediaTypeHeaderValue.TryParse(contentType, out var type) && (Unspecific.Contains(type.MediaType.Value ?? string.Empty) || (kind == CollectionKind.AddressBook
            ? type.MediaType.Value?.ToLowerInvariant() is VCard.MediaType or "text/x-vcard" or "text/directory"
            : type.MediaType.Value?.ToLowerInvariant() is CalendarObject.MediaType or "text/x-vcalendar" or "application/ics"));
        if (!isMatch)
            throw HttpRefusal.Refused(Preconditions.SupportedData(kind), "This collection does not accept this media type.");
        if (type!.Charset.HasValue && !type.Charset.Value.AsSpan().Trim('"').Equals("utf-8", StringComparison.OrdinalIgnoreCase)
            && !type.Charset.Value.AsSpan().Trim('"').Equals("us-ascii", StringComparison.OrdinalIgnoreCase))
        {
            throw HttpRefusal.Refused(Preconditions.SupportedData(kind), "The body must be encoded in UTF-8.");
        }
    }

    /// <summary>Checks the quota for a body that is stored in chunks, and reserves the buffer for them.</summary>
    private async Task CheckRoomAsync(DavCall call, long length)
    {
        var room = await FindRoomAsync(call);
        if (length > room.Length)
            throw room.Refuse();
        RequestBudget.Of(call.Http).Reserve(ContentReference.ChunkLength);
    }

    private Task<StorageRoom> FindRoomAsync(DavCall call) => StorageRoom.FindAsync(
        call.Subscriber,
        _options.SubscriberQuota,
        call.Path.Collection,
        call.Path.Item,
        call.Http.Request.ContentLength ?? _options.LargestFile,
        call.Cancellation);

    private async Task<Upload> ReadPhotoAsync(DavCall call)
    {
        var http = call.Http;
        var limit = await StorageRoom.FindLargestFileAsync(call.Subscriber, _options.LargestFile, http.Request.ContentLength, call.Cancellation);
        if (http.Request.ContentLength > limit)
            throw HttpRefusal.TooLarge(limit);
        var room = http.Request.ContentLength <= PutItem.MaximumInlineLength ? null : await FindRoomAsync(call);
        if (http.Request.ContentLength > room?.Length)
            throw room.Refuse();
        var body = BodyReader.OpenUpload(http);
        var limited = room?.Length < limit ? new LimitedStream(body, room.Length, room.Refuse) : new LimitedStream(body, limit);
        await using (limited)
        {
            var photo = await PhotoBody.ReadAsync(call.Subscriber, limited, call.Cancellation);
            return new Upload(PhotoType(http.Request.ContentType, call.Path.Item, photo.Format), photo.Body, photo.Content, TakenAt: photo.TakenAt);
        }
    }
}

/// <summary>A body that was read, checked, and is ready to be stored.</summary>
/// <param name="ContentType">The media type to store it with.</param>
/// <param name="Body">The bytes when they go inline, or to a source that uploads them itself; otherwise <see langword="null"/>.</param>
/// <param name="Content">Where they were uploaded to; otherwise <see langword="null"/>.</param>
/// <param name="Uid">The UID found in it.</param>
/// <param name="Component">The component found in it.</param>
/// <param name="TakenAt">When a photo was taken, according to its metadata.</param>
internal sealed record Upload(
    string ContentType, byte[]? Body, ContentReference? Content, string? Uid = null, string? Component = null, string? TakenAt = null)
{
    /// <summary>Whether it is a calendar object that may have an <c>ORGANIZER</c>.</summary>
    public bool MayHaveOrganizer { get; init; }

    /// <summary>Whether it may be a repeating event.</summary>
    public bool MayRepeat { get; init; }

    /// <summary>The length of the body, in bytes.</summary>
    public long Length => Content?.Length ?? Body!.Length;

    /// <summary>Whether a stored item with this tag has exactly these bytes.</summary>
    public bool HasTag(ETag tag) => (Content?.Sha256 ?? Convert.ToHexStringLower(SHA256.HashData(Body!))).StartsWith(tag.Value, StringComparison.Ordinal);
}
