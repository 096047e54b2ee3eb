using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Diagnoses;
using OrleansPim.Stores.Azure;
using OrleansPim.Stores.Metering;

namespace OrleansPim.Tests.Silo.Diagnoses;

/// <summary>Goal: the sick region is named, and nobody is sent to a healthy one. Method: signs, and what is made of them.</summary>
public sealed class PhysicianTests
{
    private const string Folder = "/data/regions/beta";
    private static readonly DateTimeOffset Now = new(2026, 5, 4, 12, 30, 0, TimeSpan.Zero);
    private static readonly RegionSigns Alpha = Well("alpha");
    private static readonly RegionSigns Beta = Well("beta");
    private static readonly RegionSigns Gamma = Well("gamma");

    public static TheoryData<string, string> Ailments => new()
    {
        { "full", "Free up disk space for region beta's folder" },
        { "malformed", "Move region beta's folder away (mv /data/regions/beta /data/regions/beta.damaged)" },
        { "read-only", "Make region beta's folder /data/regions/beta writable again" },
        { "denied", "Give the node's user read and write access to region beta's folder" },
        { "missing", "recreated and rebuilt" },
        { "slow", "do not restart anything" },
        { "behind", "Wait: region beta" },
        { "behind with a complaint", "Fix the error reported by the store" },
        { "behind because writes hang", "for load, locks or failures" },
        { "unreachable", "Bring the machine, disk or network of region beta" },
        { "quarantined", "pim region rebuild beta" },
        { "quarantined until it is admitted", "pim region admit beta" },
        { "rebuilding", "Wait: region beta" },
        { "without-vote", "Leave region beta's folder" },
        { "undecided", "pim subscriber accept-loss" },
        { "archived", "rehydrate them" },
        { "strays", "what else writes to region beta" },
        { "filling-up", "Add disk space for region beta" },
        { "expiring", "Replace the SAS token for region beta" },
    };

    [Theory, MemberData(nameof(Ailments))]
    public void Sick_region_is_named_with_its_reason_and_the_next_step_and_the_others_are_healthy(string kind, string step)
    {
        var diagnoses = Physician.Judge([Alpha, Sick(kind), Gamma], quorum: 2, Now);

        Assert.Equal(["healthy", kind.Split(' ')[0], "healthy"], diagnoses.Select(diagnosis => diagnosis.Kind.Name()));
        Assert.Contains(step, diagnoses[1].Step, StringComparison.Ordinal);
        Assert.Contains(Folder, diagnoses[1].Step, StringComparison.Ordinal);
        Assert.NotEmpty(diagnoses[1].Reason);
        Assert.Equal(("", ""), (diagnoses[0].Step, diagnoses[0].Reason));
    }

    [Fact]
    public void Broken_store_that_a_rebuild_still_copies_from_is_kept_and_does_not_wait_for_that_rebuild()
    {
        var alpha = Alpha with { IsCompared = false, Rebuild = new RebuildProgress(10, 1, Now) };

        var step = Physician.Judge([alpha, Sick("malformed"), Gamma], quorum: 2, Now)[1].Step;

        Assert.Contains("it may have the only copy of some photos. Move region beta's folder away", step, StringComparison.Ordinal);
    }

    [Theory, InlineData("behind"), InlineData("full"), InlineData("unreachable"), InlineData("not compared")]
    public void Store_is_taken_away_only_where_the_others_are_a_quorum_that_lacks_nothing(string other)
    {
        var alpha = other == "not compared" ? Alpha with { IsCompared = false } : Sick(other) with { Name = Alpha.Name, Place = Alpha.Place };

        var step = Physician.Judge([alpha, Sick("malformed"), Gamma], quorum: 2, Now)[1].Step;

        Assert.Equal($"Leave region beta's folder {Folder} as it is until region alpha is complete and voting: only then can it be rebuilt.", step);
    }

    [Theory, InlineData("quarantined"), InlineData("malformed"), InlineData("missing")]
    public void Where_too_few_regions_are_left_none_waits_for_another_that_is_lost_too(string other)
    {
        var alpha = Sick(other) with { Name = Alpha.Name, Place = Alpha.Place };

        var step = Physician.Judge([alpha, Sick("malformed"), Gamma], quorum: 2, Now)[1].Step;

        Assert.Equal($"Leave region beta's folder {Folder} as it is: too few other regions remain to rebuild it; run `pim recover` for the next steps.", step);
    }

