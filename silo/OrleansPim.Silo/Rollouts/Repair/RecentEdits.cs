using System.Buffers.Binary;
using System.Security.Cryptography;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Ledger;
using OrleansPim.Silo.Rollouts.Judging;

namespace OrleansPim.Silo.Rollouts.Repair;

/// <summary>Follows a ledger's newest entries, and decides which changes of a request can be stored again without overwriting a later edit. Pure.</summary>
/// <remarks>
/// An edit is later than a request if its entry follows the request's. If the request has no entry, the times decide, unless its ETag condition still holds.
/// A repair counts at the time of the request that it repeats. Not thread-safe.
/// </remarks>
/// <param name="known">Receipts of the subscriber. What their entries did without being asked is damage, and no edit.</param>
internal sealed class RecentEdits(IReadOnlyList<ChangeReceipt> known)
{
    private readonly List<Edit> _edits = [];
    private readonly Dictionary<Guid, long> _requests = [];
    private Entry? _first;

    /// <summary>The sequence of the last entry that was added; <see langword="null"/> before the first.</summary>
    public long? Last { get; private set; }

    /// <summary>The item that a change replaces or deletes; <see langword="null"/> for any other kind of change.</summary>
    public static string? ItemOf(Change change) => (change as PutItem)?.Name.Value ?? (change as DeleteItem)?.Name.Value;

    /// <summary>Takes the next entry.</summary>
    public RecentEdits Add(Entry entry)
    {
        (_first, Last) = (_first ?? entry, entry.Sequence);
        var content = EntryContent.Parser.ParseFrom(entry.Content);
        if (content.Result?.Kind != RequestKind.RefusedChange)
            _requests[entry.RequestId] = entry.Sequence;

        // The service's own upkeep is no edit, and neither is a revert that an operator ran before the repair.
        if (content.Result is null || (content.Result is { Kind: RequestKind.Restore, Restore.By: "" } && entry.Device == DeviceId.Administration.Value))
            return this;
        var (asked, repeats) = (known.FirstOrDefault(receipt => receipt.Request == entry.RequestId)?.Sent?.Changes, RepairId.TimeOf(entry.RequestId));
        foreach (var (collection, name, isPlain) in content.Mutations.SelectMany(TargetsOf))
        {
            if (asked?.Any(change => ItemOf(change) is not { } item || (item == name && change.Collection == collection)) != false)
                _edits.Add(new Edit(entry.Sequence, entry.Time, repeats, collection, name, isPlain && content.Result?.Kind == RequestKind.Change));
        }

        return this;
    }

    /// <summary>Returns the changes to store again, and whether every other change of the request is in place or was replaced on purpose.</summary>
    public (List<Change> Changes, bool IsComplete) Plan(ChangeReceipt receipt, ChangeRequest sent, SubscriberState state)
    {
        long? sequence = _requests.TryGetValue(receipt.Request, out var found) ? found : null;

        // Without an entry, nothing shows that a share's recipient was allowed to make the change.
        if (sequence is null && (sent.Device.Person() is not null || _first is null || (_first.Sequence > 1 && _first.Time > receipt.SentAt)))
            return ([], false);
        var later = _edits.FindAll(edit => edit.Repeats is { } time ? time > receipt.SentAt
            : sequence is null ? edit.Time > receipt.SentAt
            : edit.Sequence > sequence);
        var (changes, isComplete) = (new List<Change>(), true);
        foreach (var change in sent.Changes)
        {
            if (ItemOf(change) is not { } name)
            {
                // A move or a change of a collection cannot be done twice.
                var isRepeatable = sequence is null && later.Count == 0;
                changes.AddRange(isRepeatable ? [change] : []);
                isComplete &= isRepeatable;
                continue;
            }

            var present = state.FindCollection(change.Collection)?.Items.Find(name);
            var rivals = later.FindAll(edit => edit.Covers(change.Collection, name));
            if (rivals.Count > 0 && !(sequence is null && present is not null && ConditionOf(change) == ItemTag.Of(present).ToETag()))
                isComplete &= rivals.Exists(edit => edit.IsReplacement);
            else if (change is PutItem || present is not null || sent.Changes.Any(other => other is PutItem && ItemOf(other) == name))
                changes.Add(Repeat(change, keepsConditions: sequence is null));
        }

        return (changes, isComplete);
    }

