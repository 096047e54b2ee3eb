using System.Text.RegularExpressions;
using OrleansPim.Silo.Hosting.Doctor;
using OrleansPim.Tests.Tidy;

namespace OrleansPim.Tests.Silo.Hosting.Doctor;

/// <summary>Goal: advice leads back to service, and loses no more than it announces. Method: do what it says, with real nodes.</summary>
public sealed partial class FollowedAdviceTests(Histories histories) : IClassFixture<Histories>
{
    public static IEnumerable<TheoryDataRow<string>> Quick => RowsOf(AdviceCase.Quick);

    public static IEnumerable<TheoryDataRow<string>> Slow => RowsOf(AdviceCase.Slow);

    private static IEnumerable<AdviceCase> All => [.. AdviceCase.Quick, .. AdviceCase.Slow];

    [Theory, MemberData(nameof(Quick)), Trait("Category", "Smoke")]
    public Task Advice_after_a_common_disaster_loses_no_more_than_it_announces(string disaster) =>
        ObedientOperator.RunAsync(AdviceCase.Quick.Single(one => one.Name == disaster), histories);

    [Theory, MemberData(nameof(Slow)), Trait("Category", "Slow")]
    public Task Each_kind_of_advice_after_each_event_loses_no_more_than_it_announces(string disaster) =>
        ObedientOperator.RunAsync(AdviceCase.Slow.Last(one => one.Name == disaster), histories);

    [Fact]
    public void Every_kind_of_advice_has_a_case() => Assert.Empty(Enum.GetValues<VerdictKind>().Except(All.SelectMany(one => one.Expects)));

    [Fact]
    public void Every_refusal_at_start_has_a_case()
    {
        foreach (var file in (string[])["Hosting/RegionStart.cs", "Regions/Start/StartDecision.cs", "Hosting/StartKeys.cs"])
        {
            var reasons = Reason().Matches(Repository.Read($"silo/OrleansPim.Silo/{file}")).Select(match => match.Groups[1].Value).ToList();

            Assert.NotEmpty(reasons);
            Assert.All(reasons, reason => Assert.Contains(All, one => one.Refusal is { } part && reason.Contains(part, StringComparison.Ordinal)));
        }
    }

    // The runner shortens an argument, but not a label.
    private static IEnumerable<TheoryDataRow<string>> RowsOf(IEnumerable<AdviceCase> cases) =>
        cases.Select(one => one.Name).Distinct().Select(name => new TheoryDataRow<string>(name) { Label = name });

    [GeneratedRegex("""Refuse(?:Async)?\(\s*\$?"([^"]+)""")]
    private static partial Regex Reason();
}
