using System.Globalization;
using OrleansPim.Client.Administration;
using Spectre.Console;

namespace OrleansPim.Cli.Output;

/// <summary>Prints the human-readable output of <c>pim status</c>.</summary>
internal static class StatusTable
{
    // Wide enough for a version and the start of its commit hash.
    private const int ReleaseWidth = 15;

    public static void Print(Printer printer, RegionsReport report)
    {
        // During a restore the tables call the regions healthy and complete, so this comes first.
        if (report.Restoring is { } restoring)
            printer.Line(Describe(restoring));
        var table = new Table().Border(TableBorder.Rounded).AddColumns("Region", "State", "Store", "Vote", "Replicas", "Rebuild");
        foreach (var region in report.Regions)
        {
            table.AddRow(
                new Text(region.Name),
                State(region),
                Judged(region.Available, "up", "DOWN"),
                Judged(region.HasVote, "yes", "NO"),
                Replicas(region),
                new Text(Progress(region.Rebuild)));
        }

        printer.Show(table);
        var findings = FindingText.Require(report.Findings);
        if (report.SettingsFault is not null)
        {
            // The regions may be intact: every other problem that this process reports follows from its wrong settings.
            FindingText.Print(printer, findings);
            return;
        }

        if (report.Room is { Places.Count: > 0 } room)
            RoomTable.Print(printer, room);
        if (report.Processes is { Count: > 0 } processes)
            Print(printer, processes);
        foreach (var region in report.Regions)
            Explain(printer, region);
        PrintChanges(printer, report);
        if (report.Rollout is { } rollout)
            printer.Line($"{rollout} See pim rollout status.");
        if (report.Vault is { } vault)
            printer.Line(VaultText.Summarize(vault));
        if (report.VaultElsewhere is { Silence: null } elsewhere)
            printer.Line(elsewhere.Describe());
        FindingText.Print(printer, findings);
        printer.Line($"{report.Voting} of {report.Replicas} regions have a vote; the quorum is {report.Quorum}. {FindingText.Verdict(findings)}");
    }

    private static void PrintChanges(Printer printer, RegionsReport report)
    {
        if (report.Replacement is { Running: true } replacement)
            printer.Line(ReplacementText.DescribeProgress(replacement));
        if (report.Resize is { } resize)
            printer.Line(ResizeText.Describe(resize));
        if (report.Seals is { Stage: not SealReport.Sealed } seals)
            printer.Line(Describe(seals));
        if (report.Encryption is { } encryption)
            printer.Line(string.Join(' ', [encryption.Describe(), .. encryption.Warnings, encryption.OldData ?? ""]).TrimEnd());
        if (report.Upgrade is { Finalized: false } upgrade)
            printer.Line(upgrade.Describe());
        if (report.Scheduling is { } scheduling)
            printer.Line(scheduling.Description);
    }

    private static void Print(Printer printer, IReadOnlyList<ProcessFigures> processes)
    {
        var table = new Table().Border(TableBorder.Rounded).AddColumns("Process", "Host", "Admin API", "Client URL", "Version", "Started", "State");
        foreach (var process in processes)
        {
            table.AddRow(
                new Text(process.Role),
                new Text(process.Host),
                new Text(process.Administration ?? "-"),
                new Text(process.Phones ?? "-"),
                new Text(process.Release.Length > ReleaseWidth ? process.Release[..ReleaseWidth] : process.Release),
                new Text($"{process.StartedAt.UtcDateTime:u}"),
                Judged(
                    process is { Ended: false, SecondsSilent: <= ProcessFigures.MaximumSilence }, "up",
                    process.Ended ? "EXITED" : $"SILENT for {process.SecondsSilent:0} s"));
        }

        printer.Show(table);
        var versions = processes.Where(process => process is { Ended: false, TimeZones: not null }).GroupBy(process => process.TimeZones).ToList();
        if (versions is [var only])
            printer.Line($"Time zone data: {only.Key}.");
        else if (versions.Count > 1)
            printer.Line($"Time zone data differs: {string.Join("; ", versions.Select(Hosts))}. Give all processes the same Pim:TimeZonesPath.");

        static string Hosts(IGrouping<string?, ProcessFigures> same) => $"{same.Key} on {string.Join(", ", same.Select(one => one.Host).Distinct())}";
    }

    private static string Describe(SealReport seals) => seals switch
    {
        { Running: true } => string.Create(CultureInfo.InvariantCulture, $"The records in the regions are being sealed: {seals.Done:N0} checked."),
        { Stage: SealReport.Sealing } => $"Not all records in the regions are sealed yet. To resume: pim region seal. {seals.Failure}",
        _ => "The records in the regions are not authenticated (sealed): an attacker with write access to one region can change them all. "
            + "Sealing rules out a rollback to a version without seal support. When you no longer need one, run pim region seal.",
    };

    // Printed outside the table, so that a command in the text can be copied unbroken.
    private static void Explain(Printer printer, RegionReport region)
    {
        if (region.Diagnosis is { IsHealthy: false } diagnosis)
            printer.Line(DiagnosisText.Describe(region.Name, diagnosis));
        else if (region.Diagnosis is null && region.Reason.Length > 0)
            printer.Line($"Region {region.Name}: {region.Reason}");
        else if (region.Signature is { } signature)
            printer.Line($"Region {region.Name}: {signature}");
        foreach (var warning in region.Warnings ?? [])
            printer.Line($"Warning for region {region.Name}: {warning}");
    }

    private static Text State(RegionReport region) => region.Diagnosis switch
    {
        null => new Text("-"),
        { IsHealthy: true } healthy => new Text(healthy.Kind, new Style(Color.Green)),
        var sick => new Text(sick.Kind, new Style(Color.Red, decoration: Decoration.Bold)),
    };

    private static Text Replicas(RegionReport region) => region switch
    {
        { Complete: true } => new Text("complete", new Style(Color.Green)),
        { UnderReplicated: > 0 and var missing } => new Text(string.Create(CultureInfo.InvariantCulture, $"{missing:N0} behind"), new Style(Color.Yellow)),
        { Diagnosis.IsHealthy: false } => new Text("incomplete", new Style(Color.Yellow)),
        _ => new Text("comparing", new Style(Color.Yellow)),
    };

    /// <summary>Describes the progress of a full restore.</summary>
    public static string Describe(RestoreProgress restoring) =>
        $"RESTORING from the vault: {restoring.Describe()}{(restoring.IsStopped ? $" {restoring.DescribeNextStep()}" : string.Empty)}";

    private static Text Judged(bool isGood, string good, string bad) =>
        isGood ? new Text(good, new Style(Color.Green)) : new Text(bad, new Style(Color.Red, decoration: Decoration.Bold));

    private static string Progress(RebuildReport? rebuild) => rebuild switch
    {
        null => "-",
        { Total: { } total } => string.Create(CultureInfo.InvariantCulture, $"{rebuild.Done:N0} of {total:N0}"),
        _ => string.Create(CultureInfo.InvariantCulture, $"{rebuild.Done:N0}"),
    };
}
