using System.Net.Http.Headers;
using OrleansPim.Client.Checks;

namespace OrleansPim.Client;

/// <summary>Reads and validates an item's body, and uploads it if it is too long to go inline. No item exists until the caller commits the change.</summary>
/// <remarks>The library and the gateway both store items this way.</remarks>
internal static class ItemUpload
{
    /// <summary>The media type of a file of unknown format.</summary>
    public const string UnknownType = "application/octet-stream";

    /// <summary>The maximum length of a media type, in characters.</summary>
    public const int MaximumTypeLength = 128;

    /// <summary>Gets the media types of the files that phones and cameras create, by extension.</summary>
    public static IReadOnlyDictionary<string, string> CameraTypes { get; } = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase)
    {
        [".jpg"] = "image/jpeg",
        [".jpeg"] = "image/jpeg",
        [".png"] = "image/png",
        [".gif"] = "image/gif",
        [".webp"] = "image/webp",
        [".heic"] = "image/heic",
        [".heif"] = "image/heif",
        [".avif"] = "image/avif",
        [".jxl"] = "image/jxl",
        [".dng"] = "image/x-adobe-dng",
        [".cr2"] = "image/x-canon-cr2",
        [".cr3"] = "image/x-canon-cr3",
        [".nef"] = "image/x-nikon-nef",
        [".arw"] = "image/x-sony-arw",
        [".orf"] = "image/x-olympus-orf",
        [".rw2"] = "image/x-panasonic-rw2",
        [".raf"] = "image/x-fuji-raf",
        [".crw"] = "image/x-canon-crw",
        [".nrw"] = "image/x-nikon-nrw",
        [".sr2"] = "image/x-sony-sr2",
        [".srf"] = "image/x-sony-srf",
        [".srw"] = "image/x-samsung-srw",
        [".pef"] = "image/x-pentax-pef",
        [".raw"] = "image/x-panasonic-raw",
        [".rwl"] = "image/x-leica-rwl",
        [".x3f"] = "image/x-sigma-x3f",
        [".3fr"] = "image/x-hasselblad-3fr",
        [".dcr"] = "image/x-kodak-dcr",
        [".kdc"] = "image/x-kodak-kdc",
        [".mrw"] = "image/x-minolta-mrw",
        [".erf"] = "image/x-epson-erf",
        [".iiq"] = "image/x-phaseone-iiq",
        [".hif"] = "image/heif",
        [".mpo"] = "image/jpeg",
        [".jp2"] = "image/jp2",
        [".psd"] = "image/vnd.adobe.photoshop",
        [".mts"] = "video/mp2t",
        [".m2ts"] = "video/mp2t",
        [".m2t"] = "video/mp2t",
        [".mkv"] = "video/x-matroska",
        [".mod"] = "video/mpeg",
        [".tod"] = "video/mp2t",
        [".vob"] = "video/mpeg",
        [".mmv"] = "video/mpeg",
        [".divx"] = "video/x-msvideo",
        [".mp"] = "video/mp4",
        [".mv"] = "video/mp4",
        [".mp4"] = "video/mp4",
        [".mov"] = "video/quicktime",
    };

    /// <summary>Returns the change that stores a body, without its conditions.</summary>
    /// <exception cref="InvalidException">The body is malformed, too long or incomplete.</exception>
    /// <exception cref="UnavailableException">The upload failed, or the change does not hold the caller's bytes.</exception>
    public static async Task<PutItem> PrepareAsync(
        SubscriberClient subscriber, ItemWrite write, Stream source, int maximumItemLength, CancellationToken cancellationToken)
    {
        using var upload = new HashedUpload(source, write.Length);
        try
        {
            var put = await ReadAsync(subscriber, write, upload, maximumItemLength, cancellationToken).ConfigureAwait(false);
            return upload.IsStoredBy(put) ? put : throw subscriber.Fail(CheckKind.Change, "a change differs from the bytes that were sent");
        }
        catch (UnknownOutcomeException exception)
        {
            // Only a chunk is in doubt, and no item refers to it.
            throw new UnavailableException($"The upload failed, and the item was not stored. {exception.Message}", exception)
            {
                RetryAfter = CallPolicy.RetryAfterOf(exception),
            };
        }
    }

    /// <summary>Whether a body is sent inside its change: if it is short, or goes to a source such as a share, which uploads long bodies itself.</summary>
    public static bool IsSentWhole(SubscriberClient subscriber, long length) => length <= PutItem.MaximumInlineLength || subscriber.Source is not null;

    private static async Task<PutItem> ReadAsync(
        SubscriberClient subscriber, ItemWrite write, Stream source, int maximumItemLength, CancellationToken cancellationToken)
    {
        var isPhoto = write.Collection.Kind == CollectionKind.Photos;
        using var body = UploadStream.Open(source, write.Length, isPhoto ? ContentReference.LargestFile : maximumItemLength);
        var put = new PutItem { Collection = write.Collection, Name = write.Name, ContentType = UnknownType };
        if (isPhoto)
        {
            var photo = await PhotoBody.ReadAsync(subscriber, body, cancellationToken).ConfigureAwait(false);
            var photoType = PhotoType(write.ContentType, write.Name, photo.Format);
            return put with { Body = photo.Body, Content = photo.Content, TakenAt = photo.TakenAt, ContentType = photoType };
        }

        using var buffer = new MemoryStream();
        await body.CopyToAsync(buffer, cancellationToken).ConfigureAwait(false);
        var (uid, component, type) = ItemFormat.Read(write.Collection.Kind, buffer.GetBuffer().AsMemory(0, (int)buffer.Length));
        var mark = write.Scheduling is { } intent
            ? intent with { LacksOrganizer = !OrganizerScan.MayHaveOrganizer(buffer.GetBuffer().AsSpan(0, (int)buffer.Length)) }
            : null;
        put = put with { ContentType = type, Uid = uid, Component = component, Scheduling = mark };
        buffer.Position = 0;
        return IsSentWhole(subscriber, buffer.Length)
            ? put with { Body = buffer.ToArray() }
            : put with { Content = await subscriber.WriteContentAsync(buffer, cancellationToken).ConfigureAwait(false) };
    }

    /// <summary>A photo's media type. The caller's is used only if it is a short, valid image or video type, since it is served as a header.</summary>
    public static string PhotoType(string? contentType, ItemName name, string? format) =>
        MediaTypeHeaderValue.TryParse(contentType, out var given) && given.MediaType is { Length: <= MaximumTypeLength and > 0 } type && type[^1] != '*'
        && (type.StartsWith("image/", StringComparison.OrdinalIgnoreCase) || type.StartsWith("video/", StringComparison.OrdinalIgnoreCase))
            ? type
            : format ?? CameraTypes.GetValueOrDefault(Path.GetExtension(name.Value ?? ""), UnknownType);
}

