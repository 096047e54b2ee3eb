using System.Globalization;
using OrleansPim.Client.Administration;
using Spectre.Console;

namespace OrleansPim.Cli.Output;

/// <summary>Prints <c>pim status</c> for people.</summary>
internal static class StatusTable
{
    // A version and the beginning of its commit.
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
        if (report.SettingsFault is { } fault)
        {
            // The regions may be whole: all else that this process says of them follows from this.
            printer.Line($"THIS PROCESS IS MISCONFIGURED AND CANNOT USE THE REGIONS. {fault}");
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
        if (report.Silos is { IsComplete: false } silos)
            printer.Line($"{silos.Describe()} {SilosReport.Step}");
        if (report.Gateways is { IsComplete: false } gateways)
            printer.Line($"{gateways.Describe()} {GatewaysReport.Step}");
        if (report.FailedChecks is { } failed)
            printer.Line($"FAILED CHECKS: {failed} Follow the runbook PimIntegrityViolation.");
        if (report.MassDeletions > 0)
            printer.Line(
                $"MASS DELETIONS: devices deleted much of {report.MassDeletions} collections in the last ten minutes. "
                + "List the subscribers with pim subscriber mass-deletions --since TIME, and follow the runbook PimMassDeletions.");
        if (report.OrdersUnapproved > 0)
            printer.Line(
                $"{report.OrdersUnapproved} {(report.OrdersUnapproved == 1 ? "admin action is" : "admin actions are")} waiting for a second owner's approval. "
                + $"See pim approve.");
        if (report.Vault is { } vault)
            printer.Line(VaultText.Summarize(vault));
        if (report.VaultElsewhere is { } elsewhere)
            printer.Line(elsewhere.IsWell ? elsewhere.Describe() : $"{elsewhere.Describe()} {elsewhere.Step}");
        printer.Line($"{report.Voting} of {report.Replicas} regions have a vote; the quorum is {report.Quorum}. {Verdict(report)}");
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
            printer.Line(string.Join(' ', [encryption.Describe(), .. encryption.Warnings]));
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

    // Outside of the table, where a command in it can be copied as it is.
    private static void Explain(Printer printer, RegionReport region)
    {
        if (region.Diagnosis is { IsHealthy: false } diagnosis)
            DiagnosisText.Print(printer, region.Name, diagnosis);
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
        { UnderReplicated: { } missing } => new Text(string.Create(CultureInfo.InvariantCulture, $"{missing:N0} behind"), new Style(Color.Yellow)),
        { Diagnosis.IsHealthy: false } => new Text("incomplete", new Style(Color.Yellow)),
        _ => new Text("comparing", new Style(Color.Yellow)),
    };

    /// <summary>How far the restore of everybody is.</summary>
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

    private static string Verdict(RegionsReport report) => report switch
    {
        { SilosConnected: 0 } => "NO SILO IS CONNECTED to this gateway, so devices get 503. Check that silos are running and that the gateway can reach them.",
        { HasQuorum: false } =>
            "NO QUORUM: no change is acknowledged; clients get 503 and retry. If regions are permanently lost, run pim recover for the next steps.",
        { Restoring.IsOnHold: false } or { Restoring: not null, RecoveringSince: null } => "The restore from the vault is not finished: see the first line.",
        { RecoveringSince: { } since } => $"RECOVERING since {since:u}: subscribers get 503 until their hold is lifted. See pim recover.",
        { CommitsNothing: true } => "NOTHING IS COMMITTED: the regions respond, but no change was committed in the last minute. "
            + "They may be full or read-only. Follow the steps above, or see the node's log.",
        { Incomplete: > 0 } => string.Create(
            CultureInfo.InvariantCulture,
            $"SUBSCRIBERS WITH DATA MISSING FROM ALL REGIONS: {report.Incomplete:N0}. Run pim impact for the list and the next steps."),
        { Healthy: false } => "Changes can be acknowledged, but not all regions are complete yet.",
        _ when report.Regions.Any(region => region.Diagnosis is { IsHealthy: false }) =>
            "Changes are acknowledged and all regions are complete, but see the warnings above.",
        { Silos.IsComplete: false } => "Changes are acknowledged and all regions are complete, but a silo is missing.",
        { Gateways.IsComplete: false } => "Changes are acknowledged and all regions are complete, but a gateway is missing.",
        { VaultElsewhere.IsWell: false } => "Changes are acknowledged and all regions are complete, but the backup may be incomplete.",
        { Advice: { } advice } => $"{advice.Finding} Next step: {advice.Step}",
        { Vault.Healthy: false } => "Changes are acknowledged and all regions are complete, but see the warnings above.",
        _ => "Everything is healthy.",
    };
}
