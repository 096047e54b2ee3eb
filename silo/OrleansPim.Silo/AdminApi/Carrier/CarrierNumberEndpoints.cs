using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Subscribers.Accounts;
using OrleansPim.Silo.Subscribers.Names;

namespace OrleansPim.Silo.AdminApi.Carrier;

/// <summary>The handlers of <see cref="CarrierRoutes"/> that change an account's number. Like the others, they neither log nor count a repetition.</summary>
internal static class CarrierNumberEndpoints
{
    public static async Task<IResult> SetAsync([AsParameters] AccountCall call, AccountNumbers numbers, NumberAssignment assignment, PimClient client)
    {
        var request = await StrictRequest.ReadAsync<NumberRequest>(call.Http);
        var number = PhoneNumbers.Read(request.Number);
        numbers.RequireUpgrade();
        var account = await call.ReadAsync();
        if (RecycledNumbers.NumberOf(account) == number && !account.IsRecycled)
            await assignment.RepairAsync(account, call.Stop);
        var holder = await client.FindByNumberAsync(SubscriberId.Parse(number), call.Stop);
        if (account.DeletedAt is not null || holder?.Id == account.Id)
            return CarrierEndpoints.RefuseDeleted(account) ?? CarrierEndpoints.Answer(account);
        if (holder is { DeletedAt: null })
            return RefuseTaken(number, holder);

        // The share is checked first, so that a refused request has taken nothing from the deleted holder.
        var action = AccountActions.Number("change the number", account);
        return await RefuseIfOvertakenAsync(call.Admin.RunAsync(action, [call.Id], () => TakeFromAsync(call, holder, GiveAsync)));

        async Task<IResult> GiveAsync()
        {
            await assignment.GiveAsync(account, number, call.Stop);
            return CarrierEndpoints.Answer(await call.ReadAsync());
        }
    }

    public static async Task<IResult> RemoveAsync([AsParameters] AccountCall call, AccountNumbers numbers, NumberAssignment assignment)
    {
        numbers.RequireUpgrade();
        var account = await call.ReadAsync();
        var hasNumber = RecycledNumbers.IsNumber(RecycledNumbers.NumberOf(account)) && !account.IsRecycled;
        if (account.DeletedAt is not null || !hasNumber)
            return CarrierEndpoints.RefuseDeleted(account) ?? CarrierEndpoints.Answer(account);
        var action = AccountActions.Number("remove the number", account);
        return await CarrierEndpoints.RunAsync(call, action, account, () => assignment.RemoveAsync(account.Id, call.Stop));
    }

    /// <summary>Runs the creation of an account, unless an account in use has its number.</summary>
    public static async Task<IResult> ProvisionAsync(
        AccountCall call, NewAccount account, AccountNumbers numbers, PimClient client, Func<Task<IResult>> createAsync)
    {
        var typed = account.Number;
        if (typed is null && !RecycledNumbers.IsNumber(call.Id))
            return await createAsync();
        var existing = await client.Operator.FindAsync(call.Subscriber, ReadConsistency.Linearizable, call.Stop);
        if (typed is null)
            return RefuseLeftNumber(existing) ?? await RefuseIfOvertakenAsync(createAsync());
        var number = PhoneNumbers.Read(typed);
        numbers.RequireUpgrade();

        // An unused account without a number may have lost a race for this one, and its repeated request must not report success.
        if (existing is not (null or { Number: "", Devices.Count: 0, DeletedAt: null }))
            return await createAsync();
        if (RecycledNumbers.IsNumber(call.Id) && call.Id != number)
            throw new InvalidException(InvalidReason.SubscriberId, $"An id of only digits counts as a phone number. Add a letter, as in c{call.Id}.");
        numbers.CheckPhone(number, account.Profile);
        var holder = await client.FindByNumberAsync(SubscriberId.Parse(number), call.Stop);
        if (holder is { DeletedAt: null } && holder.Id != call.Subscriber)
            return RefuseTaken(number, holder);
        return await RefuseIfOvertakenAsync(TakeFromAsync(call, existing is null ? holder : null, createAsync));
    }

    /// <summary>Refuses a request that takes an id for a number which the account has given up. The caller means the next holder.</summary>
    public static IResult? RefuseLeftNumber(SubscriberInfo? account) => account is not null && RecycledNumbers.HasLeftItsNumber(account)
        ? CarrierEndpoints.Refuse(
            "numberChanged",
            $"The account {account.Id} has changed its number. For the number's next holder, provision another id with the field number.",
            StatusCodes.Status409Conflict)
        : null;

    private static async Task<IResult> RefuseIfOvertakenAsync(Task<IResult> action)
    {
        try
        {
            return await action;
        }
        catch (InvalidException exception) when (exception.Reason == InvalidReason.NotDeleted)
        {
            return CarrierEndpoints.Refuse("numberTaken", exception.Message, StatusCodes.Status409Conflict);
        }
    }

    // The deleted account that loses the number gets its own audit log entry, so that an undo finds that account too.
    private static Task<IResult> TakeFromAsync(AccountCall call, SubscriberInfo? holder, Func<Task<IResult>> giveAsync)
    {
        if (holder is not { DeletedAt: not null })
            return giveAsync();
        var kind = CarrierEndpoints.NumberAction("give the number to another account") with { Before = AccountSnapshot.Of(holder) };
        return call.Admin.RunAsync(kind, [holder.Id.Value], giveAsync);
    }

    private static IResult RefuseTaken(string number, SubscriberInfo holder) =>
        CarrierEndpoints.Refuse("numberTaken", NumberAssignment.Taken(number, holder.Id).Message, StatusCodes.Status409Conflict);
}
