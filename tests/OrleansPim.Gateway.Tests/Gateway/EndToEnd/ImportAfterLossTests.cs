using System.Text.Json.Nodes;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Photos;
using static OrleansPim.Tests.Gateway.EndToEnd.ImportedAccount;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Goal: the import log never keeps a subscriber from getting lost data back. Method: import, wipe the account, and import again.</summary>
public sealed class ImportAfterLossTests(GatewayHost host) : IClassFixture<GatewayHost>
{
    private const string Lake = "Takeout/Google Photos/Lake/";

    private static readonly byte[] Takeout = Imports.Archive(
        ("Takeout/Contacts/All/All.vcf", Samples.Card("ida")), ("Takeout/Calendar/Work.ics", Samples.Event("e")), (Lake + "a.jpg", "a"),
        (Lake + "a.jpg.json", """{"description":"Old"}"""), (Lake + "b.jpg", "b"), (Lake + "b-edited.jpg", "edited"));

    [Fact]
    public async Task Own_export_restores_everything_after_each_wipe()
    {
        var account = await NewAsync(host);
        await account.Phone.ImportAsync(Takeout);
        var (backup, photos) = ((await account.Phone.GetAsync(account.Export)).Body, await account.DescribeAsync());

        for (var wipe = 0; wipe < 2; wipe++)
        {
            await WipeAsync(account);
            Assert.Equal((5, 0, 0), (await account.Phone.ImportAsync(backup)).Tally());
            Assert.Equal(photos, await account.DescribeAsync());
        }
    }

    [Theory, InlineData(false, "", 1), InlineData(false, "?deleted=skip", 0), InlineData(true, "?existing=replace", 1)]
    public async Task Script_that_empties_the_account_and_imports_its_file_gets_the_items(bool isArchive, string query, int stored)
    {
        var account = await NewAsync(host);
        Task<JsonNode> ImportAsync() => isArchive
            ? account.Phone.ImportAsync(Imports.Archive(("mirror.ics", Samples.Event("e"))), query)
            : account.Phone.ImportAsync(Samples.Event("e"), query);
        await ImportAsync();
        await WipeAsync(account);

        Assert.Equal((stored, 0, 0), (await ImportAsync()).Tally());
    }

    [Fact]
    public async Task Takeout_says_first_what_it_has_skipped_and_then_restores_it_with_all_facts()
    {
        var account = await NewAsync(host);
        await account.Phone.ImportAsync(Takeout);
        var photos = await account.DescribeAsync();
        await WipeAsync(account);

        var (skipped, restored) = (await account.Phone.ImportAsync(Takeout), await account.Phone.ImportAsync(Takeout, "?deleted=restore"));

        Assert.Equal(((0, 0, 0), (5, 0, 0)), (skipped.Tally(), restored.Tally()));
        Assert.Equal(photos, await account.DescribeAsync());
        Assert.Matches(": 5. .*deleted=restore", $"{skipped["notes"]![0]}");
    }

    [Fact]
    public async Task Log_whose_content_is_lost_is_reported_and_stops_no_import()
    {
        var account = await NewAsync(host);
        var content = await account.Client.WriteContentAsync(new MemoryStream(Noise(86, 16_000)), Stop);
        var put = new PutItem { Collection = CollectionId.ImportLog, Name = new("keys-0"), ContentType = "application/octet-stream", Content = content };
        await account.Client.InBatch(null).ChangeAsync(new DeviceId("phone"), [new CreateCollection { Collection = put.Collection }, put], Stop);
        var keys = host.Cluster.Stores.SelectMany(store => store.TakeSnapshot()!.Keys)
            .Where(key => key.Value.Contains(content.Chunks[0].Value, StringComparison.Ordinal));
        foreach (var (key, region) in keys.Distinct().SelectMany(key => Enumerable.Range(0, 3).Select(region => (key, region))).ToList())
            host.Cluster.Delete(region, key.Value);

        var result = await account.Phone.ImportAsync(Takeout);

        Assert.Equal((5, 0, 0), result.Tally());
        Assert.Contains("earlier imports is damaged", $"{result["notes"]}", StringComparison.Ordinal);
    }

    private static async Task WipeAsync(ImportedAccount account)
    {
        var items = new List<Change>(Album.ListOf(await account.Client.GetCollectionsAsync(Stop)).Select(album => Album.Delete(album.Id)));
        foreach (var kind in Enum.GetValues<CollectionKind>())
            items.AddRange((await account.ListAsync(kind)).Select(item => new DeleteItem { Collection = item.Collection, Name = item.Name }));
        Assert.Null((await account.Client.ChangeAsync(new DeviceId("phone"), items, Stop)).Refusal);
    }
}
