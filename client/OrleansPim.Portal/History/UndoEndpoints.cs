using OrleansPim.Client.Sharing;
using OrleansPim.Contracts.History;
using OrleansPim.Gateway.Dav.Rfc4918Locking;
using OrleansPim.Gateway.Requests;
using OrleansPim.Pages;
using OrleansPim.Portal.Changes;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.History;

/// <summary>Undoes changes and mass deletions, and shows the result.</summary>
internal sealed class UndoEndpoints(LockGuard locks, FieldUndo fields) : IPortalArea
{
    // The fields that name an undo; a preview repeats them.
    private static readonly string[] UndoFields = ["changes", UndoPreview.GoingBackField, Undo.RunsField, "choice", "change", "only", "anyway"];

    public void Map(PortalRoutes routes)
    {
        routes.Post(Undo.OfHistory, UndoAsync);
        routes.Post(WipeOffer.BringBack, BringBackAsync);
        routes.Post(WipeOffer.OnPurpose, SettleAsync);
    }

    private static string BackOf(Visit visit) => SeeOther.Local(visit.Field("back"), "/history");

    private static bool GoesBack(Visit visit) => visit.Form[UndoPreview.GoingBackField].Count > 0;

    private static string SpanFieldOf(Visit visit) => GoesBack(visit) ? UndoPreview.GoingBackField : "changes";

    /// <summary>The spans that a form names, or the runs to which it narrows its one span.</summary>
    private static List<ChangeSpan> SpansOf(Visit visit)
    {
        var spans = visit.Form[SpanFieldOf(visit)].Select(SpanText.ReadSpan).ToList();
        return spans is [var whole] && visit.Field(Undo.RunsField) is { Length: > 0 } runs
            ? [.. runs.Split(',').Select(run => SpanText.ReadSpan($"{run}-{whole.Author}"))]
            : spans;
    }

    /// <summary>The mass deletions that a form names, as far as they are known.</summary>
    private static List<MassDeletion> DeletionsOf(Visit visit)
    {
        var named = visit.Field("deletions").Split(',').Select(SpanText.ReadEntry).ToList();
        return [.. visit.Info.MassDeletions.Where(deletion => named.Contains(deletion.Before))];
    }

    private static async Task<IResult> SettleAsync(Visit visit)
    {
        var isOnPurpose = visit.Field("undo").Length == 0;
        await visit.Subscriber.History.SettleDeletionsAsync(
            visit.Request, visit.Author, [.. DeletionsOf(visit).Select(deletion => deletion.Before)], isOnPurpose, visit.Cancellation);
        var undo = new Undo(WipeOffer.OnPurpose, new Dictionary<string, string> { ["deletions"] = visit.Field("deletions"), ["undo"] = "1" });
        return isOnPurpose ? visit.Done(BackOf(visit), visit.Words["history.wipe.noted"], undo, visit.Words["history.wipe.noted.text"]) : new SeeOther(BackOf(visit));
    }

    private async Task<IResult> UndoAsync(Visit visit)
    {
        var isChoice = visit.Field("choice").Length > 0;
        if (visit.Form[SpanFieldOf(visit)].Count == 0 || (isChoice && visit.Form["change"].Count == 0)
            || (visit.Form[UndoPreview.ListedField].Count > 0 && visit.Form[UndoPreview.TickedField].Count == 0))
        {
            return visit.Tell(BackOf(visit), new Notice(visit.Words["history.none-ticked"], null, null) { Kind = "wrong" });
        }

        var request = new UndoRequest
        {
            Order = visit.Request,
            By = visit.Author,
            Spans = SpansOf(visit),
            Only = isChoice ? [.. visit.Form["change"].Select(SpanText.ReadChange)] : null,
            Except = UndoPreview.ReadUnticked(visit),
            OnlyRemovals = visit.Field("only") == "deleted",
            Overwrites = visit.Field("anyway").Length > 0,
            GoesBackInTime = GoesBack(visit),
        };
        var author = request.Spans[0].Author;
        if (request.Spans.Any(span => SharedHistory.ShareOf(span.Author) != SharedHistory.ShareOf(author)))
            throw new BadHttpRequestException("The changes belong to different accounts.");
        var isShared = SharedHistory.ShareOf(author) is not null;
        if (isShared && !Authors.InShares(visit).Contains(author!.Value))
            return visit.Tell("/history", new Notice(visit.Words["history.not-undone"], visit.Words["history.share-ended"], null) { Kind = "wrong" });
        if (!isShared)
            locks.CheckTree(visit.Subscriber.Id, collection: null);
        if (await AskFirstAsync(visit, request) is { } preview)
            return preview;
        UndoResult result;
        try
        {
            result = await visit.HistoryOf(author).UndoAsync(request, visit.Cancellation);
        }
        catch (InvalidException exception) when (exception.Reason == InvalidReason.QuotaExceeded)
        {
            return visit.Tell(BackOf(visit), new Notice(visit.Words["history.not-undone"], visit.Words["history.share-full"], null) { Kind = "wrong" });
        }

        // If a later edit blocked the undo of one item, its fields are reset or "undo anyway" is offered. Several items need the preview of going back.
        if (result is not { Span: null, Kept: 1 }
            || request is not { Overwrites: false, GoesBackInTime: false, Except: [], Only: null or [_], Spans: [var only] })
        {
            return await AnswerAsync(visit, result, author, anyway: null, await FindEditedNameAsync(visit, author, result));
        }

        var anyway = isShared ? null : new Undo(Undo.OfHistory, AnywayFields(visit, only)) { Label = visit.Words["history.anyway"] };
        return (request.OnlyRemovals ? null : await fields.TryAsync(visit, request, BackOf(visit))) ?? await AnswerAsync(visit, result, author, anyway);
    }

