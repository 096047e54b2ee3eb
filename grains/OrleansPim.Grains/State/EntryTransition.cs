using Google.Protobuf;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.State;

/// <summary>Applies an entry to a state. Pure, and the same in every version: it uses no clock, configuration or limit.</summary>
internal static class EntryTransition
{
    public static SubscriberState Apply(SubscriberState state, Entry entry)
    {
        var content = Parse(entry);
        var stamp = new EntryStamp(entry.Sequence, entry.Time.ToUnixTimeMilliseconds())
        {
            KeepsPhotoRecords = content.Mutations.Any(mutation => mutation.PhotoRecordsKept is not null),
            KeepsNewWindows = content.Mutations.Any(mutation => mutation.NewWindowsKept is not null),
        };
        foreach (var mutation in content.Mutations)
            state = Apply(Count(state, mutation, entry.Device, stamp), mutation, stamp);
        return Mark(state, entry.Device, stamp) with
        {
            Sequence = entry.Sequence,
            Records = state.Records.With(state.IsDeleted ? DeletedPhotoRecords.None : state.Records.Deleted.Trim(stamp)),
            Requests = content.Result is null
                ? state.Requests
                : state.Requests.Add(new RequestId(entry.RequestId), entry.Sequence, content.Result),
        };
    }

    /// <summary>The state after one mutation; the message may become part of the state.</summary>
    public static SubscriberState Apply(SubscriberState state, Mutation mutation, EntryStamp stamp)
    {
        var after = Change(state, mutation, stamp);
        return KindLimits.Count(after, KeyOf(mutation), after.Size - state.Size);
    }

    // A move or a transfer stays within one kind of collections.
    private static CollectionKey? KeyOf(Mutation mutation) =>
        mutation.ItemPut?.Key ?? mutation.ItemDeleted?.Key ?? mutation.ItemMoved?.Key ?? mutation.ItemPropertiesSet?.Key
        ?? mutation.CollectionCreated?.Collection.Key ?? mutation.CollectionDeleted?.Key ?? mutation.CollectionPropertiesSet?.Key
        ?? mutation.CollectionTransferred?.Key;

    private static SubscriberState Change(SubscriberState state, Mutation mutation, EntryStamp stamp) => mutation.KindCase switch
    {
        Mutation.KindOneofCase.AccountRecordReplaced => ReplaceRecord(state, mutation.AccountRecordReplaced.Subscriber, stamp),
        Mutation.KindOneofCase.DeviceAdded => AddDevice(state, mutation.DeviceAdded.Device, stamp),
        Mutation.KindOneofCase.DeviceRevoked => RevokeDevice(state, mutation.DeviceRevoked.Id),
        Mutation.KindOneofCase.CollectionCreated => CollectionTransition.Create(state, mutation.CollectionCreated, stamp),
        Mutation.KindOneofCase.CollectionDeleted => CollectionTransition.Delete(state, mutation.CollectionDeleted, stamp),
        Mutation.KindOneofCase.CollectionPropertiesSet => CollectionTransition.SetProperties(state, mutation.CollectionPropertiesSet, stamp),
        Mutation.KindOneofCase.ItemPut => ItemTransition.Put(state, mutation.ItemPut, stamp),
        Mutation.KindOneofCase.ItemDeleted => ItemTransition.Delete(state, mutation.ItemDeleted, stamp),
        Mutation.KindOneofCase.ItemMoved => ItemTransition.Move(state, mutation.ItemMoved, stamp),
        Mutation.KindOneofCase.ItemPropertiesSet => ItemTransition.SetProperties(state, mutation.ItemPropertiesSet, stamp),
        Mutation.KindOneofCase.TombstonesForgotten => CollectionTransition.ForgetTombstones(state, mutation.TombstonesForgotten),
        Mutation.KindOneofCase.CollectionTransferred => CollectionTransition.Transfer(state, mutation.CollectionTransferred, stamp),
        Mutation.KindOneofCase.SchedulingChanged => state with { Scheduling = SchedulingState.Apply(state.Scheduling, mutation.SchedulingChanged, stamp) },
        Mutation.KindOneofCase.UploadsChanged => state with { Uploads = UploadTable.Apply(state.Uploads, mutation.UploadsChanged) },
        Mutation.KindOneofCase.PhotoBackupChanged => PhotoBackupState.Apply(state, mutation.PhotoBackupChanged, stamp),
        Mutation.KindOneofCase.NoticesChanged => state with { Notices = NoticeState.Apply(state.Notices, mutation.NoticesChanged, stamp) },
        Mutation.KindOneofCase.PhotoRecordsKept or Mutation.KindOneofCase.NewWindowsKept => state,
        Mutation.KindOneofCase.AccountErased => SubscriberState.Empty with { Sequence = state.Sequence, Stored = state.Stored },
        _ => throw new CorruptReplicasException($"Entry {stamp.Sequence} contains a mutation that this version does not support.") { IsTooNew = true },
    };

