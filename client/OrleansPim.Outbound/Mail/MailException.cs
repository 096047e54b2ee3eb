namespace OrleansPim.Gateway.Mail;

/// <summary>The server has not said that it took a message. The text names the cause, and no person.</summary>
public sealed class MailException(string message, Exception? innerException = null) : Exception(message, innerException);
