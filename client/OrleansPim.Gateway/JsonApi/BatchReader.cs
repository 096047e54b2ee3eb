using System.Text;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Turns a batch into changes, checking every body before anything is stored.</summary>
internal static class BatchReader
{
    /// <exception cref="HttpRefusal">It is no batch, or a body is too long or not what its collection takes.</exception>
    public static async Task<(JsonCall Call, ChangeRequest Request)> ReadAsync(JsonCall call, CollectionDirectory directory, GatewayOptions options)
    {
        var batch = await JsonBody.ReadAsync<BatchModel>(call.Http, JsonApiLimits.BatchBytes, "batch");
        if (batch.Changes.Count is 0 or > ChangeRequest.MaximumChanges)
            throw HttpRefusal.BadRequest($"A batch must have 1 to {ChangeRequest.MaximumChanges} changes.");
        if (batch.RequestId == Guid.Empty)
            throw HttpRefusal.BadRequest("The requestId is required and must be 128 random bits.");
        var changes = batch.Changes.Select((model, index) => Read(model, index, options)).ToList();
        if (changes.Exists(change => change.Collection != changes[0].Collection) && changes.Exists(change => ShareId.Of(change.Collection) is not null))
            throw HttpRefusal.BadRequest("A batch that changes another subscriber's collection cannot change any other collection.");
        call = await call.OpenAsync(directory, changes[0].Collection);
        if (call.Subscriber.Source is null)
            await PlaceAsync(call, changes, options);
        return (call, new ChangeRequest { RequestId = new RequestId(batch.RequestId), Device = call.Device, Changes = changes });
    }

    /// <summary>Uploads the bodies that do not fit into one commit, once it is clear that there is room for them.</summary>
    /// <remarks>Other conditions are left to the grain: the retry of a batch that was done gets the first answer, although its items exist by now.</remarks>
    private static async Task PlaceAsync(JsonCall call, List<Change> changes, GatewayOptions options)
    {
        var room = ChangeRequest.InlineBytesFor(changes);
        var inline = 0;
        var isChecked = false;
        for (var index = 0; index < changes.Count; index++)
        {
            if (changes[index] is not PutItem { Body: { } body } put)
                continue;
            if (body.Length <= PutItem.MaximumInlineLength && inline + body.Length <= room)
            {
                inline += body.Length;
                continue;
            }
            if (!isChecked)
                await StorageRoom.CheckAsync(call.Subscriber, options.SubscriberQuota, changes, call.Cancellation);
            isChecked = true;
            using var stream = new MemoryStream(body, writable: false);
            changes[index] = put with { Body = null, Content = await call.Subscriber.WriteContentAsync(stream, call.Cancellation) };
        }
    }

    /// <summary>Reads one of many: a refusal says which.</summary>
    private static Change Read(ChangeModel? model, int index, GatewayOptions options)
    {
        try
        {
            return Read(model ?? throw HttpRefusal.BadRequest("Each change must be a JSON object."), options);
        }
        catch (HttpRefusal refusal)
        {
            throw new HttpRefusal(refusal.Status, $"Change {index}: {refusal.Message}", refusal.Precondition);
        }
    }

    private static Change Read(ChangeModel model, GatewayOptions options)
    {
        var collection = CollectionAddress.Read(model.Kind, model.Collection);
        var name = CollectionAddress.ReadItem(model.Name);
        var tag = model.IfMatch is { } text ? new ETag(text) : (ETag?)null;
        return model.Op switch
        {
            "put" => UploadReader.NewPut(collection, name, Limited(BodyOf(model), collection.Kind, options), model.ContentType) with
            {
                IfMatch = tag,
                MustNotExist = model.MustNotExist,
            },
            "delete" when model is { Body: null, BodyBase64: null, MustNotExist: false } =>
                new DeleteItem { Collection = collection, Name = name, IfMatch = tag },
            "delete" => throw HttpRefusal.BadRequest("A delete must not have body, bodyBase64 or mustNotExist."),
            _ => throw HttpRefusal.BadRequest("The op must be put or delete."),
        };
    }

    /// <summary>What phones are told is the longest, they could not fetch if another door took more.</summary>
    private static byte[] Limited(byte[] body, CollectionKind kind, GatewayOptions options)
    {
        var limit = kind == CollectionKind.Photos ? options.MaximumPhotoLength : options.MaximumItemLength;
        return body.Length <= limit ? body : throw HttpRefusal.TooLarge(limit);
    }

    private static byte[] BodyOf(ChangeModel model)
    {
        if ((model.Body is null) == (model.BodyBase64 is null))
            throw HttpRefusal.BadRequest("A put must have either body or bodyBase64.");
        if (model.Body is { } text)
            return Encoding.UTF8.GetBytes(text);
        try
        {
            return Convert.FromBase64String(model.BodyBase64!);
        }
        catch (FormatException)
        {
            throw HttpRefusal.BadRequest("The bodyBase64 value is not valid Base64.");
        }
    }
}
