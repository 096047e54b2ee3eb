using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Tests.Silo.Security;

/// <summary>Goal: two people are two people, however they prove who they are. Method: owners with tokens, with the company's sign-in, and with both.</summary>
public sealed class OperatorListTests
{
    private static readonly DateTimeOffset Now = new(2026, 5, 4, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(true, "ann", "ann")]
    [InlineData(true, "ann", "ann@company.example")]
    [InlineData(true, "ann@company.example", "ann")]
    [InlineData(false, "ann@company.example", "ann@other.example")]
    [InlineData(false, "ann", "anna@company.example")]
    [InlineData(false, "ann", "bob")]
    public void Name_without_a_domain_is_the_same_person(bool expected, string one, string other) => Assert.Equal(expected, OperatorName.IsSamePerson(one, other));

    [Fact]
    public void Owners_who_signed_in_ask_for_two_like_those_with_tokens()
    {
        var alone = Name(OperatorList.Empty, "ann").Remember("ann@company.example", Now);
        var two = alone.Remember("bob@company.example", Now);

        Assert.False(OperatorList.Empty.AsksForTwo(Now));
        Assert.False(alone.AsksForTwo(Now));
        Assert.True(two.AsksForTwo(Now));
        Assert.True(Name(two, "eve").Revoke("eve", Now)!.AsksForTwo(Now));
        Assert.False(two.AsksForTwo(Now + OperatorList.SignInCounts));
    }

    [Fact]
    public void Owner_who_comes_every_day_is_written_down_twice_a_month()
    {
        var list = OperatorList.Empty.Remember("ann@company.example", Now);

        Assert.Same(list, list.Remember("ann@company.example", Now.AddDays(14)));
        Assert.Equal(Now.AddDays(16) + OperatorList.SignInCounts, Assert.Single(list.Remember("ann@company.example", Now.AddDays(16)).SignedIn).CountsUntil);
    }

    /// <summary>Whoever revokes the other owners and gives their names to somebody else must not be alone with it.</summary>
    [Fact]
    public void Owner_who_was_revoked_counts_for_a_day_also_when_the_name_is_given_anew()
    {
        var two = Name(Name(OperatorList.Empty, "ann"), "bob");
        var anew = two.Revoke("bob", Now)!.Add(new OperatorEntry("bob", OperatorRole.Viewer, "another", Now, "ann", Now.AddDays(90)), Now)!;

        Assert.True(anew.AsksForTwo(Now));
        Assert.True(anew.AsksForTwo(Now + OperatorList.Afterglow - TimeSpan.FromSeconds(1)));
        Assert.False(anew.AsksForTwo(Now + OperatorList.Afterglow));
    }

    [Fact]
    public void Owner_who_only_signs_in_can_be_revoked_and_is_let_in_again_only_as_an_owner()
    {
        var two = Name(OperatorList.Empty, "ann").Remember("bob@company.example", Now);
        var revoked = two.Revoke("bob@company.example", Now)!;

        Assert.Equal(Now, revoked.FindBar("bob@company.example"));
        Assert.Same(revoked, revoked.Revoke("bob@company.example", Now.AddHours(1)));
        Assert.Same(revoked, revoked.Remember("bob@company.example", Now.AddDays(40)));
        Assert.True(revoked.AsksForTwo(Now + OperatorList.Afterglow - TimeSpan.FromSeconds(1)));
        Assert.False(revoked.AsksForTwo(Now + OperatorList.Afterglow));
        Assert.Equal(Now, revoked.Remember("eve@company.example", Now.AddDays(40)).FindBar("bob@company.example"));

        var viewer = new OperatorEntry("bob@company.example", OperatorRole.Viewer, "another", Now, "ann", Now.AddDays(90));
        Assert.NotNull(revoked.Add(viewer, Now)!.FindBar("bob@company.example"));
        Assert.Null(Name(revoked, "bob@company.example").FindBar("bob@company.example"));
    }

    private static OperatorList Name(OperatorList list, string name) =>
        list.Add(new OperatorEntry(name, OperatorRole.Owner, name, Now, "admin.token", Now.AddDays(90)), Now)!;
}
