using System.Text;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.TestKit.Browser;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Portal.Items;

namespace OrleansPim.Tests.Portal.History;

/// <summary>Goal: offers and previews say exactly what an undo does. Method: a phone changes things, and its owner uses the portal.</summary>
[Collection(nameof(PortalTests))]
public sealed class UndoPageTests(GatewayHost host)
{
    [Fact]
    public async Task Small_share_of_a_large_address_book_is_offered_on_today_history_and_its_list()
    {
        using var owner = await WithContactsAsync(200);

        await DeleteAsync(owner, 0, 21);

        foreach (var address in (string[])["/", "/history", "/contacts"])
            Assert.Contains("initial password deleted 21 contacts", (await owner.Browser.GetAsync(address)).Text, StringComparison.Ordinal);
        foreach (var address in (string[])["/agenda", "/tasks", "/photos"])
            Assert.DoesNotContain("deleted", (await owner.Browser.GetAsync(address)).Text, StringComparison.Ordinal);
        Assert.DoesNotContain("initial password deleted", (await owner.PressAsync("/contacts", "Keep deleted")).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Offer_counts_only_what_is_missing_now()
    {
        using var owner = await WithContactsAsync(120);
        await DeleteAsync(owner, 0, 46);
        Assert.DoesNotContain("initial password deleted", (await owner.PressAsync("/", "Restore 46 contacts")).Text, StringComparison.Ordinal);

        await DeleteAsync(owner, 50, 60);

        Assert.Contains("initial password deleted 60 contacts", (await owner.Browser.GetAsync("/")).Text, StringComparison.Ordinal);
        Assert.StartsWith("60 contacts restored", (await owner.PressAsync("/", "Restore 60 contacts")).Notice, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Offer_brings_back_only_the_collections_that_it_names()
    {
        using var owner = await WithContactsAsync(30);
        var cancelled = owner.Phone.Calendar + "e.ics";
        await owner.Phone.PutEventAsync(cancelled, Samples.Event("e"));
        await DeleteAsync(owner, 0, 30);
        Assert.Equal(204, (await owner.Phone.SendAsync("DELETE", cancelled)).Code);

        await owner.PressAsync("/history", "Restore 30 contacts");

        Assert.Equal((30, 404), (await CountAsync(owner), (await owner.Phone.GetAsync(cancelled)).Code));
    }

    [Fact]
    public async Task Going_back_lists_only_the_difference_and_unticked_items_stay()
    {
        using var owner = await WithContactsAsync(5);
        await DeleteAsync(owner, 0, 3);
        var address = (await owner.Browser.GetAsync("/history")).Link("Restore to before this change");
        await owner.PressAsync("/history", "Restore all 3");
        Assert.Contains("There is nothing to undo", (await owner.Browser.GetAsync(address)).Text, StringComparison.Ordinal);
        await DeleteAsync(owner, 4, 1);
        await owner.Phone.PutCardAsync("new.vcf", Owner.Card("new", "FN:Newcomer"));

        var look = await owner.Browser.GetAsync(address);
        var ticked = look.Form("Restore").Fields.Where(field => field.Name == "ticked").ToList();
        var done = await owner.Browser.PressAsync(look, "Restore", ("ticked", ticked[1].Value));

        Assert.Matches("Newcomer will be deleted .*Person 4 will be restored", look.Text);
        Assert.Equal((2, 6), (ticked.Count, await CountAsync(owner)));
        Assert.StartsWith("1 contact restored", done.Notice, StringComparison.Ordinal);
        Assert.StartsWith("Select at least", (await owner.Browser.PressAsync(look, "Restore", ("ticked", null))).Notice, StringComparison.Ordinal);
        Assert.Equal(400, (await owner.Browser.PressAsync(look, "Restore", ("listed", "nonsense"))).Status);
    }

    [Fact]
    public async Task Each_import_upload_and_form_is_its_own_row_and_a_large_undo_asks_first()
    {
        using var owner = await Owner.NewAsync(host);
        await ImportAsync(owner, "first.vcf", 0, 70);
        await owner.PressAsync("/tasks", "Add", ("title", "Milk"));
        await owner.PressAsync("/tasks", "Add", ("title", "Bread"));
        await owner.SendFilesAsync(await owner.Browser.GetAsync("/photos"), "Upload", ("a.jpg", [1]), ("b.jpg", [2]));
        await ImportAsync(owner, "second.vcf", 70, 30);
        var history = await owner.Browser.GetAsync("/history");

        var asked = await owner.Browser.PressAsync(history, "Undo this");

        Assert.Matches(
            "30 contacts were added [^“]*“second.vcf”.*2 photos were added.*Bread was added.*Milk was added.*70 contacts were added [^“]*“first.vcf”",
            history.Text);
        Assert.Contains("Undo all your changes in this browser since then", history.Text, StringComparison.Ordinal);
        Assert.Contains("30 contacts will be deleted Person ", asked.Text, StringComparison.Ordinal);
        Assert.Equal(100, await CountAsync(owner));
        await owner.Browser.PressAsync(asked, "Delete 30");
        Assert.Equal(70, await CountAsync(owner));
    }

    [Fact]
    public async Task Wrong_number_is_undone_although_the_note_was_edited_since()
    {
        using var owner = await Owner.NewAsync(host);
        await owner.Phone.PutCardAsync("s.vcf", Owner.Card("s", "FN:Samira", "TEL:1", "NOTE:old"));
        await owner.Phone.PutCardAsync("s.vcf", Owner.Card("s", "FN:Samira", "TEL:2", "NOTE:old"));
        var history = await owner.Browser.GetAsync("/history");
        await owner.Phone.PutCardAsync("s.vcf", Owner.Card("s", "FN:Samira", "TEL:2", "NOTE:new"));

        WebPage[] clicks = [await owner.Browser.PressAsync(history, "Undo this"), await owner.Browser.PressAsync(history, "Undo this")];

        Assert.All(clicks, page => Assert.StartsWith("Change to “Samira” undone", page.Notice, StringComparison.Ordinal));
        Assert.Equal([Owner.Card("s", "FN:Samira", "TEL:1", "NOTE:new")], await owner.ReadAllAsync(owner.Phone.Contacts));
        await owner.Browser.PressAsync(clicks[1], "Undo");
        Assert.Equal([Owner.Card("s", "FN:Samira", "TEL:2", "NOTE:new")], await owner.ReadAllAsync(owner.Phone.Contacts));
    }

    private static async Task<int> CountAsync(Owner owner) => (await owner.Phone.PropfindAsync(owner.Phone.Contacts, 1, "<getetag/>")).Hrefs.Count - 1;

    private static async Task ImportAsync(Owner owner, string file, int first, int count)
    {
        var cards = string.Concat(Enumerable.Range(first, count).Select(number => Owner.Card($"{number}", $"FN:Person {number}")));
        await owner.SendFilesAsync(await owner.Browser.GetAsync("/import"), "Import", (file, Encoding.UTF8.GetBytes(cards)));
    }

    private async Task<Owner> WithContactsAsync(int count)
    {
        var owner = await Owner.NewAsync(host);
        foreach (var numbers in Enumerable.Range(0, count).Chunk(ChangeRequest.MaximumChanges))
        {
            await ChangeAsync(owner, "laptop", numbers.Select(number => new PutItem
            {
                Collection = CollectionId.Contacts,
                Name = new ItemName($"{number}.vcf"),
                Uid = $"{number}",
                Component = "VCARD",
                ContentType = "text/vcard",
                Body = Encoding.UTF8.GetBytes(Owner.Card($"{number}", $"FN:Person {number}")),
            }));
        }

        return owner;
    }

    private Task DeleteAsync(Owner owner, int first, int count) => ChangeAsync(
        owner,
        "phone",
        Enumerable.Range(first, count).Select(number => new DeleteItem { Collection = CollectionId.Contacts, Name = new ItemName($"{number}.vcf") }));

    private async Task ChangeAsync(Owner owner, string device, IEnumerable<Change> changes)
    {
        var subscriber = host.Client.Operator.Subscriber(owner.Phone.Subscriber);
        Assert.True((await subscriber.ChangeAsync(new DeviceId(device), [.. changes], TestContext.Current.CancellationToken)).IsCommitted);
    }
}
