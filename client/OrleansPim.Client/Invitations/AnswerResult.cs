namespace OrleansPim.Client.Invitations;

/// <summary>The result of answering an invitation.</summary>
/// <param name="Change">The result of the commit. A missing event or invitation is refused with <see cref="RefusalReason.ItemMissing"/>.</param>
/// <param name="Name">The event in the calendar; <see langword="null"/> after a refusal, and for a stranger's invitation that was declined.</param>
public sealed record AnswerResult(ChangeResult Change, ItemName? Name);
