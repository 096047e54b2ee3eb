using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;

namespace OrleansPim.Vault.Packs;

/// <summary>Detects an account's deletion in the entries or the state being backed up.</summary>
internal static class AccountEnd
{
    /// <summary>Returns the deletion time from the last of these entries that records one.</summary>
    /// <returns><see langword="null"/> if none does.</returns>
    public static DateTimeOffset? FindDeletion(IReadOnlyList<Entry> entries) => entries
        .SelectMany(entry => EntryContent.Parser.ParseFrom(entry.Content).Mutations)
        .Select(mutation => TimeOf(mutation.AccountRecordReplaced?.Subscriber)).LastOrDefault(time => time is not null);

    /// <summary>Returns the deletion time from a serialized state, whose first record is the account record.</summary>
    /// <returns><see langword="null"/> if the account is not deleted.</returns>
    public static DateTimeOffset? FindDeletion(SnapshotChunkRecord state) =>
        state.Records is [var first, ..] ? TimeOf(StateRecord.Parser.ParseFrom(first).Subscriber) : null;

    private static DateTimeOffset? TimeOf(StoredSubscriber? subscriber) => subscriber?.Deletion is { } deletion ? StateViews.ToTime(deletion.AtUnixMs) : null;
}
