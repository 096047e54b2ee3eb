using System.Diagnostics.CodeAnalysis;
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

    /// <summary>Parses an ETag, with or without the quotes of an HTTP header.</summary>
    /// <exception cref="InvalidException">The text is malformed.</exception>
    public static ETag Parse(string text) => TryParse(text, out var tag)
        ? tag
        : throw new InvalidException(InvalidReason.Argument, $"An ETag must be {Length} lower-case hexadecimal digits, with or without quotes.");

    /// <summary>Tries to parse an ETag, with or without the quotes of an HTTP header.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out ETag tag)
    {
        var digits = text is ['"', .., '"'] ? text[1..^1] : text;
        tag = digits is { Length: Length } && digits.All(char.IsAsciiHexDigitLower) ? new ETag(digits) : default;
        return tag != default;
    }

    /// <inheritdoc/>
    public override string ToString() => Value;
}
