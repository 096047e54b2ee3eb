using Orleans.Concurrency;

namespace OrleansPim.Contracts.Subscribers;

/// <summary>Reads the records by which a number, a confirmed address or a provider's subject points to accounts. The grain key is 0.</summary>
[Alias("pim.INameDirectoryGrain")]
internal interface INameDirectoryGrain : IGrainWithIntegerKey
{
    /// <summary>Returns the accounts in a name's record. The caller must check in each account that it still has the name.</summary>
    /// <exception cref="UnavailableException">The record cannot be read now.</exception>
    [Alias("Find"), AlwaysInterleave]
    Task<NameCandidates> FindAsync(AccountName name, CancellationToken cancellationToken);
}

/// <summary>The accounts in a name's record.</summary>
/// <param name="Accounts">The newest first. Only the first can have a number; the others are its former holders.</param>
/// <param name="IsComplete">Whether the records reflect all accounts. Otherwise another account may have the name.</param>
[GenerateSerializer, Immutable, Alias("pim.NameCandidates")]
internal sealed record NameCandidates([property: Id(0)] IReadOnlyList<SubscriberId> Accounts, [property: Id(1)] bool IsComplete)
{
    /// <summary>The accounts that a running rebuild has read, and its time left, for a message; otherwise <see langword="null"/>.</summary>
    [Id(2)]
    public string? Progress { get; init; }
}
