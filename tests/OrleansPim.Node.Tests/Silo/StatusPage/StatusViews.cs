using OrleansPim.Client.Administration;
using OrleansPim.Grains.Verification;
using OrleansPim.Silo.Diagnoses;
using OrleansPim.Silo.Faults.Drills;
using OrleansPim.Silo.Monitoring.Metrics;
using OrleansPim.Silo.StatusPage;
using OrleansPim.Silo.Vault;

namespace OrleansPim.Tests.Silo.StatusPage;

/// <summary>A node in each of the states that a person may find it in.</summary>
internal static class StatusViews
{
    public static readonly DateTimeOffset Now = new(2026, 5, 4, 12, 30, 0, TimeSpan.Zero);

    /// <summary>The states by name, for theories and for the names of screenshots.</summary>
    public static IReadOnlyDictionary<string, StatusView> All { get; } = new Dictionary<string, StatusView>(StringComparer.Ordinal)
    {
        ["healthy"] = Healthy,
        ["region-lost"] = RegionLost,
        ["quarantined"] = Quarantined,
        ["malformed"] = Malformed,
        ["held"] = Healthy with { Safety = Clean with { Held = 2, GuardTrips = 2 } },
        ["paused"] = Healthy with { Safety = Clean with { Paused = 100, MayHaveMorePaused = true } },
        ["mass-deletions"] = Healthy with { Safety = Clean with { MassDeletions = 11 } },
        ["below-quorum"] = BelowQuorum,
        ["vault-behind"] = Healthy with { Vault = new BackupFacts(TimeSpan.FromMinutes(16), TimeSpan.FromMinutes(5), Forked: 1, "No space left on device.") },
        ["vault-gone"] = Healthy with { Vault = new BackupFacts(TimeSpan.FromMinutes(3), TimeSpan.FromMinutes(5), Forked: 0, "The vault /srv/vault is gone.") { IsGone = true } },
        ["vault-differs"] = Healthy with
        {
            Vault = new BackupFacts(TimeSpan.FromMinutes(3), TimeSpan.FromMinutes(5), Forked: 0, Error: null)
            {
                RehearsedAt = Now.AddDays(-2),
                SinceRehearsal = TimeSpan.FromDays(2),
                RehearsedWithin = TimeSpan.FromDays(9),
                Differing = 1,
            },
        },
        ["vault"] = Healthy with
        {
            HoldsLedgers = false,
            Vault = new BackupFacts(TimeSpan.FromMinutes(3), TimeSpan.FromMinutes(5), Forked: 0, Error: null) { IsInFolder = false },
            History = [],
            Drills = [],
        },
        ["returning"] = Healthy with { RecoveringSince = Now.AddMinutes(-10), Restoring = new RestoreProgress(1_200, 30_000) },
        ["silo-missing"] = Healthy with { Cluster = new SilosReport(1, 2, [new MissingSilo("pod-2", "10.0.0.2:11111", Now.AddMinutes(-3))]) },
        ["crash-loop"] = Healthy with { CrashLoop = "A silo of version 0.6.0 on pod-2 has restarted 3 times within 30 minutes." },
        ["rollout-stopped"] = Healthy with
        {
            Rollout = new RolloutReport(RolloutState.Stopped, new Dictionary<string, int>(), ["Silos of a third version run: 0.7.0+<b>."])
            {
                Version = "0.6.0",
                Reason = "A ledger entry deletes an item, which its request did not ask for.",
            },
        },
        ["vault-silent"] = Healthy with { VaultElsewhere = new(new VaultContactReport("http://vault:8081/", Now.AddMinutes(-2), 120, 300, "Refused")) },
        ["vault-blind"] = Healthy with
        {
            VaultElsewhere = new(new VaultContactReport("http://vault:8081/", Now.AddMinutes(-2), 120, 300, Silence: null))
            {
                Findings = [FindingKind.NotReady.Report("It is starting, or cannot read the regions.") with { IsAboutVault = true }],
            },
        },
        ["vault-failing"] = Healthy with { Vault = new BackupFacts(TimeSpan.FromMinutes(5), TimeSpan.FromMinutes(5), Forked: 0, "No space left on device.") },
        ["gateway-missing"] = Healthy with { Gateways = new GatewaysReport(1, [new MissingGateway("pod-4", "http://10.0.0.4:8080", Now.AddMinutes(-3))]) },
        ["gateways-missing"] = Healthy with { Gateways = new GatewaysReport(0, [new MissingGateway("pod-4", "http://10.0.0.4:8080", Now.AddMinutes(-3))]) },
        ["wrong-key"] = Healthy with { IsStarted = false, Voting = 0, History = [], SettingsFault = "It is sealed with record key 01. Bring that key back, and restart." },
        ["room-short"] = Healthy with { Room = Room(new PlaceReport("vault", 90L << 30, 12L << 30) { BytesPerDay = 1 << 30, DaysLeft = 12, IsShort = true }) },
        ["one-owner"] = Healthy with { People = new PeopleView(NeedsTwo: false, Waiting: 0) },
        ["order-waits"] = Healthy with { People = new PeopleView(NeedsTwo: true, Waiting: 2) },
        ["spare-used"] = Healthy with { People = new PeopleView(NeedsTwo: true, Waiting: 0) { OpenSpares = ["envelope"] } },
        ["gateway"] = Healthy with { HoldsLedgers = false, Room = null, History = [], Drills = [] },
        ["gateway-alone"] = Healthy with { HoldsLedgers = false, Room = null, Quorum = 0, Voting = 0, Regions = [], History = [], Drills = [], Silos = 2 },
        ["gateway-lost"] = Healthy with { HoldsLedgers = false, Room = null, Quorum = 0, Voting = 0, Regions = [], History = [], Drills = [], Silos = 0 },
        ["bad-day"] = Quarantined with
        {
            Vault = new BackupFacts(TimeSpan.FromMinutes(25), TimeSpan.FromMinutes(5), Forked: 0, Error: null) { Damaged = 3, OverdueErasures = 1 },
            PlaintextRegions = ["alpha", "beta"],
        },
        ["starting"] = Healthy with { IsStarted = false, Voting = 0, History = [], Drills = [] },
    };

