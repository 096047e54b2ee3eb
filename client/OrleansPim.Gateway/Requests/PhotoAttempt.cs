namespace OrleansPim.Gateway.Requests;

/// <summary>A request that is to store a photo or video of a device's backup. If it fails, the file is listed among the device's refused files.</summary>
/// <remarks>
/// A route only announces the file. The response's status decides whether it is listed, so no refusal is missed. The file is listed before the response
/// begins, or else when the connection has broken. A 503 is not listed, because that would need the service which has just failed.
/// </remarks>
internal sealed partial class PhotoAttempt(HttpContext http, SubscriberClient subscriber)
{
    /// <summary>The timeout for recording a refused file. It ends the retries against a silo before 0.6.0, which does not know the call.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    // Resolved now, because the request's services may be disposed by the time that OnCompleted runs.
    private readonly TimeProvider _time = http.RequestServices.GetRequiredService<TimeProvider>();
    private readonly ILogger _logger = http.RequestServices.GetRequiredService<ILogger<PhotoAttempt>>();
    private RefusedUpload? _file;
    private UploadId? _continued;
    private LimitKind? _reached;
    private bool _isInterrupted;
    private bool _hasEnded;

    /// <summary>Names the file of a request, as early as it is known, and again when more is known. An item of another kind is ignored.</summary>
    public static void Announce(HttpContext http, SubscriberClient subscriber, DeviceId device, CollectionId folder, ItemName name, long? length)
    {
        if (folder.Kind == CollectionKind.Photos)
            Of(http, subscriber)._file = new RefusedUpload(device, folder, Clean(name.Value), length < 0 ? null : length, RefusedFileReason.Invalid);
    }

    /// <summary>Names the file of a resumable upload, or announces it as unnamed.</summary>
    public static void Announce(HttpContext http, SubscriberClient subscriber, UploadInfo upload)
    {
        if (FileOf(upload) is { } file)
            Of(http, subscriber)._file = file;
        else
            AnnounceUnnamed(http, subscriber, upload.Id.Device, upload.Length);
    }

    /// <summary>Announces a chunked upload whose name comes only with its last request, unless this request has named it.</summary>
    public static void AnnounceUnnamed(HttpContext http, SubscriberClient subscriber, DeviceId device, long? length) =>
        Of(http, subscriber)._file ??= new RefusedUpload(device, CollectionId.Photos, new ItemName(RefusedFile.Unnamed), length, RefusedFileReason.Invalid);

    /// <summary>Names a photo whose folder or name is not validated yet. It is listed under the root folder.</summary>
    public static void AnnounceUnchecked(HttpContext http, SubscriberClient subscriber, DeviceId device, string? name, long? length) =>
        Announce(http, subscriber, device, CollectionId.Photos, new ItemName(name ?? string.Empty), length);

    /// <summary>Names a photo by the last segment of a URL that is not valid.</summary>
    public static void AnnounceUrl(HttpContext http, SubscriberClient subscriber, DeviceId device, string url, long? length) =>
        AnnounceUnchecked(http, subscriber, device, Uri.UnescapeDataString(url.Split('?')[0].Split('/')[^1]), length);

    /// <summary>Says that the request adds a piece to a resumable upload, so that a piece which does not fit counts as an interruption.</summary>
    /// <remarks>Unless the file is announced too, it is looked up after a failure.</remarks>
    public static void AnnouncePiece(HttpContext http, SubscriberClient subscriber, UploadId upload) => Of(http, subscriber)._continued = upload;

    /// <summary>Notes what the status of a failed request does not tell.</summary>
    public static void Fail(HttpContext http, Exception failure)
    {
        if (http.Features.Get<PhotoAttempt>() is not { } attempt)
            return;
        attempt._reached = (failure as HttpRefusal ?? failure.InnerException as HttpRefusal)?.Reached;
        attempt._isInterrupted = FailureAnswer.IsDisconnected(failure, http)
            || failure is BadHttpRequestException or { InnerException: BadHttpRequestException }
            || failure is InvalidException { Reason: InvalidReason.UploadInterrupted or InvalidReason.UploadOffset or InvalidReason.UploadMismatch };
    }

    private static PhotoAttempt Of(HttpContext http, SubscriberClient subscriber)
    {
        if (http.Features.Get<PhotoAttempt>() is { } known)
            return known;
        var attempt = new PhotoAttempt(http, subscriber);
        http.Features.Set(attempt);
        http.Response.OnStarting(attempt.EndAsync);
        http.Response.OnCompleted(attempt.EndAsync);
        return attempt;
    }

    private static RefusedUpload? FileOf(UploadInfo? upload) => upload is { Folder: { } folder, Name: { } name }
        ? new RefusedUpload(upload.Id.Device, folder, name, upload.Length, RefusedFileReason.Invalid)
        : null;

    // The list holds only valid names.
    private static ItemName Clean(string name)
    {
        if (ItemName.IsValidForNew(name))
            return new ItemName(name);
        var bytes = 0;
        var clean = string.Concat(name.EnumerateRunes().TakeWhile(letter => (bytes += letter.Utf8SequenceLength) <= ItemName.MaximumLength)
            .Select(letter => ItemName.IsValidForNew($"a{letter}") ? letter.ToString() : "?"));
        return new ItemName(ItemName.IsValid(clean) ? clean : "?");
    }

    // Null means that the file is not listed, as after a 412: a file of this name exists, and the app decides what follows. A 404 is an expired upload.
    // Only the grain knows whether a 403 was for an existing photo. It lists any other 403 as invalid.
    private RefusedFileReason? FindReason() => http.Response.StatusCode switch
    {
        StatusCodes.Status413PayloadTooLarge => RefusedFileReason.TooLarge,
        StatusCodes.Status507InsufficientStorage => RefusedUpload.ReasonOf(_reached ?? LimitKind.Bytes),
        StatusCodes.Status429TooManyRequests or StatusCodes.Status423Locked => RefusedFileReason.Postponed,
        _ when _isInterrupted => RefusedFileReason.Interrupted,
        StatusCodes.Status499ClientClosedRequest or StatusCodes.Status500InternalServerError => RefusedFileReason.Interrupted,
        StatusCodes.Status404NotFound => RefusedFileReason.Interrupted,
        StatusCodes.Status409Conflict when _continued is not null => RefusedFileReason.Interrupted,
        StatusCodes.Status403Forbidden => RefusedFileReason.CannotReplace,
        StatusCodes.Status401Unauthorized or StatusCodes.Status412PreconditionFailed => null,
        >= StatusCodes.Status400BadRequest and < StatusCodes.Status500InternalServerError => RefusedFileReason.Invalid,
        _ => null,
    };

    private async Task EndAsync()
    {
        if (_hasEnded || FindReason() is not { } reason)
            return;
        _hasEnded = true;
        using var patience = new CancellationTokenSource(Patience, _time);
        try
        {
            var file = _file ?? (_continued is { } id ? FileOf(await subscriber.Uploads.FindAsync(id, patience.Token)) : null);
            if (file is not null)
                await subscriber.Access.NoteRefusedUploadAsync(file with { Reason = reason }, patience.Token);
        }
        catch (Exception exception) when (exception is PimException or OperationCanceledException)
        {
            LogNotListed(_logger, exception.Message);
        }
    }

    [LoggerMessage(10300, LogLevel.Information, "A refused photo may not be listed until the device tries it again: {Reason}")]
    private static partial void LogNotListed(ILogger logger, string reason);
}
