using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using OrleansPim.Client.Checks;

namespace OrleansPim.Client.Uploads;

/// <summary>Resumable uploads of one subscriber's photos and videos. Their progress is in the ledger, so any process can continue them.</summary>
/// <remarks>
/// Unfinished uploads count in the quota, and expire after <see cref="UploadId.Lifetime"/> without progress. Thread-safe. Throws and retries like
/// <see cref="SubscriberClient"/>, and every call is safe to repeat.
/// </remarks>
public sealed class SubscriberUploads
{
    private readonly SubscriberClient _subscriber;
    private readonly ISubscriberGrain _grain;
    private readonly long? _quota;

    internal SubscriberUploads(SubscriberClient subscriber, ISubscriberGrain grain, long? quota) => (_subscriber, _grain, _quota) = (subscriber, grain, quota);

    /// <inheritdoc cref="CallPolicy.OwnDevice"/>
    internal DeviceId OwnDevice => _subscriber.Policy.OwnDevice;

    /// <inheritdoc cref="BeginUpload"/>
    /// <returns>The upload, whose <see cref="UploadInfo.Offset"/> says where to continue, or a refusal.</returns>
    /// <exception cref="InvalidException"><see cref="InvalidReason.UpgradeNotFinalized"/>, or a malformed argument.</exception>
    public Task<UploadResult> BeginAsync(BeginUpload begin, CancellationToken cancellationToken = default) => ChangeAsync(begin, cancellationToken);

    /// <summary>Gets an upload, or <see langword="null"/> if it does not exist or has expired.</summary>
    public async Task<UploadInfo?> FindAsync(UploadId id, CancellationToken cancellationToken = default) =>
        await ReadAsync(id.Device, id.Key ?? string.Empty, cancellationToken).ConfigureAwait(false) is [var upload] ? upload : null;

    /// <summary>Gets a device's uploads, including those that it has finished recently.</summary>
    public Task<IReadOnlyList<UploadInfo>> ListAsync(DeviceId device, CancellationToken cancellationToken = default) =>
        ReadAsync(device, null, cancellationToken);

    /// <summary>Like <see cref="FindAsync"/>, for a sender that continues with a new part after the listed ones.</summary>
    /// <remarks>An incomplete last part is cut, and requests that are still running can add nothing more.</remarks>
    public async Task<UploadInfo?> ListPartsAsync(UploadId id, CancellationToken cancellationToken = default)
    {
        var upload = await FindAsync(id, cancellationToken).ConfigureAwait(false);
        if (upload is not { Stored: null })
            return upload;
        var cut = await ChangeAsync(new CutUpload { Upload = id }, cancellationToken).ConfigureAwait(false);

        // A limit that refuses the cut also refuses further bytes. The upload still exists.
        return cut.Refusal is null ? cut.Upload : upload;
    }

    /// <summary>Adds bytes to an upload, holding two chunks in memory. If the stream fails or the call is canceled, the bytes that arrived are kept.</summary>
    /// <param name="id">The upload.</param>
    /// <param name="piece">Where the bytes belong. Bytes that the upload already has are compared, and not stored again.</param>
    /// <param name="body">The bytes. The stream is read to its end, and is not disposed.</param>
    /// <param name="cancellationToken">Cancels the reading.</param>
    /// <returns>The upload with its new offset, or a refusal.</returns>
    /// <exception cref="InvalidException">
    /// <see cref="InvalidReason.UploadMissing"/>, <see cref="InvalidReason.UploadOffset"/>, <see cref="InvalidReason.UploadMismatch"/>,
    /// <see cref="InvalidReason.UploadInterrupted"/> or <see cref="InvalidReason.TooLarge"/>.
    /// </exception>
    public async Task<UploadResult> AppendAsync(UploadId id, UploadPiece piece, Stream body, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(piece);
        ArgumentNullException.ThrowIfNull(body);
        var upload = await RequireAsync(id, cancellationToken).ConfigureAwait(false);
        var appending = UploadAppender.RunAsync(_subscriber, upload, piece, body, cancellationToken);
        return await DiscardIfWrongAsync(id, appending).ConfigureAwait(false);
    }

    /// <summary>Stores a complete upload as an item. The time that this takes does not depend on the file's size.</summary>
    /// <returns>The result of the change. A repeated call gets the first result. After a refusal the upload is kept, and can be finished again.</returns>
    /// <exception cref="InvalidException">
    /// <see cref="InvalidReason.UploadMissing"/>, <see cref="InvalidReason.UploadOffset"/> or <see cref="InvalidReason.UploadMismatch"/>.
    /// </exception>
    public Task<ChangeResult> FinishAsync(UploadId id, UploadFinish finish, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(finish);
        return FinishAsync(id, finish, ItemPuts.OnlyPhotos, cancellationToken);
    }

    /// <inheritdoc cref="CancelUpload"/>
    public Task CancelAsync(UploadId id, CancellationToken cancellationToken = default) => ChangeAsync(new CancelUpload { Upload = id }, cancellationToken);

