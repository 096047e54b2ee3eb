using OrleansPim.Cli;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;
using OrleansPim.Silo.StatusPage;

namespace OrleansPim.Tests.Cli;

public sealed class StatusTableTests
{
    private static readonly RegionsReport Healthy = new(3, 2, 3, true, true, []) { Findings = [] };

    [Fact]
    public void Report_without_findings_is_refused_with_the_upgrade_step() =>
        Assert.Contains("Upgrade it", Assert.Throws<CliException>(() => Print(Healthy with { Findings = null })).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("2026f", "Time zone data: 2026f.")]
    [InlineData(null, "Time zone data: 2026f.")]
    [InlineData("2027a", "Time zone data differs: 2026f on pod-1; 2027a on pod-2.")]
    public void Version_of_the_time_zone_data_is_shown(string? second, string line)
    {
        using var output = new StringWriter();
        var first = new ProcessFigures("silo", "pod-1", null, Phones: null, "0.5.0", DateTimeOffset.UnixEpoch, SecondsSilent: 1) { TimeZones = "2026f" };
        var report = Healthy with { Processes = [first, first with { Host = "pod-2", TimeZones = second }] };

        StatusTable.Print(new Printer(output, TextWriter.Null), report);

        Assert.Contains(line, output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_silent_silo_is_shown()
    {
        using var output = new StringWriter();
        var process = new ProcessFigures("silo", "pod-1", "http://10.0.0.1:8081", Phones: null, "0.1.0+abcdef0123456789", DateTimeOffset.UnixEpoch, SecondsSilent: 40);

        StatusTable.Print(new Printer(output, TextWriter.Null), Healthy with { Processes = [process] });

        Assert.Contains("SILENT for 40 s", output.ToString(), StringComparison.Ordinal);
    }

    /// <summary>Found with one of two silos killed: all was said to be well, and the dead one to answer.</summary>
    [Fact]
    public void A_silo_that_is_missing_is_named_with_the_time_and_the_next_step()
    {
        using var output = new StringWriter();
        var process = new ProcessFigures("silo", "pod-2", "http://10.0.0.2:8081", Phones: null, "0.1.0", DateTimeOffset.UnixEpoch, SecondsSilent: 1) { Ended = true };
        var silos = new SilosReport(1, 2, [new MissingSilo("pod-2", "10.0.0.2:11111", DateTimeOffset.UnixEpoch)]);
        var finding = FindingKind.ProcessSilent.Report(silos.Describe());

        StatusTable.Print(new Printer(output, TextWriter.Null), Healthy with { Findings = [finding], Processes = [process] });

        Assert.Contains(
            "1 of 2 silos are serving. pod-2 (10.0.0.2:11111) has been missing since 1970-01-01 00:00:00 UTC. Runbook: PimProcessDown. Next step: Restart the silo.",
            output.ToString().ReplaceLineEndings(" "),
            StringComparison.Ordinal);
        Assert.Contains("EXITED", output.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain("Everything is healthy", output.ToString(), StringComparison.Ordinal);
    }

    /// <summary>Found with a wrong record key: it proposed to seal, and to recover.</summary>
    [Fact]
    public void Wrong_settings_have_one_headline_and_one_step()
    {
        var report = new RegionsReport(3, 2, 0, false, false, [])
        {
            SettingsFault = "Bring that key back.",
            Seals = new SealReport(SealReport.Unsealed, false, 0),
            Findings = [new("settings", HealthFinding.Now, "This process cannot use the regions.", "Bring that key back.", null, "")],
        };

        Assert.EndsWith($"Next step: Bring that key back.{Environment.NewLine}", Print(report), StringComparison.Ordinal);
        Assert.DoesNotContain("pim re", Print(report), StringComparison.Ordinal);
    }

    [Theory, InlineData(false, "needs attention"), InlineData(true, "must act now")]
    public void Restore_is_the_first_line_and_the_last_does_not_call_it_healthy(bool isOnHold, string verdict)
    {
        var restoring = new RestoreProgress(1, 2) { IsOnHold = isOnHold };
        var finding = new HealthFinding("restoring", isOnHold ? HealthFinding.Now : HealthFinding.Soon, "It is unfinished.", "Continue it.", null, "");

        var lines = Print(Healthy with { Restoring = restoring, Findings = [finding] }).Trim().Split('\n');

        Assert.StartsWith("RESTORING from the vault", lines[0], StringComparison.Ordinal);
        Assert.Contains(verdict, lines[^1], StringComparison.Ordinal);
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

        StatusTable.Print(new Printer(output, TextWriter.Null), Healthy with { Regions = [region] });

        Assert.Contains("Region alpha: Its signature ends on 2027-01-02 03:04 UTC.", output.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Account_settings_that_weaken_the_guarantees_are_printed()
    {
        var region = new RegionReport("alpha", true, true, true, null, "", null, null) { Warnings = ["Enable versioning."] };

        Assert.Contains("Warning for region alpha: Enable versioning.", Print(Healthy with { Regions = [region] }), StringComparison.Ordinal);
    }

    private static string Print(RegionsReport report)
    {
        using var output = new StringWriter();
        StatusTable.Print(new Printer(output, TextWriter.Null), report);
        return output.ToString();
    }
}
