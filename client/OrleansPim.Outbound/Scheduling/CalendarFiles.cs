using System.Text;
using MimeKit;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Formats.Charsets;

namespace OrleansPim.Outbound.Scheduling;

/// <summary>Collects the calendar files of a forwarded mail: its own, those of attached mails, and those in a <c>winmail.dat</c>. Not thread-safe.</summary>
internal sealed class CalendarFiles
{
    /// <summary>The deepest nesting of mails and <c>winmail.dat</c> files that is searched.</summary>
    private const int MaximumDepth = 5;

    /// <summary>The most attachments that are parsed separately. Each may take as much work as the mail itself.</summary>
    private const int MaximumUnpacked = ForwardedMail.MaximumEvents;

    private readonly List<byte[]> _files = [];
    private int _unpacked;

    public CalendarFiles(MimeMessage message) => Search(message.BodyParts, depth: 0);

    /// <summary>The different files, in UTF-8.</summary>
    public IReadOnlyList<byte[]> Files => _files;

    /// <summary>Whether a limit left something unread.</summary>
    public bool IsIncomplete { get; private set; }

    /// <summary>Whether the mail has other mails attached.</summary>
    public bool HasMails { get; private set; }

    private static bool Is(MimePart part, string extension, params string[] types) =>
        types.Contains(part.ContentType.MimeType, StringComparer.OrdinalIgnoreCase)
        || part.FileName?.EndsWith(extension, StringComparison.OrdinalIgnoreCase) == true;

    private static byte[] Decode(MimePart part)
    {
        using var decoded = new MemoryStream();
        part.Content!.DecodeTo(decoded);
        return decoded.ToArray();
    }

    // A file in another encoding becomes an empty one. That cannot be parsed, so the subscriber gets a notice.
    private static string ReadText(byte[] bytes, string? charset)
    {
        var encoding = StrictText.Choose(bytes, StrictText.Find(charset));
        var unfolded = StrictText.IsWide(encoding) ? bytes : Unfold(bytes);
        try
        {
            StrictText.CheckDeclared(unfolded, encoding);
            return StrictText.Read(unfolded, encoding);
        }
        catch (DecoderFallbackException)
        {
            return string.Empty;
        }
    }

    // A line fold may split a character, so the bytes are unfolded before they are decoded.
    private static byte[] Unfold(byte[] bytes) => Encoding.Latin1.GetBytes(Encoding.Latin1.GetString(bytes).Replace("\r\n", "\n", StringComparison.Ordinal)
        .Replace("\n ", string.Empty, StringComparison.Ordinal).Replace("\n\t", string.Empty, StringComparison.Ordinal));

    private void Search(IEnumerable<MimeEntity> parts, int depth)
    {
        if (depth > MaximumDepth)
        {
            IsIncomplete = true;
            return;
        }

        foreach (var entity in parts)
        {
            if (entity is MessagePart { Message: { } attached })
                SearchMail(attached, depth);
            else if (entity is MimePart { Content: not null } part)
                SearchPart(part, depth);
        }
    }

    private void SearchMail(MimeMessage attached, int depth)
    {
        HasMails = true;
        Search(attached.BodyParts, depth + 1);
    }

    private void SearchPart(MimePart part, int depth)
    {
        if (Is(part, ".ics", "text/calendar", "application/ics", "text/x-vcalendar"))
            Add(ReadText(Decode(part), part.ContentType.Charset));
        else if (Is(part, ".eml", "message/rfc822", "message/global") && MayUnpack(depth))
            SearchEncodedMail(Decode(part), depth);
        else if (Is(part, "winmail.dat", "application/ms-tnef", "application/vnd.ms-tnef") && MayUnpack(depth))
            SearchWinmail(Decode(part), depth, isWholeFile: true);
    }

    private bool MayUnpack(int depth)
    {
        var isWithinLimits = depth < MaximumDepth && ++_unpacked <= MaximumUnpacked;
        IsIncomplete |= !isWithinLimits;
        return isWithinLimits;
    }

    // An encoded mail is an ordinary attachment for the parser.
    private void SearchEncodedMail(byte[] raw, int depth)
    {
        var inner = MailboxMail.Of(raw);
        IsIncomplete |= inner.IsCut;
        using var attached = inner.TryParse();
        if (attached is not null)
            SearchMail(attached, depth);
    }

    // A nested winmail.dat is followed by other properties of the outer one, which look like damage. So damage counts only in a whole file.
    private void SearchWinmail(ReadOnlyMemory<byte> packed, int depth, bool isWholeFile)
    {
        foreach (var (kind, content) in WinmailFiles.Read(packed).Where(file => isWholeFile || file.Kind != WinmailFiles.Kind.Damage))
        {
            if (!MayUnpack(depth))
                return;

            // Damage adds an empty calendar file. That cannot be parsed, so the subscriber gets a notice.
            if (kind is WinmailFiles.Kind.Calendar or WinmailFiles.Kind.Damage)
                Add(ReadText(content.ToArray(), charset: null));
            else if (kind == WinmailFiles.Kind.Mail)
                SearchEncodedMail(content.ToArray(), depth + 1);
            else
                SearchWinmail(content, depth + 1, isWholeFile: false);
        }
    }

    private void Add(string text)
    {
        var file = Encoding.UTF8.GetBytes(text.Trim().TrimStart('\uFEFF'));
        if (_files.Exists(other => other.AsSpan().SequenceEqual(file)))
            return;
        if (file.Length > SchedulingLimits.BodyLength || _files.Count >= ForwardedMail.MaximumEvents)
            IsIncomplete = true;
        else
            _files.Add(file);
    }
}
