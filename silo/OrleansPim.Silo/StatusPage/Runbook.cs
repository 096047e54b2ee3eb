using System.Text.RegularExpressions;

namespace OrleansPim.Silo.StatusPage;

/// <summary>The page that an alert names: what it means, where to look, what to do and what never to do.</summary>
/// <param name="Name">The name of its alert.</param>
/// <param name="Text">The page, in the small part of Markdown that our runbooks use.</param>
/// <remarks>A line that applies only to some causes of the alert begins with them: <c>- `one`, `other`: text</c>.</remarks>
internal sealed partial record Runbook(string Name, string Text)
{
    private const string Prefix = "runbooks/";

    /// <summary>All runbooks, by the name of the alert.</summary>
    public static IReadOnlyDictionary<string, Runbook> All { get; } = Load();

    /// <summary>The lines under "Never" that apply to all causes or to this one, without their lists of causes.</summary>
    public IReadOnlyList<string> Never(string cause) =>
    [
        .. Section("Never").Where(line => line.Length > 0 && (CausesOf(line) is not [_, ..] causes || causes.Contains(cause)))
            .Select(line => CauseList().Replace(line, "- ")),
    ];

    /// <summary>The lines under one of its headings.</summary>
    public IReadOnlyList<string> Section(string heading) =>
        [.. Text.Split('\n').SkipWhile(line => line != $"## {heading}").Skip(1).TakeWhile(line => !line.StartsWith('#'))];

    private static Dictionary<string, Runbook> Load()
    {
        var assembly = typeof(Runbook).Assembly;
        return assembly.GetManifestResourceNames().Where(name => name.StartsWith(Prefix, StringComparison.Ordinal)).Select(resource =>
        {
            using var reader = new StreamReader(assembly.GetManifestResourceStream(resource)!);
            return new Runbook(resource[Prefix.Length..], reader.ReadToEnd().ReplaceLineEndings("\n"));
        }).ToDictionary(runbook => runbook.Name, StringComparer.Ordinal);
    }

    private static string[] CausesOf(string line) => [.. CauseList().Match(line).Groups["cause"].Captures.Select(capture => capture.Value)];

    [GeneratedRegex("^- (?:`(?<cause>[a-z-]+)`(?:, )?)+: ")]
    private static partial Regex CauseList();
}
