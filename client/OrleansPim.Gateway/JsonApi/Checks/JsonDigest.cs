using System.Buffers;
using System.Buffers.Text;
using System.IO.Hashing;
using System.Text;
using System.Text.Json;

namespace OrleansPim.Gateway.JsonApi.Checks;

/// <summary>A hash of the values in a JSON response that decide what a client keeps: names, ETags, bodies, removals and cursors.</summary>
/// <remarks>One digest is of the grain's result and one of the response. The order of members (array elements) counts; that of their fields does not.</remarks>
internal sealed class JsonDigest
{
    private const ulong Prime = 1_099_511_628_211;

    private ulong _members;
    private ulong _member;
    private ulong _root;

    /// <summary>The number of members.</summary>
    public int Count { get; private set; }

    public bool Matches(JsonDigest other) => (_members, _member, _root) == (other._members, other._member, other._root);

    /// <summary>Adds a value of the current member, or of the root object.</summary>
    public void Add(JsonField field, ReadOnlySpan<byte> value, bool isRoot = false)
    {
        // Only the hash digits of an ETag are compared, not the suffix that a resync adds.
        var hash = XxHash3.HashToUInt64(field == JsonField.ETag ? value[..Math.Min(value.Length, ETag.Length)] : value, (long)field);
        (_root, _member) = isRoot ? (_root + hash, _member) : (_root, _member + hash);
    }

    /// <summary>Adds a short text, unless it is <see langword="null"/>.</summary>
    public void AddText(JsonField field, string? value, bool isRoot = false)
    {
        if (value is not null)
            Add(field, Encoding.UTF8.GetBytes(value), isRoot);
    }

    public void AddFlag(JsonField field, bool value, bool isRoot = false) => Add(field, value ? "true"u8 : "false"u8, isRoot);

    public void EndMember() => (_members, _member, Count) = ((_members * Prime) + _member + 1, 0, Count + 1);
}

/// <summary>The properties that a <see cref="JsonDigest"/> covers.</summary>
internal enum JsonField
{
    None = 0,
    Name = 1,
    Kind = 2,
    ETag = 3,
    Body = 4,
    BodyBase64 = 5,
    Deleted = 6,
    After = 7,
    HasMore = 8,
    Next = 9,
}

/// <summary>Computes the <see cref="JsonDigest"/> of a response while it is written.</summary>
/// <param name="isList">Whether the root is the array of members. Otherwise it is an object that holds such arrays.</param>
internal sealed class JsonScanner(bool isList)
{
    private readonly int _memberDepth = isList ? 1 : 2;
    private JsonReaderState _state;
    private JsonField _field;
    private bool _isMalformed;

    public JsonDigest Digest { get; } = new();

    /// <summary>The sync token.</summary>
    public string? Next { get; private set; }

    /// <summary>Reads the complete tokens of some bytes, and returns their length.</summary>
    public int Scan(ReadOnlySpan<byte> bytes, bool isLast = false)
    {
        var reader = new Utf8JsonReader(bytes, isLast, _state);
        try
        {
            while (!_isMalformed && reader.Read())
                Take(ref reader);
        }
        catch (JsonException)
        {
            _isMalformed = true;
        }

        _state = reader.CurrentState;
        return _isMalformed ? bytes.Length : (int)reader.BytesConsumed;
    }

    /// <summary>Reads the rest, and returns whether the whole response has the expected digest.</summary>
    public bool EndsAs(JsonDigest expected, ReadOnlySpan<byte> rest) => Finish(rest) && Digest.Matches(expected);

    /// <summary>Reads the rest, and returns whether the whole response was JSON.</summary>
    public bool Finish(ReadOnlySpan<byte> rest)
    {
        Scan(rest, isLast: true);
        return !_isMalformed;
    }

    private void Take(ref Utf8JsonReader reader)
    {
        var field = _field;
        _field = reader.TokenType == JsonTokenType.PropertyName ? FieldOf(reader.ValueSpan, reader.CurrentDepth - _memberDepth) : JsonField.None;
        if (reader.TokenType == JsonTokenType.EndObject && reader.CurrentDepth == _memberDepth)
            Digest.EndMember();
        if (field == JsonField.None || reader.TokenType is not (JsonTokenType.String or JsonTokenType.True or JsonTokenType.False))
            return;
        if (field == JsonField.Next)
            Next = reader.TokenType == JsonTokenType.String ? reader.GetString() : null;
        else if (reader.TokenType == JsonTokenType.String && (reader.ValueIsEscaped || field == JsonField.BodyBase64))
            AddDecoded(ref reader, field);
        else
            Digest.Add(field, reader.ValueSpan, isRoot: reader.CurrentDepth < _memberDepth);
    }

    private void AddDecoded(ref Utf8JsonReader reader, JsonField field)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(reader.ValueSpan.Length);
        var length = reader.CopyString(buffer);
        if (field == JsonField.BodyBase64)
            _isMalformed |= Base64.DecodeFromUtf8InPlace(buffer.AsSpan(0, length), out length) != OperationStatus.Done;
        Digest.Add(field == JsonField.BodyBase64 ? JsonField.Body : field, buffer.AsSpan(0, length), isRoot: reader.CurrentDepth < _memberDepth);
        ArrayPool<byte>.Shared.Return(buffer);
    }

    /// <param name="name">A property's name.</param>
    /// <param name="level">-1 in the root, 1 in a member, and 2 in the item of a change. Clients choose the names at other places.</param>
    private JsonField FieldOf(ReadOnlySpan<byte> name, int level) => level switch
    {
        -1 or 1 or 2 when !isList && name.SequenceEqual("eTag"u8) => JsonField.ETag,
        -1 when name.SequenceEqual("after"u8) => JsonField.After,
        -1 when name.SequenceEqual("hasMore"u8) => JsonField.HasMore,
        -1 when name.SequenceEqual("next"u8) => JsonField.Next,
        1 when name.SequenceEqual("name"u8) => JsonField.Name,
        1 when name.SequenceEqual("kind"u8) => JsonField.Kind,
        1 when name.SequenceEqual("deleted"u8) || name.SequenceEqual("missing"u8) => JsonField.Deleted,
        1 or 2 when !isList && name.SequenceEqual("body"u8) => JsonField.Body,
        1 or 2 when !isList && name.SequenceEqual("bodyBase64"u8) => JsonField.BodyBase64,
        _ => JsonField.None,
    };
}
