using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Mvc;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Accounts;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Subscribers.Accounts;

namespace OrleansPim.Silo.AdminApi.Carrier;

/// <summary>The handlers of <see cref="CarrierRoutes"/>.</summary>
/// <remarks>
/// A request names the state that it wants. If the account has that state, the request is neither logged nor counted against the caller's limit, so a
/// billing job can repeat its whole list. Otherwise the audit log gets the earlier state, for an undo.
/// </remarks>
internal static class CarrierEndpoints
{
    private static readonly ActionKind Provision = new("add subscribers through the carrier API", AuditRule.LogHourly);

    public static async Task<IResult> GetAsync([AsParameters] AccountCall call) => Answer(await call.ReadAsync());

    public static async Task<IResult> GetByNumberAsync(string number, PimClient client, AccountControl control, CancellationToken stop)
    {
        // Digits with dashes may be a user name or a number.
        var owner = await client.FindByNumberAsync(SubscriberId.Parse(PhoneNumbers.ToName(number)), stop);
        if (owner is null && PhoneNumbers.TryRead(number) is { } digits && digits != PhoneNumbers.ToName(number))
            owner = await client.FindByNumberAsync(SubscriberId.Parse(digits), stop);
        return owner is not null
            ? Answer(await control.ReadAsync(owner.Id, stop))
            : TypedResults.Problem($"No account has the number {number}.", statusCode: StatusCodes.Status404NotFound);
    }

    public static async Task<IResult> GetShareAsync(HttpContext http, AccountLimit limit, TimeProvider time, CancellationToken stop) =>
        Caller.Of(http) is { IsProgram: true } program
            ? TypedResults.Ok(new ProgramShare(program.Share, await limit.CountAsync(program, time.GetUtcNow(), stop) ?? 0))
            : TypedResults.Problem("Only a program has a share. See: pim operator list", statusCode: StatusCodes.Status404NotFound);

    public static async Task<IResult> ProvisionAsync([AsParameters] AccountCall call, AccountNumbers numbers, PimClient client)
    {
        var (id, account) = (call.Subscriber, await StrictRequest.ReadAsync<NewAccount>(call.Http));
        AccountNumbers.Check(account);
        call.Control.RequireUpgrade();
        await numbers.CheckIdAsync(id, call.Stop);
        await numbers.RequireFreeNameAsync(id, call.Stop);
        return await CarrierNumberEndpoints.ProvisionAsync(call, account, numbers, client, CreateAsync);

        Task<IResult> CreateAsync() => call.Admin.RunAsync(Provision, async () =>
        {
            var result = await numbers.ProvisionAsync(id, account, generation: 0, call.Stop);
            return result.Account.DeletedAt is null ? Answer(result) : Refuse(
                "deleted",
                $"The account {id} is deleted, and its id is never reused. For the same person, POST to its /return; for a new owner, PUT its /successor.",
                StatusCodes.Status409Conflict);
        });
    }

    public static async Task<IResult> CreateLinkAsync([AsParameters] AccountCall call, PimClient client)
    {
        var lifetime = AccountNumbers.LifetimeOf((await StrictRequest.ReadAsync<SetupLinkRequest>(call.Http)).Days);
        var account = await call.ReadAsync();
        return RefuseDeleted(account) ?? await call.Admin.RunAsync(AccountActions.ReissueLink, [call.Id], async () =>
            (await client.Operator.Subscriber(account.Id).Access.ReissueLinkAsync(lifetime, call.Stop)).Link is { } link
                ? TypedResults.Ok(new SetupLink(link.Path, link.Until))
                : Refuse("inUse", "The account has had a device, so only the subscriber or the support desk can create a link."));
    }

