using System.Net;

namespace OrleansPim.Drills.Targets;

/// <summary>A node with a vault that was started for drills, and belongs to nobody else: all that it has may be destroyed.</summary>
internal interface ILoneNode
{
    /// <summary>Where operators connect.</summary>
    Uri Administration { get; }

    /// <summary>Where gateways connect.</summary>
    IPEndPoint Grains { get; }

    /// <summary>The folder of its vault.</summary>
    string Vault { get; }

    /// <summary>Ends the process at once, and deletes the data folder: all regions, and the keys.</summary>
    Task DestroyAsync(CancellationToken cancellationToken);

    /// <summary>Restores everybody from the vault, as an operator does, and starts the node again; returns when it is ready.</summary>
    /// <returns>What went wrong; <see langword="null"/> if nothing did.</returns>
    Task<string?> BringBackAsync(CancellationToken cancellationToken);

    /// <summary>Restores all subscribers with several processes at once, while a silo and a gateway serve at the node's addresses.</summary>
    /// <remarks>It kills the last shard between its phases, runs that shard again, and then replaces the silo and the gateway with the node.</remarks>
    /// <param name="regions">The names of the regions, in order.</param>
    /// <param name="shards">The number of processes.</param>
    /// <param name="onInterrupted">Called when the other shards have ended and the silo is ready, before the killed shard runs again.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <returns>What went wrong; <see langword="null"/> if nothing did.</returns>
    Task<string?> BringBackAsync(IReadOnlyList<string> regions, int shards, Func<Task> onInterrupted, CancellationToken cancellationToken);
}
