namespace OrleansPim.Outbound.Scheduling;

/// <summary>Takes a kind of mail in the reply mailbox that is not a guest's response. Every registered handler is asked before a mail counts as one.</summary>
internal interface IMailboxHandler
{
    /// <summary>Processes a mail, and must have the same effect if it gets the mail again. An exception postpones the mail.</summary>
    /// <returns>What becomes of the mail; <see langword="null"/> if it is not for this handler.</returns>
    Task<ReplyResult?> TryHandleAsync(MailboxMail mail, CancellationToken cancellationToken);
}
