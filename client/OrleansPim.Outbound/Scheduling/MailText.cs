using System.Text;
using MimeKit;
using MimeKit.Text;
using OrleansPim.Contracts.Subscribers;

namespace OrleansPim.Outbound.Scheduling;

/// <summary>Reads what the author of a mail wrote, as plain text. Pure.</summary>
internal static class MailText
{
    /// <summary>The most characters of HTML that are read.</summary>
    private const int MaximumHtmlLength = 512 * 1024;

    /// <returns>The text within <see cref="AccountNotice.MaximumTextLength"/>, and whether the mail has more text, or files other than calendars.</returns>
    public static (string Text, bool IsShortened) Read(MimeMessage message)
    {
        var parts = message.BodyParts.OfType<TextPart>().Where(part => part is { IsAttachment: false, Content: not null }).ToList();

        // Apple Mail splits the text at each picture.
        var (plain, html) = (string.Join('\n', parts.Where(part => part.IsPlain).Select(part => part.Text)), parts.Find(part => part.IsHtml)?.Text ?? "");
        var usesHtml = string.IsNullOrWhiteSpace(plain);
        var text = Tidy(usesHtml ? FromHtml(html[..Math.Min(html.Length, MaximumHtmlLength)]) : plain);
        var hasFiles = message.BodyParts.Any(
            part => part is not TextPart { FileName: null, IsAttachment: false } && !(part is MimePart file && ReplyMail.IsCalendar(file)));
        var isLong = text.Length > AccountNotice.MaximumTextLength;
        return (isLong ? text[..AccountNotice.MaximumTextLength] : text, isLong || hasFiles || (usesHtml && html.Length > MaximumHtmlLength));
    }

    // At most one empty line in a row. It stops once the text is too long.
    private static string Tidy(string text)
    {
        var (tidy, wasEmpty) = (new StringBuilder(), true);
        foreach (var line in text.AsSpan().EnumerateLines())
        {
            if (tidy.Length > 2 * AccountNotice.MaximumTextLength)
                break;
            var trimmed = line.Trim();
            if (!(trimmed.IsEmpty && wasEmpty))
                tidy.Append(trimmed).Append('\n');
            wasEmpty = trimmed.IsEmpty;
        }

        return tidy.ToString().TrimEnd();
    }

    private static string FromHtml(string html)
    {
        using var reader = new StringReader(html);
        var (tokenizer, text, isHidden) = (new HtmlTokenizer(reader), new StringBuilder(), false);
        while (tokenizer.ReadNextToken(out var token))
        {
            if (token is HtmlTagToken { Id: HtmlTagId.Style or HtmlTagId.Script or HtmlTagId.Title } tag)
                isHidden = !tag.IsEndTag && !tag.IsEmptyElement;
            else if (token is HtmlTagToken { Id: HtmlTagId.Br or HtmlTagId.P or HtmlTagId.Div or HtmlTagId.TR or HtmlTagId.LI or HtmlTagId.BlockQuote })
                text.Append('\n');
            else if (token is HtmlDataToken data && !isHidden)
                text.Append(data.Data.ReplaceLineEndings(" "));
        }

        return text.ToString();
    }
}
