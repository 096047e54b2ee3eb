using System.Security.Cryptography;
using System.Text;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Agenda;

/// <summary>The view and the calendars that a browser shows. A cookie remembers them, so a phone and a desktop can differ.</summary>
/// <remarks>The cookie lists the hidden calendars, so a new one is shown. It has hashes, which are short and apply to one account only.</remarks>
internal sealed class AgendaChoice
{
    /// <summary>The name that represents the birthdays. It cannot collide, because no calendar's name has a slash.</summary>
    public const string Birthdays = "/";

    private const string Cookie = "pim-agenda";

    /// <summary>Keeps the cookie below 2 KB. Beyond it, the calendar that was hidden first is shown again.</summary>
    private const int MaximumHidden = 200;

    private const int HashBytes = 4;

    private static readonly TimeSpan Lifetime = TimeSpan.FromDays(400);

    private readonly SubscriberId _subscriber;
    private readonly List<string> _hidden;

    private AgendaChoice(SubscriberId subscriber, AgendaSpan span, IEnumerable<string> hidden) =>
        (_subscriber, Span, _hidden) = (subscriber, span, [.. hidden.Where(IsHash).Distinct().TakeLast(MaximumHidden)]);

    public AgendaSpan Span { get; }

    private string Text => string.Join('.', [AgendaEndpoints.TextOf(Span), .. _hidden]);

    /// <summary>Reads the choice from the cookie. The default is the week view with all calendars.</summary>
    public static AgendaChoice Read(Visit visit)
    {
        var parts = (visit.Http.Request.Cookies[Cookie] ?? string.Empty).Split('.');
        return new(visit.Subscriber.Id, FindSpan(parts[0]) ?? AgendaSpan.Week, parts.Skip(1));
    }

    /// <summary>Applies the query parameters, and saves the result in the cookie.</summary>
    /// <remarks><c>from</c> without <c>view</c> is the list. <c>show</c> and <c>hide</c> name one calendar, and <c>c</c> names all that are shown.</remarks>
    public static AgendaChoice Update(Visit visit)
    {
        var (old, query) = (Read(visit), visit.Http.Request.Query);
        var span = FindSpan(visit.Query("view")) ?? (query.ContainsKey("from") ? AgendaSpan.List : old.Span);
        var all = visit.ShownCollections(CollectionKind.Calendar).Select(calendar => calendar.Id.Name).Append(Birthdays);
        var hidden = query.ContainsKey("c") ? all.Where(name => !query["c"].Contains(name)).Select(old.HashOf) : old._hidden;
        hidden = hidden.Concat(all.Where(name => name == visit.Query("hide")).Select(old.HashOf)).Except([old.HashOf(visit.Query("show"))]);
        var choice = new AgendaChoice(old._subscriber, span, hidden);
        if (choice.Text != old.Text)
        {
            visit.Http.Response.Cookies.Append(Cookie, choice.Text, new CookieOptions
            {
                Path = "/agenda",
                MaxAge = Lifetime,
                HttpOnly = true,
                SameSite = SameSiteMode.Strict,
                Secure = visit.Http.Request.IsHttps,
            });
        }

        return choice;
    }

    /// <summary>Whether the calendar of a name is shown.</summary>
    public bool IsShown(string calendar) => _hidden.Count == 0 || !_hidden.Contains(HashOf(calendar));

    private static AgendaSpan? FindSpan(string text) =>
        Enum.GetValues<AgendaSpan>().Where(span => AgendaEndpoints.TextOf(span) == text).Cast<AgendaSpan?>().FirstOrDefault();

    private static bool IsHash(string text) => text.Length == 2 * HashBytes && text.All(char.IsAsciiHexDigitLower);

    private string HashOf(string calendar) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{_subscriber.Value}/{calendar}")), 0, HashBytes);
}
