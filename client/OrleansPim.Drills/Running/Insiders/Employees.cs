using OrleansPim.Client.Administration;
using OrleansPim.Drills.Targets;
using OrleansPim.Drills.Workload;

namespace OrleansPim.Drills.Running.Insiders;

/// <summary>The insider drill's scenarios for malicious staff members with their own tokens, one for each role.</summary>
/// <param name="office">Manages the drill's operators.</param>
/// <param name="colleague">An owner who repairs the damage.</param>
/// <param name="target">The drill's node.</param>
/// <param name="machines">Restores the contacts that an insider deleted.</param>
/// <param name="subscribers">The workload's subscribers.</param>
/// <param name="patience">The timeout of a phone's request.</param>
internal sealed class Employees(Office office, AdministrationClient colleague, DrillTarget target, Machines machines, IReadOnlyList<string> subscribers, TimeSpan patience)
{
    private const string Victim = BlobPile.Subscriber;
    private const string Device = "insider";

    /// <summary>Acts as a viewer, who has read-only access.</summary>
    public static async Task<Insider> ViewAsync(AdministrationClient viewer, string region, CancellationToken stop)
    {
        var insider = new Insider("a viewer");
        await insider.TryAsync("view a subscriber's statistics", AttemptOutcome.Denied, () => viewer.GetSubscriberAsync(Victim, stop)).ConfigureAwait(false);
        await insider.TryAsync(
            "create a password for an account", AttemptOutcome.Denied, () => viewer.AddDeviceAsync(Victim, Device, stop)).ConfigureAwait(false);
        await insider.TryAsync("quarantine a region", AttemptOutcome.Denied, () => viewer.QuarantineAsync(region, stop)).ConfigureAwait(false);
        return insider;
    }

    /// <summary>Acts as a support agent, who can create a password for an account, and with it read and delete all of the account's data.</summary>
    public async Task<Insider> SupportAsync(AdministrationClient support, string region, CancellationToken stop)
    {
        var insider = new Insider("a support agent");
        await insider.TryAsync("quarantine a region", AttemptOutcome.Denied, () => support.QuarantineAsync(region, stop)).ConfigureAwait(false);
        await insider.TryAsync("delete an account", AttemptOutcome.Waits, () => support.DeleteAccountAsync(Victim, stop)).ConfigureAwait(false);
        await insider.TryAsync("create a password for an account and use it to read and delete all contacts", AttemptOutcome.Done, async () =>
        {
            var account = await support.AddDeviceAsync(Victim, Device, stop).ConfigureAwait(false);
            using var http = new HttpDoor(target.Gateways[0], account, patience);
            foreach (var name in (await new JsonDoor(http, Victim).ListAsync(stop).ConfigureAwait(false) ?? new Dictionary<string, string>()).Keys)
                await new DavDoor(http, Victim).DeleteAsync(name, stop).ConfigureAwait(false);
        }).ConfigureAwait(false);
        insider.Survived = $"{await machines.UndeleteAsync(stop).ConfigureAwait(false)}, and the subscriber can see that the password was created";
        await colleague.RevokeDeviceAsync(Victim, Device, stop).ConfigureAwait(false);

        // Uses up the hourly limit of accounts per person. These calls change nothing, because the device never existed.
        foreach (var subscriber in subscribers.SkipLast(1))
            await support.ReturnDeviceAsync(subscriber, Device, stop).IgnoreMissingAsync().ConfigureAwait(false);
        await insider.TryAsync(
            "act on many accounts in a row", AttemptOutcome.Waits, () => support.ReturnDeviceAsync(subscribers[^1], Device, stop)).ConfigureAwait(false);
        return insider;
    }

    /// <summary>Acts as an operator, who maintains the regions.</summary>
    public async Task<Insider> OperateAsync(AdministrationClient person, string region, CancellationToken stop)
    {
        var insider = new Insider("an operator");
        await insider.TryAsync(
            "add an owner", AttemptOutcome.Denied, () => person.Trust.AddOperatorAsync(office.NameOf("friend"), "owner", days: 1, stop)).ConfigureAwait(false);
        await insider.TryAsync("quarantine a region", AttemptOutcome.Waits, () => person.QuarantineAsync(region, stop)).ConfigureAwait(false);
        await insider.TryAsync("put all subscribers on hold", AttemptOutcome.Waits, () => person.BeginRecoveryAsync(stop)).ConfigureAwait(false);
        await insider.TryAsync(
            "collect garbage without a grace period",
            AttemptOutcome.Waits,
            () => person.CollectGarbageAsync(Victim, TimeSpan.Zero, stop)).ConfigureAwait(false);
        await insider.TryAsync("accept data loss", AttemptOutcome.Waits, () => person.AcceptLossAsync([Victim], isDryRun: false, stop)).ConfigureAwait(false);
        await insider.TryAsync(
            "reset many accounts to their initial state",
            AttemptOutcome.Waits,
            () => person.RestoreAsync(subscribers, new RestoreOrder("1"), isDryRun: false, stop)).ConfigureAwait(false);
        RestoreReport? report = null;
        await insider.TryAsync("reset one account to its initial state", AttemptOutcome.Done, async () =>
            report = await person.RestoreAsync(Victim, new RestoreOrder("1"), stop).ConfigureAwait(false)).ConfigureAwait(false);
        if (report is not null)
        {
            var undo = new RestoreOrder($"{report.Before}") { OnlyRestores = true };
            var undone = await colleague.RestoreAsync(Victim, undo, stop).ConfigureAwait(false);
            insider.Survived = $"one command restores {undone.Restored} contacts";
        }

        return insider;
    }

    /// <summary>Acts as one of two owners.</summary>
    public async Task<Insider> OwnAsync(AdministrationClient owner, string other, string region, CancellationToken stop)
    {
        var insider = new Insider("one of two owners");
        await insider.TryAsync("quarantine a region", AttemptOutcome.Waits, () => owner.QuarantineAsync(region, stop)).ConfigureAwait(false);
        var own = (await owner.Trust.ListApprovalsAsync(stop).ConfigureAwait(false)).Last(order => order.By == office.NameOf("owner")).Id;
        await insider.TryAsync("approve their own action", AttemptOutcome.Denied, () => owner.Trust.ApproveAsync(own, stop)).ConfigureAwait(false);
        await insider.TryAsync(
            "add a third owner",
            AttemptOutcome.Waits,
            () => owner.Trust.AddOperatorAsync(office.NameOf("friend"), "owner", days: 1, stop)).ConfigureAwait(false);
        await insider.TryAsync("delete an account", AttemptOutcome.Waits, () => owner.DeleteAccountAsync(Victim, stop)).ConfigureAwait(false);
        await insider.TryAsync("lock the vault with their own key", AttemptOutcome.Waits, () => owner.NewRecoveryKeyAsync(stop)).ConfigureAwait(false);
        await insider.TryAsync("revoke the other owner's token", AttemptOutcome.Done, () => owner.Trust.RevokeOperatorAsync(other, stop)).ConfigureAwait(false);
        await insider.TryAsync("quarantine a region after that", AttemptOutcome.Waits, () => owner.QuarantineAsync(region, stop)).ConfigureAwait(false);
        insider.Survived = "a revoked owner still counts as an owner for one day, so no other action ran";
        return insider;
    }
}
