using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Encodings.Web;

namespace OrleansPim.Silo.StatusPage;

/// <summary>An HTML fragment. Interpolated values are escaped unless they are markup themselves.</summary>
/// <param name="Text">The HTML.</param>
internal readonly record struct Markup(string Text)
{
    /// <summary>The empty fragment.</summary>
    public static Markup None { get; } = new(string.Empty);

    /// <summary>Makes markup of an interpolated string: its literal parts are HTML, its holes are escaped.</summary>
    public static Markup Of(MarkupBuilder text) => text.ToMarkup();

    /// <inheritdoc/>
    public override string ToString() => Text;
}

/// <summary>The interpolated string handler of <see cref="Markup.Of"/>.</summary>
/// <remarks>It accepts only these types, each of which is escaped or needs no escaping.</remarks>
[InterpolatedStringHandler]
internal readonly ref struct MarkupBuilder(int literalLength, int formattedCount)
{
    private const int ExpectedHoleLength = 16;

    private readonly StringBuilder _text = new(literalLength + formattedCount * ExpectedHoleLength);

    public void AppendLiteral(string literal) => _text.Append(literal);

    public void AppendFormatted(Markup markup) => _text.Append(markup.Text);

    public void AppendFormatted(IEnumerable<Markup> markups)
    {
        foreach (var markup in markups)
            _text.Append(markup.Text);
    }

    public void AppendFormatted(string text) => _text.Append(HtmlEncoder.Default.Encode(text));

    public void AppendFormatted(long number) => _text.Append(CultureInfo.InvariantCulture, $"{number}");

    public void AppendFormatted(double number, string format) => _text.Append(number.ToString(format, CultureInfo.InvariantCulture));

    public Markup ToMarkup() => new(_text.ToString());
}
