namespace OrleansPim.Client.Administration;

/// <summary>The calls that resize and compact the regions. They fail with an <see cref="AdministrationException"/>, like all calls.</summary>
public static class ResizeCalls
{
    /// <summary>Starts, resumes or reverses a change of the number of regions. <see cref="RegionsReport.Resize"/> reports the progress.</summary>
    /// <param name="client">A silo whose settings list five regions.</param>
    /// <param name="regions">The three or five regions that are to vote.</param>
    /// <param name="cancellationToken">Cancels the wait, but not work that has already started.</param>
    public static Task<RegionsReport> ResizeRegionsAsync(
        this AdministrationClient client, IReadOnlyList<string> regions, CancellationToken cancellationToken) =>
        client.Calls.SendAsync<RegionsReport>(HttpMethod.Post, $"admin/resize?to={Uri.EscapeDataString(string.Join(',', regions))}", null, cancellationToken);

    /// <summary>Rewrites the files of the folder regions, one at a time, without the bytes of replaced and deleted data. It copies all their data.</summary>
    /// <param name="client">A single node or a silo, of version 0.6.0 or later.</param>
    /// <param name="cancellationToken">Cancels the wait and the remaining regions.</param>
    public static Task<IReadOnlyList<CompactionReport>> CompactRegionsAsync(this AdministrationClient client, CancellationToken cancellationToken) =>
        client.Calls.SendAsync<IReadOnlyList<CompactionReport>>(HttpMethod.Post, "admin/compaction", null, cancellationToken);
}