    private static ETag? ConditionOf(Change change) => (change as PutItem)?.IfMatch ?? (change as DeleteItem)?.IfMatch;

    // A request with an entry has passed its conditions, and has sent its invitations.
    private static Change Repeat(Change change, bool keepsConditions) => change switch
    {
        _ when keepsConditions => change,
        PutItem put => put with { IfMatch = null, MustExist = false, MustNotExist = false, Scheduling = null },
        DeleteItem delete => delete with { IfMatch = null, Scheduling = null },
        _ => change,
    };

    // A change of properties is no rival of a put, which keeps them.
    private static (CollectionId Collection, string? Name, bool IsPlain)[] TargetsOf(Mutation mutation) => mutation switch
    {
        { ItemPut: { Key: { } key, Item: { } item } } => [(key.ToId(), item.Name, true)],
        { ItemDeleted: { Key: { } key } delete } => [(key.ToId(), delete.Name, true)],
        { ItemMoved: { Destination: { } to, Copy: true } copy } => [(to.ToId(), copy.DestinationName, false)],
        { ItemMoved: { Key: { } key, Destination: { } to } move } => [(key.ToId(), move.Name, false), (to.ToId(), move.DestinationName, false)],
        { CollectionDeleted.Key: { } key } => [(key.ToId(), null, true)],
        { CollectionTransferred: { Key: { } key, Destination: { } to } } => [(key.ToId(), null, false), (to.ToId(), null, false)],
        { CollectionPropertiesSet.Key: { } key } => [(key.ToId(), "", false)],
        { ItemPropertiesSet.Key: { } key } => [(key.ToId(), "", false)],
        _ => [],
    };

    /// <param name="Sequence">Its entry.</param>
    /// <param name="Time">The time of its entry.</param>
    /// <param name="Repeats">If it is a repair, when the repeated request was sent.</param>
    /// <param name="Collection">The collection.</param>
    /// <param name="Name">The item; <see langword="null"/> for everything in and below the collection, and empty for only properties.</param>
    /// <param name="IsReplacement">Whether a person has replaced or deleted it, so that nothing of an earlier version is left.</param>
    private sealed record Edit(long Sequence, DateTimeOffset Time, DateTimeOffset? Repeats, CollectionId Collection, string? Name, bool IsReplacement)
    {
        public bool Covers(CollectionId collection, string name) =>
            Name is null ? FolderTree.Contains(Collection, collection) : Collection == collection && Name == name;
    }
}

/// <summary>The request id of a repair. It is the same in every attempt, and tells later repairs when the repeated request was sent.</summary>
internal static class RepairId
{
    // 4 bytes of this mark, 4 of a hash of the request's id, and 8 of the time in ticks.
    private const uint Mark = 0x72657072;

    public static RequestId Of(ChangeReceipt receipt)
    {
        Span<byte> bytes = stackalloc byte[16];
        BinaryPrimitives.WriteUInt32BigEndian(bytes, Mark);
        SHA256.HashData(receipt.Request.ToByteArray()).AsSpan(0, 4).CopyTo(bytes[4..]);
        BinaryPrimitives.WriteInt64BigEndian(bytes[8..], receipt.SentAt.UtcTicks);
        return new RequestId(new Guid(bytes, bigEndian: true));
    }

    /// <summary>The time of the repeated request; <see langword="null"/> if the id is not a repair's.</summary>
    public static DateTimeOffset? TimeOf(Guid id)
    {
        var bytes = id.ToByteArray(bigEndian: true);
        var ticks = BinaryPrimitives.ReadUInt64BigEndian(bytes.AsSpan(8));
        return BinaryPrimitives.ReadUInt32BigEndian(bytes) == Mark && ticks <= (ulong)DateTimeOffset.MaxValue.UtcTicks
            ? new DateTimeOffset((long)ticks, TimeSpan.Zero)
            : null;
    }
}
