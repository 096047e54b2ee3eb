namespace OrleansPim.Drills.Workload;

/// <summary>A protocol (a door) through which a workload device reaches its contacts: CardDAV, the JSON API or the client library.</summary>
internal interface IDoor
{
    /// <summary>The protocol's name in the workload history.</summary>
    string Name { get; }

    /// <summary>The endpoint, such as a gateway's address.</summary>
    string Place { get; }

    /// <summary>Whether writes are idempotent: a retry with the same request id has no further effect, and returns the first response.</summary>
    bool RemembersRequests { get; }

    /// <summary>Reads one contact; 404 if there is none.</summary>
    /// <param name="item">Which contact.</param>
    /// <param name="newest">Whether to request a linearizable read, which sees every write that any cluster has acknowledged.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    Task<DoorAnswer> ReadAsync(string item, bool newest, CancellationToken cancellationToken);

    /// <summary>Writes one contact if its tag is still the expected one.</summary>
    /// <param name="item">Which contact.</param>
    /// <param name="card">Its new text.</param>
    /// <param name="tag">The expected ETag; <see langword="null"/> if the contact must not exist.</param>
    /// <param name="requestId">The idempotency key, for protocols that support one.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    Task<DoorAnswer> WriteAsync(string item, string card, string? tag, Guid requestId, CancellationToken cancellationToken);
}
