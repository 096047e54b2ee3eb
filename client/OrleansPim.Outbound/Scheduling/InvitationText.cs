using System.Globalization;
using System.Net;
using System.Text;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Formats.Scheduling;
using OrleansPim.Outbound.Branding;

namespace OrleansPim.Outbound.Scheduling;

/// <summary>The subject and the readable parts of a scheduling mail, in the language of the sender's profile. Pure.</summary>
/// <param name="mail">The mail.</param>
/// <param name="body">Its parsed body.</param>
/// <param name="link">The page on which the guest answers, if any.</param>
/// <param name="brand">The service's name, colour and support address.</param>
internal sealed class InvitationText(InvitationMail mail, ItipMessage body, string? link, BrandOptions brand)
{
    private const int MaximumNameLength = 64;
    private const int MaximumLineLength = 200;
    private const int MaximumDescriptionLength = 4_000;
    private const int MaximumGuests = 20;
    private const int MaximumLinkLength = 2_000;

    private readonly InvitationWords _words = InvitationWords.Of(mail.Profile.Language);
    private readonly ItipMessage _itip = body.WithUtcIn(mail.Profile.TimeZone);

    /// <summary>The sender's name, or else the address.</summary>
    public string Name { get; } = Line(mail.Profile.Name ?? string.Empty, MaximumNameLength) is { Length: > 0 } name ? name : mail.Sender;

    public string Subject => _words.Format($"subject.{Kind}", Title);

    private string Title => Line(_itip.Summary, MaximumLineLength) is { Length: > 0 } title ? title : _words.Format("untitled");

    // Anybody can choose any name, so the text also shows the confirmed address.
    private string Sender => Name == mail.Sender ? Name : $"{Name} ({mail.Sender})";

    private string Lead => _words.Format($"lead.{Kind}", Sender);

    private string Description => Cut(string.Join('\n', _itip.Description.ReplaceLineEndings("\n").Split('\n').Select(Clean)).Trim(), MaximumDescriptionLength);

    private string Kind => _itip.Method switch
    {
        "CANCEL" when _itip.Changes == ChangedFacts.Uid => "replaced",
        "CANCEL" => _itip.IsAboutInstances ? "cancelled-dates" : "cancelled",
        "REPLY" => AnswerOf(mail.Sender) switch { "ACCEPTED" => "accepted", "TENTATIVE" => "tentative", "DECLINED" => "declined", _ => "replied" },
        _ when _itip.Changes == ChangedFacts.Uid =>
            AnswerOf(CalendarAddress.Normalize(mail.Recipient) ?? string.Empty) is "ACCEPTED" or "TENTATIVE" or "DECLINED" ? "moved-answered" : "moved",
        _ when _itip.Changes == ChangedFacts.Answer => "asked",
        _ => mail.IsUpdate || _itip.Changes != ChangedFacts.None ? "updated" : "invited",
    };

    /// <summary>The display name in <c>From</c>.</summary>
    public string Via(string service) => _words.Format("via", Name, service);

    public string ToPlain()
    {
        string[] blocks =
        [
            Lead,
            string.Join('\n', Rows().Select(row => $"{row.Label}: {row.Value}").Prepend(Title)),
            link is null ? string.Empty : $"{_words.Format("answer")}:\n{link}",
            Description,
        ];
        return brand.Sign($"{string.Join("\n\n", blocks.Where(block => block.Length > 0))}\n").ReplaceLineEndings("\r\n");
    }

    public string ToHtml()
    {
        List<string> lines =
        [
            "<!DOCTYPE html>", $"<html lang=\"{_words.Language}\">", "<body style=\"font-family: sans-serif\">",
            $"<p>{Escape(Lead)}</p>", $"<h2>{Escape(Title)}</h2>", "<table>",
            .. Rows().Select(row => $"<tr><th align=\"left\" valign=\"top\">{Escape(row.Label)}</th><td>{Escape(row.Value)}</td></tr>"),
            "</table>",
        ];
        var style = Rgb.Parse(brand.Colour) is { } colour ? $" style=\"color: {Palette.Light(colour).Main}\"" : string.Empty;
        if (link is not null)
            lines.Add($"<p><a href=\"{Escape(link)}\"{style}>{Escape(_words.Format("answer"))}</a></p>");
        if (Description is { Length: > 0 } description)
            lines.Add($"<p>{Escape(description).Replace("\n", "<br>\r\n", StringComparison.Ordinal)}</p>");
        if (brand.Signature is { Count: > 0 } signature)
            lines.Add($"<hr><p>{string.Join("<br>", signature.Select(Escape))}</p>");
        return string.Join("\r\n", [.. lines, "</body>", "</html>", string.Empty]);
    }

