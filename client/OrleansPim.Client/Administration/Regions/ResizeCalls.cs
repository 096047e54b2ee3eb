namespace OrleansPim.Client.Administration;

/// <summary>The call that changes the number of regions. It fails with an <see cref="AdministrationException"/>, like all calls.</summary>
public static class ResizeCalls
{
    /// <summary>Starts, resumes or reverses a change of the number of regions. <see cref="RegionsReport.Resize"/> reports the progress.</summary>
    /// <param name="client">A silo whose settings list five regions.</param>
    /// <param name="regions">The three or five regions that are to vote.</param>
    /// <param name="cancellationToken">Cancels the wait, but not work that has already started.</param>
    public static Task<RegionsReport> ResizeRegionsAsync(
        this AdministrationClient client, IReadOnlyList<string> regions, CancellationToken cancellationToken) =>
        client.Calls.SendAsync<RegionsReport>(HttpMethod.Post, $"admin/resize?to={Uri.EscapeDataString(string.Join(',', regions))}", null, cancellationToken);
}