    /// <returns>The preview, if the undo removes more than a few items and the user has not seen it; otherwise <see langword="null"/>.</returns>
    private static async Task<IResult?> AskFirstAsync(Visit visit, UndoRequest request)
    {
        var isSeen = visit.Field(UndoPreview.SeenField).Length > 0;
        if (request is { Except: [] } && (isSeen || request.OnlyRemovals))
            return null;
        var result = await visit.HistoryOf(request.Spans[0].Author).PreviewUndoAsync(request with { WithContents = true }, visit.Cancellation);
        if (isSeen || UndoPreview.RemovalsOf(result) <= UndoPreview.FewRemovals)
            return null;
        List<(string, string)> named = [.. UndoFields.SelectMany(name => visit.Form[name].Select(value => (name, value ?? string.Empty)))];
        var rows = await UndoPreview.ListAsync(visit, result);
        var kept = await LeftOutWords.DescribeAsync(visit, result);
        return visit.Show<UndoPreviewPage>(
            new UndoPreview(visit.Words["history.remove.title"], named, result, rows) { Back = BackOf(visit), KeptNames = kept });
    }

    private async Task<IResult> BringBackAsync(Visit visit)
    {
        if (DeletionsOf(visit) is not [_, ..] deletions)
            return visit.NotFound();
        locks.CheckTree(visit.Subscriber.Id, collection: null);
        var result = await visit.Subscriber.History.UndoMassDeletionAsync(deletions, visit.Request, visit.Author, visit.Cancellation);
        return await AnswerAsync(visit, result, author: null, anyway: null);
    }

    /// <returns>The item's name if the undo reset exactly one item; otherwise <see langword="null"/>.</returns>
    private static async Task<string?> FindEditedNameAsync(Visit visit, DeviceId? author, UndoResult result)
    {
        if (result is not { Span: { } span, Counts: [{ Change: ChangeKind.Changed, Count: 1 }] })
            return null;
        try
        {
            var details = await visit.HistoryOf(author).GetDetailsAsync(new DetailsRequest(span, default, OnlyRemovals: false), visit.Cancellation);
            return await ChangeRows.NameAsync(visit, details.Changes.Take(1), withFields: false) is [var only] ? only.Name : null;
        }
        catch (Exception exception) when (exception is PimException or HttpRefusal)
        {
            // The undo is committed, so it is confirmed without the name.
            return null;
        }
    }

    private static async Task<IResult> AnswerAsync(Visit visit, UndoResult result, DeviceId? author, Undo? anyway, string? editedName = null)
    {
        var (words, back) = (visit.Words, BackOf(visit));
        var keptNames = await LeftOutWords.DescribeAsync(visit, result);
        var kept = result.Kept > 0 ? $"{words.Count("history.kept", result.Kept)} {keptNames}".TrimEnd() : null;
        if (result.Span is not { } span)
        {
            return kept is null
                ? visit.Done(back, words["history.nothing-to-do"], undo: null)
                : visit.Tell(back, new Notice(words["history.not-undone"], kept, anyway) { Kind = "wrong" });
        }

        // A repeated request whose first result is no longer known.
        if (result.Counts.Count == 0)
            return visit.Done(back, words["history.nothing-to-do"], Undo.Of(visit.Author, span.First, span.Last));

        // An item that was removed or moved has no page at its address any more.
        if (result.Counts.Any(count => count.Change is ChangeKind.Removed or ChangeKind.Moved) && !back.StartsWith("/history", StringComparison.Ordinal))
            back = AreaOf(back);
        var sentences = editedName is null ? ChangeWords.Sentences(words, "undid", result.Counts) : [words["history.fields", editedName]];
        const int MaximumExpiredShown = 10;
        var expired = result.Expired is { } gone ? words.Count("history.expired", gone.Count, string.Join(", ", gone.Names.Take(MaximumExpiredShown))) : null;
        var numbered = result.Numbered > 0 ? words.Count("history.numbered", result.Numbered) : null;
        string?[] more =
        [
            ChangeWords.Paused(visit, "history.paused", result), .. sentences.Skip(1).Select(one => $"{one}."), numbered, kept, expired,
            words["history.phones-follow"],
        ];
        var notice = new Notice(sentences[0], string.Join(' ', more.OfType<string>()), Undo.Of(span.Author ?? visit.Author, span.First, span.Last));
        var hasEvents = result.Counts.Any(count => count.Kind == ItemKind.Event);
        return visit.Tell(back, hasEvents ? await UndoNotifications.OfferAsync(visit, notice, span, author) : notice);
    }

    private static Dictionary<string, string> AnywayFields(Visit visit, ChangeSpan span) =>
        new(((string[])["choice", "change", "only"]).Select(name => KeyValuePair.Create(name, visit.Field(name)))) { ["changes"] = SpanText.Of(span), ["anyway"] = "1" };

    /// <summary>The list that an item's page belongs to; any other page as it is.</summary>
    private static string AreaOf(string address) => address.Split('?')[0].Split('/') is [_, var area, _, _, ..] ? $"/{area}" : address;
}