    public static TheoryData<string> Names => [.. All.Keys];

    public static StatusView Healthy => new(
        Now, Now.AddDays(-3), IsStarted: true, Quorum: 2, Voting: 3,
        [Region("alpha"), Region("beta"), Region("gamma")],
        Clean,
        History(_ => 0),
        [
            new DrillResult("region-blackhole", DrillVerdict.Passed, Now.AddHours(-2), "12,400 requests, 0 acknowledged lost, replicas equal after 8 s."),
            new DrillResult("silo-hang", DrillVerdict.Inconclusive, Now.AddDays(-1), "Aborted by hand after 12 s."),
        ])
    {
        Room = Room(new PlaceReport("vault", 90L << 30, 900L << 30)),
        Collection = new GarbageCursor { Succeeded = Now.AddHours(-5) },
    };

    public static SafetyView Clean => new(0, 0, 0, 0, TimeSpan.Zero, 0, 0);

    private static StatusView RegionLost => Healthy with
    {
        Voting = 2,
        Regions = [Region("alpha"), Region("beta") with
        {
            Condition = DiagnosisKind.Unreachable, Reason = "SQLite error 5: database is locked", Missing = 137, Lag = TimeSpan.FromSeconds(95),
        }, Region("gamma")],
        Safety = Clean with { UnderReplicated = 137, RepairQueue = 137, OldestRepair = TimeSpan.FromSeconds(95) },
    };

    private static StatusView Quarantined => Healthy with
    {
        Voting = 2,
        Regions = [Region("alpha"), Region("beta"), Region("gamma") with
        {
            Condition = DiagnosisKind.Rebuilding, Reason = "The marker is missing: the store was wiped.", RebuiltBlobs = 420, BlobsToRebuild = 1_700,
            Step = "Wait: region gamma is refilled from the others; take no other region down before.",
        }],
        Safety = Clean with { RepairQueue = 1_280, OldestRepair = TimeSpan.FromSeconds(30) },
    };

    private static StatusView Malformed => Healthy with
    {
        Regions = [Region("alpha") with { Condition = DiagnosisKind.FillingUp }, Region("beta") with
        {
            Condition = DiagnosisKind.Malformed,
            Reason = "SQLite failed with code 11: database disk image is malformed.",
            Step = "Move region beta's folder away (mv /data/beta /data/beta.damaged): it is made anew and refilled from the others by itself.",
        }, Region("gamma")],
    };

    private static StatusView BelowQuorum => Healthy with
    {
        Voting = 1,
        Regions =
        [
            Region("alpha"),
            Region("beta") with { Condition = DiagnosisKind.Unreachable, Reason = "The connection was refused.", Missing = 3, Lag = TimeSpan.FromSeconds(20) },
            Region("gamma") with { Condition = DiagnosisKind.Quarantined, Reason = "The store went back in time." },
        ],
        Safety = Clean with { UnderReplicated = 3, BelowQuorum = 3, RepairQueue = 3, OldestRepair = TimeSpan.FromSeconds(20), Violations = 1 },
        History = History(index => index > 100 ? 40 : 0),
    };

    private static RoomReport Room(PlaceReport vault) => new(
        [.. ((string[])["alpha", "beta", "gamma"]).Select(name => new PlaceReport($"region {name}", 210L << 30, 60L << 30) { BytesPerDay = 3L << 29, DaysLeft = 40 }), vault])
    {
        Census = new CensusReport(Now.AddMinutes(-4), 0.6, 10_400, 10L << 30, 3, 97L * (1 << 30) / 10),
    };

    private static RegionView Region(string name) =>
        new(name, DiagnosisKind.Healthy, string.Empty, 0, TimeSpan.Zero, Now.AddHours(-7), 12, null, null);

    private static List<NodeSample> History(Func<int, double> failures) => [.. Enumerable.Range(0, NodeHistory.MaximumSamples).Select(index =>
        new NodeSample(
            Now - NodeHistory.Interval * (NodeHistory.MaximumSamples - 1 - index),
            failures(index) > 0 ? 0 : 80 + 25 * Math.Sin(index / 9.0),
            failures(index),
            failures(index) > 0 ? null : 0.004 + 0.001 * Math.Sin(index / 5.0),
            failures(index) > 0 ? null : 0.012 + 0.004 * Math.Cos(index / 7.0),
            0,
            0))];
}