/// <summary>Reads a caller's body, and throws instead of ending if the body is too long or incomplete.</summary>
internal sealed class UploadStream : ForwardStream
{
    private readonly Stream _source;
    private readonly long? _announced;
    private readonly long _limit;
    private readonly Func<InvalidException> _tooLong;
    private long _read;

    private UploadStream(Stream source, long? announced, long limit, Func<InvalidException> tooLong) =>
        (_source, _announced, _limit, _tooLong) = (source, announced, limit, tooLong);

    /// <exception cref="InvalidException">The announced length is over the limit.</exception>
    public static UploadStream Open(Stream source, long? announced, long limit) => Open(source, announced, limit, () => TooLarge(limit));

    /// <inheritdoc cref="Open(Stream, long?, long)"/>
    public static UploadStream Open(Stream source, long? announced, long limit, Func<InvalidException> tooLong) =>
        announced > limit ? throw tooLong() : new(source, announced, limit, tooLong);

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        int read;
        try
        {
            read = await _source.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is IOException or InvalidDataException)
        {
            throw new InvalidException(InvalidReason.UploadInterrupted, $"The body failed after {_read} bytes, so no item was stored: {exception.Message}");
        }

        _read += read;
        if (_read > _limit)
            throw _tooLong();
        if (_read > _announced)
            throw new InvalidException(InvalidReason.Argument, $"The body is longer than the announced {_announced} bytes, so no item was stored.");
        return read == 0 && !buffer.IsEmpty && _read < _announced
            ? throw new InvalidException(InvalidReason.UploadInterrupted, $"The body ended after {_read} of {_announced} bytes, so no item was stored.")
            : read;
    }

    private static InvalidException TooLarge(long limit) => new(InvalidReason.TooLarge, $"An item in this collection is limited to {limit} bytes.");
}
