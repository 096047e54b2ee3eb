namespace OrleansPim.Client;

/// <summary>Finds the subscribers for whom a confirmed e-mail address stands in place of a user name.</summary>
/// <remarks>
/// The address's record only proposes candidates, and each candidate's own ledger decides. A user name always means its own account, so no subscriber can take
/// over another one's name by confirming it as an address.
/// </remarks>
internal static class ConfirmedAddresses
{
    /// <summary>How long the grain answers a repeated account recovery with the same password.</summary>
    private static readonly TimeSpan RepeatWindow = TimeSpan.FromMinutes(10);

    /// <summary>Whether an account recovery can still be retried. A recovery makes the address unconfirmed, but its retry must find the account.</summary>
    public static bool WasJustRecovered(SubscriberInfo info, DateTimeOffset now) =>
        info.Devices.Any(device => device.Kind == DeviceKind.Account && now - device.CreatedAt < RepeatWindow);

    /// <summary>Whether a text can be an address.</summary>
    public static bool IsAddress(string text) => text.Length <= SubscriberProfile.MaximumLength && text.Contains('@', StringComparison.Ordinal);

    /// <summary>Returns the subscribers who have confirmed an address; none if it is a user name.</summary>
    /// <param name="client">The client.</param>
    /// <param name="address">The text, in lower case.</param>
    /// <param name="wasConfirmed">Selects accounts that count although their address is not confirmed now; <see langword="null"/> for none.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public static async Task<AddressOwners> FindOwnersAsync(
        this PimClient client, string address, Func<SubscriberInfo, bool>? wasConfirmed, CancellationToken cancellationToken)
    {
        EmailCandidates candidates;
        try
        {
            if (!IsAddress(address)
                || (SubscriberId.TryParse(address, out var name) && await FindInfoAsync(client, name, cancellationToken).ConfigureAwait(false) is not null))
            {
                return new AddressOwners([], Failure: null);
            }

            candidates = await FindCandidatesAsync(client, address, cancellationToken).ConfigureAwait(false);
        }
        catch (PimException exception) when (exception is not InvalidException)
        {
            return new AddressOwners([], exception);
        }

        var found = new List<SubscriberId>();
        PimException? failure = null;
        foreach (var candidate in candidates.Subscribers)
        {
            try
            {
                if (await FindInfoAsync(client, candidate, cancellationToken).ConfigureAwait(false) is { } info
                    && address.Equals(info.Profile?.Email, StringComparison.OrdinalIgnoreCase)
                    && (info.SignIn is { IsEmailConfirmed: true } || wasConfirmed?.Invoke(info) == true))
                {
                    found.Add(candidate);
                }
            }
            catch (PimException exception) when (exception is not InvalidException)
            {
                failure = exception;
            }
        }

        return failure is null && !candidates.IsComplete
            ? new AddressOwners(found, new UnavailableException("The directory of email addresses is incomplete or outdated.")) { AreCandidatesRead = true }
            : new AddressOwners(found, failure);
    }

    /// <summary>Returns the only subscriber who has confirmed an address; <see langword="null"/> if there are none or several, or it is a user name.</summary>
    /// <param name="client">The client.</param>
    /// <param name="address">The text, in lower case.</param>
    /// <param name="isOwn">
    /// Whether the caller has proved to own the address. If so, an incomplete directory fails the call only when no owner was found. For other callers
    /// it always fails, because the difference would reveal that the address is in use.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="PimException">The directory or a candidate cannot be read.</exception>
    public static async Task<SubscriberId?> FindOnlyOwnerAsync(this PimClient client, string address, bool isOwn, CancellationToken cancellationToken)
    {
        var owners = await client.FindOwnersAsync(address, wasConfirmed: null, cancellationToken).ConfigureAwait(false);
        if (owners.Failure is { } failure && !(isOwn && owners is { AreCandidatesRead: true, Found.Count: > 0 }))
            throw failure;
        return owners.Found is [var only] ? only : null;
    }

    // Until the records are built, after an upgrade or a recovery, the index of all profiles stands in.
    private static async Task<EmailCandidates> FindCandidatesAsync(PimClient client, string address, CancellationToken cancellationToken)
    {
        var record = await client.FindNameAsync(AccountName.OfAddress(address), cancellationToken).ConfigureAwait(false);
        if (record is { IsComplete: true })
            return new EmailCandidates(record.Accounts, IsComplete: true);
        var indexed = await client.FindCandidatesAsync(address, cancellationToken).ConfigureAwait(false);
        return indexed with { Subscribers = [.. indexed.Subscribers.Union(record?.Accounts ?? [])] };
    }

    private static Task<SubscriberInfo?> FindInfoAsync(PimClient client, SubscriberId id, CancellationToken cancellationToken) =>
        client.Operator.FindAsync(id, ReadConsistency.Bounded, cancellationToken);
}

/// <summary>The subscribers who have confirmed an address.</summary>
/// <param name="Found">The subscribers that were found.</param>
/// <param name="Failure">Why the list may be incomplete; <see langword="null"/> if it is complete.</param>
internal sealed record AddressOwners(IReadOnlyList<SubscriberId> Found, PimException? Failure)
{
    /// <summary>Whether the failure is only that the directory may lack some subscribers.</summary>
    public bool AreCandidatesRead { get; init; }
}
