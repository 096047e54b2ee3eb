using System.Text.Json;
using Spectre.Console;

namespace OrleansPim.Benchmarks.Bill;

/// <summary>The monthly bill of a deployment on cloud stores, from measured request counts and editable prices.</summary>
internal static class BillBenchmark
{
    /// <returns>The exit code: 2 if the inputs are wrong.</returns>
    public static async Task<int> RunAsync(string path, CancellationToken cancellationToken)
    {
        BillInputs inputs;
        try
        {
            inputs = BillInputs.Read(path);
        }
        catch (Exception exception) when (exception is JsonException or IOException or UnauthorizedAccessException)
        {
            AnsiConsole.WriteLine($"{path} cannot be used: {exception.Message}");
            return 2;
        }

        AnsiConsole.MarkupLineInterpolated($"[bold]bill[/]: {SampleMonth.Days} days of {SampleMonth.Subscribers} subscribers. Assumed, from {path}:");
        AnsiConsole.WriteLine(JsonSerializer.Serialize(inputs));
        var measured = await SampleMonth.MeasureAsync(inputs.Workload, cancellationToken);
        var (usage, sizes) = (Describe(measured), inputs.Deployment.Subscribers.Select(size => $"{size:N0}").ToList());
        usage.Print();
        AnsiConsole.WriteLine($"A subscriber has {measured.Blobs:N0} blobs and {measured.Bytes:N0} bytes in each region.");
        AnsiConsole.WriteLine($"Its {measured.VaultBytes:N0} bytes in packs and {measured.RunBytes:N0} in runs are extrapolated from the month's growth.");
        AnsiConsole.WriteLine($"Its current and its replaced base have {measured.BaseBytes:N0} bytes.");
        var (totals, rows) = (new BillTable(["dollars a month", "regions", .. sizes]), new List<BillTable>());
        foreach (var placement in inputs.Placements)
        {
            List<MonthlyBill> bills = [.. inputs.Deployment.Subscribers.Select(count => new MonthlyBill(measured, inputs, placement, count))];
            var (table, extras) = (new BillTable([$"dollars a month, {placement.Name}", "usage", .. sizes]), new BillTable(["dollars", "usage", .. sizes]));
            AddLines(table, bills, bill => bill.Lines);
            table.Add(["**background work, from gc to the vault**", "subtotal", .. bills.Select(bill => $"**{bill.BackgroundDollars:N0}**")]);
            AddTotals(table, string.Empty, bills, inputs.Workload);
            AddLines(table, bills, bill => bill.Additions);
            AddLines(extras, bills, bill => bill.Extras);
            table.Print();
            extras.Print();
            AnsiConsole.WriteLine($"A round of restore tests takes {string.Join(", ", bills.Select(bill => $"{bill.DaysOfRestoreTestRound:N0}"))} days.");
            AnsiConsole.WriteLine($"Machines, and with the additions: {string.Join("; ", bills.Select(bill => $"{bill.Machines}, {bill.AllMachines}"))}.");
            AddTotals(totals, $"**{placement.Name}**", bills, inputs.Workload);
            AddLines(totals, bills, bill => bill.Additions.Select(line => line with { Basis = string.Empty }).ToList());
            rows.Add(table);
        }

        totals.Print();
        if (path == BillInputs.DefaultPath && Environment.GetEnvironmentVariable("PIM_REGENERATE") == "1")
        {
            usage.WriteTo("docs/reference/bill.md");
            rows[0].WriteTo("docs/reference/bill.md");
            totals.WriteTo("docs/operate/capacity-planning.md");
        }

        return 0;
    }

    private static BillTable Describe(Measurements measured)
    {
        (string Name, Usage Usage)[] rows =
        [
            ("poll", measured.Poll), ("poll with a shared calendar", measured.SharedPoll), ("poll that finds a change", measured.PollWithChange),
            ("change", measured.Change), ("change that invites one subscriber, with its delivery", measured.Invitation),
            ("poll after a restart", measured.PollAfterRestart), ("poll that finds a change, after a restart", measured.PollWithChangeAfterRestart),
            ("change after a restart", measured.ChangeAfterRestart),
            ("last use in a commit of its own, on top of its poll", measured.LastUse), ("idle process, a second", measured.IdleSecond),
            ("gc of a subscriber, a month", measured.GarbageMonth), ("gc, a page of subscribers", measured.GarbagePage),
            ("comparison of a subscriber", measured.Comparison), ("the same, skipping unchanged registers", measured.ComparisonOfChange),
            ("quick loss check of a subscriber", measured.LossCheck), ("full loss search of a subscriber", measured.LossSearch),
            ("deep verification of a subscriber", measured.Verification), ("backup run", measured.Backup), ("backup of a change", measured.BackedUpChange),
            ("idle merge pass", measured.IdleMerge), ("restore test of a subscriber", measured.RestoreTest),
        ];
        var table = new BillTable("measured", "reads", "writes", "listings", "bytes between regions");
        foreach (var (name, usage) in rows)
            table.Add(name, $"{usage.Reads:N2}", $"{usage.Writes:N2}", $"{usage.Listings:N1}", $"{usage.RemoteBytes:N0}");
        return table;
    }

    private static void AddLines(BillTable table, List<MonthlyBill> bills, Func<MonthlyBill, IReadOnlyList<BillLine>> linesOf)
    {
        foreach (var (index, line) in linesOf(bills[0]).Index())
            table.Add([line.Name, line.Basis, .. bills.Select(bill => $"{linesOf(bill)[index].Dollars:N0}")]);
    }

    private static void AddTotals(BillTable table, string label, List<MonthlyBill> bills, BillWorkload workload)
    {
        table.Add(["**total**", label, .. bills.Select(bill => $"**{bill.Dollars:N0}**")]);
        table.Add(["of which traffic between regions", string.Empty, .. bills.Select(bill => $"{bill.TrafficDollars:N0}")]);
        table.Add([$"total with {workload.FrequentPollsPerDay:N0} polls a day", string.Empty, .. bills.Select(bill => $"{bill.FrequentPollDollars:N0}")]);
    }
}
