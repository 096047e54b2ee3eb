namespace OrleansPim.Client;

/// <summary>Sorts the library's exceptions and refusals by what a front end must do.</summary>
public static class PimOutcomes
{
    /// <summary>Returns what to tell the phone; <see langword="null"/> if the exception is no <see cref="PimException"/>.</summary>
    public static PimFailureKind? KindOf(Exception exception) => exception switch
    {
        InvalidException { Reason: InvalidReason.CredentialRevoked } => PimFailureKind.SignedOut,
        InvalidException { Reason: InvalidReason.NotAuthorized } => PimFailureKind.NotAllowed,
        InvalidException { Reason: InvalidReason.PositionExpired or InvalidReason.Position } => PimFailureKind.PositionExpired,
        InvalidException { Reason: InvalidReason.TooLarge } => PimFailureKind.TooLarge,
        InvalidException { Reason: InvalidReason.AccountSuspended or InvalidReason.UploadLimit } => PimFailureKind.Paused,
        InvalidException { Reason: InvalidReason.ContentMissing or InvalidReason.RateLimited or InvalidReason.HistoryReadLimit } => PimFailureKind.Unavailable,
        InvalidException => PimFailureKind.Invalid,
        PimException => PimFailureKind.Unavailable,
        _ => null,
    };

    /// <summary>Returns why the account has refused a call; <see langword="null"/> for any other failure, such as an outage.</summary>
    public static AccountRefusal? RefusalOf(Exception exception) => exception switch
    {
        UnavailableException { AwaitsData: true } => AccountRefusal.AwaitsData,
        UnavailableException { IsOnHold: true } => AccountRefusal.OnHold,
        UnavailableException { IsListingPaused: true } => AccountRefusal.ListingsPaused,
        UnavailableException { IsSharePaused: true } => AccountRefusal.SharePaused,
        InvalidException { Reason: InvalidReason.AccountSuspended } => AccountRefusal.AccountSuspended,
        InvalidException { Reason: InvalidReason.AccountDeleted } => AccountRefusal.AccountDeleted,
        { InnerException: { } cause } => RefusalOf(cause),
        _ => null,
    };

    /// <summary>Returns all reasons for which an account refuses devices, the widest first. It asks the owners of the account's shares too.</summary>
    /// <param name="subscriber">A client of the account.</param>
    /// <param name="info">The account. Reading it throws for <see cref="AccountRefusal.OnHold"/>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    internal static async Task<IReadOnlyList<AccountRefusal>> FindRefusalsAsync(
        SubscriberClient subscriber, SubscriberInfo info, CancellationToken cancellationToken)
    {
        if (info.DeletedAt is not null)
            return [AccountRefusal.AccountDeleted];
        var refusals = new List<AccountRefusal>();
        if (info.Suspension is not null)
            refusals.Add(AccountRefusal.AccountSuspended);
        if (info.AwaitsData)
            refusals.Add(AccountRefusal.AwaitsData);
        if (info.ListingPause is not null)
            refusals.Add(AccountRefusal.ListingsPaused);
        if (await subscriber.Shares.IsAnyPausedAsync(info, cancellationToken).ConfigureAwait(false))
            refusals.Add(AccountRefusal.SharePaused);
        return refusals;
    }

    /// <summary>Returns whether a change was refused because the item is not as its condition requires, for example after another device's edit.</summary>
    public static bool HasFailedPrecondition(this ChangeResult result) => result.Refusal?.Reason == RefusalReason.PreconditionFailed;
}
