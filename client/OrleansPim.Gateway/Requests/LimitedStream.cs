namespace OrleansPim.Gateway.Requests;

/// <summary>Reads a request's body and refuses it once it is longer than it may be.</summary>
/// <param name="inner">The body.</param>
/// <param name="limit">In bytes.</param>
/// <param name="refusal">What to say then; <see langword="null"/> to name the limit.</param>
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
