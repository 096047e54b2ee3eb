using System.Text.Json;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Grains.Verification;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Repair;
using OrleansPim.Silo.Monitoring.Metrics;
using OrleansPim.Silo.Processes;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.StatusPage;
using OrleansPim.Silo.Vault;
using static OrleansPim.Silo.AdminApi.Checks.CheckFinding;
using Findings = System.Collections.Generic.Dictionary<string, OrleansPim.Silo.AdminApi.Checks.CheckFinding?>;

namespace OrleansPim.Silo.AdminApi.Checks;

/// <summary>Serves <c>pim check</c>: collects the findings of all processes of a cluster, and combines them.</summary>
/// <remarks>
/// Silos and gateways send their findings with their heartbeats, and the vault process serves its own without a token. So the operator's token never goes
/// to an address that another process reported, and the check also covers gateways that accept no tokens.
/// </remarks>
internal sealed class ProductionCheck(IServiceProvider node)
{
    private const string VaultRoute = "/check";

    private static readonly TimeSpan ListTimeout = TimeSpan.FromSeconds(5);

    private readonly NodeSettings _settings = node.GetRequiredService<NodeSettings>();
    private readonly TimeProvider _time = node.GetRequiredService<TimeProvider>();

    /// <summary>Returns this process's findings about its settings, for <see cref="ProcessNote.Findings"/>.</summary>
    public static string DescribeProcess(IServiceProvider node) => JsonSerializer.Serialize(EvaluateProcess(node), JsonSerializerOptions.Web);

    /// <summary>Maps the route of a silo or single node.</summary>
    public void Map(IEndpointRouteBuilder administration) =>
        administration.MapGet("/check", async (CancellationToken stop) => TypedResults.Ok(await RunAsync(stop))).Needs(OperatorRole.Viewer);

    /// <summary>Maps the vault process's route. Like the status page, it needs no token.</summary>
    public void MapVaultFindings(IEndpointRouteBuilder root) =>
        root.MapGet(VaultRoute, () => TypedResults.Ok(EvaluateProcess(node).Concat(Checklist.Evaluate(VaultFacts.Read(node))).ToDictionary()));

    /// <summary>Evaluates the list of a cluster's silos and gateways.</summary>
    /// <param name="status">The silo's status, which reports the missing processes.</param>
    /// <param name="listed">The list; <see langword="null"/> if it is unavailable.</param>
    /// <param name="vaultProblem">Why the vault process did not report; <see langword="null"/> if it did.</param>
    public static (CheckFinding Processes, List<ProcessFindings> Findings) EvaluateList(
        RegionsReport status, IReadOnlyList<ProcessSighting>? listed, string? vaultProblem)
    {
        var running = (listed ?? []).Where(one => !one.HasEnded && one.Silence.TotalSeconds <= ProcessFigures.MaximumSilence)
            .Select(one => one.Process).ToList();
        var releases = running.Select(one => one.Release).Distinct().Order(StringComparer.Ordinal).ToList();
        string?[] missing =
        [
            status.Silos is { IsComplete: false } silos ? silos.Describe() : null,
            status.Gateways is { IsComplete: false } gateways ? gateways.Describe() : null,
        ];
        var isComplete = listed is not null
            && running.Count(one => one.Silo is not null) >= status.Silos?.Serving && running.Count(one => one.Silo is null) >= status.Gateways?.Serving;
        var findings = running.ConvertAll(one => ProcessFindings.For<ProcessFacts>($"{one.Role} {one.Host} ({one.Administration})", Parse(one.Findings)));
        if (!isComplete || missing.Any(problem => problem is not null))
            findings.Add(ProcessFindings.For<ProcessFacts>(null, null, Unverified("Not all silos and gateways have reported.")));
        var processes = FailOn(
            [.. missing, vaultProblem, releases.Count > 1 ? $"These versions are running: {string.Join(", ", releases)}." : null],
            $"{running.Count} silos and gateways, and the vault process, respond.");
        return (processes.Result == CheckLineReport.Pass && !isComplete ? Unverified("The list of processes is incomplete. Try again in a minute.") : processes,
            findings);
    }

