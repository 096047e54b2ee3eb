using MimeKit;

namespace OrleansPim.Outbound.Scheduling;

/// <summary>A mail in the reply mailbox, cut to what can be parsed within bounded memory.</summary>
/// <param name="Raw">The mail, or its beginning.</param>
/// <param name="IsCut">Whether the mail is too long or too complex. The whole of it then moves to <see cref="ReplyMailbox.KeptFolder"/>.</param>
internal sealed record MailboxMail(byte[] Raw, bool IsCut)
{
    /// <summary>How much is read of a mail that is too long. Programs put the text and the calendar before the attachments.</summary>
    public const int CutLength = 256 * 1024;

    /// <summary>The parser keeps about 3 KB for every part, so a mail of empty parts would take 300 times its length.</summary>
    private const int MaximumParts = 1_000;

    /// <summary>Limits header lines, addresses and parameters, which take some hundred bytes each. The longest reply fits twice.</summary>
    private const int MaximumSeparators = 300_000;

    private static readonly string[] RecipientHeaders = ["To", "Delivered-To", "X-Original-To", "Cc", "Envelope-To", "Resent-To", "X-Forwarded-To"];

    /// <summary>How long ago the mail was first listed.</summary>
    public TimeSpan Age { get; init; }

    /// <summary>Whether the provider has filed the mail as spam.</summary>
    public bool IsJunk { get; init; }

    /// <summary>Cuts a mail as far as necessary.</summary>
    public static MailboxMail Of(byte[] raw, bool isComplete = true)
    {
        if (isComplete && IsSimple(raw))
            return new MailboxMail(raw, IsCut: false);
        var length = Math.Min(raw.Length, CutLength);
        while (!IsSimple(raw.AsSpan(0, length)))
            length /= 2;
        return new MailboxMail(raw[..length], IsCut: true);
    }

    /// <summary>Whether parsing the bytes takes memory in proportion to their length.</summary>
    public static bool IsSimple(ReadOnlySpan<byte> raw) =>
        raw.Count("\n--"u8) <= MaximumParts
        && raw.Count((byte)'\n') + raw.Count((byte)',') + raw.Count((byte)';') + raw.Count((byte)'@') <= MaximumSeparators;

    /// <summary>The values of the headers that name recipients, the most likely first.</summary>
    public static IEnumerable<string> RecipientsIn(HeaderList headers) => RecipientHeaders.SelectMany(
        name => headers.Where(header => header.Field.Equals(name, StringComparison.OrdinalIgnoreCase)).Select(header => header.Value));

    /// <summary>Parses only the headers, and returns <see cref="RecipientsIn"/>.</summary>
    public IReadOnlyList<string> ReadRecipients()
    {
        try
        {
            using var stream = new MemoryStream(Raw, writable: false);
            return [.. RecipientsIn(HeaderList.Load(stream))];
        }
        catch (FormatException)
        {
            return [];
        }
    }

    /// <returns><see langword="null"/> if the bytes are no MIME message.</returns>
    public MimeMessage? TryParse()
    {
        try
        {
            using var stream = new MemoryStream(Raw, writable: false);
            return MimeMessage.Load(stream);
        }
        catch (FormatException)
        {
            return null;
        }
    }
}
