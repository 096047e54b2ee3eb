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
}
