using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Replication.Regions;
using OrleansPim.Silo.Subscribers.Names;

namespace OrleansPim.Silo.Subscribers.Accounts;

/// <summary>Creates the accounts of the carrier API, and passes a phone number from one account to the next (<see cref="RecycledNumbers"/>).</summary>
/// <remarks>An account gives up its number before another one gets it. So every step can be interrupted and repeated. Thread-safe.</remarks>
internal sealed class AccountNumbers(PimClient client, AccountControl control, NumberAssignment assignment, RegionSet regions)
{
    private readonly RequestIdSource _requestIds = new();

    /// <summary>Validates the values of a new account.</summary>
    /// <exception cref="InvalidException">A value is not valid.</exception>
    public static void Check(NewAccount account)
    {
        account.Profile?.Check();
        account.Plan?.Check();
        LifetimeOf(account.LinkDays ?? 1);
        if (account.Number is not null)
            PhoneNumbers.Read(account.Number);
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

    /// <summary>Refuses to create an account whose id is the number or the confirmed address of another one, which the new account would displace.</summary>
    /// <exception cref="InvalidException">The id is such a name.</exception>
    /// <exception cref="UnavailableException">That cannot be determined now.</exception>
    public async Task RequireFreeNameAsync(SubscriberId id, CancellationToken cancellationToken)
    {
        var search = PhoneNumbers.IsValid(id.Value) ? FindRecordedHolderAsync(id, cancellationToken) : FindConfirmerAsync(id, cancellationToken);
        var holder = await search;
        if (holder is null || holder == id)
            return;
        var existing = await client.Operator.FindAsync(id, ReadConsistency.Linearizable, cancellationToken);
        if (existing is not null)
            return;
        throw new InvalidException(
            InvalidReason.SubscriberId, $"The id {id} is the number or the confirmed address of the account {holder}. Choose another id.");
    }

    /// <summary>Refuses a new phone in a profile that differs from the account's number, or that is the number of another account in use.</summary>
    /// <exception cref="InvalidException">It is such a number.</exception>
    /// <exception cref="UnavailableException">That cannot be determined now.</exception>
    public async Task CheckPhoneAsync(SubscriberInfo account, string? edited, CancellationToken cancellationToken)
    {
        var phone = AccountPhone.Of(account);
        if (edited is null || edited == phone.Written || !regions.Allows(Features.OnePhoneNumber))
            return;
        phone.CheckEdit(edited);
        if (phone.Number is not null || !SubscriberId.TryParse(PhoneNotation.DigitsOf(edited), out var number))
            return;
        if (await client.FindByNumberAsync(number, cancellationToken) is { DeletedAt: null } holder)
            throw new InvalidException(InvalidReason.Profile, NumberAssignment.Taken(number.Value, holder.Id).Message);
    }

    /// <summary>Refuses a new account whose profile has another phone than its number.</summary>
    /// <exception cref="InvalidException">They differ.</exception>
    public void CheckPhone(string number, SubscriberProfile? profile)
    {
        if (regions.Allows(Features.OnePhoneNumber) && new AccountPhone(number, profile?.Trimmed().Phone).Other is not null)
            throw new InvalidException(InvalidReason.Profile, "An account has one phone number, but number and profile.phone differ. Omit profile.phone.");
    }

    /// <summary>Refuses a number that differs from the id, while version 0.6.0 may still serve.</summary>
    /// <exception cref="InvalidException">The upgrade is not finalized.</exception>
    public void RequireUpgrade()
    {
        if (regions.Allows(Features.NameRecords))
            return;
        throw new InvalidException(
            InvalidReason.UpgradeNotFinalized, "Version 0.6.0 would ignore the number. Upgrade all processes, and then run: pim upgrade finalize");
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
        var result = new ProvisionResult { Created = false };
        var digits = account.Number is null ? id.Value : PhoneNumbers.Read(account.Number);
        if (!HasRecord(digits))
            await CreateAsync(number: null);
        else if (await client.Operator.FindAsync(id, ReadConsistency.Linearizable, cancellationToken) is null)
            await assignment.GiveAsync(id, digits, change => CreateAsync(NeedsStoring(change) ? change : null), cancellationToken);
        return new Provisioned(await control.ReadAsync(id, cancellationToken), result.Created, account.LinkDays is null ? null : result.Link);

        // An id that is the number says enough, unless the number has had a holder.
        bool NeedsStoring(SetNumber change) => account.Number is not null || change.FormerHolder is not null;

        async Task CreateAsync(SetNumber? number) =>
            result = await client.Operator.Subscriber(id).ProvisionAsync(request with { Number = number }, cancellationToken);
    }

    /// <summary>Gives the number of a deleted account to a new one, unless it has a new owner already.</summary>
    public async Task<Provisioned> RecycleAsync(SubscriberInfo former, NewAccount successor, CancellationToken cancellationToken)
    {
        // An id that would be too long is refused before anything changes.
        var number = SubscriberId.Parse(RecycledNumbers.NumberOf(former));
        SubscriberId.Parse(RecycledNumbers.IdOf(number, Math.Max(former.Generation, 1) + 1));
        await control.ChangeAsync(former.Id, new SetRecycled(true), cancellationToken);

        // The generation is read first. If another request creates it meanwhile, this one finds it as the owner, or repeats its creation.
        var search = await RecycledNumbers.SearchAsync(client, number, cancellationToken);
        if (await client.FindByNumberAsync(number, cancellationToken) is { } owner)
            return new Provisioned(await control.ReadAsync(owner.Id, cancellationToken), IsCreated: false, Link: null);
        var generation = Math.Max(search.Next, 2);
        var values = successor with { Number = HasRecord(number.Value) ? number.Value : null };
        return await ProvisionAsync(SubscriberId.Parse(RecycledNumbers.IdOf(number, generation)), values, generation, cancellationToken);
    }

    /// <summary>Returns the account that has the number of this one; <see langword="null"/> if there is none.</summary>
    public async Task<SubscriberInfo?> FindOwnerAsync(SubscriberInfo account, CancellationToken cancellationToken)
    {
        if (!SubscriberId.TryParse(RecycledNumbers.NumberOf(account), out var number))
            return null;
        return await client.FindByNumberAsync(number, cancellationToken);
    }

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

        var number = RecycledNumbers.NumberOf(former);
        if (HasRecord(number) && !former.IsErased)
            await assignment.GiveAsync(former, number, cancellationToken);
        else
            await control.ChangeAsync(former.Id, new SetRecycled(false), cancellationToken);
    }

    private bool HasRecord(string number) => regions.Allows(Features.NameRecords) && PhoneNumbers.IsValid(number);

    // Most numbers have no record, and then cost one read.
    private async Task<SubscriberId?> FindRecordedHolderAsync(SubscriberId number, CancellationToken cancellationToken)
    {
        if (await client.FindNameAsync(AccountName.OfNumber(number.Value), cancellationToken) is null or { Accounts: [], IsComplete: true })
            return null;
        var holder = await client.FindByNumberAsync(number, cancellationToken);
        return holder?.Id;
    }

    // Before the records exist, the answer comes from an index that is rarely complete while accounts are added.
    private async Task<SubscriberId?> FindConfirmerAsync(SubscriberId address, CancellationToken cancellationToken)
    {
        var owners = await client.FindOwnersAsync(address.Value, wasConfirmed: null, cancellationToken);
        if (owners.Found is [var first, ..])
            return first;
        return owners is { Failure: { } failure, AreCandidatesRead: false } ? throw failure : null;
    }
}

/// <summary>An account after a request to create it.</summary>
internal sealed record Provisioned(SubscriberInfo Account, bool IsCreated, OneTimeLink? Link);
