using System.Text.Json.Nodes;
using OrleansPim.Client.Photos;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Photos;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Tests.Gateway.Photos;
using static OrleansPim.Tests.Gateway.EndToEnd.ImportedAccount;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Goal: a second import keeps what the subscriber did after the first. Method: delete, move and edit between two imports of one file.</summary>
public sealed class SecondImportTests(GatewayHost host) : IClassFixture<GatewayHost>
{
    private const string Google = "Takeout/Google Photos/";

    private static readonly DeviceId Device = new("phone");

    private static readonly byte[] Takeout = Imports.Archive(
        ("Takeout/Contacts/All/All.vcf", Card("Ida", "TEL:+447700900123")), ("Takeout/Calendar/Work.ics", Samples.Event("e")),
        ("Takeout/Tasks/Tasks.json", """{"kind":"tasks#taskLists","items":[{"title":"Shop","items":[{"id":"a","title":"Milk"}]}]}"""),
        (Google + "Lake/a.jpg", "a"), (Google + "Lake/a.jpg.json", """{"description":"Old","favorited":true,"archived":true}"""),
        (Google + "Sea/b.jpg", "b"), ("Scans/c.jpg", "c"));

    [Fact]
    public async Task What_was_deleted_with_its_collection_stays_away_unless_it_is_asked_for()
    {
        var (account, source) = (await NewAsync(host), await NewAsync(host));
        await source.Phone.ImportAsync(Takeout);
        await account.Phone.ImportAsync(Takeout);

        // A deleted collection leaves no tombstones of its items.
        var all = await account.Client.GetCollectionsAsync(Stop);
        await ChangeAsync(
            account,
            [
                new DeleteItem { Collection = CollectionId.Contacts, Name = (await account.ListAsync(CollectionKind.AddressBook))[0].Name },
                .. all.Where(one => one.ItemCount > 0 && one.Id != CollectionId.Contacts).Select(one => new DeleteCollection { Collection = one.Id }),
                .. Album.ListOf(all).Select(album => Album.Delete(album.Id)),
            ]);
        var (preview, second) = (await account.Phone.ImportAsync(Takeout, "?preview=true"), await account.Phone.ImportAsync(Takeout));
        var left = await account.Client.GetCollectionsAsync(Stop);
        var third = await account.Phone.ImportAsync(Takeout, "?deleted=restore");

        Assert.Equal((6, 6, (0, 0, 0)), (Deleted(preview), Deleted(second), second.Tally()));
        Assert.Equal((4, 0), (left.Count, Album.ListOf(left).Count));
        Assert.Equal((6, 0, 0), third.Tally());
        Assert.Equal(await source.DescribeAsync(), await account.DescribeAsync());
    }

    [Fact]
    public async Task Edits_of_records_and_albums_and_moves_stay()
    {
        var account = await NewAsync(host);
        await account.Phone.ImportAsync(Takeout);
        var albums = Album.ListOf(await account.Client.GetCollectionsAsync(Stop));
        var edit = new PhotoEdit { Caption = "", IsFavorite = false, IsHidden = false, RemoveFrom = [albums[0].Id] };
        await ChangeAsync(
            account,
            new PutItemProperties { Collection = new(CollectionKind.Photos, "Lake"), Name = new("a.jpg"), Properties = edit.ToProperties() },
            Album.SetTitle(albums[1].Id, "Ocean"));
        await account.Phone.SendAsync("MOVE", account.Phone.Photos + "Scans/c.jpg", (string?)null, ("Destination", account.Phone.Photos + "d.jpg"));
        var before = await account.Client.GetInfoAsync(ReadConsistency.Bounded, Stop);

        var second = await account.Phone.ImportAsync(Takeout);

        Assert.Equal((0, 6, 0), second.Tally());
        Assert.Equal(["a.jpg", "b.jpg [Ocean]", "d.jpg"], await account.DescribeAsync());
        Assert.Equal(before.Sequence, (await account.Client.GetInfoAsync(ReadConsistency.Bounded, Stop)).Sequence);
    }

