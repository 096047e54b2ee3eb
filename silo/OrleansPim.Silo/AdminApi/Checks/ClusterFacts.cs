using OrleansPim.Client.Administration;
using OrleansPim.Grains.Verification;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.StatusPage;
using static OrleansPim.Silo.AdminApi.Checks.CheckFinding;

namespace OrleansPim.Silo.AdminApi.Checks;

/// <summary>What the responding silo or single node knows about the regions and its cluster.</summary>
/// <param name="Node">Its regions' settings.</param>
/// <param name="Status">The report of <c>pim status</c>.</param>
/// <param name="Now">The time of the check.</param>
/// <param name="Processes">The finding about its cluster's processes.</param>
/// <param name="Operators">The operators; <see langword="null"/> if the regions could not be read.</param>
/// <param name="Collection">The progress of <c>pim gc</c>; <see langword="null"/> if the regions could not be read.</param>
internal sealed record ClusterFacts(
    NodeOptions Node, RegionsReport Status, DateTimeOffset Now, CheckFinding Processes, OperatorList? Operators, GarbageCursor? Collection)
{
    private static readonly TimeSpan CollectionDeadline = TimeSpan.FromDays(2);
    private static readonly CheckFinding Unreadable = Unverified("The regions cannot be read now.");

    /// <summary>The responding silo's settings for the verification; <see langword="null"/> if it does not verify.</summary>
    public VerificationBudget? Verification { get; init; }

    private IReadOnlyList<HealthFinding> Findings => Status.Findings!;

    public CheckFinding CheckHealth() => Findings switch
    {
        [] => Pass("Everything is healthy."),
        [var first, ..] => first.IsUnhealthy ? Fail($"{first.Verdict}.") : Pass($"{first.Verdict}."),
    };

    public CheckFinding CheckProcesses() => Processes;

    public CheckFinding CheckResults() => FailWith(Findings.Where(FindingKind.FailedCheck.Matches))
        ?? (Status is { Silos: not null, Gateways: null }
            ? Unverified("The list of processes is unavailable.")
            : Pass("No running process reports a failed check."));

    public CheckFinding CheckUpgrade() => Status.Upgrade is not { } upgrade ? Unreadable
        : upgrade.Finalized ? Pass(upgrade.Describe())
        : Fail(upgrade.Obstacles.Count == 0 ? "The deployment still writes the older storage format." : upgrade.Describe());

    public CheckFinding CheckVotes() => FailOn(
        Status.Regions.Where(region => !region.Available || !region.HasVote)
            .Select(region => $"Region {region.Name} {(region.Available ? "has no vote" : "does not answer")}."),
        $"{Status.Voting} of {Status.Replicas} regions vote.");

    public CheckFinding CheckSeparation()
    {
        var regions = StorageLocation.OfRegions(Node);
        return StorageLocation.CheckPairs(regions.SelectMany((region, index) => regions.Skip(index + 1).Select(other => (region, other))));
    }

    public CheckFinding CheckCloudSettings()
    {
        var warnings = Status.Regions.SelectMany(region => region.Warnings ?? [], (region, warning) => $"Region {region.Name}: {warning}").ToList();
        return warnings.Count > 0 ? Fail(string.Join(' ', warnings))
            : Node.Regions.All(region => region.IsFolder) ? NotApplicable("All regions are folders.")
            : Unverified("No region reports a wrong setting, but the service does not read lifecycle rules.");
    }

    public CheckFinding CheckSeals() => Status.Seals?.Stage switch
    {
        null => Unreadable,
        SealReport.Sealed => Pass("Only authenticated records are accepted."),
        _ => Fail("Unauthenticated records are accepted, so write access to one region is enough to forge history."),
    };

    public CheckFinding CheckEncryption() => Status.Encryption switch
    {
        null => Unreadable,
        { Stage: EncryptionReport.Encrypted, Warnings.Count: 0 } encrypted => Pass($"{encrypted.Describe()} {encrypted.OldData}"),
        var other => Fail(string.Join(' ', [other.Describe(), .. other.Warnings])),
    };

    public CheckFinding CheckGarbage() => Collection switch
    {
        null => Unreadable,
        _ when FailWith(Findings.Where(one => FindingKind.GcCheckFailed.Matches(one) || FindingKind.ErasureOverdue.Matches(one))) is { } failed => failed,
        { Since: null, After: not null } when IsRecent(Collection.Started) => Unverified("A run that examines all subscribers has not finished."),
        { Since: null } => Fail("No complete run is recorded, so garbage and deleted accounts stay in the regions."),
        { Since: { } last } when !IsRecent(last) => Fail($"The last complete run began at {last.UtcDateTime:u}."),
        { Unfinished.Count: > 0 and var count } => Unverified($"Subscribers whose collection failed or has to be continued: {count}. Run pim gc."),
        { Since: { } last } => Pass($"The last complete run began {Ages.Duration(Now - last)} ago."),
    };

    public CheckFinding CheckVerification() => Verification?.Check(Status) ?? Unverified("This process does not verify the regions.");

    // A revoked owner keeps two-person approval on for a day, but cannot approve.
    public CheckFinding CheckOwners()
    {
        if (Operators is not { } all)
            return Unreadable;
        var active = new OperatorList([.. all.Entries.Where(one => one.IsValid(Now))]) { SignedIn = [.. all.SignedIn.Where(one => one.RevokedAt is null)] };
        return active.AsksForTwo(Now) ? Pass("Two owners can approve.") : Fail("Fewer than two owners have a valid token or a recent SSO sign-in.");
    }

    private bool IsRecent(DateTimeOffset time) => (Now - time).Duration() <= CollectionDeadline;
}
