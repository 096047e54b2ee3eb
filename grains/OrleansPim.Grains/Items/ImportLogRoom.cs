using OrleansPim.Grains.State;

namespace OrleansPim.Grains.Items;

/// <summary>Exempts the import log from the quota: an import that has filled the account must still record what it stored. Pure.</summary>
internal static class ImportLogRoom
{
    /// <summary>How many bytes the log may have in an account that is full: 32 MiB.</summary>
    public const long MaximumBytes = 32 * 1024 * 1024;

    /// <summary>Whether a change stores a file of the log within that size.</summary>
    public static bool Admits(SubscriberState state, Change change) => change is PutItem { Properties: null } put && put.Collection == CollectionId.ImportLog
        && (put.Content?.Length ?? put.Body!.Length)
        + state.FindCollection(put.Collection)!.Items.Items.Where(item => item.Name != put.Name.Value).Sum(item => item.Length) <= MaximumBytes;

    /// <summary>Refuses a change of the log that no import makes. A photo in that folder would be missing from listings, exports and the history.</summary>
    /// <exception cref="InvalidException">It is such a change.</exception>
    public static void Check(ChangeRequest request, Change change)
    {
        var isOfImport = request.Batch is not null && change is PutItem or CreateCollection && change.Collection == CollectionId.ImportLog;
        var destination = (change as MoveItem)?.Destination ?? (change as TransferCollection)?.Destination ?? change.Collection;
        if (!isOfImport && (FolderTree.Contains(CollectionId.ImportLog, change.Collection) || FolderTree.Contains(CollectionId.ImportLog, destination)))
            throw new InvalidException(InvalidReason.CollectionId, $"The folder name {CollectionId.ImportLog.Name} is reserved for the service.");
    }
}
