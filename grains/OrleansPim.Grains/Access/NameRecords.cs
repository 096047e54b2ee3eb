using System.Text;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Grains.Access;

/// <summary>The registers by which names point to accounts: one for each number, confirmed address and provider's subject.</summary>
/// <remarks>
/// A record only proposes accounts. A name reaches one of them only if that account's ledger has the name too (rule N1). So a record is written before the
/// ledger, is never cleaned up, and is rebuilt from the ledgers after a restore. The vault backs a name up as part of its account. Thread-safe.
/// </remarks>
internal sealed class NameRecords(LedgerSettings settings)
{
    /// <summary>The most accounts of one record. A family may share an address, and a person may have several accounts.</summary>
    public const int MaximumAccounts = 20;

    private const int MaximumAttempts = 5;

    /// <summary>The register of a name.</summary>
    public static RegisterName RegisterOf(AccountName name) => new(new BlobKey($"{BlobCatalog.NamePrefix}{name.Kind}/{name.Hash}"));

    /// <summary>The name of an account's confirmed address; <see langword="null"/> if it has none.</summary>
    public static AccountName? FindAddress(SubscriberState state) =>
        StoredProfiles.Of(state).Email is { } address && MailedLinks.FindConfirmer(state) is not null ? AccountName.OfAddress(address) : null;

    /// <summary>The name of the identity that an account is linked to; <see langword="null"/> if there is none.</summary>
    public static AccountName? FindIdentity(SubscriberState state) =>
        state.Access().Provider is { Subject.Length: 16 } link ? AccountName.OfIdentity(new Guid(link.Subject.Span)) : null;

    /// <summary>Reads a record linearizably.</summary>
    /// <exception cref="ReplicationException">It cannot be read now.</exception>
    public async Task<NameRecord> ReadAsync(AccountName name, CancellationToken cancellationToken)
    {
        await using var register = settings.NewRegister(RegisterOf(name));
        return Parse(await register.ReadAsync(cancellationToken));
    }

    /// <summary>Adds an account to the record of an address or a subject. Beyond <see cref="MaximumAccounts"/>, the oldest one leaves.</summary>
    /// <exception cref="ReplicationException">The record may or may not have the account.</exception>
    public async Task AddAsync(AccountName name, SubscriberId account, CancellationToken cancellationToken)
    {
        await RepairAsync(name, account, cancellationToken);
        await TryPutFirstAsync(name, account, record => !record.Accounts.Contains(account), cancellationToken);
    }

    /// <summary>Replaces a record that no quorum has intact by one with a single account. That reaches nobody whose ledger lacks the name.</summary>
    /// <exception cref="ReplicationException">The regions failed.</exception>
    public async Task RepairAsync(AccountName name, SubscriberId account, CancellationToken cancellationToken)
    {
        try
        {
            await ReadAsync(name, cancellationToken);
        }
        catch (CorruptReplicasException exception) when (!exception.IsTooNew)
        {
            await using var register = settings.NewRegister(RegisterOf(name));
            await register.AcquireAfterLossAsync(cancellationToken);
            await register.WriteAsync(Encoding.ASCII.GetBytes(account.Value), settings.Ids.NextId(), cancellationToken);
            await register.FlushAsync(settings.RegisterOptions.ReplicaTimeout);
        }
    }

    /// <summary>Writes an account to the front of a record, if a condition holds. The version rises even if the account was first already.</summary>
    /// <returns>Whether the condition held.</returns>
    /// <exception cref="ReplicationException">The record may or may not have changed.</exception>
    public async Task<bool> TryPutFirstAsync(AccountName name, SubscriberId account, Predicate<NameRecord> condition, CancellationToken cancellationToken)
    {
        await using var register = settings.NewRegister(RegisterOf(name));
        var update = new RegisterUpdate(register, settings.Ids, new UpdateLoop(MaximumAttempts));
        var isWritten = await update.ChangeAsync(Change, cancellationToken);
        await register.FlushAsync(settings.RegisterOptions.ReplicaTimeout);
        return isWritten;

        (byte[]? Payload, bool Result) Change(CurrentValue current)
        {
            var record = Parse(current.Value);
            if (!condition(record))
                return (null, false);
            var others = record.Accounts.Where(other => other != account);
            var accounts = others.Prepend(account).Take(MaximumAccounts);
            return (Encoding.ASCII.GetBytes(string.Join('\n', accounts)), true);
        }
    }

    private static NameRecord Parse(RegisterValue? value)
    {
        if (value is null)
            return new NameRecord([], Version: 0);
        var accounts = new List<SubscriberId>();
        foreach (var line in Encoding.ASCII.GetString(value.Payload.Span).Split('\n'))
        {
            if (!SubscriberId.TryParse(line, out var account))
                throw new CorruptReplicasException("The record of a name cannot be parsed.");
            accounts.Add(account);
        }

        return new NameRecord(accounts, value.Version);
    }
}

/// <summary>The value of a name's register.</summary>
/// <param name="Accounts">The accounts, the newest first.</param>
/// <param name="Version">The register's version; 0 if it was never written.</param>
internal sealed record NameRecord(IReadOnlyList<SubscriberId> Accounts, long Version)
{
    /// <summary>Whether an account is the first, which alone can have a number.</summary>
    public bool BeginsWith(SubscriberId account) => Accounts.Count > 0 && Accounts[0] == account;
}
