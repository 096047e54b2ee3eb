using System.Security.Cryptography;
using OrleansPim.Client.Checks;

namespace OrleansPim.Client.Uploads;

/// <summary>Adds one body to an upload: compares bytes that were sent before, stores the rest as chunks, and records the progress. Not thread-safe.</summary>
/// <remarks>
/// A chunk is written while the next one is read. Progress is committed at the end of the body, also of a broken one, after
/// <see cref="RecordUpload.MaximumChunks"/> chunks, and after <see cref="RecordDelay"/>. No call to the grain takes the caller's token, because what has
/// arrived must be kept when the caller is gone.
/// </remarks>
internal sealed class UploadAppender
{
    /// <summary>The longest delay before a chunk is recorded. A sender often resumes before its old connection times out, and needs a recent offset.</summary>
    public static readonly TimeSpan RecordDelay = TimeSpan.FromSeconds(15);

    private readonly SubscriberClient _subscriber;
    private readonly ResumableSha256 _hash;
    private readonly EnteredChunks _entered;
    private readonly List<ChunkId> _unrecorded = [];
    private RecordUpload _next;
    private byte[] _buffer = new byte[ContentReference.ChunkLength];
    private int _filled;
    private long _unrecordedSince;
    private Task _writing = Task.CompletedTask;

    private UploadAppender(SubscriberClient subscriber, RecordUpload next, byte[] tail, EnteredChunks entered)
    {
        _entered = entered;
        (_subscriber, _next, _hash, _filled) = (subscriber, next, new ResumableSha256(next.HashState), tail.Length);
        tail.CopyTo(_buffer, 0);
    }

    private TimeProvider Time => _subscriber.Policy.Time;

    private long FullLength => (long)(_next.FirstChunk + _unrecorded.Count) * ContentReference.ChunkLength;

    /// <inheritdoc cref="SubscriberUploads.AppendAsync"/>
    public static async Task<UploadResult> RunAsync(
        SubscriberClient subscriber, UploadInfo upload, UploadPiece piece, Stream source, CancellationToken cancellationToken)
    {
        var place = UploadPlace.Find(upload, piece);
        using var body = UploadStream.Open(source, piece.Length, place.MaximumLength, place.TooLong);
        var content = new UploadContent(subscriber, upload);
        var (end, isPart) = (place.FixedEnd ?? upload.Offset, piece.Part is not null);
        if (await content.CompareAsync(body, place.Offset, end, cancellationToken).ConfigureAwait(false) < end)
            return isPart ? throw UploadContent.Mismatch($"Part {piece.Part} is shorter than it was before") : new UploadResult(upload);
        if (place.FixedEnd is not null)
            return await body.ReadAsync(new byte[1], cancellationToken).ConfigureAwait(false) == 0 ? new UploadResult(upload) : throw place.TooLong();
        var next = new RecordUpload
        {
            Upload = upload.Id,
            Token = upload.Token,
            FirstChunk = content.FullChunks,
            Chunks = [],
            Offset = upload.Offset,
            HashState = upload.HashState,
            Length = piece.FileLength,
            Part = piece.Part,
            PartOffset = place.Offset,
            AnnouncedEnd = (place.Offset + piece.Length) ?? 0,
        };
        var tail = await content.ReadTailAsync(cancellationToken).ConfigureAwait(false);
        using var entered = new EnteredChunks(body, upload.Offset, tail);
        return await new UploadAppender(subscriber, next, tail, entered).AppendAsync(entered, cancellationToken).ConfigureAwait(false);
    }

    private async Task<UploadResult> AppendAsync(Stream body, CancellationToken cancellationToken)
    {
        var filling = Task.CompletedTask;
        try
        {
            while (true)
            {
                filling = FillAsync(body, cancellationToken);
                if (await IsDueAsync(filling).ConfigureAwait(false) && await RecordAsync(0, endsPart: false).ConfigureAwait(false) is { Upload: null } refused)
                    return refused;
                await Task.WhenAny(filling).ConfigureAwait(false);
                if (!filling.IsCompletedSuccessfully || _filled < _buffer.Length)
                    return await EndAsync(filling).ConfigureAwait(false);
                var chunk = _buffer;
                await BeginWriteAsync(chunk).ConfigureAwait(false);
                _hash.Append(chunk);

                // The buffer cannot be reused, because a grain in the same process receives the array itself, not a copy.
                (_buffer, _filled) = (GC.AllocateUninitializedArray<byte>(ContentReference.ChunkLength), 0);
            }
        }
        finally
        {
            // The caller's stream must not be read after the return.
            var rest = Task.WhenAll(filling, _writing);
            AttemptRace.Observe(rest);
            await Task.WhenAny(rest).ConfigureAwait(false);
        }
    }

    private async Task FillAsync(Stream body, CancellationToken cancellationToken)
    {
        while (_filled < _buffer.Length && await body.ReadAsync(_buffer.AsMemory(_filled), cancellationToken).ConfigureAwait(false) is > 0 and var read)
            _filled += read;
    }

    private async Task<bool> IsDueAsync(Task filling)
    {
        if (_unrecorded.Count is 0 or RecordUpload.MaximumChunks)
            return _unrecorded.Count > 0;
        var left = RecordDelay - Time.GetElapsedTime(_unrecordedSince);
        if (left <= TimeSpan.Zero || filling.IsCompleted)
            return left <= TimeSpan.Zero;
        using var stop = new CancellationTokenSource();
        var first = await Task.WhenAny(filling, Task.Delay(left, Time, stop.Token)).ConfigureAwait(false);
        await stop.CancelAsync().ConfigureAwait(false);
        return first != filling;
    }

