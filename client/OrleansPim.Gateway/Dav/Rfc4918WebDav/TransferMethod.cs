using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc6638Scheduling;
using OrleansPim.Gateway.Dav.Rfc9110Http;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.Dav.Rfc4918WebDav;

/// <summary>COPY and MOVE within a subscriber: an item, or a whole collection, each in one commit (RFC 4918 sections 9.8, 9.9).</summary>
/// <remarks>
/// After a collection is moved, a syncing client gets 404 at the old URL, and finds the collection in its home under the new URL, with the same items
/// and ETags. The client never gets an empty listing, because neither URL ever exists without the items.
/// </remarks>
internal abstract class TransferMethod(CrossTransfer crossing, SchedulingSupport scheduling, bool isCopy) : IDavMethod
{
    public abstract string Verb { get; }

    public async Task HandleAsync(DavCall call)
    {
        var destination = Destination.Read(call);
        if (call.Path.Kind is not (DavPathKind.Item or DavPathKind.Collection))
            throw HttpRefusal.Forbidden("This resource cannot be copied or moved.");
        if (SchedulingBoxes.Named(destination.Path.Collection) is not null && await SchedulingBoxes.AreOfferedAsync(call))
            throw HttpRefusal.Forbidden("Nothing can be copied or moved to the scheduling inbox or outbox.");
        var scheduleTag = await scheduling.CheckSourceAsync(call);
        var isCreated = await crossing.TryAsync(call, destination, isCopy);

        // Within one ledger, the destination keeps the schedule tag. In another, it has none.
        var isWithinLedger = isCreated is null;
        isCreated ??= call.Path.Kind == DavPathKind.Item && !await IsFolderAsync(call)
            ? await TransferItemAsync(call, destination)
            : await TransferCollectionAsync(call, destination);
        if (isWithinLedger && scheduleTag is { } tag)
            ScheduleHeaders.WriteTag(call.Http.Response, tag);
        call.Answer(isCreated.Value ? StatusCodes.Status201Created : StatusCodes.Status204NoContent);
    }

    /// <summary>Whether a URL without a trailing slash names a photo folder.</summary>
    private static async ValueTask<bool> IsFolderAsync(DavCall call)
    {
        if (call.Path.Collection.Kind != CollectionKind.Photos)
            return false;
        var item = await call.Subscriber.GetItemAsync(call.Path.Collection, call.Path.Item, call.Cancellation);
        return item is null && await CollectionLookup.RequireFolderAsync(call) is not { Name.Length: 0 };
    }

    private async Task<bool> TransferItemAsync(DavCall call, Destination destination)
    {
        var (source, target) = (call.Path, destination.Path.AsItem);
        if (target.Kind != DavPathKind.Item || target.Collection.Kind != source.Collection.Kind)
            throw HttpRefusal.Forbidden("The destination must be an item URL in a collection of the same kind.");
        if (target.Collection == source.Collection && target.Item == source.Item)
            throw HttpRefusal.Forbidden("Source and destination are the same.");
        var condition = await WriteCondition.ReadAsync(call);
        if (condition.MustNotExist)
            throw HttpRefusal.PreconditionFailed();
        var changes = new List<Change>();
        if (source.Collection.Kind == CollectionKind.Photos && await FindFolderAsync(call, target.AsFolder))
        {
            if (!destination.MayOverwrite)
                throw HttpRefusal.PreconditionFailed();
            changes.Add(new DeleteCollection { Collection = target.AsFolder });
        }
        changes.Add(new MoveItem
        {
            Collection = source.Collection,
            Name = source.Item,
            Destination = target.Collection,
            DestinationName = target.Item,
            Overwrite = destination.MayOverwrite,
            Copy = isCopy,
            IfMatch = condition.IfMatch,
        });
        var result = await call.Subscriber.ChangeAsync(call.Device, changes, call.Cancellation);
        if (result.Refusal is { Reason: RefusalReason.CollectionMissing } && !await FindFolderAsync(call, source.Collection))
            throw HttpRefusal.NotFound();
        if (result.Refusal is { } refusal)
            throw Refusals.Translate(refusal, source.Owner, target.Collection);
        return result.Outcomes[^1].Created && changes.Count == 1;
    }

