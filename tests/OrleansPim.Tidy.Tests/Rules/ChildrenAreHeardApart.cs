using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace OrleansPim.Tests.Tidy.Rules;

/// <summary>No process that a test starts writes into the standard output of the tests, where their runner reads the results.</summary>
internal sealed class ChildrenAreHeardApart : ISourceRule
{
    public IReadOnlyList<SourceFile> Offenders { get; } =
    [
        new("tests/OrleansPim.Node.Tests/One.cs", "class One { void Go() { Process.Start(\"ls\", [\"-l\"]); } }"),
        new("tests/OrleansPim.Node.Tests/One.cs", "class One { void Go() { Process.Start(new ProcessStartInfo(\"ls\") { RedirectStandardError = true }); } }"),
        new("tests/OrleansPim.TestKit/One.cs", "class One { void Go() { var start = new ProcessStartInfo(\"ls\"); } }"),
    ];

    public bool Covers(SourceFile file) => !file.IsProduct
        && file.Path.Split('/')[1] is not ("OrleansPim.Benchmarks" or "OrleansPim.Fuzz" or "OrleansPim.Simulation");

    public IEnumerable<Finding> Check(SourceFile file)
    {
        const string advice = "keeps this process's standard output: set RedirectStandardOutput, or use ShortProgram.";
        foreach (var call in file.Nodes<InvocationExpressionSyntax>())
        {
            if (call.Expression.ToString() == "Process.Start" && call.ArgumentList.Arguments.Count > 1)
                yield return file.At(call, $"The child {advice}");
        }
        foreach (var start in file.Nodes<ObjectCreationExpressionSyntax>())
        {
            if (start.Type.ToString() == "ProcessStartInfo" && start.Initializer?.ToString().Contains("RedirectStandardOutput = true", StringComparison.Ordinal) != true)
                yield return file.At(start, $"The child {advice}");
        }
    }
}
