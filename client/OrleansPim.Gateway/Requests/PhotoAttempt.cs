namespace OrleansPim.Gateway.Requests;

/// <summary>A request that is to store a photo or video of a device's backup. If it fails, the file is listed among the device's refused files.</summary>
/// <remarks>
/// The response's status decides, so a route only announces the file, and a refusal counts whichever code makes it. The file is listed before the response
/// begins, or else when the connection has broken. A 503 is not listed, because that would need the service which has just failed.
/// </remarks>
internal sealed partial class PhotoAttempt(HttpContext http, SubscriberClient subscriber, RefusedUpload upload)
{
    /// <summary>How long the refusal waits for the list. A silo before 0.6.0 does not know the call, which is then retried.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    // The request's services may be disposed when it has completed.
    private readonly PendingMessages _messages = http.RequestServices.GetRequiredService<PendingMessages>();
    private readonly TimeProvider _time = http.RequestServices.GetRequiredService<TimeProvider>();
    private readonly ILogger _logger = http.RequestServices.GetRequiredService<ILogger<PhotoAttempt>>();
    private LimitKind? _reached;
    private bool _isInterrupted;
    private bool _hasEnded;

    /// <summary>Names the file of a request, as early as it is known. An item of another kind of collection is ignored.</summary>
    public static void Announce(HttpContext http, SubscriberClient subscriber, DeviceId device, CollectionId folder, ItemName name, long? length)
    {
        if (folder.Kind != CollectionKind.Photos)
            return;
        var attempt = new PhotoAttempt(http, subscriber, new RefusedUpload(device, folder, name, length, RefusedFileReason.Invalid));
        http.Features.Set(attempt);
        http.Response.OnStarting(attempt.EndAsync);
        http.Response.OnCompleted(attempt.EndAsync);
    }

    /// <summary>Notes what the status of a failed request does not tell.</summary>
    public static void Fail(HttpContext http, Exception failure)
    {
        if (http.Features.Get<PhotoAttempt>() is not { } attempt)
            return;
        attempt._reached = (failure as HttpRefusal ?? failure.InnerException as HttpRefusal)?.Reached;
        attempt._isInterrupted = FailureAnswer.IsDisconnected(failure, http)
            || failure is BadHttpRequestException or { InnerException: BadHttpRequestException };
    }

    // A failed precondition means that a file of this name is there, and the app decides what follows.
    private RefusedFileReason? FindReason() => http.Response.StatusCode switch
    {
        StatusCodes.Status413PayloadTooLarge => RefusedFileReason.TooLarge,
        StatusCodes.Status507InsufficientStorage => RefusedUpload.ReasonOf(_reached ?? LimitKind.Bytes),
        StatusCodes.Status429TooManyRequests or StatusCodes.Status423Locked => RefusedFileReason.Postponed,
        _ when _isInterrupted => RefusedFileReason.Interrupted,
        StatusCodes.Status499ClientClosedRequest or StatusCodes.Status500InternalServerError => RefusedFileReason.Interrupted,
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
            if (await subscriber.Access.NoteRefusedUploadAsync(upload with { Reason = reason }, patience.Token))
                _messages.Add(subscriber.Id, MessageTopic.Notice);
        }
        catch (Exception exception) when (exception is PimException or OperationCanceledException)
        {
            LogNotListed(_logger, exception.Message);
        }
    }

    [LoggerMessage(10300, LogLevel.Information, "A refused photo may not be listed until the device tries it again: {Reason}")]
    private static partial void LogNotListed(ILogger logger, string reason);
}
