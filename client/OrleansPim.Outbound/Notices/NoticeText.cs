using System.Globalization;
using NodaTime;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Formats.Scheduling;
using OrleansPim.Outbound.Scheduling;

namespace OrleansPim.Outbound.Notices;

/// <summary>The sentences of notices, for their mail and for the portal. Pure.</summary>
/// <remarks>Of what other people wrote, a heading has only an address and a plain name. Titles and texts are shown apart from the service's words.</remarks>
/// <param name="language">A language tag.</param>
/// <param name="zone">The reader's time zone.</param>
internal sealed class NoticeText(string? language, DateTimeZone zone)
{
    private readonly InvitationWords _words = InvitationWords.Of(language);

    /// <summary>A text of <c>Notice.en.restext</c>, by its key without the prefix.</summary>
    public string this[string key, params object[] values] => _words.Format($"notice.{key}", values);

    public static NoticeText Of(SubscriberProfile profile) => new(profile.Language, ZoneOf(profile));

    public static DateTimeZone ZoneOf(SubscriberProfile profile) => (profile.TimeZone is { } id ? DatabaseClock.Find(id)?.Zone : null) ?? DateTimeZone.Utc;

    public static bool IsAlmostFull(long usedBytes, long quota) => (Int128)usedBytes * 100 >= (Int128)quota * AccountNotice.AlmostFullPercent;

    /// <summary>The path of the portal's page on which the subscriber can act.</summary>
    public static string PathOf(AccountNotice notice) => notice.Kind switch
    {
        NoticeKind.InvitationWaits or NoticeKind.InvitationReceived or NoticeKind.QuestionWaits => "/invitations",
        NoticeKind.SharedCalendarEnds => "/shares",
        NoticeKind.StorageAlmostFull or NoticeKind.PhotosRefused => "/photos?view=storage",
        NoticeKind.PhotoBackupStopped => "/devices",
        _ => "/",
    };

    /// <summary>What has happened, in one line.</summary>
    public string HeadingOf(AccountNotice notice)
    {
        var person = PersonOf(notice);
        return notice switch
        {
            { Kind: NoticeKind.AnswerReceived, Author.Length: 0 } when Has($"answer.{notice.Answer}") => this[$"answer.{notice.Answer}", person],
            { Kind: NoticeKind.NotDelivered, Count: > 1 } => this["NotDelivered.many", notice.Count],
            { Kind: NoticeKind.NotSent, Count: > 1 } => this["NotSent.many", notice.Count],
            { Kind: NoticeKind.ForwardedMailUnusable, Reason: NoticeReason.NoInvitation } => this[nameof(NoticeKind.ForwardedMailToRead)],
            _ => this[notice.Kind.ToString(), person],
        };
    }

    /// <summary>The title and the time of the event, as far as they are known.</summary>
    public string EventOf(AccountNotice notice)
    {
        var time = notice.Kind is NoticeKind.SharedCalendarEnds or NoticeKind.PhotoBackupStopped ? string.Empty : TimeOf(notice);
        return string.Join(" · ", new[] { notice.Title, notice.IsSeries && time.Length > 0 ? this["series", time] : time }.Where(part => part.Length > 0));
    }

    /// <summary>The sentences that explain a notice, and say what to do.</summary>
    public IEnumerable<string> ExplanationOf(AccountNotice notice)
    {
        if (notice.Changes != EventChanges.None)
            yield return this["changed", string.Join(", ", ChangeMark.Split((ChangedFacts)notice.Changes).Select(fact => _words.Format($"changed.{fact}")))];
        if (notice is { Kind: NoticeKind.NotDelivered, Count: > 1 })
            yield return this["recipients", notice.Address];
        if (notice is { Author.Length: > 0, Address.Length: > 0 })
            yield return this["author", CalendarAddress.Spell(notice.Author) ?? this["unusual"]];
        if (Has($"given.{notice.Answer}") && notice is not { Kind: NoticeKind.AnswerReceived, Author.Length: 0 })
            yield return this[$"given.{notice.Answer}"];
        if (notice.Reason != NoticeReason.None)
            yield return this[$"reason.{notice.Reason}", notice.Address];
        if (notice.Kind == NoticeKind.PhotoBackupStopped)
            yield return this["PhotoBackupStopped.last", TimeOf(notice)];
        if (Has($"{notice.Kind}.advice"))
            yield return this[$"{notice.Kind}.advice", notice.Count];
        if (notice is { Kind: NoticeKind.SharedCalendarEnds, When: not null })
            yield return this["SharedCalendarEnds.copy", TimeOf(notice)];
        if (notice.Kind == NoticeKind.SharedCalendarEnds)
            yield return this["formerOrganizer"];
        if (notice.IsShortened)
            yield return this["shortened"];
    }

