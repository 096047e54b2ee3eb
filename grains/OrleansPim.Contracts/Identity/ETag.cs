using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Json.Serialization;

namespace OrleansPim.Contracts.Identity;

/// <summary>Identifies the bytes of one item: equal tags mean equal bytes.</summary>
/// <param name="Value">32 lower-case hexadecimal digits: the first 128 bits of the body's SHA-256; without quotes.</param>
[GenerateSerializer, Immutable, Alias("pim.ETag")]
[JsonConverter(typeof(IdJsonConverter))]
public readonly record struct ETag([property: Id(0)] string Value)
{
    /// <summary>The length of <see cref="Value"/>, in characters.</summary>
    public const int Length = 32;

    private const string StampPrefix = "-r";

    /// <summary>Parses an ETag, with or without the quotes of an HTTP header. It drops the stamp that <see cref="Format"/> adds.</summary>
    /// <exception cref="InvalidException">The text is malformed.</exception>
    public static ETag Parse(string text) => TryParse(text, out var tag)
        ? tag
        : throw new InvalidException(
            InvalidReason.Argument, $"An ETag must be {Length} lower-case hexadecimal digits and an optional stamp, with or without quotes.");

    /// <summary>Tries to parse an ETag, with or without the quotes of an HTTP header. It drops the stamp that <see cref="Format"/> adds.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out ETag tag)
    {
        var digits = WithoutStamp(text is ['"', .., '"'] ? text[1..^1] : text).ToString();
        tag = digits.Length == Length && digits.All(char.IsAsciiHexDigitLower) ? new ETag(digits) : default;
        return tag != default;
    }

    /// <summary>Removes the stamp from the unquoted text of an ETag, if it has one.</summary>
    public static ReadOnlySpan<char> WithoutStamp(ReadOnlySpan<char> text) =>
        text.LastIndexOf(StampPrefix) is > 0 and var at && text[(at + StampPrefix.Length)..] is { IsEmpty: false } stamp
        && !stamp.ContainsAnyExceptInRange('0', '9')
            ? text[..at]
            : text;

    /// <summary>Returns the unquoted text that devices get: the value, followed by <c>-r</c> and the stamp unless that is 0.</summary>
    /// <param name="resyncStamp">See <see cref="ItemInfo.ResyncStamp"/>.</param>
    public string Format(long resyncStamp) => resyncStamp == 0 ? Value : string.Create(CultureInfo.InvariantCulture, $"{Value}{StampPrefix}{resyncStamp}");

    /// <inheritdoc/>
    public override string ToString() => Value;
}
