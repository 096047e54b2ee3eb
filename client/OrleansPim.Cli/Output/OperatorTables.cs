using OrleansPim.Client.Administration;
using Spectre.Console;

namespace OrleansPim.Cli.Output;

/// <summary>Prints operators, their tokens, and the devices whose passwords they may know.</summary>
internal static class OperatorTables
{
    public static void PrintAdded(Printer printer, OperatorAdded added)
    {
        printer.Line($"Name   {added.Name}");
        printer.Line($"Role   {added.Role}");
        printer.Line($"Token  {added.Token}");
        if (added.Role == OperatorFigures.Spare)
            printer.Hint(
                $"The token is shown only once. Write it down, seal it in an envelope, and store it where every owner can reach it. "
                + $"It is valid until you run: pim operator revoke {added.Name}");
        else
            printer.Hint(
                $"The token is shown only once and is valid for {added.Days} {(added.Days == 1 ? "day" : "days")}. "
                + $"Store it in a file for --token-file, or in PIM_ADMIN_TOKEN.");
        if (added.Role == "program")
            printer.Hint($"To let it suspend, delete or downgrade accounts: pim operator grant {added.Name} --accounts N");
    }

    public static void Print(Printer printer, IReadOnlyList<OperatorFigures> operators)
    {
        var table = new Table().Border(TableBorder.Rounded).AddColumns("Name", "Role", "Token", "Since", "Added by");
        foreach (var one in operators)
        {
            var role = one.Share is { } share ? $"{one.Role}, share {share}" : one.Role;
            table.AddRow(new Text(one.Name), new Text(role), new Text(StateOf(one)), new Text($"{one.NamedAt.UtcDateTime:u}"), new Text(one.NamedBy));
        }

        printer.Show(table);
        printer.Hint("The node token also grants the role owner.");
        if (operators.Count(static one => one is { Role: "owner", IsValid: true }) < 2)
            printer.Hint("Two-person approval needs two owners in this list. Without them it is off, except for one day after an owner was revoked.");
    }

    public static void PrintPasswords(Printer printer, KnownPasswords known)
    {
        if (known.Unknown.Count > 0)
            printer.Line($"These subscribers cannot be checked right now; try again later: {string.Join(", ", known.Unknown)}");
        foreach (var list in known.Lists)
            printer.Line(
                $"{known.Name} added the subscribers of the list {list}, and may know their passwords or links. Only that list identifies these subscribers.");
        if (known.LinksSince is { } since)
        {
            printer.Line($"{known.Name} created one-time links. Revoking a person ends the unused ones that the person has seen. "
                + $"To end all of them: pim operator undo {known.Name} --since {since.UtcDateTime:s}Z");
        }

        if (known.Devices.Count == 0)
        {
            printer.Line($"No {(known.Unknown.Count + known.Lists.Count > 0 ? "other " : "")}device has a password that {known.Name} created.");
            return;
        }

        var table = new Table().Border(TableBorder.Rounded).AddColumns("Subscriber", "Device", "Created", "Last used", "First device");
        foreach (var one in known.Devices)
        {
            table.AddRow(
                new Text(one.Id), new Text(one.Device), new Text($"{one.CreatedAt.UtcDateTime:u}"),
                new Text(one.LastUsedAt is { } at ? $"{at.UtcDateTime:u}" : "-"), new Text(one.IsFirst ? "yes" : "no"));
        }

        printer.Line($"{known.Name} created the passwords of these devices and may know them:");
        printer.Show(table);
        printer.Hint(
            $"To revoke them (the devices then need new passwords): pim operator devices {known.Name} "
            + $"--revoke{(known.Devices.All(one => one.IsFirst) ? " --first-too" : "")}");
    }

    private static string StateOf(OperatorFigures one) => one switch
    {
        { RevokedAt: { } at } => $"revoked {at.UtcDateTime:u}",
        { OpenedAt: { } at } => $"opened {at.UtcDateTime:u}",
        { Role: OperatorFigures.Spare } => "sealed",
        { IsValid: false } => $"expired {one.EndsAt.UtcDateTime:u}",
        _ => $"valid until {one.EndsAt.UtcDateTime:u}",
    };
}
