using OrleansPim.Clustering.Storage;
using OrleansPim.Clustering.Storage.Moving;
using OrleansPim.Moving;

namespace OrleansPim.Tests.Clustering.Storage.Moving;

/// <summary>Goal: each state finds its grain again by the name that Orleans' storages in Azure gave it. Method: such names.</summary>
public sealed class FormerStatesTests
{
    private static readonly PersistedState[] Known =
    [
        new TypedState<string>("orders", GrainType.Create("cart"), "state"), new TypedState<string>("orders", GrainType.Create("cart"), "state-old"),
    ];

    [Theory]
    [InlineData("state-cart/ann.json", 0, "ann"), InlineData("state-old-cart/ann.json", 1, "ann"), InlineData("state-cart/a/b-c.json.json", 0, "a/b-c.json")]
    [InlineData("state-basket/ann.json", -1, ""), InlineData("state-cart/.json", -1, ""), InlineData("letter.txt", -1, "")]
    public void A_blob_tells_whose_state_it_holds(string name, int state, string key)
    {
        var found = BlobFormerStates.Read(name, Known);

        Assert.Same(state < 0 ? null : Known[state], found.State);
        Assert.Equal(state < 0 ? default : GrainId.Create("cart", key), found.GrainId);
    }

    [Theory]
    [InlineData("shop_cart_ann", "state", "ann", false), InlineData("shop_cart_a_b", "state-old", "a_b", true)]
    public void A_row_tells_whose_state_it_holds_and_whether_that_is_sure(string partition, string row, string key, bool isDoubtful)
    {
        var found = TableFormerStates.Read(partition, row, "shop", Known)!;

        Assert.Equal((row, GrainId.Create("cart", key), isDoubtful), (found.State!.StateName, found.GrainId, found.Doubt is not null));
    }

    [Fact]
    public void A_row_of_another_application_is_none_of_ours()
    {
        Assert.Null(TableFormerStates.Read("office_cart_ann", "state", "shop", Known));
        Assert.Null(TableFormerStates.Read("shop_basket_ann", "state", "shop", Known)!.State);
    }
}
