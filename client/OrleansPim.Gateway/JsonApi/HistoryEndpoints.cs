using System.Globalization;
using System.Text.Json;
using Microsoft.AspNetCore.Http.HttpResults;
using OrleansPim.Client.Sharing;
using OrleansPim.Contracts.History;
using OrleansPim.Gateway.Dav.Rfc4918Locking;
using OrleansPim.Gateway.Dav.Rfc9110Http;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Lists the subscriber's history, and undoes changes.</summary>
internal sealed class HistoryEndpoints(LockGuard locks, ItemAnswer answers)
{
    private const string DeviceText = "The device of the span. Omit it for all devices. For a received share, it is the name of the share's collection.";

    public static async Task<Ok<HistoryModel>> HistoryAsync(
        HttpContext http, [SequenceParameter("The \"before\" value of the previous page.")] string? before,
        [LimitParameter("The maximum number of events.", HistoryRequest.MaximumLimit)] string? limit,
        [TextParameter("Returns only changes of items whose name or title contains this text, each as its own event.")] string? text,
        [FlagParameter("Whether to return only events that removed items.")] string? onlyRemovals,
        [TextParameter("The id of a received share. Returns the subscriber's own changes in it instead.")] string? share)
    {
        var call = JsonCall.Of(http);
        var request = new HistoryRequest
        {
            Before = before is null ? null : JsonParameters.ReadSequence(before, nameof(before)),
            Limit = JsonParameters.ReadLimit(limit, HistoryRequest.MaximumLimit),
            Text = string.IsNullOrEmpty(text) ? null : text,
            OnlyRemovals = JsonParameters.ReadFlag(onlyRemovals, nameof(onlyRemovals)),
            WithContents = true,
        };
        var history = share is null ? call.Subscriber.History : await call.Subscriber.Shares.OpenHistoryAsync(
            ShareId.Read(share) ?? throw HttpRefusal.BadRequest("The share must be the id of a received share."), call.Cancellation);
        var page = await history.ReadAsync(request, call.Cancellation);
        return TypedResults.Ok(new HistoryModel([.. page.Events.Select(ModelOf)], page.Earlier));
    }

    public static async Task<Ok<PastChangesModel>> ChangesAsync(
        HttpContext http, [SequenceParameter("The sequence number of the span's first entry.", IsRequired = true)] string? first,
        [SequenceParameter("The sequence number of the span's last entry.", IsRequired = true)] string? last,
        [TextParameter(DeviceText)] string? device, [TextParameter("The \"from\" value of the previous page.")] string? from)
    {
        var call = JsonCall.Of(http);
        var span = ReadSpan(new SpanModel
        {
            First = JsonParameters.ReadSequence(first, nameof(first)),
            Last = JsonParameters.ReadSequence(last, nameof(last)),
            Device = device,
        });
        var request = new DetailsRequest(span, from is null ? default : ReadChange(from), OnlyRemovals: false);
        var page = await (await OpenAsync(call, [span])).GetDetailsAsync(request, call.Cancellation);
        return TypedResults.Ok(new PastChangesModel(
            [.. page.Changes.Select(change => ModelOf(change, withBodies: true))], page.Next is { } next ? TextOf(next) : null));
    }

    [SizeParameter]
    [HeaderParameter("Range", "The bytes to return, such as bytes=0-1023.")]
    public async Task<IResult> ContentAsync(
        HttpContext http, [TextParameter("The id of a past change.", IsRequired = true)] string? change,
        [WordParameter<ItemVersion>("The version of the item.", IsRequired = true)] string? version, [TextParameter(DeviceText)] string? device)
    {
        var (call, id, wanted) = (JsonCall.Of(http), ReadChange(change), JsonWords.Read<ItemVersion>(version, nameof(version)));
        var history = await OpenAsync(call, [ReadSpan(new SpanModel { First = id.Sequence, Last = id.Sequence, Device = device })]);
        await using var past = await history.OpenVersionAsync(id, wanted, call.Cancellation) ?? throw HttpRefusal.NotFound();
        return await ItemEndpoints.SendAsync(answers, http, past.Origin.Subscriber, past.Origin.Item);
    }

