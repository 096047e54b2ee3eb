using OrleansPim.Grains.History;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.Accounts;

/// <summary>Finds the changes of access and identity by comparing the account records in the history. Not thread-safe.</summary>
/// <param name="record">The record before the first entry; <see langword="null"/> if that entry creates the account.</param>
internal sealed class AccessHistory(StoredSubscriber? record)
{
    private readonly List<AccessChange> _changes = [];
    private StoredSubscriber? _record = record;

    /// <inheritdoc cref="IAccountSecurityGrain.GetAccessChangesAsync"/>
    public static async Task<IReadOnlyList<AccessChange>> ReadAsync(Caller caller, SubscriberLedger subscriber, CancellationToken cancellationToken)
    {
        var ledger = await subscriber.OpenFreshAsync(caller, ReadConsistency.Linearizable, cancellationToken);
        using var replay = await subscriber.StartReplayAsync(ledger, isRecipient: false, cancellationToken);
        var history = await HistoryGap.ExplainAsync(ledger, FollowAsync, cancellationToken);
        return history._changes.AsEnumerable().Reverse().ToArray();

        async Task<AccessHistory> FollowAsync()
        {
            var since = subscriber.Settings.Time.GetUtcNow() - TimeSpan.FromDays(AccessChange.Days);
            var oldest = await ledger.AggregateAsync(
                0, since, 0L, (found, entry) => found == 0 && entry.Time >= since ? entry.Sequence : found, cancellationToken);
            if (oldest == 0)
                return new AccessHistory(null);
            var beginning = oldest - 1;
            StoredSubscriber? first = null;
            if (beginning > 0)
                first = (await ledger.ReplayAsync(beginning, cancellationToken)).Stored;

            // The read may start again, so each run creates its own instance.
            var followed = await ledger.AggregateAsync(
                beginning, DateTimeOffset.MinValue, (AccessHistory?)null, (found, entry) => (found ?? new(first)).Follow(entry), cancellationToken);
            return followed ?? new AccessHistory(first);
        }
    }

    private static IEnumerable<StoredShareLink> Accepted(StoredSubscriber record) => record.ShareLinks.Where(link => link.State == (int)ShareState.Accepted);

    private AccessHistory Follow(Entry entry)
    {
        var content = EntryContent.Parser.ParseFrom(entry.Content);
        if (content.Result is { IsSecuring: true })
            Add(entry, AccessChangeKind.Secured);
        foreach (var mutation in content.Mutations)
        {
            // A deletion empties the record, and a return fills it again.
            if (mutation.AccountRecordReplaced?.Subscriber is { Deletion: null } next)
            {
                Compare(entry, _record ?? next, next);
                _record = next;
            }

            if (mutation.DeviceAdded?.Device is { Kind: (int)DeviceKind.Account })
                Add(entry, AccessChangeKind.AccountPassword);
            else if (mutation.DeviceAdded?.Device is { Kind: not (int)DeviceKind.Provider } device)
                Add(entry, AccessChangeKind.Device, after: device.Name.Length > 0 ? device.Name : device.Id);
        }

        return this;
    }

    private void Compare(Entry entry, StoredSubscriber before, StoredSubscriber after)
    {
        var (then, now) = (before.Profile ?? new StoredProfile(), after.Profile ?? new StoredProfile());
        if (then.Name != now.Name)
            Add(entry, AccessChangeKind.Name, then.Name, now.Name);
        if (then.Email != now.Email)
            Add(entry, AccessChangeKind.Email, then.Email, now.Email);
        if (after.Access?.Provider is { Subject.IsEmpty: false } link && link.Subject != before.Access?.Provider?.Subject)
            Add(entry, AccessChangeKind.ProviderLinked);
        foreach (var grant in after.Grants.ExceptBy(before.Grants.Select(one => one.Id), one => one.Id))
            Add(entry, AccessChangeKind.ShareGiven, after: grant.ShownName());
        foreach (var share in Accepted(after).ExceptBy(Accepted(before).Select(one => one.Id), one => one.Id))
            Add(entry, AccessChangeKind.ShareAccepted, after: share.Owner);
    }

    private void Add(Entry entry, AccessChangeKind kind, string before = "", string after = "")
    {
        // The oldest stays, because it shows the value from before the theft.
        if (_changes.Count(change => change.Kind == kind) == AccessChange.MaximumOfKind)
        {
            var oldest = _changes.FindIndex(change => change.Kind == kind);
            _changes.RemoveAt(_changes.FindIndex(oldest + 1, change => change.Kind == kind));
        }

        _changes.Add(new AccessChange(entry.Time, kind, before, after));
    }
}
