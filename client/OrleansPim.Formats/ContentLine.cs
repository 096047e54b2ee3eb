using System.Text;

namespace OrleansPim.Formats;

/// <summary>One unfolded content line: a property of a vCard or of an iCalendar component.</summary>
/// <param name="Group">The group prefix, such as <c>item1</c> in <c>item1.EMAIL</c>. Empty if there is none.</param>
/// <param name="Name">The property name, in upper case.</param>
/// <param name="Parameters">The parameters, in order.</param>
/// <param name="Bytes">The unfolded value, with escape sequences intact.</param>
/// <param name="Source">The slice of the body that contains the whole line, including folds and the line ending.</param>
public sealed record ContentLine(
    string Group, string Name, IReadOnlyList<ContentParameter> Parameters, ReadOnlyMemory<byte> Bytes, ReadOnlyMemory<byte> Source)
{
    private string? _value;
    private string? _text;
    private bool? _isAscii;

    /// <summary>Gets the value as text, with escape sequences intact.</summary>
    public string Value => _value ??= Encoding.UTF8.GetString(Bytes.Span);

    /// <summary>
    /// Gets the value as unescaped text. The result is cached, because one filter may compare a value of several megabytes with hundreds of strings.
    /// </summary>
    public string Text => _text ??= EscapedText.Resolve(Value);

    /// <summary>Gets the number of bytes that must be unescaped to compute <see cref="Text"/>: 0 if the value has no escapes or the result is cached.</summary>
    public int UnresolvedBytes => _text is null && Bytes.Span.Contains((byte)'\\') ? Bytes.Length : 0;

    /// <summary>Gets whether the value contains only ASCII characters.</summary>
    public bool IsAscii => _isAscii ??= Ascii.IsValid(Bytes.Span);

    /// <summary>Returns the first value of a parameter, or <see langword="null"/> if there is none.</summary>
    public string? Parameter(string name)
    {
        if (Parameters is ParameterList list)
            return list.FirstValueOf(name);
        foreach (var parameter in Parameters)
        {
            if (parameter.Name == name)
                return parameter.Values is [var first, ..] ? first : string.Empty;
        }
        return null;
    }

    /// <summary>The parameters of one name.</summary>
    internal IEnumerable<ContentParameter> ParametersNamed(string name) =>
        Parameters is ParameterList list ? list.Named(name) : Parameters.Where(parameter => parameter.Name == name);
}
