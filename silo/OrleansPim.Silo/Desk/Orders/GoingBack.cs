using System.Globalization;
using NodaTime;
using NodaTime.Text;
using OrleansPim.Client;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Pages;
using OrleansPim.Replication;
using OrleansPim.Silo.AdminApi;
using OrleansPim.Silo.Desk.Frame;

namespace OrleansPim.Silo.Desk.Orders;

/// <summary>Desk pages that preview and undo one change, one day's changes, or all changes since either.</summary>
internal static class GoingBack
{
    public static void MapGoingBack(this IEndpointRouteBuilder desk)
    {
        desk.MapGet("/{id}/back", ShowDayAsync);
        desk.MapGet("/{id}/before/{entry}", ShowChangeAsync);
        Map("/{id}/bring-back", AccountOrderKinds.Restore, onlyRemovals: true);
        Map("/{id}/undo", AccountOrderKinds.Undo, onlyRemovals: false);
        desk.MapOrder(
            "/{id}/undelete",
            visit => AccountActions.Restore with
            {
                Description = $"bring back what the mass deletions after {string.Join(", ", ReadDeletions(visit.Http.Request))} took",
                Category = AccountOrderKinds.Restore,
            },
            PrepareUndeleteAsync);

        void Map(string pattern, string category, bool onlyRemovals) => desk.MapOrder(
            pattern,
            visit => AccountActions.Restore with { Description = Reversal.Read(visit.Http.Request, onlyRemovals).Describe(), Category = category },
            press => PrepareAsync(press, Reversal.Read(press.Visit.Http.Request, onlyRemovals)));
    }

    /// <summary>The URL of the action that undoes a mass deletion.</summary>
    public static string OrderOf(string customer, MassDeletionOffer offer) =>
        $"{customer}/undelete?deletions={string.Join(',', offer.Deletions.Select(deletion => deletion.Before).Distinct())}";

    /// <summary>Returns the effect of an undo without running it.</summary>
    public static Task<UndoResult> PreviewAsync(this DeskVisit visit, Reversal reversal) =>
        visit.Subscriber.History.PreviewUndoAsync(reversal.ToRequest(new RequestId(visit.Get<IIdSource>().NextId())), visit.Stop);

    private static async Task<PageResult> ShowDayAsync(DeskVisit visit)
    {
        var customer = await visit.ReadCustomerAsync();
        var words = visit.WordsFor(customer);
        var (typed, isSince) = (visit.Query("day"), visit.Query("reach") != "only");
        if (customer.Info.DeletedAt is not null)
            return Show(visit, customer, new Preview(isSince) { Day = typed });
        var read = LocalDatePattern.Iso.Parse(typed);
        if (typed.Length > 0 && (!read.Success || read.Value > words.Today))
            return Show(visit, customer, new Preview(isSince) { Day = typed, Error = words["desk.back.no-day"] });

        // Nothing is older than the account.
        var day = typed.Length == 0 ? words.Today : LocalDate.Max(read.Value, words.Local(customer.Info.CreatedAt).Date.PlusDays(-1));
        var preview = new Preview(isSince) { Day = typed.Length == 0 ? LocalDatePattern.Iso.Format(day) : typed };
        if (words.Zone.AtStartOfDay(day).ToDateTimeOffset() < customer.Info.HistorySince)
            return Show(visit, customer, preview with { Error = words["desk.back.too-old", words.Moment(customer.Info.HistorySince.Value)] });
        var first = Math.Max(await LastBeforeAsync(day), 1) + 1;
        var last = isSince || day == words.Today ? customer.Info.Sequence : await LastBeforeAsync(day.PlusDays(1));
        return await ShowAsync(visit, customer, preview, new ChangeSpan(first, last, null));

        Task<long> LastBeforeAsync(LocalDate date) => visit.Subscriber.FindSequenceAsync(words.Zone.AtStartOfDay(date).ToDateTimeOffset().AddTicks(-1), visit.Stop);
    }

    private static async Task<PageResult> ShowChangeAsync(string entry, DeskVisit visit)
    {
        var (customer, span) = (await visit.ReadCustomerAsync(), Reversal.ReadSpan(entry, visit.Http.Request));
        var page = await visit.Subscriber.History.ReadAsync(new HistoryRequest { Before = span.Last + 1, Author = span.Author, Limit = 1, WithContents = false }, visit.Stop);
        if (page.Events is not [var change] || span.Last > customer.Info.Sequence)
            throw new InvalidException(InvalidReason.NotFound, "There is no such change.");
        var isSince = visit.Query("reach") == "since";
        return await ShowAsync(visit, customer, new Preview(isSince) { Change = change }, isSince ? new ChangeSpan(span.First, customer.Info.Sequence, null) : span);
    }

