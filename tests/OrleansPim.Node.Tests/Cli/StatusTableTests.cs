using OrleansPim.Cli;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Tests.Cli;

public sealed class StatusTableTests
{
    /// <summary>Found with regions that were read-only, and with a full disk: every change got 503, and all was said to be well.</summary>
    [Theory]
    [InlineData(true, true, false, "older than 0.6.0, and does not report every problem")]
    [InlineData(true, false, false, "Not all regions are complete")]
    [InlineData(true, true, true, "Every commit in the last minute failed")]
    [InlineData(true, false, true, "Every commit in the last minute failed")]
    [InlineData(false, false, true, "There is no quorum")]
    public void Regions_that_answer_and_take_nothing_are_not_well(bool hasQuorum, bool isHealthy, bool commitsNothing, string verdict)
    {
        using var output = new StringWriter();

        StatusTable.Print(new Printer(output, TextWriter.Null), new RegionsReport(3, 2, 3, hasQuorum, isHealthy, []) { CommitsNothing = commitsNothing });

        Assert.Contains(verdict, output.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain("Everything is healthy", output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Older_version_without_findings_is_unhealthy_if_any_of_its_fields_says_so()
    {
        var vault = new VaultReport("vault", DateTimeOffset.UnixEpoch, 3, 0, 0, 0, Error: null, [], [], new Dictionary<string, string>());
        var well = new RegionsReport(3, 2, 3, true, true, []) { Vault = vault, Advice = new("PimRoomShort", "Nearly full.", "Enlarge it.") };
        RegionsReport[] unwell =
        [
            well with { Vault = vault with { Damaged = ["pack"] } }, well with { Vault = vault with { Unsealed = ["file"] } },
            well with { Vault = vault with { Error = "Full." } }, well with { Healthy = false }, well with { CommitsNothing = true },
            well with { RecoveringSince = DateTimeOffset.UnixEpoch }, well with { Restoring = new(1, 2) }, well with { MassDeletions = 11 },
            well with { SilosConnected = 0 }, well with { Silos = new(1, 2, []) }, well with { SettingsFault = "Wrong key." },
            well with { VaultElsewhere = new("http://vault/", null, 901, 300, null) }, well with { Advice = new("PimRolloutStopped", "Stopped.", "Revert.") },
        ];

        Assert.Equal(ExitCode.Ok, FindingText.Judge(OlderReports.FindingsOf(well)));
        Assert.All(unwell, report => Assert.Equal(ExitCode.Failed, FindingText.Judge(OlderReports.FindingsOf(report))));
    }

    [Theory]
    [InlineData("2026f", "Time zone data: 2026f.")]
    [InlineData(null, "Time zone data: 2026f.")]
    [InlineData("2027a", "Time zone data differs: 2026f on pod-1; 2027a on pod-2.")]
    public void Version_of_the_time_zone_data_is_shown(string? second, string line)
    {
        using var output = new StringWriter();
        var first = new ProcessFigures("silo", "pod-1", null, Phones: null, "0.5.0", DateTimeOffset.UnixEpoch, SecondsSilent: 1) { TimeZones = "2026f" };
        var report = new RegionsReport(3, 2, 3, true, true, []) { Processes = [first, first with { Host = "pod-2", TimeZones = second }] };

        StatusTable.Print(new Printer(output, TextWriter.Null), report);

        Assert.Contains(line, output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_silo_that_is_gone_and_orders_that_wait_are_told()
    {
        using var output = new StringWriter();
        var process = new ProcessFigures("silo", "pod-1", "http://10.0.0.1:8081", Phones: null, "0.1.0+abcdef0123456789", DateTimeOffset.UnixEpoch, SecondsSilent: 40);

        StatusTable.Print(new Printer(output, TextWriter.Null), new RegionsReport(3, 2, 3, true, true, []) { OrdersUnapproved = 2, Processes = [process] });

        Assert.Contains("SILENT for 40 s", output.ToString(), StringComparison.Ordinal);
        Assert.Contains("Admin actions are waiting for two-person approval", output.ToString(), StringComparison.Ordinal);
    }

    /// <summary>Found with one of two silos killed: all was said to be well, and the dead one to answer.</summary>
    [Fact]
    public void A_silo_that_is_missing_is_named_with_the_time_and_the_next_step()
    {
        using var output = new StringWriter();
        var process = new ProcessFigures("silo", "pod-2", "http://10.0.0.2:8081", Phones: null, "0.1.0", DateTimeOffset.UnixEpoch, SecondsSilent: 1) { Ended = true };
        var silos = new SilosReport(1, 2, [new MissingSilo("pod-2", "10.0.0.2:11111", DateTimeOffset.UnixEpoch)]);

        StatusTable.Print(new Printer(output, TextWriter.Null), new RegionsReport(3, 2, 3, true, true, []) { Silos = silos, Processes = [process] });

        Assert.Contains(
            "1 of 2 silos are serving. pod-2 (10.0.0.2:11111) has been missing since 1970-01-01 00:00:00 UTC. Next step: Restart the silo.",
            output.ToString().ReplaceLineEndings(" "),
            StringComparison.Ordinal);
        Assert.Contains("EXITED", output.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain("Everything is healthy", output.ToString(), StringComparison.Ordinal);
    }

    /// <summary>Found with a wrong record key: it proposed to seal, and to recover.</summary>
    [Fact]
    public void Wrong_settings_have_one_headline_and_one_step()
    {
        var report = new RegionsReport(3, 2, 0, false, false, []) { SettingsFault = "Bring that key back.", Seals = new SealReport(SealReport.Unsealed, false, 0) };

        Assert.EndsWith($"Next step: Bring that key back.{Environment.NewLine}", Print(report), StringComparison.Ordinal);
        Assert.DoesNotContain("pim re", Print(report), StringComparison.Ordinal);
    }

    [Theory, InlineData(false, "needs attention"), InlineData(true, "must act now")]
    public void Restore_is_the_first_line_and_the_last_does_not_call_it_healthy(bool isOnHold, string verdict)
    {
        var restoring = new RestoreProgress(1, 2) { IsOnHold = isOnHold };

        var lines = Print(new RegionsReport(3, 2, 3, true, true, []) { Restoring = restoring, RecoveringSince = DateTimeOffset.UnixEpoch }).Trim().Split('\n');

        Assert.StartsWith("RESTORING from the vault", lines[0], StringComparison.Ordinal);
        Assert.Contains(verdict, lines[^1], StringComparison.Ordinal);
    }

    [Fact]
    public void All_is_never_well_where_the_page_says_otherwise()
    {
        var well = new RegionsReport(3, 2, 3, true, true, []);

        Assert.Contains("Next step: Run pim impact.", Print(well with { Advice = new("PimX", "2 are held.", "Run pim impact.") }), StringComparison.Ordinal);
        Assert.Contains("1 of 2 gateways", Print(well with { Gateways = new(1, [new("pod", "http://pod", default)]) }), StringComparison.Ordinal);
        Assert.Contains("No silo is connected", Print(well with { SilosConnected = 0 }), StringComparison.Ordinal);
    }

    /// <summary>Found when a phone wiped twice: "deleted 125 of 70".</summary>
    [Theory, InlineData(50, 70, "50 of 70"), InlineData(125, 70, "125 (70 existed at the start)")]
    public void A_mass_deletion_is_told_in_a_true_sentence(int items, int outOf, string sentence)
    {
        using var output = new StringWriter();
        var deletion = new MassDeletionFigures("phone", "addressBook", "contacts", DateTimeOffset.UnixEpoch, items, outOf, 7);

        SubscriberTables.PrintFigures(new Printer(output, TextWriter.Null), new SubscriberFigures("ann", DateTimeOffset.UnixEpoch, 9, default, 0, 0, 0, [], [], [deletion]));

        Assert.Contains(sentence, output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Healthy_region_says_when_its_signature_ends()
    {
        using var output = new StringWriter();
        var region = new RegionReport("alpha", true, true, true, null, "", null, null) { Signature = "Its signature ends on 2027-01-02 03:04 UTC." };

        StatusTable.Print(new Printer(output, TextWriter.Null), new RegionsReport(3, 2, 3, true, true, [region]));

        Assert.Contains("Region alpha: Its signature ends on 2027-01-02 03:04 UTC.", output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Account_settings_that_weaken_the_guarantees_are_printed()
    {
        var region = new RegionReport("alpha", true, true, true, null, "", null, null) { Warnings = ["Enable versioning."] };

        Assert.Contains("Warning for region alpha: Enable versioning.", Print(new RegionsReport(3, 2, 3, true, true, [region])), StringComparison.Ordinal);
    }

    private static string Print(RegionsReport report)
    {
        using var output = new StringWriter();
        StatusTable.Print(new Printer(output, TextWriter.Null), report);
        return output.ToString();
    }
}
