namespace OrleansPim.Client.Administration;

public sealed partial class AdministrationClient
{
    /// <summary>Permanently switches the deployment to the newest storage format. Refused while an older process is running. Safe to repeat.</summary>
    public Task<UpgradeReport> FinalizeUpgradeAsync(CancellationToken cancellationToken) =>
        SendAsync<UpgradeReport>(HttpMethod.Post, "admin/upgrade/finalization", cancellationToken);
}
