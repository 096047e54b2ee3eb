namespace OrleansPim.Gateway.Requests;

/// <summary>Counts the values of a JSON text before it is parsed, because each becomes an object of many times its length.</summary>
/// <remarks>The text may arrive in pieces, and may be malformed. Not thread-safe.</remarks>
/// <param name="limit">The most values.</param>
internal sealed class JsonValueCounter(int limit)
{
    /// <summary>The most memory of a parsed value beside its text, in bytes.</summary>
    private const int BytesPerValue = 96;

    private long _length;
    private bool _isInString;
    private bool _isEscaped;

    /// <summary>The values so far. An empty object or array counts twice.</summary>
    public int Count { get; private set; }

    /// <summary>The most bytes that the text so far takes when it is parsed.</summary>
    public long Cost => (sizeof(char) * _length) + ((long)BytesPerValue * Count);

    /// <exception cref="HttpRefusal">413: there are too many.</exception>
    public void Add(ReadOnlySpan<byte> json)
    {
        _length += json.Length;
        while (!json.IsEmpty)
        {
            var next = _isEscaped ? 0 : json.IndexOfAny(_isInString ? "\"\\"u8 : "\",[{"u8);
            if (next < 0)
                return;
            if (_isEscaped || json[next] == '\\')
                _isEscaped = !_isEscaped;
            else if (json[next] == '"')
                _isInString = !_isInString;
            else if (++Count > limit)
                throw new HttpRefusal(StatusCodes.Status413PayloadTooLarge, $"JSON is limited to {limit} values.");
            json = json[(next + 1)..];
        }
    }
}

/// <summary>Reads JSON, and refuses it once it has too many values.</summary>
/// <param name="inner">The text.</param>
/// <param name="limit">The most values.</param>
/// <param name="reserve">Gets the memory that each piece takes, in bytes, before the piece is parsed.</param>
internal sealed class LimitedJsonStream(Stream inner, int limit, Action<long> reserve) : ForwardStream
{
    private readonly JsonValueCounter _values = new(limit);

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        var read = await inner.ReadAsync(buffer, cancellationToken);
        var before = _values.Cost;
        _values.Add(buffer.Span[..read]);
        reserve(_values.Cost - before);
        return read;
    }
}
