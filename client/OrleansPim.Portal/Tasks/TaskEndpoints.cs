using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Pages;
using OrleansPim.Portal.Calendars;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Tasks;

/// <summary>One page of the tasks.</summary>
/// <param name="Tasks">All of them: the open ones as they are due, then those that are done; subtasks follow their parent.</param>
/// <param name="Skip">How many come before this page.</param>
/// <param name="Unreadable">How many cannot be shown.</param>
internal sealed record TasksView(IReadOnlyList<TaskRow> Tasks, int Skip, int Unreadable)
{
    public const int PageSize = 50;

    /// <summary>The id of the field for a new task.</summary>
    public const string NewField = "new-task";

    /// <summary>The list that the page shows; <see langword="null"/> for all.</summary>
    public CollectionId? List { get; init; }

    /// <summary>The lists that have a page, with the number of their open tasks.</summary>
    public IReadOnlyList<(CollectionId Id, int Open)> Lists { get; init; } = [];
}

/// <summary>The form of a task.</summary>
/// <param name="Form">Its fields.</param>
/// <param name="Item">Where it is stored; <see langword="null"/> for a new one.</param>
/// <param name="Stored">Its stored fields, likewise.</param>
internal sealed record TaskEditView(ItemForm Form, ItemInfo? Item, EventFields? Stored)
{
    /// <summary>The field that makes a new task a subtask. It has the name of a task in the same list.</summary>
    public const string ParentField = "parent";

    /// <summary>The task of which it is a subtask.</summary>
    public TaskDigest? Parent { get; init; }

    /// <summary>Its own subtasks, the open ones first; <see langword="null"/> if the form is shown with an error.</summary>
    public IReadOnlyList<TaskDigest>? Subtasks { get; init; }
}

/// <summary>Lists, ticks, edits and deletes tasks. Due times are in the reader's time zone.</summary>
internal sealed class TaskEndpoints(DigestCache digests, ItemWriter writer) : IPortalArea
{
    private const string One = "/tasks/{collection}/{item}";
    private const string Component = "VTODO";
    private const CollectionKind Kind = CollectionKind.Calendar;

    public void Map(PortalRoutes routes)
    {
        routes.Get(TaskLists.All, ListAsync);
        routes.Post(TaskLists.All, CreateAsync);
        routes.Get(One, ItemPages.Readable(OpenAsync));
        routes.Post(One, ItemPages.Readable(SaveAsync));
        routes.Post($"{One}/tick", ItemPages.Readable(TickAsync));
        routes.Post($"{One}/delete", visit => writer.DeleteAsync(visit, Kind, TaskLists.BackOf(visit)));
    }

    private async Task<IResult> ListAsync(Visit visit)
    {
        var list = visit.Query(TaskLists.Parameter) is { Length: > 0 } name ? new CollectionId(Kind, name) : (CollectionId?)null;
        if (list is not null && !visit.AllCollections.Any(collection => collection.Id == list))
            return visit.NotFound();
        var calendars = await digests.ReadAsync<CalendarList>(visit);
        var rows = TaskTree.Arrange([.. calendars.OpenTasks(visit.Words.Zone).Concat(calendars.DoneTasks()).Where(IsShown)]);
        var unreadable = calendars.Unlisted.Count(item => item.Component == Component && IsShown(item));
        var view = new TasksView(rows, visit.Skip(rows.Count, TasksView.PageSize), unreadable) { List = list, Lists = TaskLists.Of(visit, calendars) };
        return visit.Show<TasksPage>(view);

        bool IsShown(ItemDigest item) => list is null || item.Collection == list;
    }

    private async Task<IResult> OpenAsync(Visit visit)
    {
        if (await WholeItem.FindAsync(visit, Kind) is not { Info.Component: Component } item)
            return visit.NotFound();
        var series = new EventSeries(item.Body, new DatabaseClock(visit.Words.Zone));
        var fields = TaskForm.Write(series, visit.Words.Zone);
        fields["collection"] = item.Info.Collection.Name;
        var calendars = await digests.ReadAsync<CalendarList>(visit);
        var tasks = calendars.OpenTasks(visit.Words.Zone).Concat(calendars.DoneTasks()).Where(task => task.Collection == item.Info.Collection).ToList();
        var own = tasks.Find(task => task.Name == item.Info.Name);
        return visit.Show<TaskEditPage>(new TaskEditView(ItemForm.Open(fields, item.Info), item.Info, EventFields.Read(item.Body))
        {
            Parent = own?.Parent is { } parent ? tasks.Find(task => task.Uid == parent) : null,
            Subtasks = own?.Uid is { } uid ? tasks.FindAll(task => task.Parent == uid) : [],
        });
    }

