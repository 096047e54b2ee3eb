namespace OrleansPim.Gateway.Mail;

/// <summary>
/// The exception that is thrown when the mail server has not confirmed that it accepted a message. The text states the cause and identifies no person.
/// </summary>
public sealed class MailException(string message, Exception? innerException = null) : Exception(message, innerException);