    private static Findings EvaluateProcess(IServiceProvider node) => Checklist.Evaluate(ProcessFacts.Read(node));

    private static Findings? Parse(string? json)
    {
        try
        {
            return json is null ? null : JsonSerializer.Deserialize<Findings>(json, JsonSerializerOptions.Web);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private async Task<CheckReport> RunAsync(CancellationToken cancellationToken)
    {
        var (operators, collection) = await ReadRegistersAsync(cancellationToken);
        if (node.GetService<VaultContact>() is { } contact)
            await contact.RunAsync(cancellationToken);
        var status = node.GetRequiredService<StatusReader>().Report();
        var (processes, findings) = _settings.Node.Role == NodeRole.All ? CheckSingleNode() : await CheckClusterAsync(status, cancellationToken);
        var facts = new ClusterFacts(_settings.Node, status, _time.GetUtcNow(), processes, operators, collection)
        {
            Verification = node.GetService<RegionScrubber>() is { } scrubber ? VerificationBudget.Of(_settings, scrubber.VerificationInterval) : null,
        };
        findings.Add(ProcessFindings.For<ClusterFacts>(null, Checklist.Evaluate(facts)));
        return new CheckReport([.. Checklist.Lines.Select(line => line.Combine(findings))]) { Findings = status.Findings };
    }

    private (CheckFinding, List<ProcessFindings>) CheckSingleNode() => (Pass("This is a single node."),
    [
        ProcessFindings.For<ProcessFacts>(null, EvaluateProcess(node)),
        ProcessFindings.For<VaultFacts>(
            null, _settings.KeepsVault ? Checklist.Evaluate(VaultFacts.Read(node)) : null,
            Fail("The node keeps no vault.") with { Step = "Remove the setting Pim:Vault:Enabled=false, and restart the node." }),
    ]);

    private async Task<(CheckFinding, List<ProcessFindings>)> CheckClusterAsync(RegionsReport status, CancellationToken cancellationToken)
    {
        var contact = node.GetService<VaultContact>();
        var vault = contact is null ? null : Parse(await contact.TryGetAsync(VaultRoute, cancellationToken));
        var problem = vault is not null ? null
            : contact is null ? "This silo knows no vault process: Pim:Vault:Url is not set."
            : "The vault process does not respond, or its version is older than 0.4.0.";
        var (processes, findings) = EvaluateList(status, await ListAsync(cancellationToken), problem);
        findings.Add(ProcessFindings.For<VaultFacts>(null, vault, problem is null ? null : Unverified(problem)));
        findings.Add(ProcessFindings.For<ProcessFacts>("the vault process", vault, problem is null ? null : Unverified("No report arrived.")));
        return (processes, findings);
    }

    private async Task<IReadOnlyList<ProcessSighting>?> ListAsync(CancellationToken cancellationToken)
    {
        try
        {
            var listed = node.GetRequiredService<IGrainFactory>().GetGrain<IProcessListGrain>(0).GetCompleteAsync(cancellationToken);
            return await listed.WaitOrAbandonAsync(ListTimeout, _time, cancellationToken);
        }
        catch (Exception exception) when (exception is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            // The grain's silo may be gone, or too old to have this method. The lines that need the list are then unverified.
            return null;
        }
    }

    private async Task<(OperatorList?, GarbageCursor?)> ReadRegistersAsync(CancellationToken cancellationToken)
    {
        try
        {
            var garbage = node.GetRequiredService<GarbageWatch>();
            await garbage.RunAsync(cancellationToken);
            return (await node.GetRequiredService<OperatorStore>().GetAsync(cancellationToken), garbage.Cursor);
        }
        catch (ReplicationException)
        {
            return (null, null);
        }
    }
}