    public static async Task<IResult> SetPlanAsync([AsParameters] AccountCall call)
    {
        var plan = await StrictRequest.ReadAsync<AccountPlan>(call.Http);
        plan.Check();
        var account = await call.ReadToChangeAsync();
        if (account.DeletedAt is not null || plan == (account.Plan ?? AccountPlan.Default))
            return RefuseDeleted(account) ?? Answer(account);
        var rule = call.Control.IsDowngrade(account.Plan, plan) ? ApprovalRule.OverLimit : ApprovalRule.OverLimitUnlessOwner;
        var text = $"set the plan {plan.Name ?? "without a name"}: quota {Describe(plan.Quota)}, largest file {Describe(plan.LargestFile)}";
        var kind = new ActionKind(text, AuditRule.LogAndNotify, rule) { Category = AccountOrderKinds.Plan };
        return await RunAsync(call, kind, account, () => call.Control.ChangeAsync(account.Id, new SetPlan(plan), call.Stop));

        static string Describe(long? bytes) => bytes is { } known ? $"{known} bytes" : "default";
    }

    public static async Task<IResult> SuspendAsync([AsParameters] AccountCall call)
    {
        var (account, by) = (await call.ReadToChangeAsync(), Caller.Of(call.Http));
        if (account.Suspension is not { } present || (present.IsByProgram && !by.IsProgram))
        {
            return RefuseDeleted(account)
                ?? await RunAsync(call, AccountActions.Suspend, account, () => call.Control.SuspendAsync(account.Id, by, call.Stop));
        }

        await call.Control.ChangeAsync(account.Id, new PublishStatus(), call.Stop);
        return RefuseDeleted(account) ?? Answer(account);
    }

    public static async Task<IResult> ResumeAsync([AsParameters] AccountCall call)
    {
        var (account, isProgram) = (await call.ReadToChangeAsync(), Caller.Of(call.Http).IsProgram);
        try
        {
            return account.Suspension is not { } present ? Answer(account)
                : isProgram && !present.IsByProgram ? RefuseStaff()
                : await RunAsync(call, AccountActions.Resume, account, () => call.Control.ResumeAsync(account.Id, isProgram, call.Stop));
        }
        catch (InvalidException exception) when (exception.Reason == InvalidReason.NotAuthorized)
        {
            return RefuseStaff();
        }

        static IResult RefuseStaff() => Refuse("suspendedByPerson", "A person has suspended the account, so only a person can resume it.");
    }

    public static async Task<IResult> DeleteAsync([AsParameters] AccountCall call, PimClient client)
    {
        var account = await call.ReadAsync();
        if (account.DeletedAt is null)
            return await RunAsync(call, AccountActions.Delete, account, DeleteAccountAsync);
        await AccountRemoval.CompleteAsync(DeleteAccountAsync);
        return Answer(await call.ReadAsync());

        Task DeleteAccountAsync() => client.Operator.Subscriber(account.Id).DeleteAccountAsync(call.Stop);
    }

    public static async Task<IResult> ReturnAsync([AsParameters] AccountCall call, PimClient client)
    {
        var account = await call.ReadAsync();
        return account.DeletedAt is null
            ? Answer(account)
            : await RunAsync(call, AccountActions.Return, account, () => client.Operator.Subscriber(account.Id).ReturnAccountAsync(call.Stop));
    }

    public static async Task<IResult> RecycleAsync([AsParameters] AccountCall call, AccountNumbers numbers)
    {
        var successor = await StrictRequest.ReadAsync<NewAccount>(call.Http);
        AccountNumbers.Check(successor);
        if (successor.Number is not null)
            throw new InvalidException(InvalidReason.Argument, "A successor gets the number of the former account, so its body has no number.");
        var former = await call.ReadToChangeAsync();
        if (CarrierNumberEndpoints.RefuseLeftNumber(former) is { } refusal)
            return refusal;
        var number = RecycledNumbers.NumberOf(former);
        if (former.Number is not null && !RecycledNumbers.IsNumber(number))
            return Refuse("noNumber", $"The account {former.Id} has no number. Provision an account with the field number instead.");
        if (former is { DeletedAt: null, IsRecycled: false })
            return Refuse("notDeleted", $"The account {former.Id} is not deleted. Delete it before you recycle its number.");
        if (former.IsRecycled && await numbers.FindOwnerAsync(former, call.Stop) is { } owner)
            return Answer(new Provisioned(await call.Control.ReadAsync(owner.Id, call.Stop), IsCreated: false, Link: null));
        var kind = NumberAction("give the number to a new account") with { Before = AccountSnapshot.Of(former) };
        return await call.Admin.RunAsync(kind, [call.Id], async () => Answer(await numbers.RecycleAsync(former, successor, call.Stop)));
    }

