using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.Dav.Sharing;

/// <summary>Says to a client why nothing was shared.</summary>
internal static class ShareRefusals
{
    /// <summary>A user name as somebody has typed it.</summary>
    /// <returns><see langword="null"/> if nobody can have it.</returns>
    public static SubscriberId? FindPerson(string? typed) => SubscriberId.TryParse(typed?.Trim().ToLowerInvariant(), out var person) ? person : null;

    /// <exception cref="HttpRefusal">Nobody can have that name.</exception>
    public static SubscriberId ReadPerson(string? typed) =>
        FindPerson(typed) ?? throw HttpRefusal.BadRequest("Enter the user name or the confirmed email address of the other person.");

    public static HttpRefusal Translate(RefusalReason refusal) => refusal switch
    {
        RefusalReason.LimitReached => new HttpRefusal(StatusCodes.Status507InsufficientStorage,
            $"A subscriber is limited to {SharingInfo.MaximumGrants} shares, or fewer with very long names. Remove some shares first."),
        RefusalReason.UpgradePending => new HttpRefusal(StatusCodes.Status503ServiceUnavailable,
            "Editing without private events is unavailable until the service is upgraded. Try again later, or share the calendar read-only."),
        _ => HttpRefusal.NotFound(),
    };
}