    private static string Escape(string text) => WebUtility.HtmlEncode(text);

    // Mail programs decode "=?" in a header as the start of an encoded word (RFC 2047), which could hide a line break.
    private static string Line(string text, int length) => Cut(Clean(text).Trim().Replace("=?", "= ?", StringComparison.Ordinal), length);

    /// <summary>Replaces control characters, line breaks and overrides of the writing direction with spaces.</summary>
    private static string Clean(string text) => string.Concat(text.EnumerateRunes().Select(
        rune => Rune.IsControl(rune) || rune.Value is (>= 0x2028 and <= 0x202E) or (>= 0x2066 and <= 0x2069) ? " " : rune.ToString()));

    private static string Cut(string text, int length) =>
        text.Length <= length ? text : $"{text[..(char.IsHighSurrogate(text[length - 1]) ? length - 1 : length)]}…";

    private static string Clock(DateTimeOffset time) => time.ToString("HH:mm", CultureInfo.InvariantCulture);

    private string? AnswerOf(string address) => _itip.Attendees.FirstOrDefault(guest => guest.Address == address)?.Answer;

    private IEnumerable<(string Label, string Value)> Rows()
    {
        var isRequest = _itip.Method == "REQUEST";
        var changes = isRequest ? _itip.Changes & ~(ChangedFacts.Answer | ChangedFacts.Uid) : ChangedFacts.None;
        var guests = _itip.Attendees.Where(guest => isRequest && guest.Address != mail.Sender).ToList();
        var names = guests.Take(MaximumGuests).Select(guest => Line(guest.Name.Length > 0 ? guest.Name : guest.Address, MaximumNameLength));
        (string Key, string Value)[] rows =
        [
            ("changed", string.Join(", ", ChangeMark.Split(changes).Select(fact => _words.Format($"changed.{fact}")))),
            ("when", DescribeTime(_itip)),
            ("repeats", _itip.Rule is { } rule ? RuleText.Describe(_words, rule, _itip.Until) : string.Empty),
            ("excluded", string.Join("; ", _itip.Excluded.Select(_words.Day))),
            .. _itip.Exceptions.Select(other => (_itip.IsAboutInstances ? "when" : "exception", DescribeException(other))),
            ("where", Line(_itip.Location, MaximumLineLength)),
            ("link", Cut(Clean(_itip.Link), MaximumLinkLength)),
            ("organizer", isRequest ? Sender : string.Empty),
            ("guests", string.Join(", ", guests.Count > MaximumGuests ? names.Append("…") : names)),
        ];
        return rows.Where(row => row.Value.Length > 0).Select(row => (_words.Format(row.Key), row.Value));
    }

    private string DescribeException(ItipMessage other) => string.Join(", ", new[]
    {
        DescribeTime(other),
        other.Summary == _itip.Summary ? string.Empty : Line(other.Summary, MaximumLineLength),
        other.Location == _itip.Location ? string.Empty : Line(other.Location, MaximumLineLength),
        other.Description == _itip.Description ? string.Empty : Line(other.Description, MaximumLineLength),
        other.Link == _itip.Link ? string.Empty : Cut(Clean(other.Link), MaximumLinkLength),
    }.Where(text => text.Length > 0));

    private string DescribeTime(ItipMessage part)
    {
        if (part.Start is not { } start)
            return string.Empty;
        var end = part.End is { } later && later > start ? later : start;
        var text = part.IsAllDay ? _words.Day(start) + (end - start > TimeSpan.FromDays(1) ? $" – {_words.Day(end.AddDays(-1))}" : string.Empty)
            : end == start ? $"{_words.Day(start)}, {Clock(start)}"
            : end.Date == start.Date ? $"{_words.Day(start)}, {Clock(start)}–{Clock(end)}"
            : $"{_words.Day(start)}, {Clock(start)} – {_words.Day(end)}, {Clock(end)}";
        if (part is { IsAllDay: false, Zone: { } zone })
            text += $" ({Line(zone, MaximumNameLength)})";
        return part.IsAboutInstances ? _words.Format("instance", text) : part is { IsRecurring: true, Rule: null } ? _words.Format("series", text) : text;
    }
}