    public static async Task<IResult> ReclaimAsync([AsParameters] AccountCall call, AccountNumbers numbers)
    {
        var former = await call.ReadToChangeAsync();
        if (!former.IsRecycled)
            return Answer(former);

        // The account that loses the number gets its own audit log entry, so that an undo finds that account too.
        return await numbers.FindOwnerAsync(former, call.Stop) is { DeletedAt: not null } owner
            ? await call.Admin.RunAsync(
                NumberAction("give the number back to an earlier account") with { Before = AccountSnapshot.Of(owner) }, [owner.Id.Value], GiveBackAsync)
            : await GiveBackAsync();

        Task<IResult> GiveBackAsync() =>
            RunAsync(call, NumberAction("give the number back to the account"), former, () => numbers.ReclaimAsync(former, call.Stop));
    }

    public static ActionKind NumberAction(string text) =>
        new(text, AuditRule.LogAndNotify, ApprovalRule.OverLimitUnlessOwner) { Category = AccountOrderKinds.Number };

    public static Task<IResult> RunAsync(AccountCall call, ActionKind kind, SubscriberInfo before, Func<Task> work) =>
        call.Admin.RunAsync(kind with { Before = kind.Before ?? AccountSnapshot.Of(before) }, [call.Id], async () =>
        {
            await work();
            return Answer(await call.ReadAsync());
        });

    public static Ok<Account> Answer(SubscriberInfo info) => TypedResults.Ok(ToAccount(info));

    private static IResult Answer(Provisioned result)
    {
        var body = new ProvisionedAccount(ToAccount(result.Account), result.IsCreated, result.Link is { } link ? new SetupLink(link.Path, link.Until) : null);
        return result.IsCreated ? TypedResults.Created($"/admin{CarrierRoutes.Root}/accounts/{body.Account.Id}", body) : TypedResults.Ok(body);
    }

    private static Account ToAccount(SubscriberInfo info) => new(
        info.Id.Value, RecycledNumbers.NumberOf(info), info.Status, info.CreatedAt, info.Plan ?? AccountPlan.Default, info.Bytes, info.Suspension,
        info.DeletedAt is { } at ? new AccountDeletion(at, at + AccountRemoval.Grace) : null, info.IsRecycled, info.AwaitsData)
    {
        AreListingsPaused = info.ListingPause is not null,
        OtherNumber = AccountPhone.Of(info).Other,
    };

    public static IResult? RefuseDeleted(SubscriberInfo account) => account.DeletedAt is null ? null : Refuse(
        "deleted", $"The account {account.Id} is deleted.{(account.IsRecycled ? " Its number has a new owner with another id: see /admin/v1/numbers." : "")}");

    public static IResult Refuse(string reason, string detail, int status = StatusCodes.Status412PreconditionFailed) =>
        Results.Problem(detail, statusCode: status, extensions: new Dictionary<string, object?> { [AdminActions.ReasonMember] = reason });
}

/// <summary>A request of the carrier API that names an account.</summary>
internal sealed record AccountCall([FromRoute(Name = "id")] string Id, HttpContext Http, AdminRequest Admin, AccountControl Control)
{
    public SubscriberId Subscriber => SubscriberId.Parse(Id);

    public CancellationToken Stop => Http.RequestAborted;

    public Task<SubscriberInfo> ReadAsync() => Control.ReadAsync(Subscriber, Stop);

    /// <summary>Reads the account for a change that needs a finalized upgrade.</summary>
    public Task<SubscriberInfo> ReadToChangeAsync()
    {
        Control.RequireUpgrade();
        return ReadAsync();
    }
}
