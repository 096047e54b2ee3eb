using System.Globalization;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;
using Spectre.Console;

namespace OrleansPim.Cli.Bulk;

/// <summary>Prints the reports on releases (software versions) as text.</summary>
internal static class ReleaseTables
{
    public static void PrintOverview(Printer printer, ReleaseOverview overview)
    {
        var table = new Table().Border(TableBorder.Rounded).AddColumns("Version", "Subscribers", "Entries", "First", "Last");
        foreach (var release in overview.Releases)
            table.AddRow(new Text(release.Release), Number(release.Subscribers), Number(release.Entries), Time(release.FirstAt), Time(release.LastAt));
        printer.Show(table);
        PrintUnknown(printer, overview.Checked, overview.Unknown);
    }

    public static void PrintReach(Printer printer, ReleaseReach reach)
    {
        var table = new Table().Border(TableBorder.Rounded).AddColumns("Subscriber", "Entries", "First entry", "At", "Last entry", "At");
        foreach (var subscriber in reach.Subscribers)
        {
            var release = subscriber.Releases[0];
            table.AddRow(
                new Text(subscriber.Id), Number(release.Entries), Number(release.FirstSequence), Time(release.FirstAt), Number(release.LastSequence), Time(release.LastAt));
        }

        printer.Show(table);
        printer.Line(string.Create(
            CultureInfo.InvariantCulture,
            $"Version {reach.Release} wrote to {reach.Subscribers.Count:N0} {(reach.Subscribers.Count == 1 ? "subscriber" : "subscribers")}."));
        PrintUnknown(printer, reach.Checked, reach.Unknown);
    }

    public static void PrintRun(Printer printer, RevertRun run)
    {
        foreach (var report in run.Reverted.Where(report => report.Sequence > report.Before))
        {
            printer.Line(string.Create(
                CultureInfo.InvariantCulture,
                $"{report.Id}: {report.Restored:N0} {(report.Restored == 1 ? "item" : "items")} restored. "
                + $"To undo it: pim subscriber restore {report.Id} --to {report.Before} --only-restores"));
        }

        foreach (var failure in run.Failures)
            printer.Line($"NOT DONE: {failure}");
        var items = run.Reverted.Sum(report => (long)report.Restored);

        // A shortened name matches no entries, which must not suggest that the release did no harm.
        printer.Line(items == 0 && run.Failures.Count == 0
            ? $"Nothing to revert for version {run.Release}. It is reverted already, or replaced no item of these subscribers in that period. "
                + "If you expected more, run `pim release list` for the full version names."
            : string.Create(
                CultureInfo.InvariantCulture, $"Reverted version {run.Release}. Subscribers: {run.Reverted.Count:N0}; items restored: {items:N0}."));
    }

    private static void PrintUnknown(Printer printer, long total, IReadOnlyList<SubscriberReleases> unknown)
    {
        foreach (var subscriber in unknown)
            printer.Line($"{subscriber.Id} could not be checked: {subscriber.Detail}");
        printer.Line(string.Create(CultureInfo.InvariantCulture, $"Subscribers: {total:N0}; could not be checked: {unknown.Count:N0}."));
    }

    private static Text Number(long value) => new(value.ToString("N0", CultureInfo.InvariantCulture));

    private static Text Time(DateTimeOffset time) => new($"{time.UtcDateTime:u}");
}
