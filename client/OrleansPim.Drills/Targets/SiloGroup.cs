using OrleansPim.Client.Administration;

namespace OrleansPim.Drills.Targets;

/// <summary>Sends admin requests to one or all silos of a cluster, and merges their responses.</summary>
/// <param name="silos">The silos; at least one.</param>
/// <remarks>Thread-safe.</remarks>
internal sealed class SiloGroup(IReadOnlyList<DrillSilo> silos)
{
    /// <summary>All silos.</summary>
    public IReadOnlyList<DrillSilo> All => silos;

    /// <summary>Sends a request to the first reachable silo, and returns its result.</summary>
    /// <exception cref="AdministrationException">No silo is reachable, or one returned an error.</exception>
    public async Task<T> AskAsync<T>(Func<AdministrationClient, Task<T>> ask)
    {
        AdministrationException? last = null;
        foreach (var silo in silos)
        {
            try
            {
                return await ask(silo.Administration).ConfigureAwait(false);
            }
            catch (AdministrationException exception) when (exception.Error == AdministrationError.Unreachable)
            {
                last = exception;
            }
        }

        throw last!;
    }

    /// <summary>Sends a request without a result to the first reachable silo.</summary>
    /// <exception cref="AdministrationException">No silo is reachable, or one returned an error.</exception>
    public Task TellOneAsync(Func<AdministrationClient, Task> tell) => AskAsync(async silo =>
    {
        await tell(silo).ConfigureAwait(false);
        return true;
    });

    /// <summary>Sends a request to all silos. The first failure is thrown after all calls have completed.</summary>
    /// <exception cref="AdministrationException">At least one call failed.</exception>
    public async Task TellAllAsync(Func<AdministrationClient, Task> tell) =>
        await Task.WhenAll(silos.Select(silo => tell(silo.Administration))).ConfigureAwait(false);

    /// <summary>Merges the silos' reports on the regions, keeping the worst state that any silo reports.</summary>
    /// <param name="needsAll">Whether a silo that does not respond makes the cluster unhealthy.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="AdministrationException">No silo answers.</exception>
    public async Task<RegionsReport> GetRegionsAsync(bool needsAll, CancellationToken cancellationToken)
    {
        var answers = await Task.WhenAll(silos.Select(silo => LookAsync(silo, cancellationToken))).ConfigureAwait(false);
        var reports = answers.Select(answer => answer.Report).OfType<RegionsReport>().ToList();
        if (reports.Count == 0)
            throw answers[0].Failure!;
        var first = reports[0];
        return first with
        {
            Voting = reports.Min(report => report.Voting),
            HasQuorum = reports.All(report => report.HasQuorum),
            Healthy = reports.All(report => report.Healthy) && (!needsAll || reports.Count == silos.Count),
            Regions = [.. first.Regions.Select(region => reports.SelectMany(report => report.Regions).Where(other => other.Name == region.Name).Aggregate(Worse))],
        };
    }

    /// <summary>Returns the active faults of all silos, and whether all silos allow fault injection.</summary>
    /// <exception cref="AdministrationException">A silo does not answer.</exception>
    public async Task<FaultsReport> GetFaultsAsync(CancellationToken cancellationToken)
    {
        var reports = await Task.WhenAll(silos.Select(silo => silo.Administration.GetFaultsAsync(cancellationToken))).ConfigureAwait(false);
        return new FaultsReport(reports.All(report => report.Allowed), [.. reports.SelectMany(report => report.Faults)])
        {
            Drill = reports.Select(report => report.Drill).FirstOrDefault(drill => drill is not null),
            ClockOffsetSeconds = reports.Select(report => report.ClockOffsetSeconds).FirstOrDefault(offset => offset != 0),
        };
    }

    /// <summary>Names the silos that do not answer now.</summary>
    public async Task<IReadOnlyList<string>> FindAbsentAsync(CancellationToken cancellationToken)
    {
        var answers = await Task.WhenAll(silos.Select(silo => LookAsync(silo, cancellationToken))).ConfigureAwait(false);
        return [.. silos.Zip(answers).Where(pair => pair.Second.Report is null).Select(pair => pair.First.Name)];
    }

    private static async Task<(RegionsReport? Report, AdministrationException? Failure)> LookAsync(DrillSilo silo, CancellationToken cancellationToken)
    {
        try
        {
            return (await silo.Look.GetRegionsAsync(cancellationToken).ConfigureAwait(false), null);
        }
        catch (AdministrationException exception)
        {
            return (null, exception);
        }
    }

    private static RegionReport Worse(RegionReport one, RegionReport other) => one with
    {
        Available = one.Available && other.Available,
        HasVote = one.HasVote && other.HasVote,
        Complete = one.Complete && other.Complete,
        Quarantined = one.Quarantined || other.Quarantined,
        Rebuild = one.Rebuild ?? other.Rebuild,

        // While the silos disagree on the incarnation, the merged report has none.
        Incarnation = one.Incarnation == other.Incarnation ? one.Incarnation : null,
    };
}
