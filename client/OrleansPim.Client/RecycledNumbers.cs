using System.Globalization;

namespace OrleansPim.Client;

/// <summary>Finds the account that a phone number belongs to, for a carrier that uses numbers as subscriber ids.</summary>
/// <remarks>
/// An id is never reused. The first owner of a number (generation 1) has the number as id, the second one <c>NUMBER.2</c>, and so on. Each has a
/// separate ledger, so no data of one owner can reach the next.
/// </remarks>
internal static class RecycledNumbers
{
    // A full restore omits erased accounts, which leaves gaps in the generations. The search continues past this many missing ids.
    private const int LongestGap = 4;

    /// <inheritdoc cref="PimOperatorClient.FindByNumberAsync"/>
    public static async Task<SubscriberInfo?> FindByNumberAsync(this PimClient client, SubscriberId number, CancellationToken cancellationToken) =>
        (await SearchAsync(client, number, cancellationToken).ConfigureAwait(false)).Owner;

    /// <summary>Whether an id is a phone number, which is written in digits alone.</summary>
    public static bool IsNumber(string id) => id.Length > 0 && id.All(char.IsAsciiDigit);

    /// <summary>Whether an id has the form that recycling gives to a later owner of a phone number.</summary>
    public static bool IsOfLaterOwner(SubscriberId id) => id.Value.Split('.') is [var number, var suffix] && IsNumber(number) && IsNumber(suffix);

    /// <summary>Returns the number of an account.</summary>
    public static SubscriberId NumberOf(SubscriberInfo account) =>
        account.Id.Value.EndsWith(Suffix(account.Generation), StringComparison.Ordinal) && account.Generation > 1
            ? SubscriberId.Parse(account.Id.Value[..^Suffix(account.Generation).Length])
            : account.Id;

    /// <summary>Returns the id of one of a number's owners, which may be too long to be valid.</summary>
    public static string IdOf(SubscriberId number, int generation) => generation == 1 ? number.Value : number.Value + Suffix(generation);

    /// <summary>Returns the number's owner, and the generation that a new owner gets if there is none.</summary>
    public static async Task<(SubscriberInfo? Owner, int Next)> SearchAsync(PimClient client, SubscriberId number, CancellationToken cancellationToken)
    {
        var next = 1;
        for (var generation = 1; generation <= next + LongestGap && SubscriberId.TryParse(IdOf(number, generation), out var id); generation++)
        {
            if (await client.Operator.FindAsync(id, ReadConsistency.Linearizable, cancellationToken).ConfigureAwait(false) is not { } account)
                continue;

            // An unrelated account may happen to have such an id.
            if (!account.IsRecycled && (generation == 1 || account.Generation == generation))
                return (account, generation);
            next = generation + 1;
        }

        return (null, next);
    }

    /// <summary>Whether an earlier owner of an account's number is linked to an identity.</summary>
    public static async Task<bool> IsFormerOwnerAsync(this PimClient client, SubscriberInfo account, Guid identity, CancellationToken cancellationToken)
    {
        for (var generation = 1; generation < account.Generation; generation++)
        {
            var id = SubscriberId.Parse(IdOf(NumberOf(account), generation));
            var former = await client.Operator.FindAsync(id, ReadConsistency.Linearizable, cancellationToken).ConfigureAwait(false);
            if (former?.SignIn?.ProviderIdentity == identity)
                return true;
        }

        return false;
    }

    private static string Suffix(int generation) => string.Create(CultureInfo.InvariantCulture, $".{generation}");
}