    private async Task<IResult> CreateAsync(Visit visit)
    {
        var form = TaskForm.Check(visit);
        if (visit.Chosen(form, Kind, Component) is not { } list || form.Errors.Count > 0)
            return ShowForm(visit, form, null);
        var wanted = TaskForm.ReadNew(form, visit.Words.Zone);
        var parent = visit.Field(TaskEditView.ParentField) is { Length: > 0 } name
            ? (await digests.ReadAsync<CalendarList>(visit)).Tasks.FirstOrDefault(task => task.Collection == list && task.Name.Value == name)
            : null;
        var created = TaskEdit.Create(ItemWriter.UidOf(visit), visit.Words.Now.UtcDateTime, wanted, parent?.Uid);
        if (created.Body is not { } body)
            return ShowForm(visit, TaskForm.Explain(form, visit.Words, created), null);
        var item = await writer.CreateAsync(visit, list, _ => body);

        // The next task can be typed at once, into the same list.
        visit.NextFocus = TasksView.NewField;
        var address = parent is not null ? parent.Address + TaskLists.QueryOf(visit)
            : visit.Query(TaskLists.Parameter).Length > 0 ? TaskLists.AddressOf(list)
            : list == CollectionId.Tasks ? TaskLists.All
            : $"{TaskLists.All}?{TaskLists.Into}={Uri.EscapeDataString(list.Name)}";
        return visit.Saved(address, wanted.Title, Undo.Of(visit, item.Info.Sequence));
    }

    private async Task<IResult> SaveAsync(Visit visit)
    {
        var (form, zone) = (TaskForm.Check(visit), visit.Words.Zone);
        var destination = visit.Destination(form, Kind, Component);
        var stored = await WholeItem.FindAsync(visit, Kind);
        if (form.Errors.Count > 0)
            return ShowForm(visit, stored is null ? form.AsOrphan() : form, stored);
        var (shown, wanted) = (TaskForm.ReadShown(form, zone), TaskForm.ReadWanted(form, zone));
        var subtasks = await FindFollowersAsync(visit, destination);
        EditResult? result = null;
        var edit = new ItemEdit(Kind, body => (result = TaskEdit.Apply(body, new DatabaseClock(zone), shown, wanted)).Body, Saved)
        {
            Destination = destination,
            Followers = subtasks,
            Gone = () => ShowForm(visit, form.AsOrphan(), null),
            Impossible = () => ShowForm(visit, TaskForm.Explain(form, visit.Words, result!), stored),
        };
        return await writer.SaveAsync(visit, edit);

        IResult Saved(WholeItem item, Undo? undo)
        {
            var task = EventFields.Read(item.Body);
            var hasLost = task.End is null && (task.Reminders.Count < wanted.Reminders.Count || task.Repetition != wanted.Repetition);
            var dropped = result?.DroppedExceptions ?? 0;
            var text = hasLost ? visit.Words["task.lost-with-day"] : dropped > 0 ? visit.Words.Count("event.dropped", dropped) : null;
            var moved = subtasks.Count > 0 && undo is not null ? visit.Words.Count("task.followed", subtasks.Count) : null;
            return visit.Saved(TaskLists.BackOf(visit), task.Title, undo, ItemPages.Join(moved, text));
        }
    }

    private async Task<List<ItemName>> FindFollowersAsync(Visit visit, CollectionId? destination)
    {
        if (destination is null)
            return [];
        var tasks = (await digests.ReadAsync<CalendarList>(visit)).Tasks;
        return TaskTree.FindFollowers(tasks, new ItemName(visit.Route("item")), new CollectionId(Kind, visit.Route("collection")), destination.Value);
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
            var back = SeeOther.Local(visit.Field("back"), TaskLists.All);
            return visit.Done(back, words[isDone ? "task.ticked" : "task.reopened", visit.TitleOf(task.Title)], undo, next);
        }));
    }

    private static IResult ShowForm(Visit visit, ItemForm form, WholeItem? item) =>
        visit.Show<TaskEditPage>(new TaskEditView(form, item?.Info, item is null ? null : EventFields.Read(item.Body)), form.Status);
}
