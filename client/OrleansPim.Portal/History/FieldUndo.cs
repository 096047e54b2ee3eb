using OrleansPim.Contracts.History;
using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Fields;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.History;

/// <summary>Undoes one edit of an item that was edited again since: the fields that later edits did not touch are reset.</summary>
internal sealed class FieldUndo(ItemWriter writer)
{
    /// <param name="visit">The form.</param>
    /// <param name="request">An undo of one span that left its only item unchanged.</param>
    /// <param name="back">The page that shows the answer.</param>
    /// <returns><see langword="null"/> if the request is not one such edit, or no field can be reset.</returns>
    public async Task<IResult?> TryAsync(Visit visit, UndoRequest request, string back)
    {
        if (await FindEditAsync(visit, request) is not { Before: { } before, After: { } after } change
            || await WholeItem.FindAsync(visit, after.Info.Collection, after.Info.Name) is not { } now || now.Info.Uid != before.Info.Uid
            || await ChangeRows.ReadBodyAsync(visit, change, before) is not { } old
            || await ChangeRows.ReadBodyAsync(visit, change, after) is not { } edited
            || Reverse(old, edited, now.Body) is not { } body)
        {
            return null;
        }

        // Gives up if a full undo would pause a share. Old values are restored data too, and must not reach a share that never covered them.
        var history = visit.HistoryOf(request.Spans[0].Author);
        if ((await history.PreviewUndoAsync(request with { Overwrites = true }, visit.Cancellation)).Paused is not [])
            return null;
        if (await StoreAsync(visit, now, body) is not { } sequence)
            return null;
        var notice = new Notice(visit.Words["history.fields", visit.TitleOf(ItemTitle.Of(body))], visit.Words["history.fields.text"], Undo.Of(visit, sequence));
        var author = request.Spans[0].Author;
        var span = new ChangeSpan(sequence, sequence, visit.FindShare(author) is null ? visit.Author : author);
        return visit.Tell(back, change.What.Kind == ItemKind.Event ? await UndoNotifications.OfferAsync(visit, notice, span, author) : notice);
    }

    private static async Task<ChangeDetail?> FindEditAsync(Visit visit, UndoRequest request)
    {
        var details = new DetailsRequest(request.Spans[0], request.Only?[0] ?? default, OnlyRemovals: false);
        var changes = (await visit.HistoryOf(details.Span.Author).GetDetailsAsync(details, visit.Cancellation)).Changes;
        return changes.Where(change => request.Only?.Contains(change.Id) ?? true).ToList() is [{ What.Change: ChangeKind.Changed } edit] ? edit : null;
    }

    private static byte[]? Reverse(byte[] before, byte[] after, byte[] now)
    {
        try
        {
            return EditReversal.Apply(before, after, now);
        }
        catch (ContentFormatException)
        {
            // A program may store bodies without fields. They can still be undone as a whole.
            return null;
        }
    }

    /// <returns>The entry that this form made, now or on an earlier click; <see langword="null"/> if it made none.</returns>
    private async Task<long?> StoreAsync(Visit visit, WholeItem now, byte[] body)
    {
        if (body.AsSpan().SequenceEqual(now.Body))
            return await writer.FindEntryAsync(visit, now.Info.Collection, now, []);
        if (await writer.CommitEditAsync(visit, [await writer.NewEditAsync(visit, now.Info.Collection, now, body)]) is { } result)
            return result.IsCommitted ? result.Sequence : null;
        return await WholeItem.FindAsync(visit, now.Info.Collection, now.Info.Name) is { } stored
            ? await writer.FindEntryAsync(visit, stored.Info.Collection, stored, [])
            : null;
    }
}
