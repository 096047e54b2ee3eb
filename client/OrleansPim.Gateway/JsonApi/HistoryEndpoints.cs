using System.Globalization;
using System.Text.Json;
using Microsoft.AspNetCore.Http.HttpResults;
using OrleansPim.Contracts.History;
using OrleansPim.Gateway.Dav.Rfc4918Locking;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Lists the subscriber's history, and undoes changes.</summary>
internal sealed class HistoryEndpoints(LockGuard locks)
{
    public static async Task<Ok<HistoryModel>> HistoryAsync(HttpContext http, string? before, string? limit, string? text, string? onlyRemovals)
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
        var page = await call.Subscriber.History.ReadAsync(request, call.Cancellation);
        return TypedResults.Ok(new HistoryModel([.. page.Events.Select(ModelOf)], page.Earlier));
    }

    public static async Task<Ok<PastChangesModel>> ChangesAsync(HttpContext http, string? first, string? last, string? device, string? from)
    {
        var call = JsonCall.Of(http);
        var span = ReadSpan(new SpanModel
        {
            First = JsonParameters.ReadSequence(first, nameof(first)),
            Last = JsonParameters.ReadSequence(last, nameof(last)),
            Device = device,
        });
        var request = new DetailsRequest(span, from is null ? default : ReadChange(from), OnlyRemovals: false);
        await RequireAsync(call, [span]);
        var page = await call.Subscriber.History.GetDetailsAsync(request, call.Cancellation);
        return TypedResults.Ok(new PastChangesModel(
            [.. page.Changes.Select(change => ModelOf(change, withBodies: true))], page.Next is { } next ? TextOf(next) : null));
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
            // The grain does not compare a retry with the first request. With the plain id, a different undo would be reported as done.
            Order = JsonParameters.DeriveRequestId(JsonSerializer.SerializeToUtf8Bytes(model)),
            By = call.Device,
            Spans = [.. model.Spans.Select(ReadSpan)],
            Only = model.Only?.Select(ReadChange).ToList(),
            OnlyRemovals = model.OnlyRemovals,
            Overwrites = model.Overwrite,
        };
        await RequireAsync(call, request.Spans);
        if (!model.Preview)
            locks.CheckTree(call.Subscriber.Id, collection: null);
        var history = call.Subscriber.History;
        var result = await (model.Preview ? history.PreviewUndoAsync(request, call.Cancellation) : history.UndoAsync(request, call.Cancellation));
        return TypedResults.Ok(new UndoneModel(
            [.. result.Counts.Select(ModelOf)],
            result.Kept,
            result.Span is { } span ? ModelOf(span) : null,
            [.. (result.Paused ?? []).Select(paused => new PausedModel(CollectionAddress.KindText(paused.Kind), paused.Name))]));
    }

    /// <summary>The name of a value of <see cref="ItemKind"/> or <see cref="ChangeKind"/> in JSON.</summary>
    public static string NameOf<T>(T value)
        where T : struct, Enum => JsonNamingPolicy.CamelCase.ConvertName(value.ToString());

    /// <summary>A mistyped sequence number must not look like a change with no effect.</summary>
    private static async Task RequireAsync(JsonCall call, IReadOnlyList<ChangeSpan> spans)
    {
        var newest = (await call.Subscriber.GetInfoAsync(ReadConsistency.Linearizable, call.Cancellation)).Sequence;
        if (spans.Any(span => span.Last > newest))
            throw new HttpRefusal(StatusCodes.Status404NotFound, $"The span reaches beyond the newest entry, which is {newest}.");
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
        NameOf(count.Kind), NameOf(count.Change), count.Count);

    private static PastChangeModel ModelOf(ChangeDetail change, bool withBodies) => new(
        TextOf(change.Id), change.At, CollectionAddress.KindText(change.What.Collection.Kind), change.What.Collection.Name,
        NameOf(change.What.Kind), NameOf(change.What.Change),
        change.Before is { } before ? ItemModel.Of(before, withBodies) : null, change.After is { } after ? ItemModel.Of(after, withBodies) : null,
        change.IsBack);
}
