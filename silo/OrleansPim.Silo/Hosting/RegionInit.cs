using Microsoft.Extensions.Options;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Hosting.Doctor;
using OrleansPim.Silo.Regions;
using OrleansPim.Silo.Regions.Start;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Hosting;

/// <summary><c>pim region init</c>: creates the regions of a new deployment.</summary>
/// <remarks>
/// It is safe to run on an existing deployment. A missing store there may still be restorable as long as nothing replaces it, so it is recreated
/// only if the operator names it. It then has no vote until it is rebuilt.
/// </remarks>
internal sealed class RegionInit(
    RegionStart start, LossWatch watch, NodeMemoryFile memory, RegionSet regions, ConfiguredRegions configured, RegionSupervisor supervisor,
    DoctorRun doctor, IOptions<NodeOptions> options)
{
    /// <summary>Creates the stores and initializes the deployment.</summary>
    /// <param name="console">Receives the results.</param>
    /// <param name="cancellationToken">Cancels the command, which can be run again.</param>
    /// <exception cref="StartRefusedException">The command is unsafe or failed; the message says what to do.</exception>
    public async Task RunAsync(TextWriter console, CancellationToken cancellationToken)
    {
        // Empty regions hold no deployment to find, and an inspection would log them as wiped on every first start.
        var findings = await watch.LookAsync(cancellationToken);
        if (!StartDecision.IsEverythingLost(findings))
        {
            await supervisor.InspectAsync(cancellationToken);
            findings = await watch.LookAsync(cancellationToken);
        }

        var isKnown = memory.Read() is not null || supervisor.KnowsDeployment || findings.Contains(StoreFinding.Inhabited);
        var places = options.Value.Regions.Select((region, index) => new InitDecision.Place(region.Name, findings[index], region.IsFolder)).ToList();

        // A region that the deployment does not list yet has lost nothing. It is created for `pim region resize`.
        var joining = places.Where(place => place.Finding == StoreFinding.Missing
            && supervisor.Configuration is { } known && !known.Incarnations.ContainsKey(new RegionName(place.Name))
            && known.Incarnations.Count < places.Count).Select(place => place.Name);
        List<string> created = [.. options.Value.Recreate.Union(joining)];
        if (InitDecision.FindObstacle(isKnown, places, created, regions.Quorum.Size) is { } obstacle)
        {
            throw StartDecision.IsEverythingLost(findings) && isKnown
                ? await doctor.RefuseAsync("This deployment exists, but no region is left, and none was created.", NodeExitCode.DataMissing, cancellationToken)
                : new StartRefusedException(NodeExitCode.DataMissing, obstacle);
        }

        await start.RunAsync(cancellationToken);
        foreach (var region in regions.Regions.Where(region => created.Contains(region.Name.Value)))
            await CreateAsync(region, cancellationToken);
        if (configured.Standby is { } standby)
            await CreateAsync(standby, cancellationToken);
        await supervisor.InspectAsync(cancellationToken);
        foreach (var status in supervisor.Statuses)
        {
            var standing = status.Region.Standing;
            var reason = options.Value.Recreate.Contains(status.Region.Name.Value) ? "Its store was created, and the silos will rebuild it." : standing.Reason;
            await console.WriteLineAsync($"{status.Region.Name}: {(standing.HasVote ? "votes" : $"no vote yet. {reason}")}", CancellationToken.None);
        }
    }

    private static async Task CreateAsync(Region region, CancellationToken cancellationToken)
    {
        try
        {
            await region.Store.CreateAsync(cancellationToken);
        }
        catch (RegionUnavailableException exception)
        {
            throw new StartRefusedException(
                NodeExitCode.Failed, $"The store of region {region.Name} could not be created: "
                    + $"{exception.Message} Fix the cause, then run this command again. "
                    + "If this credential may not create it, create the empty container or bucket yourself: the silos then rebuild it.", exception);
        }
    }
}

/// <summary>Decides whether <c>pim region init</c> may proceed: it creates a new deployment's regions, but replaces no lost one unasked.</summary>
/// <remarks>Pure.</remarks>
internal static class InitDecision
{
    /// <summary>A region and the state of its store.</summary>
    /// <param name="Name">Its name.</param>
    /// <param name="Finding">What was found.</param>
    /// <param name="HealsByItself">Whether silos recreate and rebuild it automatically, as they do for a folder.</param>
    internal readonly record struct Place(string Name, StoreFinding Finding, bool HealsByItself);

    /// <summary>Checks whether the command may proceed.</summary>
    /// <param name="isKnown">Whether any region, or an earlier start of this node, knows a deployment.</param>
    /// <param name="places">The regions.</param>
    /// <param name="recreated">The regions that the operator asked to recreate.</param>
    /// <param name="quorum">The quorum size.</param>
    /// <returns>The reason for refusing and the next step; <see langword="null"/> if the command may proceed.</returns>
    public static string? FindObstacle(bool isKnown, IReadOnlyList<Place> places, IReadOnlyCollection<string> recreated, int quorum)
    {
        if (recreated.FirstOrDefault(name => !places.Any(place => place.Name == name)) is { } stranger)
            return $"No region is named {stranger}: the settings list {string.Join(", ", places.Select(place => place.Name))}.";
        if (places.Where(place => recreated.Contains(place.Name) && place.Finding != StoreFinding.Missing).Select(place => place.Name).FirstOrDefault() is { } there)
            return $"Region {there} exists or is not responding. Only a lost region can be recreated. "
                + $"To rebuild an existing region, use `pim region quarantine {there}` and `pim region rebuild {there}`.";
        var missing = places.Where(place => place.Finding == StoreFinding.Missing && !recreated.Contains(place.Name)).ToList();
        if (!isKnown || missing.Count == 0 || (missing.TrueForAll(place => place.HealsByItself) && places.Count - missing.Count - recreated.Count >= quorum))
            return null;
        var names = string.Join(" and ", missing.Select(place => place.Name));
        return $"This deployment exists, but {names} {(missing.Count == 1 ? "is" : "are")} missing, and nothing was created in "
            + $"{(missing.Count == 1 ? "its" : "their")} place. "
            + "Restore the missing storage: mount the disk, or restore the container (az storage container list --include-deleted, "
            + "az storage container restore), which is no longer possible after another container is created with its name. "
            + "A deleted S3 bucket cannot be restored. "
            + $"Only if a region is permanently lost: `pim region init --recreate {missing[0].Name}` recreates it, and it is refilled from the others. "
            + "`pim doctor` shows what is left.";
    }
}
