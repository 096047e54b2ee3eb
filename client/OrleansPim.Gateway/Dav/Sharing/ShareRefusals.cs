using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.Dav.Sharing;

/// <summary>Validates the recipient's name, and translates a refused share into an HTTP error.</summary>
internal static class ShareRefusals
{
    /// <summary>Parses a typed user name or phone number, ignoring case, surrounding white space and the number's formatting.</summary>
    /// <returns><see langword="null"/> if it is not a valid user name.</returns>
    public static SubscriberId? FindPerson(string? typed)
    {
        var name = PhoneNumbers.ToName(typed?.Trim().ToLowerInvariant() ?? string.Empty);
        return SubscriberId.TryParse(name, out var person) ? person : null;
    }

    /// <exception cref="HttpRefusal">The text is not a valid user name.</exception>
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
