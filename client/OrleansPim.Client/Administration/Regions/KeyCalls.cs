namespace OrleansPim.Client.Administration;

/// <summary>The calls of <see cref="AdministrationClient"/> that concern the integrity keys. They need a silo of 0.6.0 or later.</summary>
public static class KeyCalls
{
    /// <summary>Gets the state of the keys and of their rotation, and the cost of rewriting all blobs.</summary>
    public static Task<KeysReport> GetKeysAsync(this AdministrationClient client, CancellationToken cancellationToken) =>
        client.Calls.SendAsync<KeysReport>(HttpMethod.Get, "admin/keys", null, cancellationToken);

    /// <summary>Starts a key rotation, or resumes an unfinished one. <see cref="GetKeysAsync"/> reports the progress.</summary>
    /// <param name="client">The client.</param>
    /// <param name="rewritesPhotos">Whether the existing photos are encrypted with the new key too, at the cost of <see cref="KeysReport.Rewrite"/>.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public static Task<KeysReport> RotateKeyAsync(this AdministrationClient client, bool rewritesPhotos, CancellationToken cancellationToken) =>
        client.Calls.SendAsync<KeysReport>(HttpMethod.Post, $"admin/keys/rotation?rewritePhotos={rewritesPhotos}", null, cancellationToken);
}
