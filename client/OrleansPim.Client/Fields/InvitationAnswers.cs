namespace OrleansPim.Client.Fields;

/// <summary>Converts between <see cref="InvitationAnswer"/> and <c>PARTSTAT</c> (RFC 5545 section 3.2.12).</summary>
internal static class InvitationAnswers
{
    /// <param name="status">In capitals. An unknown one counts as no answer.</param>
    public static InvitationAnswer Of(string status) => status switch
    {
        "ACCEPTED" => InvitationAnswer.Accepted,
        "TENTATIVE" => InvitationAnswer.Tentative,
        "DECLINED" => InvitationAnswer.Declined,
        "DELEGATED" => InvitationAnswer.Delegated,
        _ => InvitationAnswer.NeedsAction,
    };

    /// <exception cref="InvalidException">A guest cannot give this answer.</exception>
    public static string StatusOf(InvitationAnswer answer) => answer is InvitationAnswer.Accepted or InvitationAnswer.Tentative or InvitationAnswer.Declined
        ? answer.ToString().ToUpperInvariant()
        : throw new InvalidException(InvalidReason.Argument, "The answer must be accepted, tentative or declined.");
}
