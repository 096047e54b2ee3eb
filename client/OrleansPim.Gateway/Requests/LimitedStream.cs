namespace OrleansPim.Gateway.Requests;

/// <summary>Wraps a stream, and throws a refusal once more bytes than the limit have been read.</summary>
/// <param name="inner">The body.</param>
/// <param name="limit">The maximum length, in bytes.</param>
/// <param name="refusal">Creates the refusal; <see langword="null"/> for a 413 that states the limit.</param>
internal sealed class LimitedStream(Stream inner, long limit, Func<HttpRefusal>? refusal = null) : ForwardStream
{
    private long _read;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        var read = await inner.ReadAsync(buffer, cancellationToken);
        _read += read;
        return _read <= limit ? read : throw refusal?.Invoke() ?? HttpRefusal.TooLarge(limit);
    }
}
