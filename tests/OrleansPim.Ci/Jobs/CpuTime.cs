using System.Globalization;

namespace OrleansPim.Ci.Jobs;

/// <summary>Reads processor time in seconds from Linux's <c>/proc</c>; proc(5) describes the fields.</summary>
internal static class CpuTime
{
    private const double TicksPerSecond = 100;

    /// <summary>The busy time of all processors since the machine started. It includes the compiler server, which is nobody's child.</summary>
    public static double OfMachine() => OfMachine(File.ReadLines("/proc/stat").First());

    /// <summary>The busy time in a first line of <c>/proc/stat</c>.</summary>
    public static double OfMachine(string line)
    {
        var fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        string[] userNiceSystemAndInterrupts = [fields[1], fields[2], fields[3], fields[6], fields[7]];
        return Seconds(userNiceSystemAndInterrupts);
    }

    /// <summary>The time of a process, of its running descendants, and of those that have ended.</summary>
    public static double OfTree(int processId)
    {
        var processes = Directory.EnumerateDirectories("/proc").Select(TryRead).OfType<Entry>().ToList();
        var children = processes.ToLookup(process => process.ParentId);
        return processes.Where(process => process.Id == processId).Sum(WithDescendants);

        double WithDescendants(Entry process) => process.Seconds + children[process.Id].Sum(WithDescendants);
    }

    private static Entry? TryRead(string folder)
    {
        if (!int.TryParse(Path.GetFileName(folder), CultureInfo.InvariantCulture, out var id))
            return null;
        string text;
        try
        {
            text = File.ReadAllText(Path.Combine(folder, "stat"));
        }
        catch (IOException)
        {
            // The process has just ended, and its parent now has its time.
            return null;
        }

        // The fields follow the program's name, which may contain spaces and parentheses.
        var fields = text[(text.LastIndexOf(')') + 1)..].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var ownAndEndedChildren = fields[11..15];
        return new Entry(id, int.Parse(fields[1], CultureInfo.InvariantCulture), Seconds(ownAndEndedChildren));
    }

    private static double Seconds(string[] ticks) => ticks.Sum(field => long.Parse(field, CultureInfo.InvariantCulture)) / TicksPerSecond;

    private sealed record Entry(int Id, int ParentId, double Seconds);
}
