using System.Buffers.Binary;
using System.Text;

namespace OrleansPim.Outbound.Scheduling;

/// <summary>Finds the attachments of a <c>winmail.dat</c> that may have an invitation ([MS-OXTNEF] section 2.1.3), without copying any. Pure.</summary>
/// <remarks>MimeKit's conversion can allocate a hundred times the file's length. A meeting that exists only as Outlook's properties is not read.</remarks>
internal static class WinmailFiles
{
    private const int HeaderLength = 6, AttributeHeaderLength = 9, ChecksumLength = 2;
    private const int AttachedData = 0x0006800F, AttachedProperties = 0x00069005;

    /// <summary>Room for the first line of a calendar in UTF-16, after a byte order mark or empty lines.</summary>
    private const int FirstLineLength = 48;

    public enum Kind
    {
        /// <summary>The rest of the file cannot be read.</summary>
        Damage,
        Calendar,
        Mail,
        Winmail,
    }

    private static ReadOnlySpan<byte> Signature => [0x78, 0x9F, 0x3E, 0x22];

    public static IEnumerable<(Kind Kind, ReadOnlyMemory<byte> Content)> Read(ReadOnlyMemory<byte> packed)
    {
        var isWhole = packed.Length >= HeaderLength && packed.Span.StartsWith(Signature);
        var rest = isWhole ? packed[HeaderLength..] : default;
        while (isWhole && rest.Length >= AttributeHeaderLength + ChecksumLength)
        {
            var (id, length) = (BinaryPrimitives.ReadInt32LittleEndian(rest.Span[1..]), BinaryPrimitives.ReadInt32LittleEndian(rest.Span[5..]));
            isWhole = length >= 0 && length <= rest.Length - AttributeHeaderLength - ChecksumLength;
            if (!isWhole)
                break;
            if (id is AttachedData or AttachedProperties && Find(rest.Slice(AttributeHeaderLength, length), id == AttachedData) is { } found)
                yield return found;
            rest = rest[(AttributeHeaderLength + length + ChecksumLength)..];
        }

        if (!isWhole)
            yield return (Kind.Damage, default);
    }

    // The content decides the kind, because the name may be cut to eight letters.
    // Unless isFile is set, the value is a block of properties, which may contain an attached mail or a file at any offset.
    private static (Kind Kind, ReadOnlyMemory<byte> Content)? Find(ReadOnlyMemory<byte> value, bool isFile)
    {
        var bytes = value.Span;
        if (bytes.IndexOf(Signature) is var inner && (isFile ? inner == 0 : inner >= 0))
            return (Kind.Winmail, value[inner..]);
        if (!isFile)
        {
            var (start, end) = (bytes.IndexOf("BEGIN:VCALENDAR"u8), bytes.LastIndexOf("END:VCALENDAR"u8));
            return start >= 0 && end > start ? (Kind.Calendar, value[start..(end + "END:VCALENDAR".Length)]) : null;
        }

        var first = Encoding.Latin1.GetString(bytes[..Math.Min(bytes.Length, FirstLineLength)]).Replace("\0", string.Empty, StringComparison.Ordinal);
        if (first.Contains("BEGIN:VCALENDAR", StringComparison.OrdinalIgnoreCase))
            return (Kind.Calendar, value);
        return bytes.IndexOf("text/calendar"u8) >= 0 || bytes.IndexOf("application/ics"u8) >= 0 ? (Kind.Mail, value) : null;
    }
}
