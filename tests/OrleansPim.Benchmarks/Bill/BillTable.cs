using Spectre.Console;

namespace OrleansPim.Benchmarks.Bill;

/// <summary>A table of the bill, for the console and for the documentation. Two asterisks around a cell make it bold.</summary>
internal sealed class BillTable(params string[] header)
{
    private readonly List<string[]> _rows = [];

    public void Add(params string[] cells) => _rows.Add(cells);

    public void Print()
    {
        var table = new Table().AddColumns(Array.ConvertAll(header, Markup.Escape));
        _rows.ForEach(row => table.AddRow(Array.ConvertAll(row, cell => Markup.Escape(cell.Trim('*')))));
        AnsiConsole.Write(table);
    }

    /// <summary>Replaces the table of a page whose header begins with the same two cells.</summary>
    /// <param name="page">The path of the page, below the repository's root.</param>
    /// <exception cref="IOException">There is no such page or table.</exception>
    public void WriteTo(string page)
    {
        var root = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(root.FullName, "OrleansPim.sln")))
            root = root.Parent ?? throw new IOException("The documentation can be regenerated only inside the repository.");
        var path = Path.Combine(root.FullName, page);
        var lines = File.ReadAllLines(path);
        var start = Array.FindIndex(lines, line => line.StartsWith(Format(header[..2]), StringComparison.Ordinal));
        if (start < 0)
            throw new IOException($"{page} has no table that begins with '{Format(header[..2])}'.");
        var rest = lines[start..].SkipWhile(line => line.StartsWith('|'));
        File.WriteAllLines(path, [.. lines[..start], Format(header), $"|{string.Concat(header.Select(_ => "---|"))}", .. _rows.Select(Format), .. rest]);

        static string Format(string[] cells) => $"| {string.Join(" | ", cells)} |";
    }
}
