using System.Security.Cryptography;
using System.Text;

namespace OrleansPim.Vault.Recovery;

/// <summary>The optional key that encrypts the keys and secrets in a vault. It is kept on paper, away from the vault.</summary>
/// <param name="Text">Eight groups of five digits and letters, with dashes between them: 200 random bits.</param>
internal sealed record RecoveryKey(string Text)
{
    private const int Groups = 8;
    private const int GroupLength = 5;
    private const int IdLength = 4;

    // Crockford's Base32 alphabet, which has no easily confused characters.
    private const string Alphabet = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";

    /// <summary>The key's id, which is safe to show: eight hexadecimal digits of its SHA-256.</summary>
    public string Id => Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(Text)).AsSpan(0, IdLength));

    /// <summary>Generates a random key.</summary>
    public static RecoveryKey New() => Of(RandomNumberGenerator.GetString(Alphabet, Groups * GroupLength));

    /// <summary>Parses a typed key, ignoring case, spaces and dashes.</summary>
    /// <returns><see langword="null"/> if the text is not a valid key.</returns>
    public static RecoveryKey? TryParse(string text)
    {
        var digits = string.Concat(text.Where(digit => !char.IsWhiteSpace(digit) && digit != '-').Select(char.ToUpperInvariant)).Replace('O', '0').Replace('I', '1').Replace('L', '1');
        return digits.Length == Groups * GroupLength && digits.All(digit => Alphabet.Contains(digit, StringComparison.Ordinal)) ? Of(digits) : null;
    }

    /// <summary>Returns the id, so that the key itself is never logged.</summary>
    public override string ToString() => Id;

    private static RecoveryKey Of(string digits) => new(string.Join('-', digits.Chunk(GroupLength).Select(group => new string(group))));
}
