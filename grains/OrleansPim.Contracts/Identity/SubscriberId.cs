using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;

namespace OrleansPim.Contracts.Identity;

/// <summary>Permanently identifies a subscriber. It is the key of the grain and of the ledger, and a segment of every URL.</summary>
/// <remarks>1 to <see cref="MaximumLength"/> characters from <c>a-z 0-9 . _ - + @</c>, beginning with a letter or digit.</remarks>
[GenerateSerializer, Immutable, Alias("pim.SubscriberId")]
[JsonConverter(typeof(IdJsonConverter))]
public readonly record struct SubscriberId
{
    /// <summary>The maximum length of an id, in characters.</summary>
    public const int MaximumLength = 64;

    [Id(0)]
    private readonly string? _value;

    private SubscriberId(string value) => _value = value;

    /// <summary>Gets the text of the id. It is empty for <see langword="default"/>, which identifies no subscriber.</summary>
    public string Value => _value ?? string.Empty;

    /// <summary>Parses a subscriber id.</summary>
    /// <exception cref="InvalidException">The text is not a valid subscriber id.</exception>
    public static SubscriberId Parse(string text) =>
        TryParse(text, out var id) ? id : throw new InvalidException(InvalidReason.SubscriberId, "A subscriber id has 1 to 64 characters from a-z 0-9 . _ - + @ and begins with a letter or digit.");

    /// <summary>Tries to parse a subscriber id. Letters must already be lower case, because two spellings would be two subscribers.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out SubscriberId id)
    {
        id = default;
        if (text is null or { Length: 0 or > MaximumLength } || !char.IsAsciiLetterOrDigit(text[0]))
            return false;
        foreach (var character in text)
        {
            if (!char.IsAsciiLetterLower(character) && !char.IsAsciiDigit(character) && character is not ('.' or '_' or '-' or '+' or '@'))
                return false;
        }
        id = new SubscriberId(text);
        return true;
    }

    /// <inheritdoc/>
    public override string ToString() => Value;
}
