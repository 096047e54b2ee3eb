using OrleansPim.Grains.History;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Grains.Verification;

namespace OrleansPim.Grains.Accounts;

/// <summary>Deletes an account, and brings it back while its history is there.</summary>
internal sealed class AccountRemoval(SubscriberLedger subscriber, SubscriberChanges changes, HistoryRestore historyRestore)
{
    /// <summary>How long it can be brought back: as long as every state can be restored.</summary>
    public static readonly TimeSpan Grace = SubscriberGarbage.DefaultRetention;

    private readonly ProfileChanges _profile = new(subscriber, changes);

    /// <summary>Lets no device in any more, and then removes what is there, as changes that can be undone.</summary>
    /// <remarks>One that broke off is completed by another.</remarks>
    public async Task<AccountDeletion> DeleteAsync(CancellationToken cancellationToken)
    {
        CallPurposes.Announce(CallPurpose.Deletion);
        var at = await changes.RunAsync(NewRequest(), DeviceId.Administration, AccountDecider.DecideDeletion, cancellationToken);

        // That entry has revoked the caller's own credential, and the service completes the deletion.
        CallerCredential.Withdraw();
        await _profile.FollowAsync(cancellationToken);
        var ledger = await subscriber.OpenFreshAsync(ReadConsistency.Linearizable, cancellationToken);
        var scope = new RestoreScope(Collection: null, Overwrites: true, Removes: true);
        await historyRestore.BringBackAsync(
            ledger, AccountDecider.Bare, scope, ledger.Head.Condemnations, RestoreIdentity.New(subscriber.Settings.Ids), cancellationToken);
        return new AccountDeletion(at, at + Grace);
    }

    /// <summary>Brings everything back, and lets the devices in again only then: nobody sees half of it.</summary>
    /// <exception cref="InvalidException">It is not deleted, or its history is gone.</exception>
    public async Task ReturnAsync(CancellationToken cancellationToken)
    {
        ChangeAuthorization.RequireOperator();
        var ledger = await subscriber.OpenFreshAsync(ReadConsistency.Linearizable, cancellationToken);
        if (ledger.Committed.Stored.Deletion is not { } deletion)
            throw new InvalidException(InvalidReason.NotDeleted, "The account is not deleted.");
        if (StateViews.ToTime(deletion.AtUnixMs) + Grace <= subscriber.Settings.Time.GetUtcNow())
            throw new InvalidException(
                InvalidReason.HistoryLost, $"The account was deleted more than {Grace.TotalDays:0} days ago, and its data can no longer be restored.");
        using var replay = await subscriber.StartReplayAsync(ledger, isRecipient: false, cancellationToken);
        var past = await HistoryGap.ExplainAsync(ledger, () => ledger.ReplayAsync(deletion.BeforeSequence, cancellationToken), cancellationToken);
        await historyRestore.RunAsync(new RestoreRequest { Sequence = deletion.BeforeSequence }, cancellationToken);
        await changes.RunAsync(NewRequest(), DeviceId.Administration, (state, _) => AccountDecider.DecideDeviceReturn(state, past), cancellationToken);
        await changes.RunAsync(
            NewRequest(), DeviceId.Administration, (state, _) => AccountDecider.DecideReturn(state, past), cancellationToken);
        await _profile.FollowAsync(cancellationToken);
    }

    private RequestId NewRequest() => new(subscriber.Settings.Ids.NextId());
}
