namespace OrleansPim.Contracts.Subscribers;

/// <summary>An account's phone number, and the text that its profile has for it.</summary>
/// <remarks>The number decides who signs in and receives shares. The profile only spells it, but stored data may have another number there.</remarks>
/// <param name="Number">The digits of the number; <see langword="null"/> if the account has none.</param>
/// <param name="Written">The profile's <see cref="SubscriberProfile.Phone"/>.</param>
internal readonly record struct AccountPhone(string? Number, string? Written)
{
    /// <summary>The profile's number if it differs from the account's; otherwise <see langword="null"/>.</summary>
    public string? Other => Number is null || Written is null || PhoneNotation.AreSame(Number, Written) ? null : Written;

    /// <summary>The profile's phone if nobody signs in with it. A change of the number overwrites it.</summary>
    public string? Unassigned => Number is null ? Written : Other;

    /// <summary>The number that people see: the account's, as the profile spells it. For an account without one, it is the profile's.</summary>
    public string? Shown => Number is not null && (Written is null || Other is not null) ? $"+{Number}" : Written;

    public static AccountPhone Of(SubscriberInfo account) =>
        new(account.IsRecycled ? null : NumberOf(account.Id, account.Generation, account.Number), account.Profile?.Phone);

    /// <summary>Returns the number of an account that is not recycled: the stored one, or else the one from which its id derives.</summary>
    public static string? NumberOf(SubscriberId id, int generation, string? stored)
    {
        var firstId = generation > 1 ? id.Value[..Math.Max(0, id.Value.LastIndexOf('.'))] : id.Value;
        var number = stored ?? firstId;
        return PhoneNumbers.IsValid(number) ? number : null;
    }

    /// <summary>Refuses an edit of the profile that would give the account a second number. A stored second number may stay.</summary>
    /// <exception cref="InvalidException">The edit does so.</exception>
    public void CheckEdit(string? edited)
    {
        if (edited == Written || (this with { Written = edited }).Other is null)
            return;
        throw new InvalidException(
            InvalidReason.Profile,
            "The profile's phone differs from the account's number. To change the number, use pim subscriber number, or PUT the account's /number.");
    }
}
