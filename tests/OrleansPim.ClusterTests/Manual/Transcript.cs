using System.Text.RegularExpressions;

namespace OrleansPim.ClusterTests.Manual;

/// <summary>A command in the manual, and the output that the page shows for it.</summary>
internal sealed partial record Transcript(string Command, string Shown)
{
    /// <summary>Reads a page's commands: each line with a prompt in a <c>console</c> block, and each whole <c>sh</c> block, which prints nothing.</summary>
    public static IEnumerable<Transcript> Parse(string page) => Block().Matches(page).SelectMany(block => block.Groups[1].Value == "sh"
        ? [new Transcript(block.Groups[2].Value, "")]
        : Prompt().Matches(block.Groups[2].Value).Select(step => new Transcript(step.Groups[1].Value, step.Groups[2].Value)));

    /// <summary>Whether the output is the one shown, apart from ids and times. A line of three dots stands for any lines.</summary>
    public bool Matches(string output) => Regex.IsMatch(
        string.Concat(Lines(output).Select(line => $"{line}\n")),
        $@"\A{string.Concat(Lines(Shown).Select(line => line == "..." ? @"(?:.*\n)*" : $@"{Regex.Escape(line)}\n"))}\z");

    private static string[] Lines(string text) =>
        IdOrTime().Replace(text, "#").Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    [GeneratedRegex(@"^```(console|sh)\n(.*?)^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Block();

    [GeneratedRegex(@"^\$ (.+)\n((?:(?!\$ ).*\n)*)", RegexOptions.Multiline)]
    private static partial Regex Prompt();

    // A password, an entry's number, a time or an age.
    [GeneratedRegex(@"\b[a-z0-9]{32}\b|(?<=entry |--to )\d+|\d{4}-\d\d-\d\d \d\d:\d\d:\d\d|\d+ (?:s|min)(?= ago)")]
    private static partial Regex IdOrTime();
}
