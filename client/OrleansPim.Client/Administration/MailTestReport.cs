namespace OrleansPim.Client.Administration;

/// <summary>The result of a test mail.</summary>
/// <param name="Server">The mail server in the node's settings.</param>
/// <param name="Sent">Whether the server accepted the mail.</param>
/// <param name="Failure">The cause, if it did not.</param>
public sealed record MailTestReport(string Server, bool Sent, string? Failure);
