using OrleansPim.Grains.Access;
using OrleansPim.Grains.History;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.Scheduling;
using OrleansPim.Grains.Sharing;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Grains.Accounts;

/// <summary>Deletes an account, and undeletes it (a return) while its history is retained.</summary>
/// <remarks>
/// A deletion could remove the items that a return has restored, and so give the phones an empty account. In one activation, the two exclude each other.
/// Against another activation, each decision checks the state: items are removed only while the account is deleted, and it opens only with all its items.
/// </remarks>
internal sealed class AccountRemoval(SubscriberLedger subscriber, SubscriberChanges changes, HistoryRestore historyRestore)
{
    /// <summary>How long a deleted account can be returned. It equals the retention of the complete history.</summary>
    public static readonly TimeSpan Grace = ErasedAccounts.Grace;

    private readonly ProfileChanges _profile = new(subscriber, changes);
    private int _deletions;

    /// <summary>Runs a call of <see cref="DeleteAsync"/> that only completes an interrupted deletion.</summary>
    /// <remarks>The caller saw the account as deleted, but an operator may have returned it since.</remarks>
    public static async Task CompleteAsync(Func<Task> deleteAsync)
    {
        (CallContext.Current with { OnlyCompletesDeletion = true }).Enter();
        try
        {
            await deleteAsync();
        }
        catch (InvalidException exception) when (exception.Reason == InvalidReason.NotDeleted)
        {
            // Nothing is left to complete.
        }
    }

    /// <summary>Revokes all devices, and then deletes the account's data, as changes that can be undone.</summary>
    /// <remarks>Another call completes an interrupted deletion.</remarks>
    /// <exception cref="UnavailableException">A return is running.</exception>
    /// <exception cref="UnknownOutcomeException">Another activation has returned the account meanwhile.</exception>
    public async Task<AccountDeletion> DeleteAsync(Caller caller, CancellationToken cancellationToken)
    {
        if (subscriber.Returns > 0)
            throw new UnavailableException("The account is being restored. Try again when that has finished.");
        _deletions++;
        try
        {
            return await RemoveAsync(caller, cancellationToken);
        }
        finally
        {
            _deletions--;
        }
    }

    /// <summary>Restores all data, and only then admits the devices again, so that no device sees a partial account.</summary>
    /// <exception cref="InvalidException">The account is not deleted, or its history is no longer available.</exception>
    /// <exception cref="UnavailableException">A deletion is running, has removed restored items, or has followed another return.</exception>
    public async Task ReturnAsync(CancellationToken cancellationToken)
    {
        if (_deletions > 0)
            throw new UnavailableException("The account is still being deleted. Try again when that has finished.");
        subscriber.Returns++;
        try
        {
            await RestoreAsync(cancellationToken);
        }
        finally
        {
            subscriber.Returns--;
        }
    }

    private async Task<AccountDeletion> RemoveAsync(Caller caller, CancellationToken cancellationToken)
    {
        CallContext.RaisePurpose(CallPurpose.Deletion);
        var before = SubscriberState.Empty;
        var at = await changes.RunAsync(caller, NewRequest(), DeviceId.Administration, Decide, cancellationToken);

        // That entry has revoked the caller's own credential, and the service completes the deletion.
        await _profile.FollowAsync(cancellationToken);
        var ledger = await subscriber.OpenFreshEvenIfDeletedAsync(Caller.Service, ReadConsistency.Linearizable, cancellationToken);
        var scope = new RestoreScope(Collection: null, Overwrites: true, Removes: true) { NeedsDeletedAccount = true, RemovesPhotos = true };
        await historyRestore.BringBackAsync(
            Caller.Service, ledger, AccountDecider.Bare, scope, ledger.Condemnations, RestoreIdentity.New(subscriber.Settings.Ids), cancellationToken);
        var ended = StoredShares.InUse(before).ToList();
        await new EndedShares(subscriber).TellAsync(ledger.Committed, ended, cancellationToken);
        await UnsharedMeetings.TellAsync(subscriber, before, MemberEvents.FindOrganizers(before, ended).Select(id => (id, (byte[]?)null)), cancellationToken);
        return new AccountDeletion(at, at + Grace);

        Decision<DateTimeOffset> Decide(SubscriberState state, DateTimeOffset time)
        {
            before = state;
            var regions = subscriber.Settings.Regions;
            return caller.Context.OnlyCompletesDeletion
                ? DecideCompletion(state, time)
                : AccountDecider.DecideDeletion(state, time, regions.Allows(Features.OwnerDeletions), regions.Allows(Features.SearchableDeletions));
        }
    }

