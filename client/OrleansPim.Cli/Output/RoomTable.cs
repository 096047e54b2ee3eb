using OrleansPim.Client.Administration;
using Spectre.Console;

namespace OrleansPim.Cli.Output;

/// <summary>Prints the storage capacity (room): used and free space, the time until it is full, and the count of subscribers.</summary>
internal static class RoomTable
{
    public static void Print(Printer printer, RoomReport room)
    {
        var table = new Table().Border(TableBorder.Rounded).AddColumns("Storage", "Used", "Free", "Growth per day", "Full");
        foreach (var place in room.Places)
        {
            var end = place.IsShort ? new Text(place.DescribeEnd(), new Style(Color.Red, decoration: Decoration.Bold)) : new Text(place.DescribeEnd());
            table.AddRow(new Text(place.Name), Size(place.Bytes), Size(place.FreeBytes), Size(place.BytesPerDay), end);
        }

        printer.Show(table);
        if (room.Census is not { } census)
            return;
        printer.Line($"{census.Describe()} Counted at {census.At.UtcDateTime:u}.");
        if (census.Nearest.Count > 0)
            printer.Line($"Near their quota: {string.Join(", ", census.Nearest)}{(census.NearQuota > census.Nearest.Count ? ", ..." : "")}");
    }

    private static Text Size(double? bytes) => new(bytes is { } known ? RoomReport.Describe(known) : "-");
}
