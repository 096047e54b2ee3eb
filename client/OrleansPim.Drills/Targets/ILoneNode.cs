using System.Net;

namespace OrleansPim.Drills.Targets;

/// <summary>A dedicated node with a vault. It was started only for a drill, so all its data may be destroyed.</summary>
internal interface ILoneNode
{
    /// <summary>Where operators connect.</summary>
    Uri Administration { get; }

    /// <summary>Where gateways connect.</summary>
    IPEndPoint Grains { get; }

    /// <summary>The folder of its vault.</summary>
    string Vault { get; }

    /// <summary>Kills the process, and deletes the data folder with all regions and the keys.</summary>
    Task DestroyAsync(CancellationToken cancellationToken);

    /// <summary>Runs a full restore from the vault, as an operator would, restarts the node, and waits until it is ready.</summary>
    /// <returns>The error message; <see langword="null"/> on success.</returns>
    Task<string?> BringBackAsync(CancellationToken cancellationToken);

    /// <summary>Restores all subscribers with several processes at once, while a silo and a gateway serve at the node's addresses.</summary>
    /// <remarks>It kills the last shard between its phases, runs that shard again, and then replaces the silo and the gateway with the node.</remarks>
    /// <param name="regions">The names of the regions, in order.</param>
    /// <param name="shards">The number of processes.</param>
    /// <param name="onInterrupted">Called when the other shards have ended and the silo is ready, before the killed shard runs again.</param>
    /// <param name="cancellationToken">Cancels the restore.</param>
    /// <returns>The error message; <see langword="null"/> on success.</returns>
    Task<string?> BringBackAsync(IReadOnlyList<string> regions, int shards, Func<Task> onInterrupted, CancellationToken cancellationToken);
}
