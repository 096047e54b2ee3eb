using OrleansPim.Client.Administration;

namespace OrleansPim.Tests.Client;

/// <summary>Goal: a list that was approved cannot be taken for another. Method: lists that differ a little, and headers that lie.</summary>
public sealed class ListDigestTests
{
    private static readonly string Hash = new('a', 64);

    [Fact]
    public void List_is_the_same_in_every_order_and_another_with_one_more()
    {
        var list = ListDigest.Of(["ann", "bob"]);

        Assert.Equal(2, list.Count);
        Assert.Equal(list, ListDigest.Of(["bob", "ann", "bob", "Nobody Here"]));
        Assert.NotEqual(list, ListDigest.Of(["ann", "bob", "eve"]));
        Assert.NotEqual(list, ListDigest.Of(["ann", "eve"]));
    }

    [Fact]
    public void Whole_list_has_all_its_parts_and_a_header_brings_them_back()
    {
        ListDigest[] parts = [ListDigest.Of(["ann", "bob"]), ListDigest.Of(["eve"])];

        Assert.Equal(parts, ListDigest.ReadParts(string.Join(',', parts.AsEnumerable())));
        Assert.Equal(3, ListDigest.OfParts(parts).Count);
        Assert.NotEqual(ListDigest.OfParts(parts), ListDigest.OfParts([parts[0], ListDigest.Of(["dan"])]));
        Assert.Equal(parts[0], ListDigest.OfParts([parts[0]]));
    }

    /// <summary>A part with less than nobody on it would make a long list look short.</summary>
    [Theory]
    [InlineData("-1:"), InlineData("+1:"), InlineData("99999:"), InlineData("1"), InlineData("")]
    public void Header_that_is_none_names_no_part(string start)
    {
        Assert.Empty(ListDigest.ReadParts($"2:{Hash},{start}{Hash}"));
        Assert.Single(ListDigest.ReadParts($"2:{Hash}"));
        Assert.Empty(ListDigest.ReadParts(string.Join(',', Enumerable.Repeat($"1:{Hash}", ListDigest.MaximumParts + 1))));
    }
}
