using System.Text;
using OrleansPim.Contracts.Feeds;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Validates one change of a batch, and converts it.</summary>
internal static class ChangeReader
{
    private static readonly (string Member, Func<ChangeModel, bool> IsSet, ChangeOp[] Ops)[] Members =
    [
        ("name", model => model.Name is not null, [ChangeOp.Put, ChangeOp.Delete, ChangeOp.Move]),
        ("body", model => model.Body is not null, [ChangeOp.Put]),
        ("bodyBase64", model => model.BodyBase64 is not null, [ChangeOp.Put]),

        // A delete may have contentType for compatibility: earlier versions ignore it there.
        ("contentType", model => model.ContentType is not null, [ChangeOp.Put, ChangeOp.Delete]),
        ("ifMatch", model => model.IfMatch is not null, [ChangeOp.Put, ChangeOp.Delete, ChangeOp.Move]),
        ("mustNotExist", model => model.MustNotExist, [ChangeOp.Put]),
        ("schedule", model => model.Schedule, [ChangeOp.Put, ChangeOp.Delete]),
        ("toCollection", model => model.ToCollection is not null, [ChangeOp.Move, ChangeOp.MoveCollection]),
        ("toName", model => model.ToName is not null, [ChangeOp.Move]),
        ("overwrite", model => model.Overwrite, [ChangeOp.Move]),
        ("displayName", model => model.DisplayName is not null, [ChangeOp.CreateCollection, ChangeOp.UpdateCollection]),
        ("color", model => model.Color is not null, [ChangeOp.CreateCollection, ChangeOp.UpdateCollection]),
        ("components", model => model.Components is not null, [ChangeOp.CreateCollection]),
        ("mustBeEmpty", model => model.MustBeEmpty, [ChangeOp.DeleteCollection]),
    ];

    /// <exception cref="HttpRefusal">The change is malformed, or its body is too long or invalid.</exception>
    public static Change Read(ChangeModel? model, GatewayOptions options)
    {
        if (model is null)
            throw HttpRefusal.BadRequest("Each change must be a JSON object.");
        var op = JsonWords.Read<ChangeOp>(model.Op, "op");
        if (Array.Find(Members, member => member.IsSet(model) && !member.Ops.Contains(op)).Member is { } unused)
            throw HttpRefusal.BadRequest($"The op {model.Op} does not take {unused}.");
        var collection = CollectionAddress.Read(model.Kind, model.Collection);
        var tag = model.IfMatch is { } text ? TagText.Read(text, "ifMatch") : (ETag?)null;
        return op switch
        {
            ChangeOp.Put => ReadPut(model, collection, options) with { IfMatch = tag, MustNotExist = model.MustNotExist },
            ChangeOp.Delete =>
                new DeleteItem { Collection = collection, Name = NameOf(model), IfMatch = tag, Scheduling = ReadIntent(model.Schedule, collection) },
            ChangeOp.Move => ReadMove(model, collection) with { IfMatch = tag },
            ChangeOp.CreateCollection => ReadCreation(model, collection),
            ChangeOp.UpdateCollection => CollectionLabels.Read(model.DisplayName, model.Color) is { Count: > 0 } labels
                ? new PutCollectionProperties { Collection = collection, Properties = labels }
                : throw HttpRefusal.BadRequest($"The op {model.Op} requires displayName or color."),
            ChangeOp.MoveCollection => model.ToCollection is { } name
                ? new TransferCollection { Collection = collection, Destination = CheckNew(CollectionAddress.Read(model.Kind, name)) }
                : throw HttpRefusal.BadRequest($"The op {model.Op} requires toCollection."),
            _ => new DeleteCollection { Collection = collection, MustBeEmpty = model.MustBeEmpty },
        };
    }

    /// <summary>Checks a new item's name early. The grain would refuse it only after the upload, and without the index of the change.</summary>
    /// <exception cref="HttpRefusal">No new item can have this name.</exception>
    public static ItemName CheckNew(ItemName name) =>
        ItemName.IsValidForNew(name.Value) ? name : throw HttpRefusal.Forbidden("A new name must consist of valid XML characters.");

    /// <summary>A program sends invitations only if it asks for that.</summary>
    /// <exception cref="HttpRefusal">It asks for that outside a calendar.</exception>
    public static SchedulingIntent? ReadIntent(bool schedule, CollectionId collection) => !schedule ? null
        : collection.Kind == CollectionKind.Calendar ? SchedulingIntent.Default
        : throw HttpRefusal.BadRequest("Only a change in a calendar takes schedule.");

    private static CollectionId CheckNew(CollectionId collection)
    {
        if (ShareId.Of(collection) is not null || Feed.IsAddress(collection))
            throw HttpRefusal.Forbidden("This name is reserved for shared collections, external calendars and the birthday calendar.");
        foreach (var part in collection.Name.Split('/', StringSplitOptions.RemoveEmptyEntries))
            CheckNew(new ItemName(part));
        return collection;
    }

    private static ItemName NameOf(ChangeModel model) =>
        CollectionAddress.ReadItem(model.Name ?? throw HttpRefusal.BadRequest($"The op {model.Op} requires name."));

    private static PutItem ReadPut(ChangeModel model, CollectionId collection, GatewayOptions options)
    {
        var (name, body) = (CheckNew(NameOf(model)), BodyOf(model));

        // Phones are told this limit, and could not fetch a longer item.
        var limit = collection.Kind == CollectionKind.Photos ? options.LargestFile : options.MaximumItemLength;
        var put = body.Length <= limit ? UploadReader.NewPut(collection, name, body, model.ContentType) : throw HttpRefusal.TooLarge(limit);
        return ReadIntent(model.Schedule, collection) is { } intent
            ? put with { Scheduling = intent with { LacksOrganizer = !OrganizerScan.MayHaveOrganizer(body) } }
            : put;
    }

    private static MoveItem ReadMove(ChangeModel model, CollectionId collection)
    {
        var move = new MoveItem
        {
            Collection = collection,
            Name = NameOf(model),
            Destination = CollectionAddress.Read(model.Kind, model.ToCollection ?? model.Collection),
            DestinationName = CheckNew(CollectionAddress.ReadItem(model.ToName ?? model.Name)),
            Overwrite = model.Overwrite,
        };
        return move.Destination != collection || move.DestinationName != move.Name
            ? move
            : throw HttpRefusal.BadRequest($"The op {model.Op} requires a toCollection or toName that differs from the source.");
    }

    private static CreateCollection ReadCreation(ChangeModel model, CollectionId collection)
    {
        List<string> components = [.. (model.Components ?? []).Distinct()];
        if (components.Count > 0 && (collection.Kind != CollectionKind.Calendar || components.Except(CalendarObject.SupportedComponents).Any()))
            throw HttpRefusal.BadRequest($"Only a calendar has components, and they must be among {string.Join(", ", CalendarObject.SupportedComponents)}.");
        var labels = CollectionLabels.Read(model.DisplayName, model.Color).Where(label => label.Value is not null);
        return new CreateCollection
        {
            Collection = CheckNew(collection),
            Components = components,
            Properties = labels.ToDictionary(label => label.Key, label => label.Value!),
        };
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

/// <summary>The kinds of change in a batch.</summary>
internal enum ChangeOp
{
    Put,
    Delete,
    Move,
    CreateCollection,
    UpdateCollection,
    MoveCollection,
    DeleteCollection,
}
