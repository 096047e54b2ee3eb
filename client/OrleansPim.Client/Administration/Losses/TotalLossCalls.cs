namespace OrleansPim.Client.Administration;

/// <summary>The calls for a deployment that was started again after a total loss. They fail with an <see cref="AdministrationException"/>.</summary>
public static class TotalLossCalls
{
    /// <summary>Adds a subscriber who had no account before the loss, and who is therefore not put on hold.</summary>
    /// <param name="client">The node.</param>
    /// <param name="id">The subscriber id.</param>
    /// <param name="device">The first device's label, or <see langword="null"/> for the node's default.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public static Task<SubscriberAdded> AddNewSubscriberAsync(
        this AdministrationClient client, string id, string? device, CancellationToken cancellationToken) => client.Calls.SendAsync<SubscriberAdded>(
        HttpMethod.Post,
        $"{AdministrationClient.Subscriber(id)}?isNew=true{(device is null ? string.Empty : $"&device={Uri.EscapeDataString(device)}")}",
        null,
        cancellationToken);

    /// <summary>Stops creating accounts on hold. Accounts that are on hold stay so.</summary>
    /// <param name="client">The node.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public static Task<RecoveryReport> EndTotalLossAsync(this AdministrationClient client, CancellationToken cancellationToken) =>
        client.Calls.SendAsync<RecoveryReport>(HttpMethod.Delete, "admin/recovery/total-loss", null, cancellationToken);
}
