using Microsoft.Extensions.Logging;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Grains.Accounts;

/// <summary>Reduces a deleted account to its id, and removes its name from the accounts with which it shared.</summary>
/// <remarks>Garbage collection then drops the history. Not thread-safe: all calls on the grain's scheduler.</remarks>
internal sealed partial class AccountErasure(SubscriberLedger subscriber, SubscriberChanges changes)
{
    /// <summary>How long an erasure waits for another account that cannot be changed, such as one on hold.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromDays(7);

    /// <summary>Removes an erased person's name and address from an account, and the shares that came from that person.</summary>
    public static Decision<int> DecideForgetting(SubscriberState state, SubscriberId person)
    {
        var record = AccountRecord.Copy(state);
        foreach (var grant in record.Grants.Where(grant => grant.With == person.Value))
        {
            grant.WithName = string.Empty;

            // Until an acceptance, the address is only what the owner typed, and stands in for the id.
            if (!grant.HidesRecipient)
                grant.Address = string.Empty;
        }

        var notices = new NoticesChanged();
        foreach (var link in record.ShareLinks.Where(link => link.Owner == person.Value).ToList())
        {
            var named = state.Notices.Where(notice => notice.Kind == (int)NoticeKind.SharedCalendarEnds && notice.Address == link.OwnerName);
            notices.RemovedIds.AddRange(named.Select(notice => notice.Id).Except(notices.RemovedIds).ToList());
            record.ShareLinks.Remove(link);
        }

        if (AccountRecord.IsUnchanged(state, record))
            return Decision<int>.Nothing(0).EvenIfDeleted();
        var entry = AccountRecord.ToEntry(record);
        if (notices.RemovedIds.Count > 0)
            entry.Mutations.Add(notices.ToMutation());
        return Decision<int>.Commit(entry, _ => 0).EvenIfDeleted();
    }

    /// <summary>Erases the account if that is due.</summary>
    /// <returns>1 if this call erased it; otherwise 0.</returns>
    /// <exception cref="UnavailableException">Another account cannot be changed now.</exception>
    public async Task<int> RunAsync(RequestId requestId, CancellationToken cancellationToken)
    {
        var ledger = await subscriber.OpenFreshEvenIfDeletedAsync(Caller.Service, ReadConsistency.Linearizable, cancellationToken);
        var now = subscriber.Settings.Time.GetUtcNow();
        if (!subscriber.Settings.Regions.Allows(Features.ErasedAccounts) || !ErasedAccounts.IsDue(ledger.Committed, now))
            return 0;
        var mayWait = !ErasedAccounts.IsDue(ledger.Committed, now - Patience);
        foreach (var person in await FindOthersAsync(ledger, mayWait, cancellationToken))
            await TellAsync(person, mayWait, cancellationToken);
        if (subscriber.Settings.Regions.Allows(Features.SearchableDeletions))
            await RemoveFromSearchAsync(cancellationToken);
        return await changes.RunAsync(Caller.Service, requestId, DeviceId.Administration, Decide, cancellationToken);
    }

    [LoggerMessage(11110, LogLevel.Warning, "Ledger {Ledger} is erased, but another account may keep its name: {Reason}")]
    private static partial void LogNameKept(ILogger logger, LedgerId ledger, string reason);

    private static Decision<int> DecideProfileRemoval(SubscriberState state, DateTimeOffset time)
    {
        if (state.Stored.Deletion?.Profile is null || !ErasedAccounts.IsDue(state, time))
            return Decision<int>.Nothing(0).EvenIfDeleted();
        var record = AccountRecord.Copy(state);
        record.Deletion.Profile = null;
        return Decision<int>.Commit(AccountRecord.ToEntry(record), _ => 0).EvenIfDeleted();
    }

    // This precedes the erasure, because nothing repeats a step that fails after it.
    private async Task RemoveFromSearchAsync(CancellationToken cancellationToken)
    {
        var requestId = new RequestId(subscriber.Settings.Ids.NextId());
        await changes.RunAsync(Caller.Service, requestId, DeviceId.Administration, DecideProfileRemoval, cancellationToken);
        await new ProfileChanges(subscriber, changes).FollowStatusAsync(cancellationToken);
    }

    private Decision<int> Decide(SubscriberState state, DateTimeOffset time)
    {
        if (!ErasedAccounts.IsDue(state, time))
            return Decision<int>.Nothing(0).EvenIfDeleted();
        var entry = AccountRecord.ToEntry(ErasedAccounts.RecordOf(state.Stored, subscriber.Id));
        entry.Mutations.Add(new Mutation { AccountErased = new AccountErased() });
        return Decision<int>.Commit(entry, _ => 1).EvenIfDeleted();
    }

    // The deletion removed the shares, so only the history names these people.
    private async Task<List<string>> FindOthersAsync(Ledger<SubscriberState> ledger, bool mayWait, CancellationToken cancellationToken)
    {
        var sequence = ledger.Committed.Stored.Deletion.BeforeSequence;
        if (ledger.Head.Beginning?.Sequence > sequence)
            return [];
        try
        {
            using var replay = await subscriber.StartReplayAsync(ledger, isRecipient: false, cancellationToken);
            var past = await ledger.ReplayAsync(sequence, cancellationToken);
            var recipients = past.Stored.Grants.Select(grant => grant.With);
            var owners = past.Stored.ShareLinks.Select(link => link.Owner);
            return [.. recipients.Union(owners, StringComparer.Ordinal)];
        }
        catch (ReplicationException exception) when (!mayWait || exception.IsAbsence())
        {
            LogNameKept(subscriber.Settings.Logger, subscriber.Blobs.Keys.Id, exception.Message);
            return [];
        }
    }

    private async Task TellAsync(string person, bool mayWait, CancellationToken cancellationToken)
    {
        try
        {
            var requestId = new RequestId(subscriber.Settings.Ids.NextId());
            await subscriber.GrainOf(SubscriberId.Parse(person)).ChangeAccountAsync(requestId, new ForgetPerson(subscriber.Id), cancellationToken);
        }
        catch (InvalidException exception) when (exception.Reason == InvalidReason.UnknownSubscriber)
        {
            // A share may name somebody who has no account.
        }
        catch (Exception exception) when (exception is PimException or TimeoutException or OrleansException)
        {
            if (mayWait)
                throw new UnavailableException($"The erasure waits for the account {person}, which has this account's name: {exception.Message}", exception);
            LogNameKept(subscriber.Settings.Logger, subscriber.Blobs.Keys.Id, exception.Message);
        }
    }
}
