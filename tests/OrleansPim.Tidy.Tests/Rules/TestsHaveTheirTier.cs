using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace OrleansPim.Tests.Tidy.Rules;

/// <summary>A test that starts its own node, a browser or another program is Slow or Smoke.</summary>
/// <remarks>It is also Heavy if it uses one of the clusters that run under load or with the product's timeouts, or if it packs the solution.</remarks>
internal sealed class TestsHaveTheirTier : ISourceRule
{
    private const string Path = "tests/OrleansPim.Node.Tests/One.cs";
    private const string Browser = "SharedChromium";

    private static readonly string[] OnlyForSlowTests = ["Heavy", "Promise", "Timed"];

    private static readonly HashSet<string> Heavy = ["AzuriteCluster", "DrilledCluster", "FolderCluster", "PackedFolder", "PimClusterProcess"];

    private static readonly HashSet<string> Expensive =
    [
        Browser, "AzuriteFixture", "AzuriteProcess", "AzuriteProgram", "DeskNode", "DovecotProcess", "DrillCommand", "ExternalProgram",
        "GuardedHousehold", "Household", "IdentityProvider", "MountedDisk", "NodeProcess", "ProcessStartInfo", "ProtectedAccountFixture",
        "PostfixProcess", "ProviderHost", "RunningNode", "S3Process", "SchedulingNode", "SharedNode", "ShortProgram", "SparseDisk", "StoredRelease",
        "StoreProcess", "ThreeAccounts", "ClusterProcesses", "MixedCluster",
    ];

    public IReadOnlyList<SourceFile> Offenders { get; } =
    [
        new(Path, "class One { [Fact] void Go() { var node = new RunningNode(); } }"),
        new(Path, "class One { readonly RunningNode _node = new(); [Fact] void Go() { } }"),
        new(Path, "class One : IClassFixture<AzuriteFixture> { [Theory] void Go() { } }"),
        new(Path, "class OneTests : Contract, IClassFixture<AzuriteFixture>;"),
        new(Path, "class OneTests() : ThreeAccounts(options);"),
        new(Path, "class One(SharedChromium chromium) { [Fact] void Go() => Open(); void Open() => chromium.OpenAsync(); }"),
        new(Path, """[Trait("Category", "Slow")] class One { [Fact, Trait("Category", "Smoke")] void Go() { } }"""),
        new(Path, """class One { [Fact, Trait("Category", "Promise")] void Go() { } }"""),
        new(Path, """[Trait("Category", "Slow")] class One { [Fact] void Go() { var cluster = new PimClusterProcess(); } }"""),
        new(Path, """[Trait("Category", "Slow")] class One { [Fact] void Go() => ClusterLoad.StartAsync(3, new ClusterProcesses().NewGateway()); }"""),
    ];

    public bool Covers(SourceFile file) => !file.IsProduct;

    public IEnumerable<Finding> Check(SourceFile file)
    {
        // An expensive base class leaves the tier to its subclasses.
        foreach (var type in file.Nodes<ClassDeclarationSyntax>().Where(type => !Expensive.Contains(type.Identifier.Text)))
        {
            foreach (var test in TestsOf(type))
            {
                if (ProblemOf(test, type) is { } problem)
                    yield return file.At(test, problem);
            }
        }
    }

    private static string? ProblemOf(MemberDeclarationSyntax test, ClassDeclarationSyntax type)
    {
        var categories = Attributes(type).Union(Attributes(test)).Select(CategoryOf).ToHashSet();
        var isSlow = categories.Contains("Slow");
        var isSmoke = categories.Contains("Smoke");
        if (isSlow && isSmoke)
            return "The test is both Slow and Smoke.";
        if (!isSlow && OnlyForSlowTests.FirstOrDefault(categories.Contains) is { } category)
            return $"A {category} test also needs {Trait("Slow")}.";

        var names = NamesUsedBy(test, type);
        if (!isSlow && !isSmoke && names.FirstOrDefault(Expensive.Contains) is { } expensive)
            return $"The test uses {expensive}: give it {Trait("Slow")}.";
        var isLight = isSlow && !categories.Contains("Heavy");
        if (isLight && names.FirstOrDefault(Heavy.Contains) is { } heavy)
            return $"The test uses {heavy}: give it {Trait("Heavy")}.";
        var strainsCluster = names.Contains("ClusterProcesses") && names.Overlaps(["ClusterLoad", "IsPatient"]);
        if (isLight && strainsCluster)
            return $"The test runs a cluster under load or with the default timeouts: give it {Trait("Heavy")}.";
        return null;
    }

    private static string Trait(string category) => $"[Trait(\"Category\", \"{category}\")]";

    // A class that only inherits its tests stands for them.
    private static IEnumerable<MemberDeclarationSyntax> TestsOf(ClassDeclarationSyntax type)
    {
        IEnumerable<MemberDeclarationSyntax> tests = type.Members.OfType<MethodDeclarationSyntax>().Where(IsTest);
        return type.Identifier.Text.EndsWith("Tests", StringComparison.Ordinal) ? tests.DefaultIfEmpty(type) : tests;
    }

    private static IEnumerable<AttributeSyntax> Attributes(MemberDeclarationSyntax member) => member.AttributeLists.SelectMany(list => list.Attributes);

    private static bool IsTest(MethodDeclarationSyntax method) => Attributes(method).Any(attribute => $"{attribute.Name}" is "Fact" or "Theory");

    private static string? CategoryOf(AttributeSyntax attribute) =>
        $"{attribute.Name}" == "Trait" ? $"{attribute.ArgumentList?.Arguments.Last()}".Trim('"') : null;

    // The names in the test, in the set-up of its class, and in the members of the class that these use.
    private static HashSet<string> NamesUsedBy(MemberDeclarationSyntax test, ClassDeclarationSyntax type)
    {
        var setUp = type.Members.Where(member => member is FieldDeclarationSyntax or MethodDeclarationSyntax { Identifier.Text: "InitializeAsync" });
        var names = setUp.Append(test).SelectMany(Names).ToHashSet();
        var methods = type.Members.OfType<MethodDeclarationSyntax>().ToList();
        while (methods.Find(method => names.Contains(method.Identifier.Text)) is { } called)
        {
            methods.Remove(called);
            names.UnionWith(Names(called.Body ?? (SyntaxNode?)called.ExpressionBody));
        }

        // The browser starts when a test first uses it. Every other class fixture starts with the class.
        if (type.ParameterList?.Parameters.Any(parameter => $"{parameter.Type}" == Browser && names.Contains(parameter.Identifier.Text)) == true)
            names.Add(Browser);
        names.UnionWith(Names(type.BaseList).Where(name => name != Browser));
        return names;
    }

    private static IEnumerable<string> Names(SyntaxNode? node) => node?.DescendantNodes().OfType<SimpleNameSyntax>().Select(name => name.Identifier.Text) ?? [];
}
