using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace OrleansPim.Tests.Tidy;

/// <summary>Goal: what the pages for other developers show compiles as it is pasted. Method: take their samples out and compile them as a new console application would.</summary>
/// <remarks>A sample that begins with <c>using</c> is a whole program. Every other one goes on from the program before it.</remarks>
public sealed partial class LibraryPageTests
{
    // The samples of the later pages continue the program of the first.
    private const string LibraryPages = "docs/build/library.md docs/build/front-end.md docs/reference/library.md";

    // Programs that follow the manual of the latest release must keep compiling, whatever the current pages show.
    private const string ReleasedSamples = "tests/releases/samples.md";

    // What the SDK and Orleans add to every file of a new project.
    private const string ImplicitUsings = """
        global using System;
        global using System.Collections.Generic;
        global using System.IO;
        global using System.Linq;
        global using System.Net.Http;
        global using System.Threading;
        global using System.Threading.Tasks;
        global using Orleans;
        global using Orleans.Hosting;
        global using Orleans.Runtime;
        """;

    private static readonly IReadOnlyList<MetadataReference> References =
        [.. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator).Select(path => MetadataReference.CreateFromFile(path))];

    // As the SDK does: a program may get a newer assembly than the one that a package was made with.
    private static readonly string[] Unheeded = ["CS1701", "CS1702"];

    [Theory, InlineData(LibraryPages, 8), InlineData("docs/build/orleans-providers.md", 2), InlineData(ReleasedSamples, 14)]
    public void Every_sample_compiles(string pages, int atLeast)
    {
        var programs = Programs(Read(pages)).ToList();

        Assert.InRange(programs.Count, atLeast, 30);
        Assert.All(programs, program => Assert.Empty(Errors(program)));
    }

    [Theory, InlineData("var a = new Nothing();"), InlineData("Console.WriteLine(missing);")]
    public void Sample_that_does_not_compile_is_found(string line) =>
        Assert.NotEmpty(Errors(Programs($"```csharp\nusing System.Text;\nvar text = \"\";\n```\nThen:\n```csharp\n{line}\n```\n").Last()));

    [Fact]
    public void Quotes_are_from_the_sample_front_end_which_has_fewer_than_200_lines()
    {
        var sources = SourcesOf("client/OrleansPim.Sample/");
        var quotes = Quote().Matches(Read(LibraryPages)).Select(match => Unindent(match.Groups[1].Value)).ToList();
        var quotable = Unindent(sources + SourcesOf("tests/OrleansPim.Sample.Tests/"));

        Assert.InRange(sources.Count(character => character == '\n'), 1, 199);
        Assert.NotEmpty(quotes);
        Assert.All(quotes, quote => Assert.Contains(quote, quotable, StringComparison.Ordinal));
    }

    [Fact]
    public void Quick_start_and_sample_each_need_at_most_two_of_our_namespaces()
    {
        string[] programs = [Programs(Read("docs/build/library.md")).First(), SourcesOf("client/OrleansPim.Sample/")];

        Assert.All(programs, program => Assert.InRange(OurNamespace().Matches(program).Select(match => match.Value).Distinct().Count(), 1, 2));
    }

    private static string Read(string pages) => string.Concat(pages.Split(' ').Select(page => Repository.Read(page)));

    private static string SourcesOf(string folder) =>
        string.Concat(Repository.Sources.Where(file => file.Path.StartsWith(folder, StringComparison.Ordinal)).Select(file => file.Text));

    private static string Unindent(string code) => string.Join('\n', code.Split('\n').Select(line => line.TrimStart()));

    private static IEnumerable<string> Programs(string page)
    {
        var program = "";
        foreach (Match match in Sample().Matches(page))
        {
            var sample = match.Groups[1].Value;
            program = sample.StartsWith("using ", StringComparison.Ordinal) && !sample.StartsWith("using var", StringComparison.Ordinal) ? sample : program;
            yield return sample == program ? program : $"{program}\n{sample}";
        }
    }

    private static IEnumerable<string> Errors(string program) => CSharpCompilation.Create(
            "Sample", [CSharpSyntaxTree.ParseText(ImplicitUsings), CSharpSyntaxTree.ParseText(program)], References,
            new CSharpCompilationOptions(OutputKind.ConsoleApplication, nullableContextOptions: NullableContextOptions.Enable))
        .GetDiagnostics(TestContext.Current.CancellationToken).Where(finding => finding.Severity >= DiagnosticSeverity.Warning && !Unheeded.Contains(finding.Id)).Select(finding => $"{finding}");

    [GeneratedRegex("^```csharp\n(.*?)^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Sample();

    [GeneratedRegex(@"\bOrleansPim\.(Client|Contracts|Formats)[\w.]*")]
    private static partial Regex OurNamespace();

    // A block marked "cs" is not compiled here, because it is a quote from a project that is.
    [GeneratedRegex("^```cs\n(.*?)^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Quote();
}
