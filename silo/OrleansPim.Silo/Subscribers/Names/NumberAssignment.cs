using OrleansPim.Client;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Access;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Silo.Subscribers.Names;

/// <summary>Gives a phone number to an account (rule N2).</summary>
/// <remarks>
/// <para>1. It reads the number's record, and then finds that no account in use has the number. A deleted one is marked as recycled.</para>
/// <para>2. It puts the account first in the record, if the record is unchanged.</para>
/// <para>3. It stores the number in the account, which gives up its old one in the same entry.</para>
/// <para>4. It writes the record again. A rival that found the number free before step 3 then fails its step 2, or else step 3 is undone.</para>
/// <para>After a crash the account has its old or its new number, and the call can be repeated. Thread-safe.</para>
/// </remarks>
internal sealed class NumberAssignment(PimClient client, NameRecords records)
{
    private const int MaximumAttempts = 3;

    private readonly RequestIdSource _requestIds = new();

    /// <summary>The refusal of a number that an account in use has.</summary>
    public static InvalidException Taken(string number, SubscriberId holder) => new(
        InvalidReason.NotDeleted,
        $"The number {number} belongs to the account {holder}. First give that account another number, DELETE its /number, or delete it.");

    /// <summary>Gives a number to an existing account.</summary>
    /// <exception cref="InvalidException">Another account in use has it.</exception>
    public Task GiveAsync(SubscriberInfo account, string number, CancellationToken cancellationToken)
    {
        var former = RecycledNumbers.NumberOf(account);
        var hadNumber = PhoneNumbers.IsValid(former) && former != number && !account.IsRecycled;
        var undo = new SetNumber(hadNumber ? former : string.Empty, account.FormerHolder);
        return GiveAsync(account.Id, number, change => ChangeAsync(account.Id, change, cancellationToken), undo, cancellationToken);
    }

    /// <summary>Gives a number to an account that <paramref name="createAsync"/> creates with it.</summary>
    /// <inheritdoc cref="GiveAsync(SubscriberInfo, string, CancellationToken)"/>
    public Task GiveAsync(SubscriberId id, string number, Func<SetNumber, Task> createAsync, CancellationToken cancellationToken) =>
        GiveAsync(id, number, createAsync, new SetNumber(string.Empty, FormerHolder: null), cancellationToken);

    /// <summary>Writes the record of the number in an account's ledger again, if every copy of it is damaged.</summary>
    public async Task RepairAsync(SubscriberInfo account, CancellationToken cancellationToken)
    {
        var number = RecycledNumbers.NumberOf(account);
        try
        {
            await records.RepairAsync(AccountName.OfNumber(number), account.Id, cancellationToken);
        }
        catch (ReplicationException exception)
        {
            throw new UnavailableException($"The record of the number cannot be read now. {exception.Message}", exception);
        }
    }

    /// <summary>Takes the number from an account. The record stays, and tells the next holder's account who had the number.</summary>
    public Task RemoveAsync(SubscriberId id, CancellationToken cancellationToken) =>
        ChangeAsync(id, new SetNumber(string.Empty, FormerHolder: null), cancellationToken);

    private async Task GiveAsync(SubscriberId id, string number, Func<SetNumber, Task> storeAsync, SetNumber undo, CancellationToken cancellationToken)
    {
        try
        {
            if (await ReserveAsync(id, number, cancellationToken) is not { } change)
                return;
            await storeAsync(change);

            // The account has given up its old number, so a caller that has gone must not stop these steps.
            if (await records.TryPutFirstAsync(AccountName.OfNumber(number), id, record => record.BeginsWith(id), CancellationToken.None))
                return;
            await ChangeAsync(id, undo, CancellationToken.None);
            throw new InvalidException(
                InvalidReason.NotDeleted, $"Another account got the number {number} at the same time. The account {id} exists without it.");
        }
        catch (ReplicationException exception)
        {
            throw new UnavailableException($"The record of the number cannot be changed now. Repeat the request. {exception.Message}", exception);
        }
    }

    private static UnavailableException Contended(string number) => new($"Another request is changing the number {number}. Try again.");

    // Steps 1 and 2. Returns null if the account has the number already.
    private async Task<SetNumber?> ReserveAsync(SubscriberId id, string number, CancellationToken cancellationToken)
    {
        var name = AccountName.OfNumber(number);
        for (var attempt = 0; attempt < MaximumAttempts; attempt++)
        {
            var record = await records.ReadAsync(name, cancellationToken);
            var holder = await client.FindByNumberAsync(SubscriberId.Parse(number), cancellationToken);
            if (holder?.Id == id)
                return null;
            if (holder is { DeletedAt: null })
                throw Taken(number, holder.Id);
            if (holder is not null)
                await ChangeAsync(holder.Id, new SetRecycled(true), cancellationToken);
            var former = holder ?? await FindFormerHolderAsync(id, number, record, cancellationToken);
            if (await records.TryPutFirstAsync(name, id, current => current.Version == record.Version, cancellationToken))
                return new SetNumber(number, former?.SignIn?.ProviderIdentity ?? former?.FormerHolder);
        }

        throw Contended(number);
    }

    private async Task<SubscriberInfo?> FindFormerHolderAsync(SubscriberId id, string number, NameRecord record, CancellationToken cancellationToken)
    {
        foreach (var other in record.Accounts.Where(other => other != id))
        {
            // An interrupted request may have left an account that never existed.
            if (await client.Operator.FindAsync(other, ReadConsistency.Linearizable, cancellationToken) is { } account)
                return account;
        }

        var search = await RecycledNumbers.SearchAsync(client, SubscriberId.Parse(number), cancellationToken);
        return search.Latest?.Id == id ? null : search.Latest;
    }

    private Task<int> ChangeAsync(SubscriberId id, AccountChange change, CancellationToken cancellationToken) =>
        client.Operator.Subscriber(id).Access.ChangeAccountAsync(_requestIds.Next(), change, cancellationToken);
}
