namespace OrleansPim.Client.Administration;

public sealed partial class AdministrationClient
{
    /// <summary>Sends one test mail with the node's settings, without retries. Takes up to 30 s. Refused if the node has no mail server.</summary>
    public Task<MailTestReport> SendTestMailAsync(string to, CancellationToken cancellationToken) =>
        SendAsync<MailTestReport>(HttpMethod.Post, $"admin/mail/test?to={Uri.EscapeDataString(to)}", cancellationToken);
}