    [Fact]
    public async Task Merged_number_and_picture_that_were_removed_stay_away()
    {
        var account = await NewAsync(host);
        var own = Card("Ida", "UID:mine", "TEL:+447700900123");
        var archive = Imports.Pack(
            ("Takeout/Contacts/All/All.vcf", Card("Ida", "TEL:+447700900123", "TEL:+447700900999")),
            ("Takeout/Contacts/All/Ida.jpg", Pictures.Landscape(0xFF9CC8E0, 0xFF2F6F73)));
        await account.Phone.PutCardAsync("ida.vcf", own);

        var first = await account.Phone.ImportAsync(archive);
        await account.Phone.PutCardAsync("ida.vcf", own);
        await account.Phone.ImportAsync(archive);

        Assert.Equal(1, (int)first["merged"]!);
        Assert.Equal([own], await account.Phone.BodiesAsync());
    }

    [Fact]
    public async Task Deleted_contact_that_has_changed_at_Google_stays_away_and_another_source_may_bring_it()
    {
        var account = await NewAsync(host);
        var changed = Card("Ida", "TEL:+447700900123", "NOTE:new");
        await account.Phone.ImportAsync(Takeout);
        await account.Phone.SendAsync("DELETE", account.Phone.Contacts + (await account.ListAsync(CollectionKind.AddressBook))[0].Name);

        Assert.Equal(1, Deleted(await account.Phone.ImportAsync(Imports.Archive(("Takeout/Contacts/All/All.vcf", changed)))));
        Assert.Equal((1, 0, 0), (await account.Phone.ImportAsync(changed, "?deleted=skip")).Tally());
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Undone_import_can_be_repeated_and_its_log_shows_nowhere(bool isFromHistory)
    {
        var account = await NewAsync(host);
        var (phone, token) = (account.Phone, (await account.Phone.SyncAsync(account.Phone.Photos, string.Empty)).SyncToken);

        var first = await phone.ImportAsync(Takeout);
        var import = Assert.Single((await account.Client.History.ReadAsync(new HistoryRequest { WithContents = true }, Stop)).Events);
        string[] seen =
        [
            (await phone.PropfindAsync(phone.Photos, 1, "<getetag/>")).Text, (await phone.SyncAsync(phone.Photos, token)).EnsureSuccess().Text,
            (await phone.GetAsync(phone.Api("collections"))).Text, (await phone.GetAsync(account.Export)).Text,
            (await phone.GetAsync(phone.Api("history"))).Text,
        ];
        var removed = isFromHistory
            ? (await account.Client.History.UndoAsync(new UndoRequest { Order = new(Guid.NewGuid()), Spans = [import.Span] }, Stop))
                .Counts.Where(count => count.Kind != ItemKind.Collection).Sum(count => count.Count)
            : (int)(await phone.SendAsync("POST", phone.Api("restore"), $"{first["undo"]}", ("Content-Type", "application/json"))).Ok()["removed"]!;

        Assert.All(seen, text => Assert.DoesNotContain(CollectionId.ImportLog.Name, text, StringComparison.Ordinal));
        Assert.Equal((6, 0), (removed, (await account.Client.GetInfoAsync(ReadConsistency.Bounded, Stop)).ImportLogFiles));
        Assert.Equal((6, 0, 0), (await phone.ImportAsync(Takeout)).Tally());
        Assert.Equal(["a.jpg Old favorite hidden [Lake]", "b.jpg [Sea]", "c.jpg"], await account.DescribeAsync());
    }

    [Fact]
    public async Task Log_of_many_imports_has_a_bounded_number_of_files_and_forgets_nothing()
    {
        var account = await NewAsync(host);
        var cards = Enumerable.Range(0, 70).Select(number => Samples.Card($"{number}", $"Person {number}")).ToList();
        foreach (var card in cards)
            await account.Phone.ImportAsync(card);
        await ChangeAsync(
            account, [.. (await account.ListAsync(CollectionKind.AddressBook)).Select(one => new DeleteItem { Collection = one.Collection, Name = one.Name })]);

        Assert.Equal(70, Deleted(await account.Phone.ImportAsync(string.Concat(cards), "?deleted=skip")));
        Assert.Equal(64, (await account.Client.GetInfoAsync(ReadConsistency.Bounded, Stop)).ImportLogFiles);
    }

    private static async Task ChangeAsync(ImportedAccount account, params Change[] changes) =>
        Assert.Null((await account.Client.ChangeAsync(Device, changes, Stop)).Refusal);

    private static int Deleted(JsonNode answer) =>
        answer["skippedFiles"]!.AsArray().Count(file => $"{file!["reason"]}".Contains("imported before", StringComparison.Ordinal));

    private static string Card(string name, params string[] lines) =>
        string.Join("\r\n", ["BEGIN:VCARD", "VERSION:3.0", $"FN:{name}", .. lines, "END:VCARD", ""]);
}
