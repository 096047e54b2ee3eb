using Microsoft.Extensions.Options;
using Orleans.Configuration;
using OrleansPim.Clustering.Documents;
using OrleansPim.Replication.Errors;
using OrleansPim.Silo.Security;

namespace OrleansPim.Silo.Rollouts;

/// <summary>The register that holds the rollout of this cluster.</summary>
/// <remarks>Thread-safe. Every method throws <see cref="ReplicationException"/> without a quorum.</remarks>
internal sealed class RolloutStore(DocumentPool documents, IOptions<ClusterOptions> cluster)
{
    private readonly SharedDocument<Rollout> _document = new(documents, $"trust/rollouts/{KeyText.Of(cluster.Value.ClusterId)}", Rollout.None);

    /// <exception cref="CorruptReplicasException">The record is damaged.</exception>
    public async Task<Rollout> ReadAsync(CancellationToken cancellationToken) => Check(await _document.ReadAsync(cancellationToken));

    /// <summary>Changes the record. The function may run again after its result was stored, and must then return its argument.</summary>
    /// <exception cref="CorruptReplicasException">The record is damaged.</exception>
    public Task ChangeAsync(Func<Rollout, Rollout> change, CancellationToken cancellationToken) =>
        _document.ChangeAsync(stored => change(Check(stored)), cancellationToken);

    /// <summary>Overwrites a record that is lost or damaged.</summary>
    public async Task ReplaceAsync(Rollout rollout, CancellationToken cancellationToken)
    {
        try
        {
            await _document.ReplaceAsync(rollout, cancellationToken);
        }
        catch (QuorumUnavailableException)
        {
            // The silo that wrote a lost record still leads its register, until one write has failed.
            await _document.ReplaceAsync(rollout, cancellationToken);
        }
    }

    private static Rollout Check(Rollout rollout) => rollout.IsWellFormed() ? rollout : throw new CorruptReplicasException("The record is incomplete.");
}