    private async Task RestoreAsync(CancellationToken cancellationToken)
    {
        var ledger = await subscriber.OpenFreshEvenIfDeletedAsync(Caller.Service, ReadConsistency.Linearizable, cancellationToken);
        if (ledger.Committed.Stored.Deletion is not { } deletion)
            throw new InvalidException(InvalidReason.NotDeleted, "The account is not deleted.");
        if (deletion.IsErased || StateViews.ToTime(deletion.AtUnixMs) + Grace <= subscriber.Settings.Time.GetUtcNow())
            throw new InvalidException(
                InvalidReason.HistoryLost, $"The account was deleted more than {Grace.TotalDays:0} days ago, and its data can no longer be restored.");
        using var replay = await subscriber.StartReplayAsync(ledger, isRecipient: false, cancellationToken);
        var past = await HistoryGap.ExplainAsync(ledger, () => ledger.ReplayAsync(deletion.BeforeSequence, cancellationToken), cancellationToken);

        // The restore gets a new id, because resuming an earlier one would skip the items that a deletion has removed since.
        // It stops once another return has opened the account, or it would remove what the phones have added.
        var request = new RestoreRequest { Sequence = deletion.BeforeSequence, Order = NewRequest() };
        await historyRestore.RunAsync(Caller.Service, request, needsDeletedAccount: true, cancellationToken);
        await CommitAsync(AccountDecider.DecideDeviceReturn);
        for (var hasMore = past.SchedulingSummary is not null; hasMore;)
            hasMore = await CommitAsync(AccountDecider.DecideSchedulingReturn);
        await CommitAsync(DecideCompleteReturn);
        await _profile.FollowAsync(cancellationToken);

        // After a later deletion, the replayed state is outdated: it may have a device or a share that was revoked in between.
        Task<bool> CommitAsync(Func<SubscriberState, SubscriberState, Decision<bool>> decide) => changes.RunAsync(
            Caller.Service, NewRequest(),
            DeviceId.Administration,
            (state, _) => state.Stored.Deletion is { } latest && latest.BeforeSequence != deletion.BeforeSequence
                ? Refuse("The account was restored and deleted again meanwhile, and it stays deleted.")
                : decide(state, AccountSecuring.ForReturn(state, past)),
            cancellationToken);
    }

    private static Decision<DateTimeOffset> DecideCompletion(SubscriberState state, DateTimeOffset time) => state.Stored.Deletion is null
        ? new(null, _ => throw new InvalidException(InvalidReason.NotDeleted, "The account is not deleted."))
        : AccountDecider.DecideDeletion(state, time);

    private static Decision<bool> DecideCompleteReturn(SubscriberState state, SubscriberState past) =>
        state.Stored.Deletion is null || past.Collections.Values.All(then => state.FindCollection(then.Id)?.Items.Items.Count >= then.Items.Items.Count)
            ? AccountDecider.DecideReturn(state, past)
            : Refuse("A deletion has removed some of the restored items, so the account stays deleted. Try again.");

    private static Decision<bool> Refuse(string reason) => new Decision<bool>(null, _ => throw new UnavailableException(reason)).EvenIfDeleted();

    private RequestId NewRequest() => new(subscriber.Settings.Ids.NextId());
}
