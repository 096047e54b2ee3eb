namespace OrleansPim.Client;

/// <summary>The invitation that a <see cref="GuestToken"/> names.</summary>
/// <param name="Organizer">The subscriber who issued the token, and who records the response.</param>
/// <param name="Invitation">What the guest may see.</param>
public sealed record FoundInvitation(SubscriberId Organizer, GuestInvitation Invitation);
