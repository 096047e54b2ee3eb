namespace OrleansPim.Client.Fields;

/// <summary>The organizer or a guest of an event.</summary>
/// <param name="Name">The name, or an empty string.</param>
/// <param name="Address">Usually an e-mail address.</param>
/// <param name="Answer">The answer of a guest.</param>
public sealed record EventPerson(string Name, string Address, InvitationAnswer Answer);
