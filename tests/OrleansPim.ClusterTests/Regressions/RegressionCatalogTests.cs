using OrleansPim.ClusterTests.Operators;
using OrleansPim.TestKit.Sources;

namespace OrleansPim.ClusterTests.Regressions;

/// <summary>Goal: a change of the product cannot leave the regression drill behind. Method: apply the patches in memory.</summary>
public sealed class RegressionCatalogTests
{
    [Fact]
    public void Every_regression_applies_to_the_source() => Assert.NotEmpty(BadBuild.Patch().Files);

    [Fact]
    public void Every_regression_has_the_same_effect_on_reformatted_source()
    {
        var reformatted = BadBuild.Patch(new SourcePatches(Checkout.Root) { Prepare = SourceTokens.Reformat });

        Assert.All(BadBuild.Patch().Files, file => Assert.Equal(SourceTokens.Read(file.Value), SourceTokens.Read(reformatted.Files[file.Key])));
    }

    [Fact]
    public void Every_edit_is_behind_the_switch_of_its_own_regression()
    {
        Assert.Distinct(RegressionCatalog.All.Select(regression => regression.Name));
        Assert.All(RegressionCatalog.All.SelectMany(one => one.Edits), edit => Assert.Contains("REGRESSION", edit.Changed, StringComparison.Ordinal));
    }
}
