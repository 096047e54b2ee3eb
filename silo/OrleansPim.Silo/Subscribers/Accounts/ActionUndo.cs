using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Silo.Security;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Subscribers.Names;

namespace OrleansPim.Silo.Subscribers.Accounts;

/// <summary>Returns an account to the status, the plan, the number, the access and the profile that it had before a credential's actions.</summary>
/// <remarks>
/// The audit log records that an action began, not how it ended. So each step compares the account with the earlier state, and an undo can be repeated.
/// It deletes no account that was ever used. Thread-safe.
/// </remarks>
internal sealed class ActionUndo(PimClient client, AccountControl control, AccountNumbers numbers, NumberAssignment assignment, SuspensionStore store)
{
    /// <summary>How far the clocks of the audit log and of a ledger may differ, plus the time that a deletion takes.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromMinutes(1);

    /// <summary>Undoes the actions on one account, or only reports the steps.</summary>
    public async Task<UndoneAccount> RunAsync(SubscriberId id, IEnumerable<PastAction> actions, bool isDryRun, CancellationToken cancellationToken)
    {
        var (undone, left) = (new List<string>(), new List<string>());
        try
        {
            // The number is reclaimed first, so that undoing the deletion keeps the profile. That comes second: a deleted account takes no other change.
            foreach (var action in actions.OrderBy(one => (one.Subject != AccountOrderKinds.Number, one.Subject != AccountOrderKinds.DeleteAccount)))
            {
                // A sent link is undone even after a later action, because a later link does not invalidate an earlier one.
                var step = action is { IsOverruled: true, Subject: not AccountOrderKinds.SendLink }
                    ? Step.Leave("a later action has changed it again")
                    : await PlanAsync(await control.ReadAsync(id, cancellationToken), action, cancellationToken);
                if (step is { Run: null })
                    left.Add($"{action.First.What}: {step.Text}");
                else if (step is { Run: { } run } && (isDryRun || await TryRunAsync(run, action, left)))
                    undone.Add(step.Text);
            }
        }
        catch (InvalidException exception) when (exception.Reason == InvalidReason.UnknownSubscriber)
        {
            // The audit log may name an account that never existed, because an action is logged before its id is looked up.
        }

        return new UndoneAccount(id.Value, undone, left, Failure: null);
    }

    private static async Task<bool> TryRunAsync(Func<Task> run, PastAction action, List<string> left)
    {
        try
        {
            await run();
            return true;
        }
        catch (InvalidException refusal)
        {
            left.Add($"{action.First.What}: {refusal.Message}");
            return false;
        }
    }

    // Returns null if the account is as it was.
    private async Task<Step?> PlanAsync(SubscriberInfo account, PastAction action, CancellationToken stop)
    {
        var (id, first) = (account.Id, action.First);
        var before = first.Before ?? new AccountSnapshot(null, null, IsDeleted: first.Kind == AccountOrderKinds.ReturnAccount, IsRecycled: false);
        return action.Subject switch
        {
            AccountOrderKinds.Suspend => PlanSuspension(account, before.Suspension, stop),
            AccountOrderKinds.Plan => account.Plan == before.Plan
                ? null
                : new Step("restore the plan", () => control.ChangeAsync(id, new SetPlan(before.Plan ?? AccountPlan.Default), stop)),
            AccountOrderKinds.DeleteAccount when before.IsDeleted => account.DeletedAt is null ? Step.Leave("an undo deletes no account") : null,
            AccountOrderKinds.DeleteAccount => account.DeletedAt >= first.At - Tolerance
                ? new Step("return the account", () => client.Operator.Subscriber(id).ReturnAccountAsync(stop))
                : null,
            AccountOrderKinds.Number when before.Number is { } number => WithUnlinking(await PlanNumberAsync(account, number, stop), account, before, stop),
            AccountOrderKinds.Number when account.IsRecycled && !before.IsRecycled => await PlanReclaimAsync(account, first, stop),
            AccountOrderKinds.Number => null,
            _ when first is { Kind: AccountOrderKinds.SuspendDevice, Device: { } label } =>
                (await store.ReadAsync(stop)).Any(one => one.Subscriber == id.Value && one.Device == label && one.By == first.By && one.Since >= first.At)
                    ? new Step($"resume the device {label}", () => control.SetDeviceAsync(id, new DeviceId(label), by: null, stop))
                    : null,
            _ when first is { Kind: AccountOrderKinds.RevokeDevice, Device: { } label } =>
                await PlanAccessAsync(id, new RevertAccess(first.At, new DeviceId(label)), $"reinstate the device {label}", stop),
            AccountOrderKinds.Profile => await PlanAccessAsync(id, new RevertAccess(first.At, Device: null), "restore the profile", stop),
            AccountOrderKinds.Secure => await PlanAccessAsync(
                id, new RevertAccess(first.At, Device: null) { IsSecuring = true }, "reinstate the devices, also a stolen one, and resume the shares", stop),
            ActionHistory.Provider => await PlanProviderAsync(id, stop),
            AccountOrderKinds.SendLink => account.DeletedAt is null ? await PlanLinksAsync(account, first, stop) : null,
            _ => Step.Leave("this command cannot undo it"),
        };
    }

