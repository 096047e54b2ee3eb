using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;

namespace OrleansPim.Silo.Subscribers.Accounts;

/// <summary>Creates the accounts of the carrier API, and passes a phone number from one account to the next (<see cref="RecycledNumbers"/>).</summary>
/// <remarks>An account gives up its number before another one gets it. So every step can be interrupted and repeated. Thread-safe.</remarks>
internal sealed class AccountNumbers(PimClient client, AccountControl control)
{
    private readonly RequestIdSource _requestIds = new();

    /// <summary>Validates the values of a new account.</summary>
    /// <exception cref="InvalidException">A value is not valid.</exception>
    public static void Check(NewAccount account)
    {
        account.Profile?.Check();
        account.Plan?.Check();
        LifetimeOf(account.LinkDays ?? 1);
    }

    /// <summary>The lifetime of a setup link.</summary>
    /// <exception cref="InvalidException">It is out of range.</exception>
    public static TimeSpan LifetimeOf(int days) => days >= 1 && days <= LinkRequest.MaximumLifetime.Days
        ? TimeSpan.FromDays(days)
        : throw new InvalidException(InvalidReason.Limit, $"A link must be valid for 1 to {LinkRequest.MaximumLifetime.Days} days.");

    /// <summary>Refuses to create an account with an id that recycling gives out.</summary>
    /// <exception cref="InvalidException">The id has that form, and no account has it.</exception>
    public async Task CheckIdAsync(SubscriberId id, CancellationToken cancellationToken)
    {
        try
        {
            if (RecycledNumbers.IsOfLaterOwner(id))
                await control.ReadAsync(id, cancellationToken);
        }
        catch (InvalidException exception) when (exception.Reason == InvalidReason.UnknownSubscriber)
        {
            throw new InvalidException(
                InvalidReason.Argument, $"The id {id} is reserved for a later owner of the number. To create it, PUT the /successor of the former account.");
        }
    }

    /// <summary>Creates an account, unless it exists. A repeated request gets no link, so it never replaces one that was sent to the subscriber.</summary>
    public async Task<Provisioned> ProvisionAsync(SubscriberId id, NewAccount account, int generation, CancellationToken cancellationToken)
    {
        // A setup link is always requested. Without LinkDays it is not returned, so the account then has no secret that anyone knows.
        var request = new ProvisionRequest
        {
            RequestId = _requestIds.Next(),
            Device = new DeviceId("account"),
            Profile = account.Profile,
            Plan = account.Plan,
            Generation = generation,
            LinkLifetime = LifetimeOf(account.LinkDays ?? 1),
            Run = 1,
            IsNew = account.IsNew,
        };
        var result = await client.Operator.Subscriber(id).ProvisionAsync(request, cancellationToken);
        return new Provisioned(await control.ReadAsync(id, cancellationToken), result.Created, account.LinkDays is null ? null : result.Link);
    }

    /// <summary>Gives the number of a deleted account to a new one, unless it has a new owner already.</summary>
    public async Task<Provisioned> RecycleAsync(SubscriberInfo former, NewAccount successor, CancellationToken cancellationToken)
    {
        // An id that would be too long is refused before anything changes.
        var number = RecycledNumbers.NumberOf(former);
        SubscriberId.Parse(RecycledNumbers.IdOf(number, Math.Max(former.Generation, 1) + 1));
        await control.ChangeAsync(former.Id, new SetRecycled(true), cancellationToken);
        var (owner, next) = await RecycledNumbers.SearchAsync(client, number, cancellationToken);
        return owner is not null
            ? new Provisioned(await control.ReadAsync(owner.Id, cancellationToken), IsCreated: false, Link: null)
            : await ProvisionAsync(SubscriberId.Parse(RecycledNumbers.IdOf(number, next)), successor, next, cancellationToken);
    }

    /// <summary>Returns the account that has the number of this one; <see langword="null"/> if there is none.</summary>
    public Task<SubscriberInfo?> FindOwnerAsync(SubscriberInfo account, CancellationToken cancellationToken) =>
        client.FindByNumberAsync(RecycledNumbers.NumberOf(account), cancellationToken);

    /// <summary>Gives a recycled number back to an account.</summary>
    /// <exception cref="InvalidException">The number's owner is not deleted.</exception>
    public async Task ReclaimAsync(SubscriberInfo former, CancellationToken cancellationToken)
    {
        if (await FindOwnerAsync(former, cancellationToken) is { } owner && owner.Id != former.Id)
        {
            if (owner.DeletedAt is null)
                throw new InvalidException(InvalidReason.NotDeleted, $"The number belongs to the account {owner.Id}. Delete that account first.");
            await control.ChangeAsync(owner.Id, new SetRecycled(true), cancellationToken);
        }

        await control.ChangeAsync(former.Id, new SetRecycled(false), cancellationToken);
    }
}

/// <summary>An account after a request to create it.</summary>
internal sealed record Provisioned(SubscriberInfo Account, bool IsCreated, OneTimeLink? Link);
