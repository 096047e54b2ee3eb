using OrleansPim.Simulation.Mutants;
using OrleansPim.TestKit.Sources;

namespace OrleansPim.Tests.Tidy;

/// <summary>Goal: a mutant finds its place however the source is formatted, and never a wrong place. Method: apply edits in memory.</summary>
public sealed class MutantPatchTests
{
    private const string SampleName = "OrleansPim.sln";

    private const string Sample = """
        class One
        {
            // return a + b;
            int Add(int a, int b) { return(a) /* sum */
                + b; }
            int Count => total + 1;
            int Next() => total + 1;
            string Text() => "a + b";
        }
        """;

    [Fact]
    public void Every_mutant_applies_and_has_the_same_effect_on_reformatted_source()
    {
        var product = Path.Combine(Repository.Root, MutantBuild.Product);

        var plain = new MutantPatches(new SourcePatches(product));
        var reformatted = new MutantPatches(new SourcePatches(product) { Prepare = SourceTokens.Reformat });

        Assert.True(plain.Problems.Count == 0, string.Join('\n', plain.Problems));
        Assert.True(reformatted.Problems.Count == 0, string.Join('\n', reformatted.Problems));
        Assert.NotEmpty(plain.Files);
        Assert.All(plain.Files, file => Assert.NotEqual(file.Value, reformatted.Files[file.Key]));
        Assert.All(plain.Files, file => Assert.Equal(SourceTokens.Read(file.Value), SourceTokens.Read(reformatted.Files[file.Key])));
    }

    [Fact]
    public void Mutant_that_does_not_apply_is_named_with_its_file()
    {
        var mutant = MutantCatalog.All[0];

        var emptied = new MutantPatches(new SourcePatches(Path.Combine(Repository.Root, MutantBuild.Product)) { Prepare = _ => string.Empty });

        Assert.Contains($"'{mutant.Name}' does not apply: {mutant.Edits[0].File}", emptied.Problems[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, "(a)+b // sum", "a - b", "{ return a - b ; }")]
    [InlineData("Next", "total + 1", "0", "Count => total + 1 ; int Next ( ) => 0 ;")]
    [InlineData("Count", "total + 1", "0", "Count => 0 ; int Next ( ) => total + 1 ;")]
    public void Edit_replaces_its_tokens(string? method, string original, string changed, string expected)
    {
        var patches = NewSample();

        Assert.Null(patches.Apply(SampleName, method, original, changed));

        Assert.Contains(expected, string.Join(' ', SourceTokens.Read(patches.Files.Values.Single())), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, "total + 1", $"{SampleName} has the tokens 'total + 1' 2 times instead of once")]
    [InlineData(null, "a + b", $"{SampleName} has the tokens 'a + b' 0 times instead of once")]
    [InlineData(null, "Cou", $"{SampleName} has the tokens 'Cou' 0 times instead of once")]
    [InlineData(null, "/* sum */", $"the edit of {SampleName} names no token")]
    [InlineData("Add", "total + 1", $"Add in {SampleName} has the tokens 'total + 1' 0 times instead of once")]
    [InlineData("Add", "b", $"Add in {SampleName} has the tokens 'b' 2 times instead of once")]
    [InlineData("Subtract", "total + 1", $"{SampleName} has no method Subtract")]
    public void Edit_without_exactly_one_place_is_refused(string? method, string original, string problem)
    {
        var patches = NewSample();

        Assert.Equal(problem, patches.Apply(SampleName, method, original, "0"));

        Assert.Empty(patches.Files);
    }

    // The sample takes the place of a file that exists.
    private static SourcePatches NewSample() => new(Repository.Root) { Prepare = _ => Sample };
}