    private Step? PlanSuspension(SubscriberInfo account, AccountSuspension? before, CancellationToken stop)
    {
        if (account.Suspension?.By == before?.By)
            return null;
        return before is null
            ? new Step("end the suspension", () => control.ResumeAsync(account.Id, isByProgram: false, stop))
            : new Step($"restore the suspension by {before.By}", async () =>
            {
                // The present suspension is ended first, because one by a program would not replace one by a person.
                if (account.Suspension is not null)
                    await control.ResumeAsync(account.Id, isByProgram: false, stop);
                await control.SuspendAsync(account.Id, before, stop);
            });
    }

    // Only a person can tell whose identity it is, and who has the number now.
    private async Task<Step?> PlanProviderAsync(SubscriberId id, CancellationToken stop)
    {
        var access = await client.Operator.Subscriber(id).Access.GetAsync(stop);
        return access.Provider is { IsBlocked: true } or { Refused.Count: > 0 }
            ? Step.Leave("single sign-on stays blocked, or an identity refused. Allow it in the desk's security review")
            : null;
    }

    // The ledger records the operator only for some links, so all open links end.
    private async Task<Step?> PlanLinksAsync(SubscriberInfo account, AuditRecord first, CancellationToken stop)
    {
        var access = client.Operator.Subscriber(account.Id).Access;
        var now = await access.GetAsync(stop);
        if (now.Links.Any(link => link.By == DeviceId.Administration))
            return new Step("end all open links", () => access.WithdrawAsync(withRecoveryCodes: false, stop));
        return now.Devices.Any(device => device.CreatedAt > first.At - Tolerance)
            ? Step.Leave($"the link may have been used. See: pim operator devices {first.By}")
            : null;
    }

    // Whoever has linked the account since may have done so with the wrong number. The number goes first, or that person could link it again.
    private Step? WithUnlinking(Step? step, SubscriberInfo account, AccountSnapshot before, CancellationToken stop)
    {
        var isLinkedSince = account is { DeletedAt: null, SignIn.ProviderIdentity: { } identity } && identity != before.Identity;
        if (!isLinkedSince || step is not { Run: { } run })
            return step;
        return new Step($"{step.Text}, and unlink and sign out the person who has signed in with the other number", async () =>
        {
            await run();
            await control.ChangeAsync(account.Id, new UnlinkIdentity(), stop);
        });
    }

    private async Task<Step?> PlanNumberAsync(SubscriberInfo account, string former, CancellationToken stop)
    {
        var hasNumber = RecycledNumbers.IsNumber(RecycledNumbers.NumberOf(account)) && !account.IsRecycled;
        if (!PhoneNumbers.IsValid(former))
            return hasNumber ? new Step("remove the number", () => assignment.RemoveAsync(account.Id, stop)) : null;
        var holder = await client.FindByNumberAsync(SubscriberId.Parse(former), stop);
        if (holder?.Id == account.Id)
            return null;
        if (holder is not { DeletedAt: null })
            return new Step($"restore the number {former}", () => assignment.GiveAsync(account, former, stop));

        // After a swap, each account waits for the other's number. So the wrong number goes first.
        var obstacle = $"the account {holder.Id} has the number {former}. Once it is free, run this command again";
        return hasNumber ? new Step($"remove the number, since {obstacle}", () => assignment.RemoveAsync(account.Id, stop)) : Step.Leave(obstacle);
    }

    private async Task<Step> PlanReclaimAsync(SubscriberInfo former, AuditRecord action, CancellationToken stop)
    {
        var owner = await numbers.FindOwnerAsync(former, stop);
        if (owner is not { DeletedAt: null })
            return new Step("take the number back", () => numbers.ReclaimAsync(former, stop));
        if (owner is not { Devices.Count: 0, Bytes: 0 })
            return Step.Leave($"the account {owner.Id} is in use");

        // Only a successor exists for nothing but this number. Any other account has its own id, which a deletion would use up.
        var isSuccessor = owner.Generation > 1 && owner.CreatedAt >= action.At - Tolerance;
        var text = isSuccessor ? $"delete the unused account {owner.Id}, and take its number back" : $"take the number back from the unused account {owner.Id}";
        return new Step(text, async () =>
        {
            if (isSuccessor)
                await client.Operator.Subscriber(owner.Id).DeleteAccountAsync(stop);
            else
                await assignment.RemoveAsync(owner.Id, stop);
            await numbers.ReclaimAsync(former, stop);
        });
    }

    private async Task<Step?> PlanAccessAsync(SubscriberId id, RevertAccess change, string text, CancellationToken stop)
    {
        try
        {
            return await control.ChangeAsync(id, change with { IsDryRun = true }, stop) == 0
                ? null
                : new Step(text, () => control.ChangeAsync(id, change, stop));
        }
        catch (InvalidException refusal) when (refusal.Reason != InvalidReason.UnknownSubscriber)
        {
            return Step.Leave(refusal.Message);
        }
    }

    /// <summary>One step of an undo. If <c>Run</c> is null, <c>Text</c> is the reason why the action is not undone.</summary>
    private sealed record Step(string Text, Func<Task>? Run)
    {
        public static Step Leave(string reason) => new(reason, null);
    }
}
