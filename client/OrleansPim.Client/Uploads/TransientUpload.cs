namespace OrleansPim.Client.Uploads;

/// <summary>Records the chunks of one long stream in an upload, so that they count in the quota and garbage collection keeps them. Not thread-safe.</summary>
/// <remarks>A short stream needs no upload session. The session ends when a change refers to the content, or expires within an hour.</remarks>
internal sealed class TransientUpload(SubscriberClient subscriber, RequestIdSource ids)
{
    // The interval for recording progress: far below the session's lifetime, and below garbage collection's usual grace period.
    private static readonly TimeSpan RecordDelay = TimeSpan.FromMinutes(5);

    private UploadInfo? _upload;
    private bool _isOff = subscriber.Source is not null;
    private int _recorded;
    private long _recordedAt;

    /// <summary>Records the new chunks, if that is due.</summary>
    /// <param name="chunks">All chunks so far.</param>
    /// <param name="length">Their length, in bytes.</param>
    /// <param name="isLast">Whether the stream has ended.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public async Task AdvanceAsync(List<ChunkId> chunks, long length, bool isLast, CancellationToken cancellationToken)
    {
        var time = subscriber.Policy.Time;
        var isDue = isLast
            ? _upload is not null
            : length % ContentReference.ChunkLength == 0
                && (chunks.Count - _recorded == RecordUpload.MaximumChunks || (_upload is not null && time.GetElapsedTime(_recordedAt) >= RecordDelay));
        if (_isOff || !isDue || (_upload ??= await BeginAsync(cancellationToken).ConfigureAwait(false)) is not { } upload)
            return;
        var record = new RecordUpload
        {
            Upload = upload.Id,
            Token = upload.Token,
            FirstChunk = _recorded,
            Chunks = chunks[_recorded..],
            Offset = length,
            Length = isLast ? length : null,
        };
        (_recorded, _recordedAt) = (chunks.Count, time.GetTimestamp());
        try
        {
            await subscriber.Uploads.ChangeAsync(record, cancellationToken).ConfigureAwait(false);
        }
        catch (InvalidException exception) when (exception.Reason == InvalidReason.UploadMissing)
        {
            // The upload has expired or was replaced. That is safe: the grain then checks every chunk when a change refers to the content.
            _isOff = true;
        }
    }

    /// <summary>Frees the quota after the stream has failed.</summary>
    public async Task CancelAsync()
    {
        try
        {
            if (_upload is not null)
                await subscriber.Uploads.CancelAsync(_upload.Id, CancellationToken.None).ConfigureAwait(false);
        }
        catch (PimException)
        {
            // The upload expires by itself, and the caller gets the first failure.
        }
    }

    private async Task<UploadInfo?> BeginAsync(CancellationToken cancellationToken)
    {
        var sender = subscriber.Policy.Binding is { } binding ? binding.Credential : CallContext.Current.Credential;
        _isOff = (sender?.Subscriber ?? subscriber.Id) != subscriber.Id
            || await subscriber.GetInfoAsync(ReadConsistency.Bounded, cancellationToken).ConfigureAwait(false) is { UploadBytes: null };
        var begin = new BeginUpload { Upload = new UploadId(sender?.Device ?? DeviceId.Administration, $"{ids.Next().Value:N}"), IsTransient = true };
        return _isOff ? null : (await subscriber.Uploads.BeginAsync(begin, cancellationToken).ConfigureAwait(false)).Upload;
    }
}
