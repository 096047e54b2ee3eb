using System.Globalization;
using Microsoft.AspNetCore.Http.HttpResults;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Serves the subscriber's notices (notifications), as the web portal lists them. Each change returns the list.</summary>
internal static class NoticeEndpoints
{
    public static void Map(JsonRoutes routes)
    {
        routes.Get("/notices", "getNotices", ListAsync, "Lists the invitations and answers that came, and the messages that did not arrive.");
        routes.Map<NoticeOptionsModel>("PATCH", "/notices", "setNoticeOptions", SetAsync, "Turns the mails with notices on or off. Safe to retry.");
        routes.Map("DELETE", "/notices/{notice}", "dismissNotice", DismissAsync, "Dismisses a notice, if it exists and does not end by itself.");
    }

    public static async Task<Ok<NoticesModel>> ListAsync(HttpContext http)
    {
        var scheduling = JsonCall.Of(http).Subscriber.Scheduling;
        var (info, notices) = (await scheduling.GetInfoAsync(http.RequestAborted), await scheduling.GetNoticesAsync(http.RequestAborted));
        return TypedResults.Ok(new NoticesModel(!info.OmitsNoticeMails, [.. notices.Select(ModelOf)]));
    }

    public static async Task<Ok<NoticesModel>> SetAsync(HttpContext http)
    {
        var model = await JsonBody.ReadAsync<NoticeOptionsModel>(http, JsonApiLimits.SettingBytes, "set of options");
        return await ChangeAsync(http, new SetSchedulingOptions(null, null) { OmitsNoticeMails = !model.IsMailed });
    }

    public static Task<Ok<NoticesModel>> DismissAsync(HttpContext http, [TextParameter("The id of a notice.")] string notice) =>
        long.TryParse(notice, NumberStyles.None, CultureInfo.InvariantCulture, out var id)
            ? ChangeAsync(http, new DismissNotices([id]))
            : throw HttpRefusal.BadRequest("The id of a notice is a number.");

    private static async Task<Ok<NoticesModel>> ChangeAsync(HttpContext http, SchedulingChange change)
    {
        var call = JsonCall.Of(http);
        return await call.Subscriber.Scheduling.ChangeAsync(call.Device, change, call.Cancellation) is { } refusal
            ? throw RefusedException.Of(refusal, "This service has invitations disabled.")
            : await ListAsync(http);
    }

    private static NoticeModel ModelOf(AccountNotice notice) => new(
        notice.Id, JsonWords.Of(notice.Kind), JsonWords.Of(notice.Reason), notice.At, notice.Uid, notice.Calendar?.Name, notice.Item?.Value, notice.Title,
        notice.When, notice.IsAllDay, notice.Address, notice.Author, notice.Answer, notice.Text, notice.IsShortened, notice.Count, notice.IsSeries,
        [.. Enum.GetValues<EventChanges>().Where(change => (notice.Changes & change) != 0).Select(change => JsonWords.Of(change))], notice.PersonName);
}

/// <summary>The notices of the account.</summary>
/// <param name="IsMailed">Whether they are also mailed to the subscriber.</param>
/// <param name="Notices">Those of the last 30 days, newest first.</param>
internal sealed record NoticesModel(bool IsMailed, IReadOnlyList<NoticeModel> Notices);

/// <summary>The options of notices.</summary>
/// <param name="IsMailed">Whether to mail them. Those about the storage are always mailed.</param>
internal sealed record NoticeOptionsModel(bool IsMailed);

/// <summary>One notice. Other people wrote its texts, so show them as plain text. An unknown text is empty.</summary>
/// <param name="Id">The id.</param>
/// <param name="Kind">What has happened.</param>
/// <param name="Reason">Why something was not sent, delivered or recorded.</param>
/// <param name="At">When it happened.</param>
/// <param name="Uid">The UID of the event.</param>
/// <param name="Collection">The calendar that has the event now; null if none has.</param>
/// <param name="Name">The name of the event's item; null if no calendar has it.</param>
/// <param name="Title">The title of the event, the subject of the mail or the name of the calendar.</param>
/// <param name="When">The start of the event or occurrence, the proposed start, or the end of a shared calendar; null if unknown.</param>
/// <param name="IsAllDay">Whether "when" is only a day, in UTC.</param>
/// <param name="Address">The other person's address, or the first addresses of several.</param>
/// <param name="Author">The address that a mail names as its author, if it is another one. It is not verified.</param>
/// <param name="Answer">A guest's PARTSTAT.</param>
/// <param name="Text">What the other person wrote.</param>
/// <param name="IsShortened">Whether the mail had attachments or more text.</param>
/// <param name="Count">The number of recipients or events that the notice is about, or 0.</param>
/// <param name="IsSeries">Whether the notice is about a whole series, which begins at "when".</param>
/// <param name="Changes">What the organizer has changed: time, recurrence, dates, title, place, description, link or status.</param>
/// <param name="PersonName">The name that the other person has chosen, unless that is a stranger.</param>
internal sealed record NoticeModel(
    long Id, [property: OneOf<NoticeKind>] string Kind, [property: OneOf<NoticeReason>] string Reason, DateTimeOffset At, string Uid, string? Collection,
    string? Name, string Title, DateTimeOffset? When, bool IsAllDay, string Address, string Author, string Answer, string Text, bool IsShortened, int Count,
    bool IsSeries, IReadOnlyList<string> Changes, string PersonName);
