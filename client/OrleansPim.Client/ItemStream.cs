using OrleansPim.Client.Checks;

namespace OrleansPim.Client;

/// <summary>The body of one version of an item, as a seekable stream that holds one chunk (1 MiB) in memory.</summary>
/// <remarks>
/// Supports only asynchronous reads. A read that cannot be served throws a <see cref="PimException"/> and may be repeated; the stream never ends early.
/// If it is read in order from its start, the last read fails unless all bytes match the item's hashes. Not thread-safe.
/// </remarks>
public sealed class ItemStream : Stream
{
    private readonly SubscriberClient _subscriber;
    private readonly Item _item;
    private long _position;

    // The bytes from the position to the end of its chunk.
    private ReadOnlyMemory<byte> _rest;

    // Hashes the bytes that were read in order from the start.
    private BodyDigest? _digest;

    internal ItemStream(SubscriberClient subscriber, Item item) => (_subscriber, _item) = (subscriber, item);

    /// <summary>Gets the item, and the client that has its chunks.</summary>
    internal (SubscriberClient Subscriber, Item Item) Origin => (_subscriber, _item);

    /// <summary>Gets the item's metadata, including its ETag and media type.</summary>
    public ItemInfo Info => _item.Info;

    /// <inheritdoc/>
    public override bool CanRead => true;

    /// <inheritdoc/>
    public override bool CanSeek => true;

    /// <inheritdoc/>
    public override bool CanWrite => false;

    /// <inheritdoc/>
    public override long Length => _item.Body?.Length ?? Info.Length;

    /// <inheritdoc/>
    public override long Position
    {
        get => _position;
        set
        {
            ArgumentOutOfRangeException.ThrowIfNegative(value);
            var step = value - _position;
            _rest = step >= 0 && step < _rest.Length ? _rest[(int)step..] : default;
            _position = value;
        }
    }

    /// <inheritdoc/>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        if (_position >= Length)
            return 0;
        if (_rest.IsEmpty)
            _rest = await ContentReader.ReadFromAsync(_subscriber, _item, _position, cancellationToken).ConfigureAwait(false);
        var length = Math.Min(buffer.Length, _rest.Length);
        _rest[..length].CopyTo(buffer);
        Verify(buffer.Span[..length]);
        Position += length;
        return length;
    }

    /// <inheritdoc/>
    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    /// <summary>Not supported for an item of any size, because a read may be a remote call.</summary>
    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException("Read an item with ReadAsync or CopyToAsync.");

    /// <inheritdoc/>
    public override long Seek(long offset, SeekOrigin origin) =>
        Position = offset + origin switch { SeekOrigin.Current => _position, SeekOrigin.End => Length, _ => 0 };

    /// <inheritdoc/>
    public override void Flush()
    {
    }

    /// <inheritdoc/>
    public override void SetLength(long value) => throw new NotSupportedException();

    /// <inheritdoc/>
    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        _digest?.Dispose();
        _digest = null;
        base.Dispose(disposing);
    }

    private void Verify(ReadOnlySpan<byte> read)
    {
        if (_item.Body is { } body)
        {
            if (!body.AsSpan((int)_position).StartsWith(read))
                throw ContentReader.WrongBody(_subscriber);
            return;
        }

        _digest ??= new BodyDigest(isUpload: false);
        if (_position == _digest.Length)
            _digest.Append(read);

        // A repeated last read fails again.
        if (_position + read.Length >= Length && _digest.Length >= Length && !_digest.Matches(Info.Content!))
            throw ContentReader.WrongBody(_subscriber);
    }
}
