using System.Collections;
using System.Text;

namespace OrleansPim.Formats;

/// <summary>The parameters of a line, kept as positions in its bytes and decoded when they are read.</summary>
/// <remarks>As objects, short parameters take 45 times their length, and most are never read. Thread-safe.</remarks>
/// <param name="line">The unfolded line, which <see cref="ContentLineReader"/> has validated.</param>
/// <param name="bounds">The position of the semicolon before each parameter, and then that of the colon.</param>
internal sealed class ParameterList(ReadOnlyMemory<byte> line, int[] bounds) : IReadOnlyList<ContentParameter>
{
    private Decoded? _decoded;

    public int Count => bounds.Length - 1;

    public ContentParameter this[int index] => new(NameOf(line.Span[(bounds[index] + 1)..EndOfName(index)]), ValuesOf(index));

    /// <summary>A validated name in upper case.</summary>
    public static string NameOf(ReadOnlySpan<byte> token) =>
        string.Create(token.Length, token, static (upper, source) => Ascii.ToUpper(source, upper, out _));

    /// <summary>The parameters of one name. The others are not decoded.</summary>
    public IEnumerable<ContentParameter> Named(string name)
    {
        for (var index = IndexOf(name, 0); index >= 0; index = IndexOf(name, index + 1))
            yield return new(name, ValuesOf(index));
    }

    /// <summary>The first value of a parameter. It is decoded once, because a long <c>TZID</c> may be asked for with each of thousands of dates.</summary>
    public string? FirstValueOf(string name)
    {
        if (IndexOf(name, 0) is not (>= 0 and var index))
            return null;
        for (var known = _decoded; known is not null; known = known.Next)
        {
            if (known.Index == index)
                return known.Value;
        }

        var values = line.Span[EndOfName(index)..bounds[index + 1]];
        var value = values.IsEmpty ? string.Empty : Encoding.UTF8.GetString(ParameterValues.First(values, out _));
        _decoded = new(index, value, _decoded);
        return value;
    }

    public IEnumerator<ContentParameter> GetEnumerator()
    {
        for (var index = 0; index < Count; index++)
            yield return this[index];
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private int IndexOf(string name, int first)
    {
        var span = line.Span;
        for (var index = first; index < Count; index++)
        {
            var text = span[(bounds[index] + 1)..bounds[index + 1]];
            var same = 0;
            while (same < name.Length && same < text.Length && text[same] != '=' && char.ToUpperInvariant((char)text[same]) == name[same])
                same++;
            if (same == name.Length && (same == text.Length || text[same] == '='))
                return index;
        }

        return -1;
    }

    private int EndOfName(int index) =>
        line.Span[bounds[index]..bounds[index + 1]].IndexOf((byte)'=') is >= 0 and var length ? bounds[index] + length : bounds[index + 1];

    private ParameterValues ValuesOf(int index) => new(line[EndOfName(index)..bounds[index + 1]]);

    private sealed record Decoded(int Index, string Value, Decoded? Next);
}

/// <summary>The values of one parameter, decoded while they are enumerated.</summary>
/// <param name="text">Such as <c>=a,"b"</c>; empty for a parameter without a value.</param>
internal sealed class ParameterValues(ReadOnlyMemory<byte> text) : IReadOnlyList<string>
{
    public int Count
    {
        get
        {
            var count = 0;
            for (var position = 0; position < text.Length; count++)
                Next(ref position);
            return count;
        }
    }

    public string this[int index] => this.ElementAt(index);

    /// <summary>The first value, without quotes.</summary>
    /// <param name="values">Validated values, from the <c>=</c> or the comma before the first.</param>
    /// <param name="length">How many bytes it takes, with that separator.</param>
    public static ReadOnlySpan<byte> First(ReadOnlySpan<byte> values, out int length)
    {
        var isQuoted = values is [_, (byte)'"', ..];
        var rest = values[(isQuoted ? 2 : 1)..];
        var value = rest.IndexOf(isQuoted ? (byte)'"' : (byte)',') is >= 0 and var end ? rest[..end] : rest;
        length = value.Length + (isQuoted ? 3 : 1);
        return value;
    }

    public IEnumerator<string> GetEnumerator()
    {
        for (var position = 0; position < text.Length;)
            yield return Encoding.UTF8.GetString(Next(ref position));
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private ReadOnlySpan<byte> Next(scoped ref int position)
    {
        var value = First(text.Span[position..], out var length);
        position += length;
        return value;
    }
}