    // Records the time of a device's last change, to within an hour, so that most entries leave the devices unchanged.
    private static SubscriberState Mark(SubscriberState state, string device, EntryStamp stamp)
    {
        const long Precision = 60 * 60 * 1000;
        if (!state.Devices.TryGetValue(device, out var stored) || stamp.UnixMilliseconds - stored.LastChangedUnixMs < Precision)
            return state;

        // The first entry is attributed to the device that it creates, but is not that device's change.
        if (stamp.Sequence == 1)
            return state;
        var marked = stored.Clone();
        marked.LastChangedUnixMs = stamp.UnixMilliseconds;
        return state with { Devices = state.Devices.SetItem(device, marked) };
    }

    // Counts deletions before the mutation removes the items. An operator's deletions are not a device's mistake, and do not count.
    private static SubscriberState Count(SubscriberState state, Mutation mutation, string device, EntryStamp stamp)
    {
        var key = DeletionWindows.KeyOfDeletion(mutation);
        if (key is null || device == DeviceId.Administration.Value || state.FindCollection(key.ToId()) is not { } collection)
            return state;
        var all = Math.Max(collection.Items.Items.Count, mutation.CollectionDeleted?.Items ?? 0);
        var items = mutation.ItemDeleted is null ? all : 1;
        return items == 0 ? state : state with { Deletions = state.Deletions.Count(device, key, items, all, stamp) };
    }

    private static EntryContent Parse(Entry entry)
    {
        try
        {
            return EntryContent.Parser.ParseFrom(entry.Content);
        }
        catch (InvalidProtocolBufferException exception)
        {
            throw new CorruptReplicasException($"The content of entry {entry.Sequence} cannot be parsed.", exception);
        }
    }

    private static SubscriberState ReplaceRecord(SubscriberState state, StoredSubscriber subscriber, EntryStamp stamp)
    {
        var stored = StoredShape.Check(subscriber).Clone();
        stored.CreatedUnixMs = stamp.UnixMilliseconds;
        return state with { Stored = stored, Uploads = UploadTable.Survive(state.Stored, stored) ? state.Uploads : [] };
    }

    private static SubscriberState AddDevice(SubscriberState state, StoredDevice device, EntryStamp stamp)
    {
        var stored = StoredShape.Check(device).Clone();
        stored.CreatedUnixMs = stamp.UnixMilliseconds;

        // A new password is a common reason for a backup to stop, so the device keeps the time of its last one.
        if (state.Devices.GetValueOrDefault(stored.Id) is { PhotoBackupUnixMs: > 0 } renewed)
            (stored.PhotoBackupUnixMs, stored.IsStopDismissed) = (renewed.PhotoBackupUnixMs, renewed.IsStopDismissed);
        return state with { Devices = state.Devices.SetItem(stored.Id, stored) };
    }

    private static SubscriberState RevokeDevice(SubscriberState state, string device) =>
        state with { Devices = state.Devices.Remove(device), RefusedFiles = state.RefusedFiles.RemoveAll(file => file.Device == device) };
}

