using OrleansPim.Silo.Hosting;
using OrleansPim.Silo.Regions.Start;

namespace OrleansPim.Tests.Silo.Regions.Start;

/// <summary>Goal: regions are made for a new deployment only. Method: every kind of place, with and without a deployment that is known.</summary>
public sealed class InitDecisionTests
{
    private const StoreFinding Gone = StoreFinding.Missing;
    private const StoreFinding There = StoreFinding.Formed;

    [Fact]
    public void New_deployment_is_made() => Assert.Null(Decide(false, [Gone, Gone, Gone], heals: false));

    [Fact]
    public void What_is_missing_of_a_known_deployment_is_not_made() =>
        Assert.Contains("but alpha and beta are missing", Decide(true, [Gone, Gone, There], heals: false), StringComparison.Ordinal);

    [Fact]
    public void Folder_that_silos_make_again_is_in_nobodys_way() => Assert.Null(Decide(true, [Gone, There, There], heals: true));

    [Fact]
    public void Two_folders_of_three_are_not_made() => Assert.NotNull(Decide(true, [Gone, Gone, There], heals: true));

    [Fact]
    public void Region_that_is_gone_for_good_is_made_by_order() => Assert.Null(Decide(true, [Gone, There, There], heals: false, "alpha"));

    [Fact]
    public void Order_for_one_region_makes_no_other() =>
        Assert.Contains("but beta is missing", Decide(true, [Gone, Gone, There], heals: false, "alpha"), StringComparison.Ordinal);

    [Theory, InlineData("beta", "Region beta exists"), InlineData("delta", "No region is named delta")]
    public void Order_for_a_region_that_is_there_or_that_there_never_was_is_refused(string name, string message) =>
        Assert.Contains(message, Decide(true, [Gone, There, There], heals: false, name), StringComparison.Ordinal);

    private static string? Decide(bool isKnown, StoreFinding[] findings, bool heals, params string[] recreated) => InitDecision.FindObstacle(
        isKnown, [.. findings.Select((finding, index) => new InitDecision.Place(((string[])["alpha", "beta", "gamma"])[index], finding, heals))], recreated, quorum: 2);
}