    private static async Task<PageResult> ShowAsync(DeskVisit visit, Customer customer, Preview preview, ChangeSpan span)
    {
        var onlyRemovals = visit.Query("what") != Preview.All;
        var isPeriod = preview.IsSince || preview.Change is null;
        var reversal = new Reversal(span, Reversal.ReadCollection(visit.Http.Request), onlyRemovals) { GoesBackInTime = isPeriod && !onlyRemovals };
        var result = span.First <= span.Last ? await visit.PreviewAsync(reversal) : null;
        preview = preview with { Reversal = reversal, Counts = result?.Counts ?? [], Kept = result?.Kept ?? 0, Paused = result?.Paused ?? [] };
        return Show(visit, customer, preview with { KeptPhotos = result?.KeptPhotos ?? 0, KeptNames = NameKept(visit.WordsFor(customer), result) });
    }

    private static string? NameKept(Words words, UndoResult? result) => result is { KeptItems: { } items }
        ? Name(words, items.Select(item => item.ToString()), result.Kept)
        : null;

    private static string Name(Words words, IEnumerable<string> names, int count)
    {
        const int MaximumShown = 10;
        List<string> shown = [.. names.Take(MaximumShown)];
        return words["desk.back.left-out", words.List(shown, count - shown.Count)];
    }

    private static PageResult Show(DeskVisit visit, Customer customer, Preview preview) =>
        visit.Show<PreviewPage>(customer, preview, preview.Error is null ? StatusCodes.Status200OK : StatusCodes.Status400BadRequest);

    private static async Task<Plan> PrepareAsync(Press press, Reversal reversal) => (await press.Visit.PreviewAsync(reversal)).Counts.Count == 0
        ? press.Refuse(Trouble.Conflict("nothing"))
        : new Plan(async () => Tell(press, await press.Visit.Subscriber.History.UndoAsync(reversal.ToRequest(press.Id), press.Visit.Stop)));

    private static async Task<Plan> PrepareUndeleteAsync(Press press)
    {
        var (history, named) = (press.Visit.Subscriber.History, ReadDeletions(press.Visit.Http.Request));
        List<MassDeletion> deletions = [.. press.Customer.Info.MassDeletions.Where(deletion => named.Contains(deletion.Before))];
        return deletions.Count == 0 || (await history.PreviewMassDeletionAsync(deletions, press.Visit.Stop)).Items == 0
            ? press.Refuse(Trouble.Conflict("nothing"))
            : new Plan(async () => Tell(press, await history.UndoMassDeletionAsync(deletions, press.Id, DeviceId.Administration, press.Visit.Stop)));
    }

    /// <exception cref="InvalidException">The query names no mass deletions.</exception>
    private static List<long> ReadDeletions(HttpRequest request) =>
    [
        .. request.Query["deletions"].ToString().Split(',').Select(text => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var before)
            ? before
            : throw new InvalidException(InvalidReason.Argument, "Specify each mass deletion by the number of the entry before it.")),
    ];

    private static string TitleOf(Words words, UndoResult result)
    {
        if (result.Counts.All(count => count.Change == ChangeKind.Added))
            return words.Count("desk.back.done", result.Counts.Items().Total(), words.Things(result.Counts));
        if (result.Counts.All(count => count.Change == ChangeKind.Removed))
            return words["desk.back.undone.removed", words.Things(result.Counts)];
        return words["desk.back.undone", words.Changes(result.Counts)];
    }

    private static IResult Tell(Press press, UndoResult result)
    {
        if (result.Span is not { } span)
            return press.Visit.Show(Trouble.Conflict("nothing"));
        var words = press.Words;
        string?[] sentences =
        [
            result.Kept > 0 ? words.Count("desk.back.skipped", result.Kept) : null,
            NameKept(words, result),
            result.Expired is { } expired ? $"{words.Count("desk.back.expired", expired.Count)} {Name(words, expired.Names, expired.Count)}" : null,
            result.Paused is { Count: > 0 } paused ? words["desk.back.paused", press.Customer.NamesOf(paused, words)] : null,
            words["desk.back.follows"],
        ];
        var undo = new Reversal(span, null, OnlyRemovals: false).OrderOf(press.Customer.Path);
        return press.Tell(new Done(TitleOf(words, result), string.Join(' ', sentences.OfType<string>())) { Undo = undo });
    }
}

/// <summary>The model of the undo preview page.</summary>
/// <param name="IsSince">Whether all later changes are included.</param>
internal sealed record Preview(bool IsSince)
{
    /// <summary>The value of the parameter <c>what</c> that also undoes additions and edits.</summary>
    public const string All = "all";

    /// <summary>The day as it was typed; <see langword="null"/> where a change was chosen.</summary>
    public string? Day { get; init; }

    public HistoryEvent? Change { get; init; }

    /// <summary>The validation error for the day.</summary>
    public string? Error { get; init; }

    /// <summary>The undo that the page offers; <see langword="null"/> if the day is invalid.</summary>
    public Reversal? Reversal { get; init; }

    public IReadOnlyList<ChangeCount> Counts { get; init; } = [];

    /// <summary>How many items were changed again later, and stay.</summary>
    public int Kept { get; init; }

    /// <summary>A sentence that names the first of them; <see langword="null"/> if there are none.</summary>
    public string? KeptNames { get; init; }

    /// <inheritdoc cref="UndoResult.KeptPhotos"/>
    public int KeptPhotos { get; init; }

    /// <summary>Collections whose shares would be paused.</summary>
    public IReadOnlyList<CollectionId> Paused { get; init; } = [];
}
