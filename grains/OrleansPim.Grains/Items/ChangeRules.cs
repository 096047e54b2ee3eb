using OrleansPim.Contracts.Feeds;
using OrleansPim.Contracts.Photos;
using OrleansPim.Replication.Blobs;

namespace OrleansPim.Grains.Items;

/// <summary>Rejects requests that are invalid regardless of the subscriber's state. Pure.</summary>
internal static class ChangeRules
{
    private const int MaximumUidLength = 255;
    private const int MaximumContentTypeLength = 128;
    private const int MaximumPropertyNameLength = 256;
    private const int MaximumComponents = 8;
    private const int LocalTimeLength = 19;
    private const int OffsetTimeLength = 25;

    /// <summary>Checks a request.</summary>
    /// <exception cref="InvalidException">It breaks a rule.</exception>
    public static void Check(ChangeRequest request)
    {
        Check(request.RequestId, request.Device);
        if (request.Changes is not { Count: >= 1 and <= ChangeRequest.MaximumChanges })
            throw new InvalidException(InvalidReason.ChangeCount, $"A request must contain 1 to {ChangeRequest.MaximumChanges} changes.");
        long bytes = 0;
        foreach (var change in request.Changes)
        {
            Check(change);
            ImportLogRoom.Check(request, change);
            bytes += change is PutItem { Body: { } body } ? body.Length : 0;
        }

        if (bytes > ChangeRequest.MaximumBytes)
            throw new InvalidException(InvalidReason.TooLarge, $"The bodies of one request are limited to {ChangeRequest.MaximumBytes} bytes.");
    }

    /// <summary>Checks the request id and the device id.</summary>
    /// <exception cref="InvalidException">It breaks a rule.</exception>
    public static void Check(RequestId requestId, DeviceId device)
    {
        if (requestId.Value == Guid.Empty)
            throw new InvalidException(InvalidReason.RequestId, "The request id must not be empty.");
        if (!DeviceId.IsValid(device.Value))
            throw new InvalidException(InvalidReason.DeviceId, $"A device id must have 1 to {DeviceId.MaximumLength} characters from a-z 0-9 . _ -.");
    }

    /// <summary>Checks a request that creates a device. The history must not attribute a device's changes to the service.</summary>
    /// <exception cref="InvalidException">It breaks a rule.</exception>
    public static void CheckNew(RequestId requestId, DeviceId device)
    {
        Check(requestId, device);
        if (device == DeviceId.Scheduling || device == DeviceId.Provider)
            throw new InvalidException(InvalidReason.DeviceId, $"The device id {device} is reserved for the service.");
    }

    /// <summary>Checks a collection's name.</summary>
    /// <exception cref="InvalidException">It breaks a rule.</exception>
    public static void Check(CollectionId collection)
    {
        if (!collection.IsValid)
            throw new InvalidException(InvalidReason.CollectionId, "The collection id is invalid.");
    }

    /// <summary>Checks an item's name.</summary>
    /// <exception cref="InvalidException">It breaks a rule.</exception>
    public static void Check(ItemName name)
    {
        if (!ItemName.IsValid(name.Value))
            throw new InvalidException(
                InvalidReason.ItemName, $"An item name must have 1 to {ItemName.MaximumLength} bytes, without slashes or control characters.");
    }

    private static void Check(Change change)
    {
        ArgumentNullException.ThrowIfNull(change);
        Check(change.Collection);
        switch (change)
        {
            case PutItem put:
                Check(put);
                break;
            case DeleteItem delete:
                Check(delete.Name);
                break;
            case MoveItem move:
                Check(move.Name);
                CheckNew(move.DestinationName);
                Check(move.Destination);
                break;
            case PutItemProperties properties:
                Check(properties.Name);
                Check(properties.Properties);
                break;
            case PutCollectionProperties properties:
                Check(properties.Properties);
                break;
            case TransferCollection transfer:
                CheckNew(transfer.Destination);
                Check(transfer.Destination);
                if (transfer is { WithoutItems: true, Copy: false })
                    throw new InvalidException(InvalidReason.CollectionId, "A collection cannot be moved without its items.");
                break;
            case CreateCollection create:
                CheckNew(create.Collection);
                if (create.Components.Count > MaximumComponents)
                    throw new InvalidException(InvalidReason.TooLarge, $"A collection can list at most {MaximumComponents} components.");
                Check(create.Properties!);
                break;
        }
    }

    /// <summary>Rejects a new name that a listing could not show. Items already stored under such a name can still be read, moved and deleted.</summary>
    public static void CheckNew(ItemName name)
    {
        if (!ItemName.IsValidForNew(name.Value))
            throw new InvalidException(
                InvalidReason.ItemName,
                $"An item name must have 1 to {ItemName.MaximumLength} bytes of valid XML characters, without slashes or control characters.");
    }