    /// <summary>Finishes an upload with a front end's media types.</summary>
    internal async Task<ChangeResult> FinishAsync(UploadId id, UploadFinish finish, ItemPuts puts, CancellationToken cancellationToken)
    {
        var upload = await RequireAsync(id, cancellationToken).ConfigureAwait(false);
        if (upload.Stored is not null)
            return FindResult(upload, finish) ?? throw new InvalidException(InvalidReason.UploadMissing, "The upload was already stored as another file.");
        var photo = await CompleteAsync(upload, finish, cancellationToken).ConfigureAwait(false);
        var put = puts.OfPhoto(finish.Folder, finish.Name, finish.ContentType, photo) with
        {
            FileModifiedAt = finish.FileModifiedAt,
            FileCreatedAt = finish.FileCreatedAt,
            IfMatch = finish.IfMatch,
            MustNotExist = finish.MustNotExist,
            MustExist = finish.MustExist,
            Upload = id,
        };
        var result = await DiscardIfLostAsync(id, _subscriber.ChangeAsync(id.Device, [put], cancellationToken)).ConfigureAwait(false);

        // An earlier attempt may have committed meanwhile, and so have broken this one's condition.
        return result.IsCommitted ? result : FindResult(await FindAsync(id, cancellationToken).ConfigureAwait(false), finish) ?? result;
    }

    /// <summary>Checks that an upload is complete, and returns its body for a <see cref="PutItem"/> with <see cref="PutItem.Upload"/>.</summary>
    internal async Task<PhotoBody> ReadPhotoAsync(UploadId id, UploadFinish finish, CancellationToken cancellationToken) =>
        await RequireAsync(id, cancellationToken).ConfigureAwait(false) is { Stored: null } upload
            ? await CompleteAsync(upload, finish, cancellationToken).ConfigureAwait(false)
            : throw new InvalidException(InvalidReason.UploadOffset, "Another request has finished the upload.");

    /// <summary>Awaits the commit of an upload's item, and discards the upload if one of its chunks is lost, so that the sender starts again.</summary>
    internal async Task<T> DiscardIfLostAsync<T>(UploadId id, Task<T> commit)
    {
        try
        {
            return await commit.ConfigureAwait(false);
        }
        catch (InvalidException exception) when (exception.Reason == InvalidReason.ContentMissing)
        {
            await CancelAsync(id, CancellationToken.None).ConfigureAwait(false);
            throw UploadContent.Lost();
        }
    }

    internal Task<UploadResult> ChangeAsync(UploadChange change, CancellationToken cancellationToken) => Calls().ExecuteAsync(
        (_grain, change: change with { Quota = change.Quota ?? _quota }),
        static (call, token) => call._grain.ChangeUploadAsync(call.change, token),
        isChange: true,
        cancellationToken);

    private static ChangeResult? FindResult(UploadInfo? upload, UploadFinish finish) =>
        upload is { Stored: { Outcomes: [{ ETag: { } tag }] } stored } && upload.Folder == finish.Folder && upload.Name == finish.Name
        && (finish.Length ?? upload.Offset) == upload.Offset && finish.Sha256?.StartsWith(tag.Value, StringComparison.OrdinalIgnoreCase) != false
            ? stored
            : null;

    // Each chunk was compared with the bytes that arrived when it was recorded. So the file is right if it has exactly the recorded chunks.
    private static bool HasRecordedChunks(PhotoBody photo, UploadInfo upload)
    {
        if (photo.Content is not { } content)
            return photo.Body?.Length == upload.Offset && (upload.Offset == 0 || SHA256.HashData(photo.Body).AsSpan().SequenceEqual(upload.Chunks));
        var named = string.Concat(content.Chunks.Select(chunk => chunk.Value));
        return content.Length == upload.Offset && named == Convert.ToHexStringLower(upload.Chunks);
    }

    private async Task<PhotoBody> CompleteAsync(UploadInfo upload, UploadFinish finish, CancellationToken cancellationToken)
    {
        var completing = new UploadContent(_subscriber, upload).CompleteAsync(finish, cancellationToken);
        var photo = await DiscardIfWrongAsync(upload.Id, completing).ConfigureAwait(false);
        if (!HasRecordedChunks(photo, upload))
            throw _subscriber.Fail(CheckKind.Change, "a finished upload differs from its recorded chunks");
        return photo;
    }

    private async Task<UploadInfo> RequireAsync(UploadId id, CancellationToken cancellationToken) =>
        await FindAsync(id, cancellationToken).ConfigureAwait(false)
        ?? throw new InvalidException(InvalidReason.UploadMissing, "The upload does not exist, or has expired. Begin it again.");

    // An upload that does not match the sender's file is discarded. Otherwise the sender could resume at its offset and join two different files.
    private async Task<T> DiscardIfWrongAsync<T>(UploadId id, Task<T> work)
    {
        try
        {
            return await work.ConfigureAwait(false);
        }
        catch (InvalidException exception) when (exception.Reason is InvalidReason.UploadMismatch or InvalidReason.TooLarge)
        {
            await CancelAsync(id, CancellationToken.None).ConfigureAwait(false);
            throw;
        }
    }

    private Task<IReadOnlyList<UploadInfo>> ReadAsync(DeviceId device, string? key, CancellationToken cancellationToken) => Calls().ExecuteAsync(
        (_grain, device, key), static (call, token) => call._grain.GetUploadsAsync(call.device, call.key, token), isChange: false, cancellationToken);

    private TracedCalls Calls([CallerMemberName] string method = "") => new(_subscriber.Policy, $"Uploads.{method}");
}
