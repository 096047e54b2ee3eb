using System.Globalization;
using NodaTime;
using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Agenda;

/// <summary>An event, or one instance of a series.</summary>
/// <param name="Item">Where it is stored.</param>
/// <param name="Series">All of it.</param>
/// <param name="Fields">Those of the instance.</param>
/// <param name="Instance">Its name; <see langword="null"/> for an event that is shown as a whole.</param>
internal sealed record EventView(ItemInfo Item, EventSeries Series, EventFields Fields, DateTime? Instance)
{
    /// <summary>Whether "this and the following" is a choice.</summary>
    public bool CanSplit { get; init; }

    /// <summary>Whether read-only shares show it as "Busy".</summary>
    public bool IsConfidential =>
        LineText.Of(ReadersView.FindStrictestClass(Series.Calendar.Instances)).Equals("CONFIDENTIAL", StringComparison.OrdinalIgnoreCase);

    /// <summary>The address of its page, or of one below it.</summary>
    public string AddressOf(string below = "") => $"{ItemAddress.Of(Item)}{below}{ItemAddress.OfInstance(Instance)}";

    public LocalDate DayIn(DateTimeZone zone) => EventTime.Of(Series, Fields.Start!.Value).In(zone).Date;
}

/// <summary>The form of an event.</summary>
/// <param name="Form">Its fields.</param>
/// <param name="Stored">The event as it is stored; <see langword="null"/> for a new one.</param>
internal sealed record EventEditView(ItemForm Form, EventView? Stored);

/// <summary>Shows, edits and deletes events; of a series the instance that the address names with <c>at</c>, the following ones too, or all.</summary>
internal sealed class EventEndpoints(ItemWriter writer) : IPortalArea
{
    private const string One = "/agenda/{collection}/{item}";
    private const string Component = "VEVENT";
    private const CollectionKind Kind = CollectionKind.Calendar;

    public void Map(PortalRoutes routes)
    {
        routes.Get("/agenda/new", OpenNewAsync);
        routes.Post("/agenda/new", CreateAsync);
        routes.Get(One, ItemPages.Readable(async visit => await FindAsync(visit) is { } view ? visit.Show<EventPage>(view) : visit.NotFound()));
        routes.Get($"{One}/edit", ItemPages.Readable(OpenAsync));
        routes.Post($"{One}/edit", ItemPages.Readable(SaveAsync));
        routes.Post($"{One}/delete", ItemPages.Readable(DeleteAsync));
    }

    public static DateTime? InstanceOf(Visit visit) =>
        DateTime.TryParseExact(visit.Query("at"), ItemAddress.InstanceFormat, CultureInfo.InvariantCulture, DateTimeStyles.None, out var name) ? name : null;

    private static DatabaseClock ClockOf(Visit visit) => new(visit.Words.Zone);

    private static async Task<EventView?> FindAsync(Visit visit)
    {
        if (await WholeItem.FindAsync(visit, Kind) is not { Info.Component: Component } item)
            return null;
        var series = new EventSeries(item.Body, ClockOf(visit));
        if (InstanceOf(visit) is not { } name || !series.IsSeries)
            return new EventView(item.Info, series, series.FieldsOf(series.Main), null);
        return series.Find(name) is { } instance
            ? new EventView(item.Info, series, series.FieldsOf(instance), name) { CanSplit = SplitOf(visit, item.Body) is not null }
            : null;
    }

    private static SeriesSplit? SplitOf(Visit visit, byte[] body) => InstanceOf(visit) is { } name ? SeriesSplit.Find(body, ClockOf(visit), name) : null;

    private static async Task<IResult> OpenNewAsync(Visit visit)
    {
        var zone = visit.LacksZone ? await ReaderZone.FindAsync(visit.Subscriber, visit.Info, visit.Cancellation) : visit.Words.Zone;
        return ShowForm(visit, ItemForm.Open(EventForm.New(AgendaEndpoints.SlotOf(visit), zone), null), null);
    }

    private static async Task<IResult> OpenAsync(Visit visit)
    {
        if (await FindAsync(visit) is not { } stored)
            return visit.NotFound();
        var fields = EventForm.Write(stored.Series, stored.Fields, visit.Words.Zone);
        fields["which"] = stored.Instance is null ? "all" : "one";
        if (visit.Choices(Kind, Component).Count > 1)
            fields["collection"] = stored.Item.Collection.Name;
        return ShowForm(visit, ItemForm.Open(fields, stored.Item), stored);
    }

    private async Task<IResult> CreateAsync(Visit visit)
    {
        var form = EventForm.Read(visit);
        EventForm.Check(form, visit.Words);
        if (visit.Chosen(form, Kind, Component) is not { } calendar || form.Errors.Count > 0)
            return ShowForm(visit, form, null);
        var zone = await AdoptZoneAsync(visit, form);
        if (form.Typed["zone"].Length == 0)
            form.Typed["zone"] = zone.Id;
        var wanted = EventForm.ReadNew(form);
        var created = EventEdit.Create(ItemWriter.UidOf(visit), visit.Words.Now.UtcDateTime, wanted);
        if (created.Body is not { } body)
            return ShowForm(visit, EventForm.Explain(form, visit.Words, created, wanted), null);
        var item = await writer.CreateAsync(visit, calendar, _ => body);
        var series = new EventSeries(item.Body, new DatabaseClock(zone));
        var warning = RepetitionForm.WarnOfGaps(visit.Words, series);
        return visit.Saved(ListOf(visit, series, wanted, zone), wanted.Title, Undo.Of(visit, item.Info.Sequence), warning);
    }

