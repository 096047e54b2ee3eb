using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Storage;
using OrleansPim.Clustering.Storage.Moving;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Clustering.Storage;

/// <summary>Migrates the grain states that no grain has written since their storage provider replaced another one.</summary>
/// <remarks>Grains keep working during the migration, which is transparent to them. You can run it again at any time to resume. Thread-safe.</remarks>
/// <param name="services">The silo's service provider.</param>
/// <param name="logger">The logger that receives the result of each round.</param>
public sealed partial class GrainStateMover(IServiceProvider services, ILogger<GrainStateMover> logger)
{
    /// <summary>The maximum number of passes over all states. After the second pass, states remain only if another silo moves them back.</summary>
    public const int MaximumRounds = 10;

    /// <summary>Migrates all states to where they belong. Every state name must match a known grain.</summary>
    /// <inheritdoc cref="RunAsync(string, bool, CancellationToken)"/>
    public Task<GrainStateMove> RunAsync(string storage, CancellationToken cancellationToken) => RunAsync(storage, acceptUnclear: false, cancellationToken);

    /// <summary>Migrates all states to where they belong, optionally accepting ambiguous names that you have verified.</summary>
    /// <inheritdoc cref="RunAsync(string, bool, IReadOnlyCollection{string}, CancellationToken)"/>
    public Task<GrainStateMove> RunAsync(string storage, bool acceptUnclear, CancellationToken cancellationToken) => RunAsync(storage, acceptUnclear, unneeded: [], cancellationToken);

    /// <summary>Migrates all states to where they belong (<see cref="QuorumGrainStorageOptions.Home"/>), and reads each back to verify it.</summary>
    /// <param name="storage">The name of the provider. All silos must already run with its options.</param>
    /// <param name="acceptUnclear">
    /// Whether the migration may finish although some names may also belong to other grains, and may drop members that a state's class no longer has, as a
    /// grain write would.
    /// </param>
    /// <param name="unneeded">
    /// The name prefixes, as shown in <see cref="GrainStateMove.Problems"/>, of states that this application does not need. They stay in the former provider.
    /// Any other state that no grain class declares prevents the migration from finishing.
    /// </param>
    /// <param name="cancellationToken">Cancels the migration. States that have migrated stay migrated.</param>
    /// <exception cref="OrleansConfigurationException">The provider has no former provider, or the states of the former provider cannot be listed.</exception>
    /// <exception cref="QuorumUnavailableException">Too few regions respond.</exception>
    public async Task<GrainStateMove> RunAsync(string storage, bool acceptUnclear, IReadOnlyCollection<string> unneeded, CancellationToken cancellationToken)
    {
        if (services.GetKeyedService<IGrainStorage>(storage) is not MovingGrainStorage moving)
            throw new OrleansConfigurationException(
                $"Grain storage '{storage}' has no provider to migrate from. Set {nameof(QuorumGrainStorageOptions.MoveFrom)} to the former provider's name.");
        var known = PersistedStates.Of(services);
        long moved = 0;
        for (var rounds = 1; ; rounds++)
        {
            // Rounds repeat until one moves nothing, because a state may be written after the listing has passed it.
            var round = new MoveRound(storage, moving.NewSender(mayDropMembers: acceptUnclear), unneeded);
            await round.RunAsync(List(storage, moving.Home, known, cancellationToken), cancellationToken);
            var result = round.Result;
            moved += result.Moved;
            LogRound(storage, result.Moved, result.Settled, result.Unclear, result.Failed);
            if (result is { Moved: > 0, Failed: 0 })
            {
                if (rounds < MaximumRounds)
                    continue;
                return result with
                {
                    Moved = moved,
                    Problems =
                    [
                        $"States moved back {MaximumRounds} times ({result.Moved} in the last round). "
                        + $"Stop the silo that runs with a different {nameof(QuorumGrainStorageOptions.Home)}.",
                        .. result.Problems,
                    ],
                };
            }

            if (result.Failed > 0 || round.Unknown > 0 || (result.Unclear > 0 && !acceptUnclear))
                return result with { Moved = moved };
            if (moving.Home == GrainStateHome.Quorum)
            {
                // A state that was created and then deleted in the former provider appears only in the regions' listing.
                var rest = new MoveRound(storage, moving.NewSender(mayDropMembers: acceptUnclear, isLast: true), unneeded);
                await rest.RunAsync(ListHere(storage, known, cancellationToken).Where(state => state.State is not null), cancellationToken);
                if (rest.Result is { Failed: > 0 } failed)
                    return result with { Moved = moved, Failed = failed.Failed, Problems = failed.Problems };
                await moving.Moves.FinishAsync(cancellationToken);
            }

            return result with { IsFinished = true, Moved = moved };
        }
    }

    private IAsyncEnumerable<FormerState> List(string storage, GrainStateHome home, IReadOnlyList<PersistedState> known, CancellationToken cancellationToken)
    {
        if (home == GrainStateHome.Former)
            return ListHere(storage, known, cancellationToken);
        var former = services.GetRequiredService<IOptionsMonitor<QuorumGrainStorageOptions>>().Get(storage).MoveFrom!;
        return services.GetServices<IFormerStates>().Select(lister => lister.TryList(former, known, cancellationToken)).FirstOrDefault(states => states is not null)
            ?? throw new OrleansConfigurationException(
                $"The states in grain storage '{former}' cannot be listed. "
                + $"Call AddAzureFormerStates() for Orleans' Azure providers, or register an {nameof(IFormerStates)}.");
    }

    private IAsyncEnumerable<FormerState> ListHere(string storage, IReadOnlyList<PersistedState> known, CancellationToken cancellationToken) => QuorumStates.ListAsync(
        services.GetRequiredService<RegionSet>(), services.GetRequiredService<IOptions<ClusterOptions>>().Value.ServiceId, storage, known, cancellationToken);

    [LoggerMessage(7003, LogLevel.Information,
        "States of grain storage {Storage}: {Moved} moved, {Settled} already in place, {Unclear} unclear, {Failed} failed.")]
    private partial void LogRound(string storage, long moved, long settled, long unclear, long failed);
}