/// <summary>The values of an entry that its mutations need.</summary>
/// <param name="Sequence">The entry's sequence.</param>
/// <param name="UnixMilliseconds">The entry's time, which does not order entries.</param>
internal readonly record struct EntryStamp(long Sequence, long UnixMilliseconds)
{
    /// <summary>Whether the entry has a <see cref="PhotoRecordsKept"/>.</summary>
    public bool KeepsPhotoRecords { get; init; }

    /// <summary>Whether the entry has a <see cref="NewWindowsKept"/>.</summary>
    public bool KeepsNewWindows { get; init; }
}

/// <summary>Applies mutations of items to the state. Pure.</summary>
internal static class ItemTransition
{
    public static SubscriberState Put(SubscriberState state, ItemPut mutation, EntryStamp stamp)
    {
        var collection = CollectionTransition.Find(state, mutation.Key, stamp.Sequence);
        var item = WellKnownText.Share(StoredShape.Check(mutation.Item).Clone());

        // Dead properties belong to the name, not to the body that a client replaces.
        item.Properties ??= collection.Items.Find(item.Name)?.Properties;
        return Place(state, collection, item, stamp);
    }

    public static SubscriberState Delete(SubscriberState state, ItemDeleted mutation, EntryStamp stamp)
    {
        var collection = CollectionTransition.Find(state, mutation.Key, stamp.Sequence);
        return Bury(state, collection, Find(collection, mutation.Name, stamp), stamp);
    }

    public static SubscriberState Move(SubscriberState state, ItemMoved mutation, EntryStamp stamp)
    {
        var source = CollectionTransition.Find(state, mutation.Key, stamp.Sequence);
        var item = Find(source, mutation.Name, stamp);
        var moved = item.Clone();
        moved.Name = StoredShape.CheckName(mutation.DestinationName);
        if (!mutation.Copy)
            state = Bury(state, source, item, stamp);
        return Place(state, CollectionTransition.Find(state, mutation.Destination, stamp.Sequence), moved, stamp);
    }

    public static SubscriberState SetProperties(SubscriberState state, ItemPropertiesSet mutation, EntryStamp stamp)
    {
        var collection = CollectionTransition.Find(state, mutation.Key, stamp.Sequence);
        var before = Find(collection, mutation.Name, stamp);
        var item = before.Clone();
        item.Properties = PropertyList.Change(item.Properties, mutation.Changes);
        item.Sequence = stamp.Sequence;
        return Replace(state, collection, before, item, stamp);
    }

    private static SubscriberState Place(SubscriberState state, CollectionState collection, StoredItem item, EntryStamp stamp)
    {
        var replaced = collection.Items.Find(item.Name);
        item.Sequence = stamp.Sequence;
        item.ModifiedUnixMs = stamp.UnixMilliseconds;
        item.CreatedUnixMs = replaced?.CreatedUnixMs ?? stamp.UnixMilliseconds;
        return Replace(state, collection, replaced, item, stamp);
    }

    private static SubscriberState Replace(SubscriberState state, CollectionState collection, StoredItem? replaced, StoredItem item, EntryStamp stamp)
    {
        state = state.With(collection.With(collection.Items.Put(item), stamp.Sequence));
        return state with
        {
            Size = state.Size + StateSize.Of(item) - StateSize.Of(replaced),
            Copies = state.Copies.Replace(collection.Id, replaced, item),
            Records = state.Records.Replace(collection.Id, replaced, item, stamp),
        };
    }

    private static SubscriberState Bury(SubscriberState state, CollectionState collection, StoredItem item, EntryStamp stamp) =>
        state.With(collection.With(collection.Items.Bury(item.Name, stamp.Sequence), stamp.Sequence)) with
        {
            Size = state.Size - StateSize.Of(item),
            Copies = state.Copies.Replace(collection.Id, item, after: null),
            Records = state.Records.Replace(collection.Id, item, after: null, stamp),
        };

    private static StoredItem Find(CollectionState collection, string name, EntryStamp stamp) => collection.Items.Find(name)
        ?? throw new CorruptReplicasException($"Entry {stamp.Sequence} refers to an item that does not exist.");
}
