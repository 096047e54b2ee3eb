using OrleansPim.Grains.Access;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.Scheduling;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Grains.Accounts;

/// <summary>Commits the changes of an account's status and plan.</summary>
/// <remarks>Not thread-safe: all calls on the grain's scheduler.</remarks>
internal sealed class TermsChanges(SubscriberLedger subscriber, SubscriberChanges changes, SubscriberScheduler scheduler)
{
    /// <summary>Refuses terms while a version that would ignore them may still serve.</summary>
    /// <exception cref="InvalidException">The upgrade is not finalized.</exception>
    public static void RequireUpgrade(Replication.Regions.RegionSet regions)
    {
        if (!regions.Allows(Features.AccountTerms))
        {
            throw new InvalidException(
                InvalidReason.UpgradeNotFinalized, "Version 0.5.0 would ignore this change. Upgrade all processes, and then run: pim upgrade finalize");
        }
    }

    /// <inheritdoc cref="ISubscriberGrain.ChangeAccountAsync"/>
    public async Task<int> RunAsync(RequestId requestId, AccountChange change, CancellationToken cancellationToken)
    {
        ChangeRules.Check(requestId, DeviceId.Administration);
        TermsDecider.Check(change);
        RequireUpgrade(subscriber.Settings.Regions);
        if (change is UnlinkIdentity)
        {
            return await changes.RunAsync(
                Caller.Service, requestId, DeviceId.Administration,
                (state, time) => SignOutDecider.DecideUnlink(state, requestId, time, subscriber.Settings.Regions.Allows(Features.CompleteSecuring)),
                cancellationToken);
        }

        if (change is BlockProvider or RefuseIdentity or AdmitIdentity)
            return await ChangeProviderAccessAsync(requestId, change, cancellationToken);
        if (change is EraseAccount)
            return await new AccountErasure(subscriber, changes).RunAsync(requestId, cancellationToken);
        if (change is RevertAccess revert)
            return await new AccessReversal(subscriber, changes).RunAsync(revert, cancellationToken);
        var dropped = await changes.RunAsync(
            Caller.Service, requestId, DeviceId.Administration, (state, time) => TermsDecider.Decide(state, requestId, change, time), cancellationToken);
        if (change is ResumeAccount && subscriber.Loader.Current?.Committed is { Scheduling.Jobs.Count: > 0 })
            scheduler.Delivery.Begin();
        if (change is SuspendAccount or ResumeAccount or PublishStatus or SetNumber)
            await new ProfileChanges(subscriber, changes).FollowStatusAsync(cancellationToken);
        return dropped;
    }

    private Task<int> ChangeProviderAccessAsync(RequestId requestId, AccountChange change, CancellationToken cancellationToken)
    {
        if (!subscriber.Settings.Regions.Allows(Features.CompleteSecuring))
        {
            throw new InvalidException(
                InvalidReason.UpgradeNotFinalized, "Version 0.7.0 would ignore this change. Upgrade all processes, and then run: pim upgrade finalize");
        }

        return changes.RunAsync(
            Caller.Service, requestId, DeviceId.Administration, (state, time) => ProviderAccess.Decide(state, requestId, change, time), cancellationToken);
    }
}
