using System.ComponentModel.DataAnnotations;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace OrleansPim.Clustering.Membership;

/// <summary>Configures how quickly a failed silo is detected.</summary>
/// <remarks>
/// The defaults are much faster than those of Orleans. This is safe, because a live silo that is declared dead is fenced by the registers that it served. Use
/// the same values on all silos of a cluster.
/// </remarks>
public sealed class PimMembershipOptions
{
    /// <summary>Gets or sets the probe timeout, which is also the probe interval: 100 ms to 60 s. The default is 1 s.</summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:01:00")]
    public TimeSpan ProbeTimeout { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>Gets or sets the lower bound of the probe timeout when responses are fast: 100 ms to 60 s. The default is 500 ms.</summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:01:00")]
    public TimeSpan MinimumProbeTimeout { get; set; } = TimeSpan.FromMilliseconds(500);

    /// <summary>Gets or sets the upper bound of the probe timeout when responses are slow: 100 ms to 60 s. The default is 2 s.</summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:01:00")]
    public TimeSpan MaximumProbeTimeout { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>Gets or sets the number of probes that a silo may miss before it is suspected: 1 to 100. The default is 2.</summary>
    [Range(1, 100)]
    public int MissedProbes { get; set; } = 2;

    /// <summary>
    /// Gets or sets the number of silos that must suspect a silo to declare it dead: 1 to 10. The default is 2. In a cluster of two, one suffices.
    /// </summary>
    [Range(1, 10)]
    public int Votes { get; set; } = 2;

    /// <summary>Gets or sets the interval between periodic reads of the membership table: 1 s to 10 min. The default is 5 s.</summary>
    [Range(typeof(TimeSpan), "00:00:01", "00:10:00")]
    public TimeSpan TableRefresh { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>Gets or sets the interval between heartbeats in the membership table: 1 s to 10 min. The default is 5 s.</summary>
    [Range(typeof(TimeSpan), "00:00:01", "00:10:00")]
    public TimeSpan IAmAlive { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Gets or sets the interval at which a client refreshes its list of silos: 1 s to 10 min. The default is 1 s. Until the next refresh, a client keeps
    /// sending calls to a silo that hangs.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:01", "00:10:00")]
    public TimeSpan GatewayListRefresh { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>Copies these settings to the membership options of Orleans.</summary>
    internal void Apply(ClusterMembershipOptions options)
    {
        options.ProbeTimeout = ProbeTimeout;
        options.MinProbeTimeout = MinimumProbeTimeout;
        options.MaxProbeTimeout = MaximumProbeTimeout;
        options.NumMissedProbesLimit = MissedProbes;
        options.NumVotesForDeathDeclaration = Votes;
        options.TableRefreshTimeout = TableRefresh;
        options.IAmAliveTablePublishTimeout = IAmAlive;

        // A silo whose clock is ahead would treat every joining silo as long abandoned, and declare it dead. Instead, the rows of abandoned
        // starts are removed after some days, together with those of dead silos.
        options.EvictWhenMaxJoinAttemptTimeExceeded = false;
    }
}

/// <summary>Checks <see cref="PimMembershipOptions"/> at start.</summary>
[OptionsValidator]
internal sealed partial class PimMembershipOptionsValidator : IValidateOptions<PimMembershipOptions>;
