namespace OrleansPim.Outbound.Mail;

/// <summary>
/// The exception that is thrown when the mail server has not confirmed that it accepted a message. The text states the cause and identifies no person.
/// </summary>
public sealed class MailException(string message, Exception? innerException = null) : Exception(message, innerException)
{
    /// <summary>Gets whether the server has certainly not accepted the message and may accept it later, as after a 4xx response.</summary>
    public bool IsTemporary { get; init; }

    /// <summary>Gets the text of the server's refusal, if any. It may contain the recipient's address, so do not log it.</summary>
    public string? ServerResponse { get; init; }

    /// <summary>Whether the recipient's address needs SMTPUTF8 (RFC 6531), which the server lacks.</summary>
    internal bool IsRecipientUnsupported { get; init; }

    /// <summary>Whether the transfer of the message had begun, and the server gave no final response.</summary>
    internal bool IsInDoubt { get; init; }
}
