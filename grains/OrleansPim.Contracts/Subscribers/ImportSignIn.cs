namespace OrleansPim.Contracts.Subscribers;

/// <summary>Marks a password check as made for a person or an import, and not for a device that syncs.</summary>
/// <remarks>
/// An account that is on hold for <see cref="HeldReason.TotalLoss"/> accepts only such checks. So a front end that does not know of the hold serves no
/// device. The mark is sent in the request context. Thread-safe.
/// </remarks>
public static class ImportSignIn
{
    private const string Key = "pim.import-sign-in";

    /// <summary>Gets a value indicating whether the current call is marked.</summary>
    public static bool IsAnnounced => RequestContext.Get(Key) is true;

    /// <summary>Marks all later calls of the calling <see langword="async"/> method, until that method returns.</summary>
    public static void Announce() => RequestContext.Set(Key, true);
}
