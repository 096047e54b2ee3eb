using System.Globalization;

namespace OrleansPim.Client;

/// <summary>Finds the account that a phone number belongs to, for a carrier that uses numbers as subscriber ids.</summary>
/// <remarks>
/// An id is never reused. The first owner of a number has the number as id, the second one <c>NUMBER.2</c>, and so on. Each has a ledger of its own, so
/// nothing of one owner can reach the next.
/// </remarks>
public static class RecycledNumbers
{
    // A full restore does not bring back erased accounts, so the search goes on behind a few unknown ids.
    private const int LongestGap = 4;

    /// <summary>Finds the latest owner of a number. Use it wherever a number from outside, such as a token's claim, selects an account.</summary>
    /// <param name="client">The client.</param>
    /// <param name="number">The id of the number's first owner.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The account, which may be suspended or deleted; <see langword="null"/> if the number has none.</returns>
    /// <exception cref="PimException">An account cannot be read now.</exception>
    public static async Task<SubscriberInfo?> FindByNumberAsync(this PimClient client, SubscriberId number, CancellationToken cancellationToken) =>
        (await SearchAsync(client, number, cancellationToken).ConfigureAwait(false)).Owner;

    /// <summary>Returns the number of an account.</summary>
    internal static SubscriberId NumberOf(SubscriberInfo account) =>
        account.Id.Value.EndsWith(Suffix(account.Generation), StringComparison.Ordinal) && account.Generation > 1
            ? SubscriberId.Parse(account.Id.Value[..^Suffix(account.Generation).Length])
            : account.Id;

    /// <summary>Returns the id of one of a number's owners, which may be too long to be valid.</summary>
    internal static string IdOf(SubscriberId number, int generation) => generation == 1 ? number.Value : number.Value + Suffix(generation);

    /// <summary>Returns the number's owner, and the generation that a new owner gets if there is none.</summary>
    internal static async Task<(SubscriberInfo? Owner, int Next)> SearchAsync(PimClient client, SubscriberId number, CancellationToken cancellationToken)
    {
        var next = 1;
        for (var generation = 1; generation <= next + LongestGap && SubscriberId.TryParse(IdOf(number, generation), out var id); generation++)
        {
            if (await TryReadAsync(client, id, cancellationToken).ConfigureAwait(false) is not { } account)
                continue;

            // An unrelated account may happen to have such an id.
            if (!account.IsRecycled && (generation == 1 || account.Generation == generation))
                return (account, generation);
            next = generation + 1;
        }

        return (null, next);
    }

    private static string Suffix(int generation) => string.Create(CultureInfo.InvariantCulture, $".{generation}");

    private static async Task<SubscriberInfo?> TryReadAsync(PimClient client, SubscriberId id, CancellationToken cancellationToken)
    {
        try
        {
            return await client.Subscriber(id).GetInfoAsync(ReadConsistency.Linearizable, cancellationToken).ConfigureAwait(false);
        }
        catch (InvalidException exception) when (exception.Reason == InvalidReason.UnknownSubscriber)
        {
            return null;
        }
    }
}
