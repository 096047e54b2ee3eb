using System.Globalization;

namespace OrleansPim.Client;

/// <summary>Finds the account that a phone number belongs to: by its record, or else among the accounts that have the number as their id.</summary>
/// <remarks>
/// An id is never reused. The first owner of a number (generation 1) may have the number as id, its successor <c>NUMBER.2</c>, and so on. Such an account
/// needs no record, and has the number until it is recycled or gets another one.
/// </remarks>
internal static class RecycledNumbers
{
    // A full restore by version 0.6.0 omits erased accounts, which leaves gaps in the generations. The search continues past this many missing ids.
    private const int LongestGap = 4;

    /// <inheritdoc cref="PimOperatorClient.FindByNumberAsync"/>
    public static async Task<SubscriberInfo?> FindByNumberAsync(this PimClient client, SubscriberId number, CancellationToken cancellationToken)
    {
        var record = new NameCandidates([], IsComplete: true);
        if (PhoneNumbers.IsValid(number.Value))
            record = await client.FindNameAsync(AccountName.OfNumber(number.Value), cancellationToken).ConfigureAwait(false) ?? record;
        if (record.Accounts is [var first, ..] && await FindAsync(client, first, cancellationToken).ConfigureAwait(false) is { } holder && Has(holder, number))
            return holder;
        var search = await SearchAsync(client, number, cancellationToken).ConfigureAwait(false);
        if (!record.IsComplete && search.Owner is not { DeletedAt: null })
            throw Rebuilding(record);
        return search.Owner;
    }

    /// <summary>Whether an id is a phone number, which is written in digits alone.</summary>
    public static bool IsNumber(string id) => id.Length > 0 && id.All(char.IsAsciiDigit);

    /// <summary>Whether an id has the form that recycling gives to a later owner of a phone number.</summary>
    public static bool IsOfLaterOwner(SubscriberId id) => id.Value.Split('.') is [var number, var suffix] && IsNumber(number) && IsNumber(suffix);

    /// <summary>Returns the number of an account; without one, the id of the first generation. It is empty if that id is a number that was removed.</summary>
    public static string NumberOf(SubscriberInfo account)
    {
        var first = FirstIdOf(account).Value;
        return account.Number switch
        {
            { Length: > 0 } number => number,
            "" when IsNumber(first) => string.Empty,
            _ => first,
        };
    }

    /// <summary>Whether an account's id derives from a number that the account has given up.</summary>
    public static bool HasLeftItsNumber(SubscriberInfo account) => IsNumber(FirstIdOf(account).Value) && NumberOf(account) != FirstIdOf(account).Value;

    /// <summary>Whether an account's id is a user name, or derives from it by recycling.</summary>
    public static bool HasIdOf(SubscriberInfo account, SubscriberId name) => account.Id == name || FirstIdOf(account) == name;

    /// <summary>Returns the id of one of a number's owners, which may be too long to be valid.</summary>
    public static string IdOf(SubscriberId number, int generation) => generation == 1 ? number.Value : number.Value + Suffix(generation);

    /// <summary>Searches the accounts whose ids derive from a number, or from another user name.</summary>
    public static async Task<GenerationSearch> SearchAsync(PimClient client, SubscriberId number, CancellationToken cancellationToken)
    {
        var found = new GenerationSearch(Owner: null, Latest: null, Next: 1);
        for (var generation = 1; generation <= found.Next + LongestGap && SubscriberId.TryParse(IdOf(number, generation), out var id); generation++)
        {
            if (await FindAsync(client, id, cancellationToken).ConfigureAwait(false) is not { } account)
                continue;
            found = found with { Next = generation + 1 };

            // An unrelated account may happen to have such an id.
            if (generation > 1 && account.Generation != generation)
                continue;

            // A deleted account may have reclaimed its number from a later deleted one, even if a recovery has lost that entry of the later one.
            var hasNumber = Has(account, number);
            var mayDisplace = hasNumber && account.DeletedAt is null;
            if (found.Owner is { IsErased: false } && !mayDisplace)
                continue;
            found = found with { Owner = hasNumber ? account : null, Latest = account };

            // The vault does not know whether a permanently deleted account was recycled, so a later one goes first.
            if (found.Owner is { DeletedAt: null })
                break;
        }

        return found;
    }

    /// <summary>Returns the accounts that may have had a number. The one whose id is the number may not exist.</summary>
    /// <exception cref="UnavailableException">The records are being rebuilt.</exception>
    public static async Task<List<SubscriberId>> FindHoldersAsync(this PimClient client, string number, CancellationToken cancellationToken)
    {
        if (!PhoneNumbers.IsValid(number))
            return [];
        var record = await client.FindNameAsync(AccountName.OfNumber(number), cancellationToken).ConfigureAwait(false);
        return record is { IsComplete: false } ? throw Rebuilding(record) : [.. (record?.Accounts ?? []).Union([SubscriberId.Parse(number)])];
    }

    /// <summary>Whether an earlier generation of an account, or another account that has had its number, is linked to an identity.</summary>
    /// <exception cref="UnavailableException">The records are being rebuilt, so the number may belong to another account.</exception>
    public static async Task<bool> IsFormerOwnerAsync(this PimClient client, SubscriberInfo account, Guid identity, CancellationToken cancellationToken)
    {
        var holders = await client.FindHoldersAsync(NumberOf(account), cancellationToken).ConfigureAwait(false);
        if (account.AdmitsFormerHolder)
            return false;
        var generations = Enumerable.Range(1, Math.Max(0, account.Generation - 1)).Select(one => SubscriberId.Parse(IdOf(FirstIdOf(account), one)));
        foreach (var id in generations.Union(holders).Where(id => id != account.Id))
        {
            var former = await FindAsync(client, id, cancellationToken).ConfigureAwait(false);
            if (former?.SignIn?.ProviderIdentity == identity)
                return true;
        }

        return false;
    }

    private static UnavailableException Rebuilding(NameCandidates record)
    {
        var progress = record.Progress is null ? string.Empty : $" Accounts read: {record.Progress}.";
        return new UnavailableException($"The records of phone numbers are not yet rebuilt after a recovery. Try again later.{progress}");
    }

    // An account with a number of its own keeps its user name when that number is recycled.
    private static bool Has(SubscriberInfo account, SubscriberId name) =>
        IsNumber(name.Value) ? !account.IsRecycled && NumberOf(account) == name.Value : !account.IsRecycled || account.Number is { Length: > 0 };

    private static SubscriberId FirstIdOf(SubscriberInfo account) =>
        account.Id.Value.EndsWith(Suffix(account.Generation), StringComparison.Ordinal) && account.Generation > 1
            ? SubscriberId.Parse(account.Id.Value[..^Suffix(account.Generation).Length])
            : account.Id;

    private static Task<SubscriberInfo?> FindAsync(PimClient client, SubscriberId id, CancellationToken cancellationToken) =>
        client.Operator.FindAsync(id, ReadConsistency.Linearizable, cancellationToken);

    private static string Suffix(int generation) => string.Create(CultureInfo.InvariantCulture, $".{generation}");
}

/// <summary>What the accounts whose ids derive from a number say about it.</summary>
/// <param name="Owner">The one that has the number; <see langword="null"/> if none has.</param>
/// <param name="Latest">The latest one that was found.</param>
/// <param name="Next">The generation after those that were found.</param>
internal sealed record GenerationSearch(SubscriberInfo? Owner, SubscriberInfo? Latest, int Next);
