using System.Xml;
using System.Xml.Linq;
using OrleansPim.Ci.Results;

namespace OrleansPim.Ci.Jobs;

/// <summary>README's test command, unchanged. Variables make it skip the build, and write a <c>.trx</c> file for each project.</summary>
internal sealed class DefaultTests : Job
{
    private static readonly XNamespace Trx = "http://microsoft.com/schemas/VisualStudio/TeamTest/2010";

    private readonly string _folder;
    private readonly int _projects;

    /// <param name="folder">A folder for the result files that does not exist yet.</param>
    /// <param name="projects">The number of test projects.</param>
    public DefaultTests(string folder, int projects)
        : base("dotnet test", ["dotnet", "test"])
    {
        (_folder, _projects) = (folder, projects);
        Variables["VSTestNoBuild"] = "true";
        Variables["VSTestLogger"] = "trx";
        Variables["VSTestResultsDirectory"] = folder;

        // These end a project whose tests hang, and name the running tests. That takes a further process, so README's command does without.
        Variables["VSTestBlameHang"] = "true";
        Variables["VSTestBlameHangTimeout"] = "10min";
        Variables["VSTestBlameHangDumpType"] = "none";
    }

    public override IReadOnlyList<Result> Finish(JobEnd end)
    {
        var files = FindFiles("*.trx");
        var failures = FindFiles("Sequence_*.xml").SelectMany(ReadRunningTests).Distinct().Select(test => $"hung or crashed: {test}").ToList();
        var passed = files.Sum(file => ReadResults(file, failures));

        if (end.Problem is not null && failures.Count == 0)
            failures.Add($"failed: {Name} {end.Problem}");
        if (files.Length != _projects)
            failures.Add($"failed: {Name} has results of {files.Length} of the {_projects} test projects");
        return [new Result(Name, end.Cost, passed, failures)];
    }

    // The test platform writes such a file only when it aborts a project.
    private static IEnumerable<string?> ReadRunningTests(string file) => XDocument.Load(file).Descendants("Test")
        .Where(test => (string?)test.Attribute("Completed") == "False")
        .Select(test => (string?)test.Attribute("DisplayName"));

    /// <returns>The number of tests that passed.</returns>
    private static int ReadResults(string file, List<string> failures)
    {
        List<XElement> tests;
        try
        {
            tests = [.. XDocument.Load(file).Descendants(Trx + "UnitTestResult")];
        }
        catch (XmlException exception)
        {
            failures.Add($"failed: {file} is incomplete: {exception.Message}");
            return 0;
        }

        if (tests.Count == 0)
            failures.Add($"failed: {file} has no test");
        var others = tests.FindAll(test => (string?)test.Attribute("outcome") != "Passed");
        failures.AddRange(others.Select(Describe));
        return tests.Count - others.Count;
    }

    private static string Describe(XElement test)
    {
        var outcome = (string?)test.Attribute("outcome") == "NotExecuted" ? "skipped" : "failed";
        var message = test.Descendants(Trx + "Message").FirstOrDefault()?.Value;
        return $"{outcome}: {(string?)test.Attribute("testName")}\n{message}";
    }

    private string[] FindFiles(string pattern) => Directory.Exists(_folder) ? Directory.GetFiles(_folder, pattern, SearchOption.AllDirectories) : [];
}
