using System.Buffers;
using System.IO.Hashing;
using System.Text;

namespace OrleansPim.Replication.Ledger;

/// <summary>Names one ledger; for a subscriber's ledger the text of the subscriber id.</summary>
/// <param name="Value">1 to <see cref="MaximumLength"/> characters from <c>a-z 0-9 . _ - + @</c>, beginning with a letter or digit.</param>
internal readonly record struct LedgerId(string Value)
{
    /// <summary>The longest id, in characters.</summary>
    public const int MaximumLength = 64;

    /// <summary>The number of slices.</summary>
    public const int Slices = 1024;

    private static readonly SearchValues<char> Characters = SearchValues.Create("abcdefghijklmnopqrstuvwxyz0123456789._-+@");

    /// <summary>The ledger's slice, from 0. Ledgers of one slice are placed on one silo. Every version must compute the same number.</summary>
    public int Slice
    {
        get
        {
            Span<byte> bytes = stackalloc byte[MaximumLength];
            Encoding.ASCII.TryGetBytes(Value.AsSpan(0, Math.Min(Value.Length, MaximumLength)), bytes, out var length);
            return (int)(XxHash3.HashToUInt64(bytes[..length]) % Slices);
        }
    }

    /// <summary>Whether the text is a valid ledger id. The name of a listed blob may contain anything.</summary>
    public static bool IsValid(ReadOnlySpan<char> text) =>
        text.Length is > 0 and <= MaximumLength && char.IsAsciiLetterOrDigit(text[0]) && !text.ContainsAnyExcept(Characters);

    /// <summary>Returns an alias for logs and messages, since the id may be a phone number. Use <see cref="Value"/> for keys.</summary>
    public override string ToString() => LogAlias.Of(Value);
}