    private static void CheckNew(CollectionId collection)
    {
        if (ShareId.Of(collection) is not null)
            throw new InvalidException(InvalidReason.CollectionId, "This name is reserved for collections that other subscribers share.");
        if (Feed.IsAddress(collection))
            throw new InvalidException(InvalidReason.CollectionId, "This name is reserved for the birthday calendar and external calendars.");
        if (collection.Name.Length > 0 && !collection.Name.Split('/').All(ItemName.IsValidForNew))
            throw new InvalidException(InvalidReason.CollectionId, "The name of a new collection must consist of valid XML characters.");
    }

    private static void Check(PutItem put)
    {
        CheckNew(put.Name);
        if ((put.Body is null) == (put.Content is null))
            throw new InvalidException(InvalidReason.Content, "An item must have either a body or content, but not both.");
        if (put.Body is { Length: > PutItem.MaximumInlineLength })
            throw new InvalidException(InvalidReason.TooLarge, $"A body over {PutItem.MaximumInlineLength} bytes must be uploaded as content first.");
        if (put.Content is not null)
            Check(put.Content);
        if (put.Properties is not null)
            Check(put.Properties);
        if (put.ContentType is not { Length: > 0 and <= MaximumContentTypeLength })
            throw new InvalidException(InvalidReason.TooLarge, $"A media type must have 1 to {MaximumContentTypeLength} characters.");
        if (put.Uid is { Length: 0 or > MaximumUidLength } || (put.Uid is null && put.Collection.Kind != CollectionKind.Photos))
            throw new InvalidException(InvalidReason.Property, $"A vCard or calendar object must have a UID of 1 to {MaximumUidLength} characters.");
        if (put.Component is { Length: 0 or > MaximumContentTypeLength })
            throw new InvalidException(InvalidReason.Property, "The component is invalid.");
        if (put.TakenAt is { Length: not (LocalTimeLength or OffsetTimeLength) })
            throw new InvalidException(
                InvalidReason.Property, "A photo's capture time must be an ISO 8601 date and time in whole seconds, with or without an offset.");
    }

    private static void Check(ContentReference content)
    {
        var chunks = (content.Length + ContentReference.ChunkLength - 1) / ContentReference.ChunkLength;
        if (content.Length is < 1 or > ContentReference.LargestFile || content.Chunks?.Count != chunks)
            throw new InvalidException(
                InvalidReason.Content, $"Content must have 1 to {ContentReference.LargestFile} bytes, in chunks of {ContentReference.ChunkLength}.");
        if (!BlobHash.TryParse(content.Sha256, out _) || content.Chunks.Any(chunk => !BlobHash.TryParse(chunk.Value, out _)))
            throw new InvalidException(InvalidReason.Content, "Content and chunk hashes must be 64 lower-case hexadecimal digits.");
    }

    /// <summary>Refuses content over 128 MiB where it would do harm: versions before 0.3.0 take it for damage, and only photos are read as streams.</summary>
    /// <exception cref="InvalidException">The request names such content.</exception>
    public static void CheckLongContent(ChangeRequest request, bool isUpgradeFinalized, bool requiresReader6)
    {
        const long Limit = 128L * ContentReference.ChunkLength;
        foreach (var change in request.Changes)
        {
            if (change is not PutItem { Content.Length: > Limit and var length })
                continue;
            if (change.Collection.Kind != CollectionKind.Photos)
                throw new InvalidException(InvalidReason.TooLarge, $"Only a photo or video may exceed {Limit} bytes.");
            var limit = requiresReader6 ? ContentReference.LargestFile : isUpgradeFinalized ? ContentReference.MaximumLengthBeforeFinalizing : Limit;
            if (length > limit)
                throw new InvalidException(InvalidReason.TooLarge, $"A photo or video is limited to {limit} bytes until the operator finalizes the upgrade.");
        }
    }

    /// <summary>Refuses to hide a photo while version 0.5.0 may run, which would show it.</summary>
    /// <exception cref="InvalidException">The request hides one.</exception>
    public static void CheckHiding(ChangeRequest request, bool requiresReader6)
    {
        if (!requiresReader6 && request.Changes.Select(change => (change as PutItem)?.Properties ?? (change as PutItemProperties)?.Properties)
            .Any(properties => properties?.GetValueOrDefault(PhotoPropertyNames.Hidden) is not null))
        {
            throw new InvalidException(InvalidReason.UpgradeNotFinalized, "Photos cannot be hidden until the operator finalizes the upgrade.");
        }
    }

    /// <summary>Checks properties that are to be set.</summary>
    /// <exception cref="InvalidException">They break a rule.</exception>
    public static void Check(IEnumerable<KeyValuePair<string, string?>> properties)
    {
        var count = 0;
        foreach (var (name, value) in properties)
        {
            if (++count > PutCollectionProperties.MaximumCount)
                throw new InvalidException(InvalidReason.Property, $"At most {PutCollectionProperties.MaximumCount} properties can be set at once.");
            if (name.Length is 0 or > MaximumPropertyNameLength)
                throw new InvalidException(InvalidReason.Property, $"A property name must have 1 to {MaximumPropertyNameLength} characters.");
            if (value is { Length: > PutCollectionProperties.MaximumValueLength })
                throw new InvalidException(
                    InvalidReason.Property, $"A property value must have at most {PutCollectionProperties.MaximumValueLength} characters.");
        }
    }
}
