using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Replication.Register;

/// <summary>The dependencies that the parts of one register share.</summary>
internal sealed record RegisterContext(
    RegisterName Name, RegionSet Regions, IIdSource Ids, ReplicaClock Clock, RegisterOptions Options, ILogger Logger)
{
    /// <summary>Selects <see cref="Regions"/> for each operation; <see langword="null"/> if they are fixed.</summary>
    public RegisterVoters? Voters { get; init; }

    /// <summary>Whether a response shows that the register has moved to later voters, which the next operation will use (rule V4).</summary>
    public bool IsSupersededBy(ReplicaAnswer answer) => answer.LaterConfigurationId > 0 && Voters?.TryAdvance(answer.LaterConfigurationId) == true;

    /// <summary>The ballot above which leaders start (rule B6).</summary>
    public Ballot Floor => Ballot.FloorOf(Regions.Outranking);

    /// <summary>Pauses before another attempt. The jitter keeps two proposers from fencing each other in lockstep; a simulation can replay it.</summary>
    public Task BackOffAsync(int attempt, CancellationToken cancellationToken) =>
        Clock.DelayAsync(Options.LaneDelay * attempt * Ids.NextFraction(), cancellationToken);
}
