namespace OrleansPim.Client.Administration;

public sealed partial class AdministrationClient
{
    /// <summary>Switches the deployment to the newest storage format, permanently. Refused while an older process runs; repeating it is harmless.</summary>
    public Task<UpgradeReport> FinalizeUpgradeAsync(CancellationToken cancellationToken) =>
        SendAsync<UpgradeReport>(HttpMethod.Post, "admin/upgrade/finalization", cancellationToken);
}
