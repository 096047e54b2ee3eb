using OrleansPim.Clustering.Documents;
using OrleansPim.Replication.Regions;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Security;

namespace OrleansPim.Silo.Vault;

/// <summary>During a full restore, tells the restoring processes whose requests this silo refused, so that they restore those subscribers next.</summary>
internal sealed class WaitingPhones(RegionSet regions, DocumentPool documents) : IPeriodicJob
{
    /// <summary>The list keeps only this many of the newest ids. When more phones wait, they are restored fastest in their turn.</summary>
    private const int MaximumListed = 512;

    public TimeSpan Period => TimeSpan.FromSeconds(1);

    /// <summary>The list that all silos share, newest first.</summary>
    public static SharedDocument<IReadOnlyList<string>> In(DocumentPool documents) => new(documents, "restore/waiting", []);

    /// <inheritdoc/>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (regions.Waiting.Take() is not { Count: > 0 } ids || regions.Recovery is not { IsFromVault: true })
            return;
        await In(documents).ChangeAsync(
            listed => ids.All(listed.Contains) ? listed : [.. ids.Union(listed, StringComparer.Ordinal).Take(MaximumListed)], cancellationToken);
    }
}