    public async Task<Ok<UndoneModel>> UndoAsync(HttpContext http)
    {
        var call = JsonCall.Of(http);
        var model = await JsonBody.ReadAsync<UndoModel>(http, JsonApiLimits.UndoBytes, "undo");
        JsonParameters.ReadRequestId(model.RequestId);
        if (model.Only is [])
            throw HttpRefusal.BadRequest("The only member must list at least one change. Omit it to undo all changes in the spans.");
        var request = new UndoRequest
        {
            // The id is derived from the whole body. The grain compares only ids, so it would report a different undo with a reused id as done.
            Order = JsonParameters.DeriveRequestId(JsonSerializer.SerializeToUtf8Bytes(model)),
            By = call.Device,
            Spans = [.. model.Spans.Select(ReadSpan)],
            Only = model.Only?.Select(ReadChange).ToList(),
            OnlyRemovals = model.OnlyRemovals,
            Overwrites = model.Overwrite,
        };
        var history = await OpenAsync(call, request.Spans);
        if (!model.Preview)
            locks.CheckTree(call.Subscriber.Id, collection: null);
        var result = await (model.Preview ? history.PreviewUndoAsync(request, call.Cancellation) : history.UndoAsync(request, call.Cancellation));
        return TypedResults.Ok(new UndoneModel(
            [.. result.Counts.Select(ModelOf)],
            result.Kept,
            KeptItemModel.Of(result.KeptItems),
            result.Span is { } span ? ModelOf(span) : null,
            [.. (result.Paused ?? []).Select(paused => new PausedModel(CollectionAddress.KindText(paused.Kind), paused.Name))],
            ExpiredModel.Of(result.Expired),
            result.Numbered));
    }

    /// <summary>Opens the history that contains the spans: the subscriber's own, or a share's if the spans name that share as their device.</summary>
    private static async Task<IUndoableHistory> OpenAsync(JsonCall call, IReadOnlyList<ChangeSpan> spans)
    {
        var shares = spans.Select(span => SharedHistory.ShareOf(span.Author)).Distinct().ToList();
        if (shares.Count > 1)
            throw HttpRefusal.BadRequest("All spans must be in the subscriber's own history, or all in one share.");
        if (shares is [{ } share])
            return await call.Subscriber.Shares.OpenHistoryAsync(share, call.Cancellation);

        // A mistyped sequence number must not look like a change with no effect.
        var newest = (await call.Subscriber.GetInfoAsync(ReadConsistency.Linearizable, call.Cancellation)).Sequence;
        return spans.Any(span => span.Last > newest)
            ? throw new HttpRefusal(StatusCodes.Status404NotFound, $"The span reaches beyond the newest entry, which is {newest}.")
            : call.Subscriber.History;
    }

    private static ChangeSpan ReadSpan(SpanModel? span)
    {
        if (span is null || span.First < 1 || span.First > span.Last)
            throw HttpRefusal.BadRequest("A span must have a first entry of at least 1, and a last entry that is not before the first.");
        if (span.Device is not null && !DeviceId.IsValid(span.Device))
            throw HttpRefusal.BadRequest("The device of a span must be a device name from the history.");
        return new ChangeSpan(span.First, span.Last, span.Device is null ? null : new DeviceId(span.Device));
    }

    private static ChangeId ReadChange(string? text) => text?.Split('-') is [var entry, var position]
        && long.TryParse(entry, NumberStyles.None, CultureInfo.InvariantCulture, out var sequence)
        && int.TryParse(position, NumberStyles.None, CultureInfo.InvariantCulture, out var index)
            ? new ChangeId(sequence, index)
            : throw HttpRefusal.BadRequest("The change id is malformed. Use an id from the history.");

    private static string TextOf(ChangeId id) => string.Create(CultureInfo.InvariantCulture, $"{id.Sequence}-{id.Index}");

    private static SpanModel ModelOf(ChangeSpan span) => new() { First = span.First, Last = span.Last, Device = span.Author?.Value };

    private static HistoryEventModel ModelOf(HistoryEvent past) => new(
        ModelOf(past.Span), past.Began, past.At, past.IsRestore, past.IsBack, past.FileName,
        [.. past.Counts.Select(ModelOf)], [.. past.Samples.Select(change => ModelOf(change, withBodies: false))]);

    private static ChangeCountModel ModelOf(ChangeCount count) => new(
        CollectionAddress.KindText(count.Collection.Kind), count.Collection.Name, CollectionLabels.Decode(count.DisplayName),
        JsonWords.Of(count.Kind), JsonWords.Of(count.Change), count.Count);

    private static PastChangeModel ModelOf(ChangeDetail change, bool withBodies) => new(
        TextOf(change.Id), change.At, CollectionAddress.KindText(change.What.Collection.Kind), change.What.Collection.Name,
        JsonWords.Of(change.What.Kind), JsonWords.Of(change.What.Change),
        change.Before is { } before ? ItemModel.Of(before, withBodies) : null, change.After is { } after ? ItemModel.Of(after, withBodies) : null,
        change.IsBack);
}
