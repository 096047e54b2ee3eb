using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Feeds;
using OrleansPim.Gateway.Feeds;
using OrleansPim.Outbound.Mail;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.Feeds;

/// <summary>Gathers what the page of links and feeds shows.</summary>
internal sealed class FeedsView(OutsideCalendars outside, IOptions<MailOptions> mail)
{
    public const string Address = "/feeds";

    private const string NewLink = "link";

    /// <exception cref="UnavailableException">It is not known what there is.</exception>
    public static FeedsInfo Of(Visit visit) => visit.Info.Feeds ?? throw new UnavailableException(
        "The silo runs an older version that does not support feeds.");

    /// <summary>The page with a link that was just made. Only its owner, signed in, can read the secret in this address.</summary>
    public static string AddressWith(Visit visit, LinkSecret secret) => $"{Address}?{NewLink}={visit.Supplies.Envelope.Close(PurposeOf(visit), secret.Secret)}";

    /// <summary>The calendars that can have a link.</summary>
    public static IEnumerable<CollectionInfo> CalendarsOf(Visit visit) =>
        visit.Info.Collections.Where(one => one.Id.Kind == CollectionKind.Calendar && (one.Components.Count == 0 || one.Components.Contains("VEVENT")));

    public static IEnumerable<CollectionInfo> BooksOf(Visit visit) => visit.Info.Collections.Where(one => one.Id.Kind == CollectionKind.AddressBook);

    /// <summary>The page; with a field that is wrong, and all that was typed.</summary>
    public async Task<IResult> ShowAsync(Visit visit, (string Field, string Error)? wrong = null)
    {
        var feeds = Of(visit);
        var rows = await Task.WhenAll(feeds.Calendars.Where(feed => feed.Source is not null).Select(feed => ReadAsync(visit, feed)));
        var errors = wrong is var (field, error) ? new Dictionary<string, string> { [field] = error } : [];
        var model = new FeedsModel(rows, feeds.Calendars.FirstOrDefault(feed => feed.Id == Feed.Birthdays), feeds.Links, FindNewLink(visit, feeds), errors);
        return visit.Show<FeedsPage>(model, wrong is null ? StatusCodes.Status200OK : StatusCodes.Status422UnprocessableEntity);
    }

    private static string PurposeOf(Visit visit) => $"calendar link {visit.Subscriber.Id}";

    private Uri? FindNewLink(Visit visit, FeedsInfo feeds) =>
        visit.Supplies.Envelope.Open<string>(PurposeOf(visit), visit.Query(NewLink)) is { } text && new LinkSecret(visit.Subscriber.Id, text) is var secret
        && feeds.Links.Any(link => link.Hash == secret.Hash && link.IsOpen) ? new Uri(visit.SiteUrl(mail.Value), secret.Path) : null;

    private async Task<FeedRow> ReadAsync(Visit visit, Feed feed)
    {
        var state = feed.IsOn ? await outside.ReadAsync(visit.Subscriber, feed, OutsideCalendars.ShortPatience, visit.Cancellation) : null;
        return new FeedRow(feed, state?.Copy?.ReadAt ?? feed.Reading?.At, state?.Trouble, state?.Copy is { IsEmpty: true });
    }
}

/// <summary>What the page shows. Birthdays that never were on are no feed yet.</summary>
internal sealed record FeedsModel(
    IReadOnlyList<FeedRow> Outside, Feed? Birthdays, IReadOnlyList<CalendarLink> Links, Uri? NewLink, IReadOnlyDictionary<string, string> Errors);

/// <summary>An outside calendar, when it was read well last, what went wrong since, and whether it has no events yet.</summary>
internal sealed record FeedRow(Feed Feed, DateTimeOffset? ReadAt, FeedTrouble? Trouble, bool IsEmpty);
