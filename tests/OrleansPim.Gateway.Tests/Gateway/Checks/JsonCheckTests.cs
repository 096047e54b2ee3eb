using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Client;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Gateway.JsonApi;
using OrleansPim.Gateway.JsonApi.Checks;
using OrleansPim.Gateway.Requests.Checks;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Sharing;

namespace OrleansPim.Tests.Gateway.Checks;

/// <summary>Goal: no bug in the JSON API makes a client delete or overwrite an item. Method: alter the models while a whole gateway serializes them.</summary>
public sealed class JsonCheckTests(FaultyGateway gateway) : IClassFixture<FaultyGateway>
{
    private const string Contacts = "kind=addressBook&collection=contacts";

    [Theory]
    [InlineData("/collections", "name"), InlineData("/collections", "kind")]
    [InlineData("/items", "items"), InlineData("/items", "name"), InlineData("/items", "eTag"), InlineData("/items", "body"), InlineData("/items", "after")]
    [InlineData("/changes", "changes"), InlineData("/changes", "deleted"), InlineData("/changes", "eTag"), InlineData("/changes", "hasMore")]
    [InlineData("/changes", "next"), InlineData("/changes", "body")]
    [InlineData("/multiget", "items"), InlineData("/multiget", "name"), InlineData("/multiget", "missing"), InlineData("/multiget", "eTag")]
    [InlineData("/multiget", "body"), InlineData("/multiget", "hasMore")]
    public async Task A_wrong_value_is_answered_with_503(string route, string property)
    {
        var phone = await gateway.Host.NewPhoneAsync();
        foreach (var uid in (string[])["a", "b", "c"])
            await phone.PutCardAsync($"{uid}.vcf", Samples.Card(uid, "Jürgen"));
        var path = Family.Api(phone) + route + route switch
        {
            "/collections" => string.Empty,
            "/multiget" => $"?{Contacts}&bodies=true&name=a.vcf&name=none.vcf&name=b.vcf",
            _ => $"?{Contacts}&bodies=true&limit=2",
        };
        (await phone.GetAsync(path)).EnsureSuccess();

        gateway.JsonBug = (name, value) => name != property ? value : value switch
        {
            IReadOnlyList<ItemModel> items => items.Skip(1).ToList(),
            IReadOnlyList<ChangedItemModel> changes => changes.Skip(1).ToList(),
            IReadOnlyList<FoundItemModel> found => found.SkipLast(1).ToList(),
            bool flag => !flag,
            _ => property == "after" ? null : $"x{value}",
        };
        Assert.False(await gateway.AssertWithheldAsync(bug: null, () => phone.GetAsync(path)));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task The_ETag_of_a_change_is_the_grains(bool isBatch)
    {
        var phone = await gateway.Host.NewPhoneAsync();
        Task<Answer> SendAsync() => isBatch
            ? phone.SendAsync("POST", $"{Family.Api(phone)}/changes", Batch(Samples.Card("a")), Family.Json)
            : phone.SendAsync("PUT", $"{Family.Api(phone)}/content?{Contacts}&name=a.vcf&requestId={Guid.NewGuid()}", Samples.Card("a"));

        gateway.JsonBug = (name, value) => name == "eTag" ? $"x{value}" : value;
        await gateway.AssertWithheldAsync(bug: null, SendAsync);
    }

    [Theory, InlineData(""), InlineData("body"), InlineData("name"), InlineData("condition"), InlineData("kind")]
    public async Task A_batch_commits_only_the_changes_that_arrived(string bug)
    {
        var put = ItemFormat.ToPut(CollectionId.Contacts, new ItemName("a.vcf"), Encoding.UTF8.GetBytes(Samples.Card("a", "Jürgen")));
        Change change = bug switch
        {
            "body" => put with { Body = Encoding.ASCII.GetBytes(Samples.Card("a", "Jürgen")) },
            "name" => put with { Name = new ItemName("b.vcf") },
            "condition" => put with { MustNotExist = true },
            "kind" => new DeleteItem { Collection = put.Collection, Name = put.Name },
            _ => put,
        };

        Assert.Equal(bug.Length == 0, await PassesAsync(Batch(Samples.Card("a", "Jürgen")), change));
    }

    [Fact]
    public async Task A_batch_moves_and_deletes_collections_only_as_it_was_asked_to()
    {
        static string Of(string members) => $$"""{"changes":[{"kind":"addressBook","collection":"contacts",{{members}}}]}""";
        var (moving, deleting) = (Of("\"op\":\"move\",\"name\":\"a\",\"toName\":\"b\""), Of("\"op\":\"deleteCollection\",\"mustBeEmpty\":true"));
        var move = new MoveItem { Collection = CollectionId.Contacts, Name = new("a"), Destination = CollectionId.Contacts, DestinationName = new("b") };
        var deletion = new DeleteCollection { Collection = CollectionId.Contacts, MustBeEmpty = true };

        Assert.True(await PassesAsync(moving, move) && await PassesAsync(deleting, deletion));
        Assert.False(await PassesAsync(moving, move with { Overwrite = true }));
        Assert.False(await PassesAsync(moving, move with { DestinationName = new("c") }));
        Assert.False(await PassesAsync(deleting, deletion with { MustBeEmpty = false }));
        Assert.False(await PassesAsync(Of("\"op\":\"updateCollection\""), deletion));
    }

    private async Task<bool> PassesAsync(string batch, Change change)
    {
        var json = Encoding.UTF8.GetBytes(batch);
        var http = new DefaultHttpContext { Request = { Body = new MemoryStream(json) } };
        using var check = new BatchCheck(new CheckedRequest(http, target: null, gateway.Host.Services.GetRequiredService<ChangeInstruments>().Checks));
        await http.Request.Body.CopyToAsync(Stream.Null, TestContext.Current.CancellationToken);
        check.Received(json);
        check.Changing(new ChangeRequest { RequestId = default, Device = default, Changes = [change] }, isAtOwner: false);
        return check.Finding is null;
    }

    private static string Batch(string body) => JsonSerializer.Serialize(
        new { requestId = Guid.NewGuid(), changes = new[] { new { op = "put", kind = "addressBook", collection = "contacts", name = "a.vcf", body } } });
}