    [Fact]
    public void Container_is_named_by_its_address()
    {
        var place = new RegionPlace("https://one.blob.core.windows.net/pim", IsFolder: false);

        var steps = ((string[])["denied", "missing"]).Select(kind => Physician.Judge([Alpha, Sick(kind) with { Place = place }, Gamma], quorum: 2, Now)[1].Step).ToList();

        Assert.Equal("Renew region beta's own credential for its container https://one.blob.core.windows.net/pim.", steps[0]);
        Assert.StartsWith("Undelete region beta's container https://one.blob.core.windows.net/pim", steps[1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("denied", "Fix the reported error of"), InlineData("missing", "Check the settings for")]
    [InlineData("expiring", "Correct the credential file for"), InlineData("full", "Raise the quota or add capacity for")]
    public void Bucket_gets_no_advice_about_Azure_or_disks(string kind, string advice)
    {
        var place = new RegionPlace("s3://pim", IsFolder: false) { IsBucket = true };

        var step = Physician.Judge([Alpha, Sick(kind) with { Place = place }, Gamma], quorum: 2, Now)[1].Step;

        Assert.StartsWith($"{advice} region beta's bucket s3://pim", step, StringComparison.Ordinal);
    }

    [Fact]
    public void Denial_with_a_wrong_clock_sends_the_operator_to_the_clock()
    {
        var trouble = new StoreTrouble(RegionFailure.Denied, "The account returned 403.", 1) { IsClockSkew = true };

        var step = Physician.Judge([Alpha, Beta with { Trouble = trouble }, Gamma], quorum: 2, Now)[1].Step;

        Assert.StartsWith("Synchronize this machine's clock", step, StringComparison.Ordinal);
    }

    [Fact]
    public void Signatures_that_end_are_told_weeks_before_and_in_which_order()
    {
        static AzureCredentialState Ends(double days) => new(HasSignature: true, Now.AddDays(days));

        var diagnoses = Physician.Judge([Alpha with { Credential = Ends(20) }, Beta with { Credential = Ends(2) }, Gamma with { Credential = Ends(22) }], quorum: 2, Now);

        Assert.Equal(["expiring", "expiring", "healthy"], diagnoses.Select(diagnosis => diagnosis.Kind.Name()));
        Assert.Equal(
            "Its SAS token expires on 2026-05-06 12:30 UTC, in 2 days. "
            + "The tokens expire in this order: beta (2026-05-06), alpha (2026-05-24), gamma (2026-05-26).",
            diagnoses[1].Reason);
    }

    [Fact]
    public void Credential_that_does_not_tell_its_end_is_no_warning_and_one_that_cannot_be_used_is()
    {
        var policy = new AzureCredentialState(HasSignature: true, EndsAt: null);

        var diagnoses = Physician.Judge([Alpha with { Credential = policy }, Beta with { Credential = policy with { Failure = "CredentialFile cannot be read." } }, Gamma], quorum: 2, Now);

        Assert.Equal(["healthy", "expiring", "healthy"], diagnoses.Select(diagnosis => diagnosis.Kind.Name()));
        Assert.Equal("Its new credential is not in use. CredentialFile cannot be read.", diagnoses[1].Reason);
    }

    [Fact]
    public void Node_that_is_busy_calls_no_region_slow()
    {
        var slow = TimeSpan.FromSeconds(1);

        Assert.All(
            Physician.Judge([Alpha with { Pace = slow / 2 }, Beta with { Pace = slow }, Gamma with { Pace = slow }], quorum: 2, Now),
            diagnosis => Assert.Equal(DiagnosisKind.Healthy, diagnosis.Kind));
    }

    private static RegionSigns Well(string name) =>
        new(new RegionName(name), new RegionPlace($"/data/regions/{name}", IsFolder: true)) { Pace = TimeSpan.FromMilliseconds(2), Disk = new DiskSpace(60, 100) };

    private static RegionSigns Sick(string kind) => kind switch
    {
        "full" => Fails(RegionFailure.Full),
        "malformed" => Fails(RegionFailure.Corrupt) with { Answers = false },
        "read-only" => Fails(RegionFailure.ReadOnly),
        "denied" => Fails(RegionFailure.Denied) with { Answers = false },
        "missing" => Fails(RegionFailure.Missing) with { Answers = false, IsQuarantined = true, HasVote = false },
        "slow" => Beta with { Pace = TimeSpan.FromMilliseconds(500) },
        "behind" => Beta with { Missing = 3, Lag = TimeSpan.FromSeconds(6) },
        "behind because writes hang" => Sick("behind") with { Pace = TimeSpan.FromMilliseconds(300) },
        "behind with a complaint" => Sick("behind") with { Complaint = "The disk did not store what was written to it." },
        "unreachable" => Beta with { Answers = false, Reason = "The connection was refused." },
        "quarantined" => Beta with { HasVote = false, IsQuarantined = true, Reason = "It has no marker." },
        "quarantined until it is admitted" => Sick("quarantined") with { IsVerified = true },
        "rebuilding" => Beta with { HasVote = false, IsQuarantined = true, Reason = "It has no marker.", Rebuild = new RebuildProgress(3, 8, Now) },
        "without-vote" => Beta with { HasVote = false, Reason = "The configuration has not been read yet." },
        "expiring" => Beta with { Credential = new AzureCredentialState(HasSignature: true, Now.AddDays(20)) },
        "undecided" => Beta with { Undecided = BlobSample.None.With("heads/somebody") },
        "archived" => Beta with { Archived = "Blob content/a/b is in the archive tier." },
        "strays" => Beta with { Strays = BlobSample.None.With("stray") },
        "filling-up" => Beta with { Disk = new DiskSpace(9, 100) },
        _ => throw new ArgumentOutOfRangeException(nameof(kind), kind, "No such ailment."),
    };

    private static RegionSigns Fails(RegionFailure failure) => Beta with { Trouble = new StoreTrouble(failure, "The store says so.", 1) };
}
