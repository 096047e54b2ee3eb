using System.Text.RegularExpressions;
using OrleansPim.Grains.State;
using OrleansPim.TestKit;
using OrleansPim.Tests.Tidy;

namespace OrleansPim.Tests.Grains.Access;

/// <summary>Goal: the grain and the docs agree with the access table. Method: seeded random plays, which try every credential after each step.</summary>
[Trait("Category", "Background")]
public sealed partial class AccessPropertyTests
{
    private const int PlaysPerSeed = 80, Steps = 120;

    public static TheoryData<int> Seeds => SeedRows.UpTo(8);

    [Theory, MemberData(nameof(Seeds))]
    public Task No_credential_gains_rights_or_outlives_its_source(int seed) => GrainScheduler.RunAsync(async () =>
    {
        var untried = AccessTable.Rules
            .SelectMany(rule => Enum.GetValues<AccessEvents>().Where(one => (rule.EndsWith & one) != 0).Select(one => (rule.Kind, one)))
            .Except([(CredentialKind.Session, AccessEvents.Expiry), (CredentialKind.MailSession, AccessEvents.Expiry)])
            .ToHashSet();
        for (var number = 0; number < PlaysPerSeed; number++)
        {
            var play = new AccessPlay((seed * PlaysPerSeed) + number);
            await play.RunAsync(Steps);
            untried.ExceptWith(play.Model.Ended);
        }

        Assert.Empty(untried);
    });

    [Fact]
    public void Documentation_shows_the_table()
    {
        var rows = AccessTable.Rules.Select(rule => $"| {Spell(rule.Kind)} | {rule.Source} | {Spell(rule.Rights)} | {Spell(rule.EndsWith)} |\n");

        Assert.Equal(Enum.GetValues<CredentialKind>(), AccessTable.Rules.Select(rule => rule.Kind));
        var page = File.ReadAllText(Path.Combine(Repository.Root, "docs/reference/sign-in.md"));
        Assert.Contains($"---|\n{string.Concat(rows)}\n", page, StringComparison.Ordinal);
    }

    private static string Spell(Enum value) =>
        WordStart().Replace(value.ToString(), " ").ToLowerInvariant().Replace("sign in", "sign-in", StringComparison.Ordinal);

    [GeneratedRegex("(?<=[a-z])(?=[A-Z])")]
    private static partial Regex WordStart();
}
