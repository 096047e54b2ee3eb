using System.Security.Cryptography;
using OrleansPim.Client.Administration;
using OrleansPim.Drills.Reports;
using OrleansPim.Drills.Targets;

namespace OrleansPim.Drills.Workload;

/// <summary>Checks that one silo can activate subscribers. The workload does not show that, because its subscribers stay in memory.</summary>
/// <remarks>The cold subscriber is reused by later drills. Each probe leaves one more empty subscriber.</remarks>
internal sealed class ActivationProbe(SiloGroup silos, DrillSilo silo)
{
    private const string ColdSubscriber = "drill-cold";

    private readonly List<string> _coldFailures = [];
    private readonly List<string> _newFailures = [];
    private int _probes;

    /// <summary>The results of all probes so far.</summary>
    /// <param name="when">When the probes ran, as the end of a sentence.</param>
    public IEnumerable<DrillCheck> Checks(string when) =>
        [Check($"a subscriber that is not in memory is served {when}", _coldFailures), Check($"a subscriber can be added {when}", _newFailures)];

    /// <summary>Creates the cold subscriber. Call this before the fault.</summary>
    public Task PrepareAsync(CancellationToken cancellationToken) => BlobPile.ProvisionAsync(silos, ColdSubscriber, cancellationToken);

    /// <summary>Loads the cold subscriber and adds a new one. Both are activated on the silo that receives the call.</summary>
    public async Task ProbeAsync(CancellationToken cancellationToken)
    {
        _probes++;
        var newSubscriber = $"drill-new-{Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(4))}";
        await RecordAsync(LoadColdAsync(cancellationToken), _coldFailures).ConfigureAwait(false);
        await RecordAsync(silo.Administration.AddSubscriberAsync(newSubscriber, device: null, cancellationToken), _newFailures).ConfigureAwait(false);
    }

    private static async Task RecordAsync(Task request, List<string> failures)
    {
        try
        {
            await request.ConfigureAwait(false);
        }
        catch (AdministrationException exception)
        {
            failures.Add(exception.Message);
        }
    }

    private async Task LoadColdAsync(CancellationToken cancellationToken)
    {
        await silo.Administration.Calls.TellAsync(HttpMethod.Post, $"admin/faults/deactivation/{ColdSubscriber}", body: null, cancellationToken)
            .ConfigureAwait(false);
        await silo.Administration.GetSubscriberAsync(ColdSubscriber, cancellationToken).ConfigureAwait(false);
    }

    private DrillCheck Check(string criterion, List<string> failures) =>
        new(criterion, _probes > 0 && failures.Count == 0, $"{_probes - failures.Count} of {_probes}{(failures is [var first, ..] ? $"; {first}" : "")}");
}