    private async Task<UploadResult> EndAsync(Task filling)
    {
        var offset = FullLength + _filled;
        if (offset == _next.Offset && !filling.IsCompletedSuccessfully)
            await filling.ConfigureAwait(false);
        if (_filled > 0)
            await BeginWriteAsync(_buffer.AsSpan(0, _filled).ToArray()).ConfigureAwait(false);
        var result = await RecordAsync(_filled > 0 ? ContentReference.ChunkLength - _filled : 0, filling.IsCompletedSuccessfully).ConfigureAwait(false);
        if (result.Refusal is null)
            await filling.ConfigureAwait(false);
        return result;
    }

    private async Task BeginWriteAsync(byte[] chunk)
    {
        var id = new ChunkId(Convert.ToHexStringLower(SHA256.HashData(chunk)));
        await _writing.ConfigureAwait(false);
        if (_unrecorded.Count == 0)
            _unrecordedSince = Time.GetTimestamp();
        _unrecorded.Add(id);

        // The grain refuses only chunks without a position once the sender's upload allowance is used up, so the first unrecorded chunk gets none.
        var before = (_unrecorded.Count - 1L) * ContentReference.ChunkLength;
        _writing = WriteAsync(chunk, id, before == 0 ? null : new UploadPosition(_unrecorded[0], before));
    }

    private async Task WriteAsync(byte[] chunk, ChunkId id, UploadPosition? position)
    {
        (CallContext.Current with { Upload = position }).Enter();
        if (await _subscriber.WriteChunkAsync(chunk, CancellationToken.None).ConfigureAwait(false) != id)
            throw _subscriber.Fail(CheckKind.Change, "a chunk differs from the bytes that were sent");
    }

    // The last unrecorded chunk is short by the given number of bytes.
    private async Task<UploadResult> RecordAsync(int shortBy, bool endsPart)
    {
        await _writing.ConfigureAwait(false);
        var record = _next with { Chunks = [.. _unrecorded], Offset = FullLength - shortBy, HashState = _hash.State, EndsPart = endsPart };
        if (!_entered.Confirm(record))
            throw _subscriber.Fail(CheckKind.Change, "the chunks of an upload differ from the bytes that arrived");
        _next = record with { FirstChunk = record.FirstChunk + _unrecorded.Count };
        _unrecorded.Clear();
        return await _subscriber.Uploads.ChangeAsync(record, CancellationToken.None).ConfigureAwait(false);
    }
}

/// <summary>Where a piece belongs in an upload. The grain checks the same again with each commit; this spares a sender from sending in vain.</summary>
/// <param name="Offset">The position of the piece's first byte.</param>
/// <param name="FixedEnd">The end offset if the piece repeats a complete part, which cannot grow; otherwise <see langword="null"/>.</param>
/// <param name="MaximumLength">The most bytes that the piece may have.</param>
/// <param name="TooLong">Creates the error for a longer piece.</param>
internal sealed record UploadPlace(long Offset, long? FixedEnd, long MaximumLength, Func<InvalidException> TooLong)
{
    /// <exception cref="InvalidException">The piece does not fit.</exception>
    public static UploadPlace Find(UploadInfo upload, UploadPiece piece)
    {
        if (piece.Offset < 0 || piece.Length < 0 || piece.FileLength < 0)
            throw new InvalidException(InvalidReason.Argument, "Offsets and lengths must not be negative.");
        if (upload.Stored is not null)
            throw Misplaced("The upload is finished.");
        var total = upload.Length ?? piece.FileLength;
        if (total != (piece.FileLength ?? total) || total < upload.Offset)
            throw UploadContent.Mismatch($"The file now has {piece.FileLength} bytes, but the upload has {upload.Length ?? upload.Offset}");
        if (total > upload.LargestFile)
            throw TooLarge(upload);
        var (offset, fixedEnd) = piece.Part is { } part ? FindPart(upload, part) : (CheckOffset(upload, piece.Offset), null);
        return new UploadPlace(offset, fixedEnd, (fixedEnd ?? total ?? upload.LargestFile) - offset, () =>
            fixedEnd is not null ? UploadContent.Mismatch($"Part {piece.Part} is longer than it was before")
            : total is not null ? UploadContent.Mismatch($"More than the announced {total} bytes were sent")
            : TooLarge(upload));
    }

    private static long CheckOffset(UploadInfo upload, long offset) =>
        upload.Parts.Count > 0 ? throw Misplaced("The upload consists of named parts.")
        : offset > upload.Offset ? throw Misplaced($"The bytes from {upload.Offset} to {offset - 1} are missing. Continue at offset {upload.Offset}.")
        : offset;

    private static (long Offset, long? FixedEnd) FindPart(UploadInfo upload, string name)
    {
        if (upload.Parts is not [.., var last])
            return upload.Offset == 0 ? (0, null) : throw Misplaced("The upload has no named parts.");
        if (name == last.Name && upload.LastPart != UploadPartState.Complete)
            return (last.Offset, null);
        if (upload.Parts.FirstOrDefault(part => part.Name == name) is { Name: not null } known)
            return (known.Offset, known.Offset + known.Length);
        return !UploadPart.Follows(name, last.Name) ? throw Misplaced($"Part {name} comes after part {last.Name}. Send the parts one by one, in order.")
            : upload.LastPart == UploadPartState.Open ? throw Misplaced($"Part {last.Name} is incomplete. Send it again, or list the parts first.")
            : (upload.Offset, null);
    }

    private static InvalidException Misplaced(string message) => new(InvalidReason.UploadOffset, message);

    private static InvalidException TooLarge(UploadInfo upload) => new(InvalidReason.TooLarge, $"A file is limited to {upload.LargestFile} bytes.");
}