    /// <summary>Saves the zone that the form asked for in a profile that has none.</summary>
    /// <returns>The zone in which the pages show times from now on.</returns>
    private static async Task<DateTimeZone> AdoptZoneAsync(Visit visit, ItemForm form)
    {
        if (visit.Info.Profile is not { TimeZone: null } profile || ReaderZone.Find(form.Typed["zone"]) is not { } zone)
            return visit.Words.Zone;
        var request = ItemWriter.IntentionOf(visit, "zone");
        await visit.EditProfileAsync(request, profile, profile with { TimeZone = zone.Id });
        return zone;
    }

    private async Task<IResult> SaveAsync(Visit visit)
    {
        var form = EventForm.Read(visit);
        var (shown, wanted) = (EventForm.Read(form.Shown), EventForm.Read(form.Typed));
        var stored = await FindAsync(visit);
        var destination = form.Typed["collection"] == form.Shown["collection"] ? null : visit.Chosen(form, Kind, Component);
        EventForm.Check(form, visit.Words);
        if (form.Errors.Count > 0 || shown.Start is null || shown.End is null)
            return ShowForm(visit, stored is null ? form.AsOrphan() : form, stored);
        var instance = InstanceOf(visit);
        var scope = form.Typed["which"] switch
        {
            "one" when instance is not null => EditScope.One,
            "following" => EditScope.Following,
            _ => EditScope.All,
        };
        var change = new SeriesEdit(scope, instance, shown, wanted) { AlwaysSplits = destination is not null };

        // The writer calls Apply before it needs the result, except after a second click, which finds the edit stored.
        EditResult? result = null;
        var edit = new ItemEdit(Kind, body => (result = change.Apply(body, ClockOf(visit), ItemWriter.UidOf(visit))).Body, Done)
        {
            Destination = destination,
            Remainder = scope == EditScope.Following ? _ => result!.Earlier! : null,
            Gone = () => ShowForm(visit, form.AsOrphan(), null),
            Impossible = () => result!.Refusal == EditRefusal.Gone || stored is null
                ? ShowForm(visit, form.AsOrphan(), null)
                : ShowForm(visit, EventForm.Explain(form, visit.Words, result, stored.Fields), stored),
        };
        return await writer.SaveAsync(visit, edit);

        IResult Done(WholeItem item, Undo? undo)
        {
            var series = new EventSeries(item.Body, ClockOf(visit));
            var rule = scope != EditScope.One && undo is not null ? RepetitionForm.Confirm(visit.Words, series, result?.DroppedExceptions ?? 0) : null;
            return visit.Saved(ListOf(visit, series, wanted, visit.Words.Zone), wanted.Title, undo, rule);
        }
    }

    private async Task<IResult> DeleteAsync(Visit visit)
    {
        var list = AgendaEndpoints.AddressOf(visit, EventForm.FindTime(visit.Field("day")) is { } day ? LocalDate.FromDateTime(day) : visit.Words.Today);
        var item = await WholeItem.FindAsync(visit, Kind);
        if (visit.Field("which") == "following" && item is not null)
            return await DeleteFollowingAsync(visit, item, list);
        if (visit.Field("which") != "one" || item is null)
            return await writer.DeleteAsync(visit, Kind, list);
        if (InstanceOf(visit) is not { } name)
            return visit.NotFound();
        if (SeriesInstances.StartsRange(item.Body, ClockOf(visit), name))
            return visit.Tell(list, new Notice(visit.Words["item.not-deleted"], visit.Words["event.starts-range"], null) { Kind = "wrong" });
        if (SeriesInstances.Delete(item.Body, ClockOf(visit), name) is null && item.Info.ETag == ItemWriter.VersionOf(visit))
            return await writer.DeleteAsync(visit, Kind, list);
        var edit = new ItemEdit(Kind, body => SeriesInstances.Delete(body, ClockOf(visit), name), (_, undo) => visit.Done(list, visit.Words["event.left-out", visit.Field("title")], undo));
        return await writer.SaveAsync(visit, edit);
    }

    private Task<IResult> DeleteFollowingAsync(Visit visit, WholeItem item, string list)
    {
        var words = visit.Words;
        var edit = new ItemEdit(Kind, body => SplitOf(visit, body)?.WriteEarlier(), Done)
        {
            Impossible = () => ItemWriter.NotDeleted(visit, item.Info),
        };
        return writer.SaveAsync(visit, edit);

        IResult Done(WholeItem rest, Undo? undo) =>
            visit.Done(list, words["event.ended", visit.Field("title")], undo, EventFacts.RuleOf(words, new EventSeries(rest.Body, ClockOf(visit))));
    }

    private static string ListOf(Visit visit, EventSeries series, EventFields wanted, DateTimeZone zone) =>
        AgendaEndpoints.AddressOf(visit, EventTime.Of(series, wanted.Start!.Value).In(zone).Date);

    private static IResult ShowForm(Visit visit, ItemForm form, EventView? stored) => visit.Show<EventEditPage>(new EventEditView(form, stored), form.Status);
}