    /// <summary>The subject and the body of a mail. Each line that another person wrote begins with <c>&gt;</c>.</summary>
    /// <param name="mail">At least one notice.</param>
    /// <param name="pages">The gateway's URL, if it is known.</param>
    public (string Subject, string Text) Write(NoticeMail mail, Uri? pages)
    {
        var paragraphs = mail.Notices.Select(notice => string.Join('\n', LinesOf(notice, mail))).ToList();
        var paths = mail.Notices.Select(PathOf).Distinct().ToList();
        if (pages is not null)
            paragraphs.Add($"{pages.GetLeftPart(UriPartial.Authority)}{(paths is [var path] ? path : "/")}");
        if (!mail.Notices.All(notice => notice.IsAboutBackup))
            paragraphs.Add(this["footer"]);
        return (mail.Notices is [var only] ? HeadingOf(only) : this["many", mail.Notices.Count], string.Join("\n\n", paragraphs));
    }

    private static IEnumerable<string> Quote(string text) => text.Length == 0 ? [] : text.Split('\n').Select(line => $"> {line}".TrimEnd());

    // A name with more than letters and the punctuation of names could read as a link, an address or a sentence of the service.
    private static bool IsPlainName(string name) => name.Length > 0 && !name.Replace(". ", " ", StringComparison.Ordinal).TrimEnd('.')
        .Any(letter => !char.IsLetter(letter) && char.GetUnicodeCategory(letter) is not (UnicodeCategory.NonSpacingMark or UnicodeCategory.SpacingCombiningMark)
            && letter is not (' ' or '-' or '\'' or '’'));

    private string PersonOf(AccountNotice notice) => notice switch
    {
        { Address.Length: > 0 } => IsPlainName(notice.PersonName) ? $"{notice.PersonName} ({notice.Address})" : notice.Address,
        { Author.Length: > 0 } => notice.Author,
        _ => this[notice.Reason is NoticeReason.AnswerReturned or NoticeReason.ReplyToAnswer ? "organizer" : "somebody"],
    };

    private IEnumerable<string> LinesOf(AccountNotice notice, NoticeMail mail) => notice.IsAboutStorage
        ? [HeadingOf(notice), this[$"{notice.Kind}.text", Bytes(mail.UsedBytes), Bytes(mail.Quota)], this["storage"]]
        : [HeadingOf(notice), .. Quote(EventOf(notice)), .. ExplanationOf(notice), .. Quote(notice.Text)];

    private bool Has(string key) => _words.Texts.ContainsKey($"notice.{key}");

    private string TimeOf(AccountNotice notice)
    {
        if (notice.When is not { } when)
            return string.Empty;
        var local = Instant.FromDateTimeOffset(when).InZone(zone).ToDateTimeOffset();
        var clock = local.ToString("HH:mm", CultureInfo.InvariantCulture) + (zone == DateTimeZone.Utc ? " UTC" : string.Empty);
        return notice.IsAllDay ? _words.Day(when) : $"{_words.Day(local)}, {clock}";
    }

    private string Bytes(long bytes)
    {
        var (unit, size) = bytes >= 1L << 30 ? ("GB", bytes / (double)(1L << 30)) : ("MB", bytes / (double)(1L << 20));
        return $"{size.ToString(size < 10 ? "0.#" : "0", CultureInfo.InvariantCulture).Replace(".", this["decimal"], StringComparison.Ordinal)}\u00a0{unit}";
    }
}