    private async Task<bool> TransferCollectionAsync(DavCall call, Destination destination)
    {
        var source = call.Path.Kind == DavPathKind.Collection ? call.Path.Collection : call.Path.AsFolder;
        var target = destination.CollectionOf(source.Kind);
        var depth = DepthHeader.Read(call.Http.Request, Depth.Infinity);
        if (depth == Depth.One || (depth == Depth.Zero && !isCopy))
            throw HttpRefusal.BadRequest("Depth must be infinity, or 0 to copy a collection without its members.");
        var change = new TransferCollection
        {
            Collection = source,
            Destination = target,
            Overwrite = destination.MayOverwrite,
            Copy = isCopy,
            WithoutItems = depth == Depth.Zero,
        };
        var result = await call.Subscriber.ChangeAsync(call.Device, [change], call.Cancellation);
        if (result.Refusal is { Reason: RefusalReason.CollectionMissing } && !await FindFolderAsync(call, source))
            throw HttpRefusal.NotFound();
        if (result.Refusal is { Reason: RefusalReason.NotAllowed })
            throw HttpRefusal.Forbidden("Source and destination are the same, one contains the other, or the destination is nested too deeply.");
        return result.Refusal is { } refusal ? throw Refusals.Translate(refusal, call.Path.Owner, target) : result.Outcomes[0].Created;
    }

    private static async Task<bool> FindFolderAsync(DavCall call, CollectionId folder)
    {
        var collections = await call.Subscriber.GetCollectionsAsync(call.Cancellation);
        return collections.Any(collection => collection.Id == folder);
    }
}

/// <summary>COPY.</summary>
internal sealed class CopyMethod(CrossTransfer crossing, SchedulingSupport scheduling) : TransferMethod(crossing, scheduling, isCopy: true)
{
    public override string Verb => "COPY";
}

/// <summary>MOVE.</summary>
internal sealed class MoveMethod(CrossTransfer crossing, SchedulingSupport scheduling) : TransferMethod(crossing, scheduling, isCopy: false)
{
    public override string Verb => "MOVE";
}

/// <summary>Where a COPY or MOVE goes (RFC 4918 sections 10.3 and 10.6).</summary>
/// <param name="Path">The destination path.</param>
/// <param name="MayOverwrite">Whether an existing resource at the destination may be replaced.</param>
internal readonly record struct Destination(DavPath Path, bool MayOverwrite)
{
    /// <exception cref="HttpRefusal">A header is missing or malformed, or the destination is not allowed.</exception>
    public static Destination Read(DavCall call)
    {
        string? header = call.Http.Request.Headers["Destination"];
        if (string.IsNullOrWhiteSpace(header))
            throw HttpRefusal.BadRequest("A COPY or MOVE request must have a Destination header.");

        // A path ends at the question mark, so a client that did not escape it would get a different name than it intended.
        if (header.Contains('?', StringComparison.Ordinal))
            throw HttpRefusal.BadRequest("The Destination must not have a query. Encode a question mark in a name as %3F.");
        var path = DavPath.ParseNew(call.ToOwn(header.Trim()));
        if (path.Kind is not (DavPathKind.Item or DavPathKind.Collection) || path.Owner != call.Subscriber.Id)
            throw HttpRefusal.Forbidden("This destination is not allowed.");
        var mayOverwrite = call.Http.Request.Headers["Overwrite"].ToString().Trim().ToUpperInvariant() switch
        {
            "" or "T" => true,
            "F" => false,
            _ => throw HttpRefusal.BadRequest("The Overwrite header must be T or F."),
        };
        return new Destination(path, mayOverwrite);
    }

    /// <summary>Interprets the destination as a collection id.</summary>
    /// <param name="kind">The kind of the source collection.</param>
    /// <exception cref="HttpRefusal">
    /// No collection of that kind can exist at this URL (RFC 4791 section 5.3.2.1 and RFC 6352 section 5.2 forbid nesting).
    /// </exception>
    public CollectionId CollectionOf(CollectionKind kind)
    {
        if (kind != CollectionKind.Photos)
        {
            return Path is { Kind: DavPathKind.Collection, Collection: { IsValid: true } collection } && collection.Kind == kind
                ? collection
                : throw HttpRefusal.Refused(Preconditions.LocationOk(kind), "The destination must be a collection URL in the home of the same kind.");
        }
        var folder = Path.Kind == DavPathKind.Collection ? Path.Collection : Path.AsFolder;
        return (Path.Kind == DavPathKind.Collection || Path.Collection.Kind == kind) && folder is { Kind: CollectionKind.Photos, IsValid: true }
            ? folder
            : throw HttpRefusal.Forbidden("The destination of a photo folder must be a folder URL under photos.");
    }
}
