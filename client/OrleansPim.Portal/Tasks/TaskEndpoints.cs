using System.Globalization;
using NodaTime;
using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Pages;
using OrleansPim.Portal.Agenda;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Tasks;

/// <summary>One page of the tasks.</summary>
/// <param name="Tasks">All of them: the open ones as they are due, then those that are done, the newest first.</param>
/// <param name="Skip">How many come before this page.</param>
/// <param name="Unreadable">How many cannot be shown.</param>
internal sealed record TasksView(IReadOnlyList<TaskDigest> Tasks, int Skip, int Unreadable)
{
    public const int PageSize = 50;
}

/// <summary>The form of a task.</summary>
/// <param name="Form">Its fields.</param>
/// <param name="Item">Where it is stored; <see langword="null"/> for a new one.</param>
internal sealed record TaskEditView(ItemForm Form, ItemInfo? Item);

/// <summary>Lists, ticks, edits and deletes tasks. When they are due is told on the reader's clock.</summary>
internal sealed class TaskEndpoints(DigestCache digests, ItemWriter writer) : IPortalArea
{
    private const string List = "/tasks";
    private const string One = "/tasks/{collection}/{item}";
    private const string Component = "VTODO";
    private const CollectionKind Kind = CollectionKind.Calendar;

    public void Map(PortalRoutes routes)
    {
        routes.Get(List, ListAsync);
        routes.Post(List, CreateAsync);
        routes.Get(One, ItemPages.Readable(OpenAsync));
        routes.Post(One, ItemPages.Readable(SaveAsync));
        routes.Post($"{One}/tick", ItemPages.Readable(TickAsync));
        routes.Post($"{One}/delete", visit => writer.DeleteAsync(visit, Kind, List));
    }

    private async Task<IResult> ListAsync(Visit visit)
    {
        var calendars = await digests.ReadAsync<CalendarList>(visit);
        var done = calendars.Tasks.Where(task => task.DoneAt is not null).OrderByDescending(task => task.DoneAt).ThenBy(task => task.Name);
        var unreadable = calendars.Unlisted.Count(item => item.Component == Component);
        return visit.Show<TasksPage>(new TasksView([.. calendars.OpenTasks(visit.Words.Zone), .. done], visit.Skip(calendars.Tasks.Count, TasksView.PageSize), unreadable));
    }

    private static async Task<IResult> OpenAsync(Visit visit)
    {
        if (await WholeItem.FindAsync(visit, Kind) is not { Info.Component: Component } item)
            return visit.NotFound();
        var series = new EventSeries(item.Body, new DatabaseClock(visit.Words.Zone));
        var task = series.FieldsOf(series.Main);
        var due = task.End is { } end ? EventTime.Of(series, end).In(visit.Words.Zone) : (LocalDateTime?)null;
        var fields = new FormFields
        {
            ["title"] = task.Title,
            ["due"] = due is { } day ? AgendaEndpoints.TextOf(day.Date) : string.Empty,
            ["time"] = task.End is { IsDate: false } ? due!.Value.ToString("HH:mm", CultureInfo.InvariantCulture) : string.Empty,
        };
        fields.SetNote(task.Note);
        return ShowForm(visit, ItemForm.Open(fields, item.Info), item.Info);
    }

    private async Task<IResult> CreateAsync(Visit visit)
    {
        var form = Check(visit);
        if (visit.Chosen(form, Kind, Component) is not { } list || form.Errors.Count > 0)
            return ShowForm(visit, form, null);
        var wanted = Read(visit, form.Typed);
        var item = await writer.CreateAsync(visit, list, uid => TaskEdit.Create(uid, visit.Words.Now.UtcDateTime, wanted));
        return visit.Saved(List, wanted.Title, Undo.Of(visit, item.Info.Sequence));
    }

    private async Task<IResult> SaveAsync(Visit visit)
    {
        var form = Check(visit);
        if (form.Errors.Count > 0)
            return await WholeItem.FindAsync(visit, Kind) is { } stored ? ShowForm(visit, form, stored.Info) : ShowForm(visit, form.AsOrphan(), null);
        var edit = new ItemEdit(
            Kind,
            body => TaskEdit.Apply(body, new DatabaseClock(visit.Words.Zone), Read(visit, form.Shown), Read(visit, form.Typed)),
            (item, undo) => visit.Saved(List, ItemTitle.Of(item.Body), undo))
        {
            Gone = () => ShowForm(visit, form.AsOrphan(), null),
        };
        return await writer.SaveAsync(visit, edit);
    }

    private Task<IResult> TickAsync(Visit visit)
    {
        var (words, clock) = (visit.Words, new DatabaseClock(visit.Words.Zone));
        var isDone = visit.Field("state") == "done";
        return writer.SaveAsync(visit, new ItemEdit(Kind, body => TaskEdit.Tick(body, clock, isDone, words.Now.UtcDateTime), (item, undo) =>
        {
            var series = new EventSeries(item.Body, clock);
            var task = series.FieldsOf(series.Main);
            var next = isDone && !task.IsDone && (task.End ?? task.Start) is { } due ? words["task.next", words.LongDate(EventTime.Of(series, due).In(words.Zone).Date)] : null;
            return visit.Done(SeeOther.Local(visit.Field("back"), List), words[isDone ? "task.ticked" : "task.reopened", visit.TitleOf(task.Title)], undo, next);
        }));
    }

    private static EventFields Read(Visit visit, FormFields fields) => new()
    {
        Title = fields.Line("title"),
        Note = fields["note"],
        End = fields["time"].Length == 0
            ? EventForm.FindTime(fields["due"]) is { } day ? EventForm.On(day) : null
            : EventForm.FindTime($"{fields["due"]}T{fields["time"]}") is { } time ? EventForm.At(time, visit.Words.Zone.Id) : null,
    };

    private static ItemForm Check(Visit visit)
    {
        var form = ItemForm.Read(visit);
        var (shown, typed) = (form.Shown, form.Typed);
        if (typed.Line("title").Length == 0 && (form.IsNew || shown["title"].Length > 0))
            form.Errors["title"] = visit.Words["event.no-title"];

        // Whoever takes the day away means its time as well.
        var isEdited = typed["due"] != shown["due"] || typed["time"] != shown["time"];
        if (isEdited && Read(visit, typed).End is null && (typed["due"].Length > 0 || (typed["time"].Length > 0 && typed["time"] != shown["time"])))
            form.Errors["due"] = visit.Words["task.no-day"];
        return form;
    }

    private static IResult ShowForm(Visit visit, ItemForm form, ItemInfo? item) => visit.Show<TaskEditPage>(new TaskEditView(form, item), form.Status);
}
